//! Panic handling for both protocols: logs the location and returns an error to the client. The panic message is never
//! shown, because it may contain a secret value.

use std::any::Any;

use tonic::Status;

/// Returns the gRPC error response for a call that panicked.
pub fn answer(_panic: Box<dyn Any + Send>) -> http::Response<tonic::body::Body> {
    let bug = &starburst_schema::codes::bug::BUG;
    Status::internal(format!("{bug}: {}. {}", bug.title, bug.fix)).into_http()
}

/// Installs a panic hook that prints only the location to standard error.
pub fn log_panic_location_only() {
    std::panic::set_hook(Box::new(|panic| {
        let location = panic.location().map_or_else(|| "an unknown location".to_owned(), ToString::to_string);
        crate::log::report_fatal(&format!("internal error in the plugin at {location}"), false);
    }));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn panic_returns_internal_error_without_its_message() {
        let answer = answer(Box::new("hunter2"));
        let header = |name: &str| answer.headers().get(name).and_then(|value| value.to_str().ok()).unwrap_or_default();
        assert_eq!(header("grpc-status"), "13");
        assert!(header("grpc-message").contains("SB9"), "{answer:?}");
        assert!(!format!("{answer:?}").contains("hunter2"), "{answer:?}");
    }
}
