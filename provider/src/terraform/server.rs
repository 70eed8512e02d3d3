//! The gRPC service. Each method delegates to a handler module.
//!
//! The provider has no actions or state stores, so those calls return UNIMPLEMENTED, as the protocol requires.

use std::collections::BTreeMap;
use std::future::Future;
use std::panic::AssertUnwindSafe;

use futures_util::FutureExt as _;
use futures_util::stream;
use starburst_schema::terraform::CLUSTER;
use tonic::codegen::BoxStream;
use tonic::{Request, Response, Status};

pub use super::provider::Provider;
use super::values::{diagnostics, schema};
use super::wire::provider_server::Provider as Service;
use super::wire::{self, Diagnostic};
use super::{apply, check, config, data, ephemeral, functions, generate, identity, import, list, plan, read, upgrade};

/// Rejects every resource type except the cluster.
fn known_type(type_name: &str) -> Result<(), Vec<Diagnostic>> {
    if type_name == CLUSTER {
        return Ok(());
    }
    let detail = format!("The provider has no resource {type_name}; it has {CLUSTER}.");
    Err(vec![diagnostics::error("Unknown resource type", detail)])
}

type RpcResult<T> = Result<Response<T>, Status>;

/// Runs a handler and converts a panic to a diagnostic. The client would show a gRPC error as a communication failure.
async fn guarded<T>(work: impl Future<Output = T>, after_panic: impl FnOnce(Vec<Diagnostic>) -> T) -> RpcResult<T> {
    let result = AssertUnwindSafe(work).catch_unwind().await;
    Ok(Response::new(result.unwrap_or_else(|_| after_panic(vec![diagnostics::after_panic()]))))
}

/// Merges the warnings of a response that share a summary, so that the client hides none of them.
macro_rules! joined {
    ($response:expr) => {{
        let mut response = $response;
        diagnostics::join_similar(&mut response.diagnostics);
        response
    }};
}

/// Like `respond!`, but first rejects unknown resource types.
macro_rules! typed {
    ($request:expr, $rpc:ident, |$inner:ident| $work:expr) => {{
        let $inner = $request.into_inner();
        let refused = |diagnostics| wire::$rpc::Response { diagnostics, ..Default::default() };
        guarded(
            async {
                match known_type(&$inner.type_name) {
                    Ok(()) => joined!($work),
                    Err(diagnostics) => refused(diagnostics),
                }
            },
            refused,
        )
        .await
    }};
}

/// Runs a handler whose response has diagnostics, catching panics and merging warnings.
macro_rules! respond {
    ($rpc:ident, $work:expr) => {
        guarded(async { joined!($work) }, |diagnostics| wire::$rpc::Response { diagnostics, ..Default::default() })
            .await
    };
}

