//! Values of the engine's properties.

use crate::codes::Code;

/// A value does not have the type of its property.
pub static WRONG_PROPERTY_VALUE: Code = Code::new(
    1223,
    "a property has a value that the engine does not accept",
    "The engine does not start with such a value, or does not load the catalog. It is only a warning if the provider \
     cannot be sure: with your own package, a bootstrap script or an untested release. PrestoDB reads a wrong boolean \
     as `false`.",
    "Correct the value as the message says.",
);

/// Properties contradict each other or an input.
pub static PROPERTIES_CONFLICT: Code = Code::new(
    1224,
    "a property conflicts with another setting",
    "Some properties need another one or a file, or must stay below it. An error means that the engine would not start or that \
     every join would fail, and a warning that other queries would fail.",
    "Change one of the settings that the message names.",
);
