//! The plugin's own source of Terraform's values. Its crate would bring the AWS SDK into the instrumented build.

#[allow(dead_code, reason = "only the cluster's values are fuzzed")]
#[path = "../../provider/src/terraform/values"]
pub mod values {
    pub mod decode;
    pub mod encode;
    pub mod shapes;
}

/// The two messages of the protocol that this source needs.
pub mod wire {
    pub struct DynamicValue {
        pub msgpack: Vec<u8>,
        pub json: Vec<u8>,
    }

    pub struct RawState {
        pub json: Vec<u8>,
    }
}