#[expect(clippy::needless_update, reason = "some responses contain only diagnostics")]
#[tonic::async_trait]
impl Service for Provider {
    async fn get_metadata(&self, _: Request<wire::get_metadata::Request>) -> RpcResult<wire::get_metadata::Response> {
        respond!(get_metadata, schema::get_metadata())
    }
    async fn get_provider_schema(
        &self,
        _: Request<wire::get_provider_schema::Request>,
    ) -> RpcResult<wire::get_provider_schema::Response> {
        respond!(get_provider_schema, schema::get_provider_schema())
    }
    async fn get_resource_identity_schemas(
        &self,
        _: Request<wire::get_resource_identity_schemas::Request>,
    ) -> RpcResult<wire::get_resource_identity_schemas::Response> {
        let identity_schemas = BTreeMap::from([(CLUSTER.to_owned(), identity::schema())]);
        Ok(Response::new(wire::get_resource_identity_schemas::Response { identity_schemas, diagnostics: Vec::new() }))
    }
    async fn validate_provider_config(
        &self,
        request: Request<wire::validate_provider_config::Request>,
    ) -> RpcResult<wire::validate_provider_config::Response> {
        let request = request.into_inner();
        respond!(
            validate_provider_config,
            wire::validate_provider_config::Response { diagnostics: config::validate(self, &request) }
        )
    }
    async fn configure_provider(
        &self,
        request: Request<wire::configure_provider::Request>,
    ) -> RpcResult<wire::configure_provider::Response> {
        let request = request.into_inner();
        respond!(
            configure_provider,
            wire::configure_provider::Response { diagnostics: config::configure(self, &request) }
        )
    }
    async fn validate_resource_config(
        &self,
        request: Request<wire::validate_resource_config::Request>,
    ) -> RpcResult<wire::validate_resource_config::Response> {
        typed!(request, validate_resource_config, |inner| {
            wire::validate_resource_config::Response { diagnostics: check::validate(self, inner).await }
        })
    }
    async fn upgrade_resource_state(
        &self,
        request: Request<wire::upgrade_resource_state::Request>,
    ) -> RpcResult<wire::upgrade_resource_state::Response> {
        typed!(request, upgrade_resource_state, |inner| upgrade::state(&inner))
    }
    async fn upgrade_resource_identity(
        &self,
        request: Request<wire::upgrade_resource_identity::Request>,
    ) -> RpcResult<wire::upgrade_resource_identity::Response> {
        typed!(request, upgrade_resource_identity, |inner| upgrade::identity(&inner))
    }
    async fn read_resource(
        &self,
        request: Request<wire::read_resource::Request>,
    ) -> RpcResult<wire::read_resource::Response> {
        typed!(request, read_resource, |inner| read::read(self, inner).await)
    }
    async fn plan_resource_change(
        &self,
        request: Request<wire::plan_resource_change::Request>,
    ) -> RpcResult<wire::plan_resource_change::Response> {
        typed!(request, plan_resource_change, |inner| plan::plan(self, inner).await)
    }
    async fn apply_resource_change(
        &self,
        request: Request<wire::apply_resource_change::Request>,
    ) -> RpcResult<wire::apply_resource_change::Response> {
        let inner = request.into_inner();
        // Keep the prior state if the type is unknown or the handler panics.
        let (new_state, private) = (inner.prior_state.clone(), inner.planned_private.clone());
        let refused = |diagnostics| wire::apply_resource_change::Response {
            new_state,
            private,
            diagnostics,
            ..Default::default()
        };
        if let Err(diagnostics) = known_type(&inner.type_name) {
            return Ok(Response::new(refused(diagnostics)));
        }
        guarded(async { joined!(apply::apply(self, inner).await) }, refused).await
    }
    async fn import_resource_state(
        &self,
        request: Request<wire::import_resource_state::Request>,
    ) -> RpcResult<wire::import_resource_state::Response> {
        typed!(request, import_resource_state, |inner| import::import(self, &inner))
    }
    async fn move_resource_state(
        &self,
        request: Request<wire::move_resource_state::Request>,
    ) -> RpcResult<wire::move_resource_state::Response> {
        let inner = request.into_inner();
        respond!(
            move_resource_state,
            match known_type(&inner.target_type_name) {
                Ok(()) => import::move_state(self, &inner),
                Err(diagnostics) => wire::move_resource_state::Response { diagnostics, ..Default::default() },
            }
        )
    }
    async fn generate_resource_config(
        &self,
        request: Request<wire::generate_resource_config::Request>,
    ) -> RpcResult<wire::generate_resource_config::Response> {
        typed!(request, generate_resource_config, |inner| generate::generate(&inner))
    }
    async fn validate_data_resource_config(
        &self,
        request: Request<wire::validate_data_resource_config::Request>,
    ) -> RpcResult<wire::validate_data_resource_config::Response> {
        let request = request.into_inner();
        respond!(
            validate_data_resource_config,
            wire::validate_data_resource_config::Response { diagnostics: data::validate(&request) }
        )
    }
    async fn read_data_source(
        &self,
        request: Request<wire::read_data_source::Request>,
    ) -> RpcResult<wire::read_data_source::Response> {
        let request = request.into_inner();
        respond!(read_data_source, data::read(self, &request).await)
    }
    async fn validate_ephemeral_resource_config(
        &self,
        request: Request<wire::validate_ephemeral_resource_config::Request>,
    ) -> RpcResult<wire::validate_ephemeral_resource_config::Response> {
        let request = request.into_inner();
        respond!(
            validate_ephemeral_resource_config,
            wire::validate_ephemeral_resource_config::Response { diagnostics: ephemeral::validate(&request) }
        )
    }
    async fn open_ephemeral_resource(
        &self,
        request: Request<wire::open_ephemeral_resource::Request>,
    ) -> RpcResult<wire::open_ephemeral_resource::Response> {
        let request = request.into_inner();
        respond!(open_ephemeral_resource, ephemeral::open(self, &request).await)
    }
    async fn renew_ephemeral_resource(
        &self,
        request: Request<wire::renew_ephemeral_resource::Request>,
    ) -> RpcResult<wire::renew_ephemeral_resource::Response> {
        // The password does not expire, so there is nothing to renew.
        let diagnostics = ephemeral::known_type(&request.into_inner().type_name).err().unwrap_or_default();
        Ok(Response::new(wire::renew_ephemeral_resource::Response { diagnostics, ..Default::default() }))
    }
    async fn close_ephemeral_resource(
        &self,
        request: Request<wire::close_ephemeral_resource::Request>,
    ) -> RpcResult<wire::close_ephemeral_resource::Response> {
        let diagnostics = ephemeral::known_type(&request.into_inner().type_name).err().unwrap_or_default();
        Ok(Response::new(wire::close_ephemeral_resource::Response { diagnostics }))
    }
    async fn validate_list_resource_config(
        &self,
        request: Request<wire::validate_list_resource_config::Request>,
    ) -> RpcResult<wire::validate_list_resource_config::Response> {
        typed!(request, validate_list_resource_config, |inner| {
            wire::validate_list_resource_config::Response { diagnostics: list::validate(&inner) }
        })
    }
    async fn list_resource(
        &self,
        request: Request<wire::list_resource::Request>,
    ) -> RpcResult<BoxStream<wire::list_resource::Event>> {
        let request = request.into_inner();
        let refused = |diagnostic| vec![wire::list_resource::Event { diagnostic, ..Default::default() }];
        let events = match known_type(&request.type_name) {
            Ok(()) => guarded(list::list(self, &request), refused).await?.into_inner(),
            Err(diagnostics) => refused(diagnostics),
        };
        Ok(Response::new(Box::pin(stream::iter(events.into_iter().map(Ok)))))
    }
    async fn get_functions(
        &self,
        _: Request<wire::get_functions::Request>,
    ) -> RpcResult<wire::get_functions::Response> {
        respond!(get_functions, wire::get_functions::Response { functions: functions::schemas(), ..Default::default() })
    }
    async fn call_function(
        &self,
        request: Request<wire::call_function::Request>,
    ) -> RpcResult<wire::call_function::Response> {
        let request = request.into_inner();
        guarded(async { functions::call(&request) }, |diagnostics| {
            let text = diagnostics.into_iter().map(|found| format!("{}. {}", found.summary, found.detail)).collect();
            let error = wire::FunctionError { text, function_argument: None };
            wire::call_function::Response { result: None, error: Some(error) }
        })
        .await
    }
    async fn stop_provider(
        &self,
        _: Request<wire::stop_provider::Request>,
    ) -> RpcResult<wire::stop_provider::Response> {
        self.stop();
        Ok(Response::new(wire::stop_provider::Response { error: String::new() }))
    }
}
