//! The simulator's handle: locks the state, identifies callers, dispatches and logs calls, and gives tests direct
//! access to the state.

use super::authorization::{self, AuthorizationRequest};
use super::error::{Answer, ApiError};
use super::faults::Effect;
use super::services::{autoscaling, cloudformation, ec2, json, outside, s3, sts};
use super::settings::WorldConfig;
use super::state::{AccountRegion, State};
use super::time::{Clock, SimClock, Timestamp};
use super::{lag, reach};
use serde_json::Value;
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// The default account.
pub const ACCOUNT: &str = "123456789012";

/// The real time for which one call may run events.
const LONGEST_CATCH_UP: Duration = Duration::from_secs(1);

/// The identity and region of a caller.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caller {
    pub key: String,
    pub place: AccountRegion,
}

/// An entry in the call log.
#[derive(Clone, Debug)]
pub struct CallRecord {
    pub at: Timestamp,
    pub service: String,
    pub action: String,
    /// Parameters; values of template parameters and secrets are blanked.
    pub params: Value,
    /// `ok`, or the error.
    pub outcome: String,
}

#[derive(Debug, Default)]
struct Log {
    calls: Vec<CallRecord>,
    /// See [`World::take_changes`].
    changes: Option<Vec<(String, String, Value, Value)>>,
    repeated: usize,
    tokens: BTreeMap<String, (f64, Timestamp)>,
}

/// The AWS simulator.
pub struct World {
    clock: Clock,
    call_time: i64,
    state: Mutex<State>,
    log: Mutex<Log>,
    /// Number of calls held open so far.
    held: watch::Sender<usize>,
}

impl std::fmt::Debug for World {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("World").field("clock", &self.clock).finish_non_exhaustive()
    }
}

impl World {
    /// Returns an empty simulator. Every account and region is seeded on first use.
    #[must_use]
    pub fn new(config: WorldConfig) -> Arc<Self> {
        let mut state = State::new(config.seed, config.durations, config.settings);
        state.now = config.clock.now();
        Self::of(config.clock, config.call_time, state)
    }

    fn of(clock: Clock, call_time: i64, state: State) -> Arc<Self> {
        let held = watch::Sender::new(0);
        Arc::new(Self { clock, call_time, state: Mutex::new(state), log: Mutex::new(Log::default()), held })
    }

    /// Returns an independent copy with its own clock and an empty call log. `None` while events are pending, or with a
    /// real-time clock.
    #[must_use]
    pub fn copied(&self) -> Option<(Arc<Self>, SimClock)> {
        let clock = SimClock::new();
        clock.advance_to(self.clock.now());
        let state = self.state().copied()?;
        matches!(self.clock, Clock::Simulated(_))
            .then(|| (Self::of(Clock::Simulated(clock.clone()), self.call_time, state), clock))
    }

    pub(super) fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn log(&self) -> MutexGuard<'_, Log> {
        self.log.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the current simulated time.
    #[must_use]
    pub fn now(&self) -> Timestamp {
        self.clock.now()
    }

    /// Returns the clock, if a test moves it.
    #[must_use]
    pub fn virtual_clock(&self) -> Option<SimClock> {
        if let Clock::Simulated(clock) = &self.clock { Some(clock.clone()) } else { None }
    }

    /// Runs the events that are due.
    pub fn advance(&self) {
        drop(self.current_state());
    }

    /// Locks the state and runs the events that are due. A clock that outruns them is set back, because each call would
    /// otherwise leave more events for the next.
    fn current_state(&self) -> MutexGuard<'_, State> {
        let mut state = self.state();
        let (now, started) = (self.clock.now(), Instant::now());
        while let Some(next) = state.next_wakeup().filter(|next| *next <= now) {
            if started.elapsed() > LONGEST_CATCH_UP && self.clock.set_back(state.now) {
                return state;
            }
            state.advance_to(next);
        }
        state.advance_to(now);
        state
    }

    /// Advances a simulated clock to `to` and runs the events that are due.
    pub fn advance_to(&self, to: Timestamp) {
        if let Clock::Simulated(clock) = &self.clock {
            clock.advance_to(to);
        }
        self.advance();
    }

    /// Publishes Auto Scaling's per-minute group metrics, and evaluates all alarms.
    pub fn evaluate_alarms(&self) {
        self.with(super::services::metrics::poll);
    }

    /// From now on instances are real machines, which boot by themselves.
    pub fn use_machines(&self, machines: Arc<dyn super::machines::Machines>) {
        self.state().machines = super::machines::Slot(Some(machines));
    }

    /// Returns when the next event is due.
    #[must_use]
    pub fn next_wakeup(&self) -> Option<Timestamp> {
        self.state().next_wakeup()
    }

    /// Runs events until no stack has an operation in progress, at most `limit` events.
    pub fn settle(&self, limit: usize) {
        for _ in 0..limit {
            let is_in_progress = self
                .with(|w| w.places.values().flat_map(|r| r.stacks.values()).any(super::stacks::Stack::is_in_progress));
            let Some(next) = self.next_wakeup().filter(|_| is_in_progress) else { return };
            if let Clock::Real { speed, .. } = self.clock {
                std::thread::sleep(Duration::from_secs_f64((next.seconds() - self.now().seconds()).max(0.0) / speed));
            }
            self.advance_to(next);
        }
    }

    /// Brings the state up to date and passes it to `run`.
    pub fn with<T>(&self, run: impl FnOnce(&mut State) -> T) -> T {
        let mut state = self.current_state();
        lag::keep(&mut state);
        run(&mut state)
    }

    /// Makes an in-process call as the default account in `us-east-1`.
    pub fn call(&self, service: &str, action: &str, params: Value) -> Answer {
        self.call_in("us-east-1", service, action, params)
    }

    /// Makes an in-process call as the default account in this region.
    pub fn call_in(&self, region: &str, service: &str, action: &str, params: Value) -> Answer {
        self.answer(Ok(Self::default_caller(region)), service, action, &params)
    }

    fn default_caller(region: &str) -> Caller {
        Caller { key: "AKIAMODEL".into(), place: place(region) }
    }

    /// Returns whether a service can be reached from an address: see [`reach`]. Clients on loopback are not in the VPC.
    #[must_use]
    pub fn reached_from(&self, address: IpAddr, region: &str, service: &str) -> bool {
        if address.is_loopback() {
            return true;
        }
        let address = address.to_string();
        self.with(|w| {
            let here = |place: &AccountRegion| region.is_empty() || place.region == region;
            w.places.iter().filter(|(place, _)| here(place)).all(|(_, found)| reach::reaches(found, &address, service))
        })
    }

    /// Returns the caller of a signed request. The scope is key id, date, region, service. A key id of twelve digits is
    /// the account; one that contains `INVALID`, `BADSIGNATURE` or `EXPIRED` gets the corresponding error.
    pub fn caller(&self, scope: &[String], token: &str, authorization: &str) -> Result<Caller, ApiError> {
        let key = scope.first().map(String::as_str).unwrap_or_default();
        if key.is_empty() && authorization.is_empty() {
            return Err(ApiError::new(403, "MissingAuthenticationToken", "Request is missing Authentication Token"));
        }
        if key.contains("INVALID") {
            return Err(ApiError::new(
                403,
                "InvalidClientTokenId",
                "The security token included in the request is invalid.",
            ));
        }
        if key.contains("BADSIGNATURE") {
            return Err(ApiError::new(
                403,
                "SignatureDoesNotMatch",
                "The request signature we calculated does not match the signature you provided. Check your AWS Secret Access Key and signing method. Consult the service documentation for details.",
            ));
        }
        if key.contains("EXPIRED") || token.contains("EXPIRED") {
            return Err(ApiError::new(403, "ExpiredToken", "The security token included in the request is expired"));
        }
        let is_account = key.len() == 12 && key.bytes().all(|b| b.is_ascii_digit());
        let account = if is_account { key } else { ACCOUNT }.to_owned();
        let region = scope.get(2).filter(|r| !r.is_empty()).cloned().unwrap_or_else(|| "us-east-1".into());
        Ok(Caller { key: key.to_owned(), place: AccountRegion { account, region } })
    }

    /// Handles a call. Injected faults are applied by the HTTP server, not here.
    pub fn answer(&self, caller: Result<Caller, ApiError>, service: &str, action: &str, params: &Value) -> Answer {
        let caller = caller.map_err(|e| service_error(service, e))?;
        self.limit(&caller, service, action)?;
        if self.call_time > 0
            && let Clock::Simulated(clock) = &self.clock
        {
            clock.advance_to(clock.now().plus_ms(self.call_time));
        }
        let answer = {
            let mut w = self.current_state();
            let instance = w.sessions.get(&caller.key).cloned();
            let may = service == "sts" || instance.is_none() && w.iam_requests.is_none() || {
                let call = AuthorizationRequest::of(w.region(&caller.place), &caller.place, service, action, params);
                authorization::check(&mut w, &caller.place, instance.as_deref(), &call)
            };
            // API reference, DescribeStacks: without a name it also needs the ListStacks permission.
            let lists = action == "DescribeStacks" && params.get("StackName").is_none();
            if lists && w.settings.refuses(service, "ListStacks") {
                Err(denied(&caller.place, service, "ListStacks"))
            } else if let Some(denial) = crate::company::denied_call(&w.settings, action, params) {
                Err(denial)
            } else if !may || w.settings.refuses(service, action) {
                Err(denied(&caller.place, service, action))
            } else {
                lag::answer(&mut w, &caller.place, service, action, |w| {
                    dispatch(w, &caller.place, service, action, params)
                })
            }
        };
        if let Ok(answer) = &answer {
            self.note(service, action, params, "ok");
            let is_read = service == "kms" || ["Describe", "Get", "List"].iter().any(|verb| action.starts_with(verb));
            if let Some(changes) = self.log().changes.as_mut().filter(|_| !is_read) {
                changes.push((service.to_owned(), action.to_owned(), params.clone(), answer.clone()));
            }
        }
        answer
    }

    /// Returns service, action, request and answer of each change since this was last called, with their secrets.
    pub fn take_changes(&self) -> Vec<(String, String, Value, Value)> {
        self.log().changes.replace(Vec::new()).unwrap_or_default()
    }

    /// Handles an S3 request.
    pub fn s3(&self, caller: Result<Caller, ApiError>, request: &s3::Request<'_>) -> Result<s3::Reply, ApiError> {
        let caller = caller.map_err(|e| service_error("s3", e))?;
        let action = s3::action(request);
        let reply = self.with(|w| {
            if w.settings.refuses("s3", action) {
                return Err(ApiError::new(403, "AccessDenied", "Access Denied"));
            }
            authorization::check(
                w,
                &caller.place,
                None,
                &[AuthorizationRequest::of_s3(action, &caller.place, request.bucket, request.key)],
            );
            s3::call(w, &caller.place, request)
        });
        if reply.is_ok() {
            self.note("s3", action, &serde_json::json!({ "Bucket": request.bucket, "Key": request.key }), "ok");
        }
        reply
    }

    /// Applies this call's rate limit (a token bucket), if it has one.
    fn limit(&self, caller: &Caller, service: &str, action: &str) -> Result<(), ApiError> {
        let name = format!("{service}:{action}");
        let Some((rate, burst)) = self.state().settings.rates.get(&name).copied() else { return Ok(()) };
        let (now, pause) = (self.clock.now(), self.state().settings.pause_after_throttling);
        let mut log = self.log();
        let key = format!("{name}:{}:{}", caller.place.account, caller.place.region);
        let (left, at) = log.tokens.get(&key).copied().unwrap_or((burst, now));
        let left = (left + (now.0 - at.0) as f64 / 1000.0 * rate).min(burst);
        if left < 1.0 {
            log.tokens.insert(key, (left, now));
            if let Clock::Simulated(clock) = &self.clock {
                clock.advance_to(now.plus_ms(pause));
            }
            return Err(ApiError::throttling());
        }
        log.tokens.insert(key, (left - 1.0, now));
        Ok(())
    }

    /// Consumes and returns the effect injected for this call, if any.
    pub fn strike(&self, service: &str, action: &str) -> Option<Effect> {
        self.state().faults.strike(service, action)
    }

    /// Holds a call open forever, and notifies the test that it has arrived.
    pub async fn hold(&self) {
        self.held.send_modify(|held| *held += 1);
        std::future::pending().await
    }

    /// Returns how many calls were held so far.
    #[must_use]
    pub fn held(&self) -> usize {
        *self.held.borrow()
    }

    /// Waits until this many calls were held.
    pub async fn until_held(&self, calls: usize) {
        // This fails only if the sender is dropped, and `self` owns the sender.
        let _ = self.held.subscribe().wait_for(|held| *held >= calls).await;
    }

    /// Returns a fresh request id.
    pub fn request_id(&self) -> String {
        self.state().ids.uuid()
    }

    /// Writes a line of the call log.
    pub fn note(&self, service: &str, action: &str, params: &Value, outcome: &str) {
        // Pulumi encrypts its state with KMS.
        if service == "kms" && action != "DescribeKey" {
            return;
        }
        let record = CallRecord {
            at: self.clock.now(),
            service: service.to_owned(),
            action: action.to_owned(),
            params: redact(params),
            outcome: outcome.to_owned(),
        };
        self.log().calls.push(record);
    }

    /// Writes a line of the call log for an error.
    pub fn note_error(&self, service: &str, action: &str, params: &Value, error: &ApiError) {
        self.note(service, action, params, &error.to_string());
    }

    /// All calls so far, oldest first.
    #[must_use]
    pub fn calls(&self) -> Vec<CallRecord> {
        self.log().calls.clone()
    }

    /// Returns the number of requests that were retries.
    #[must_use]
    pub fn repeated(&self) -> usize {
        self.log().repeated
    }

    pub(super) fn note_repeated(&self) {
        self.log().repeated += 1;
    }

    /// Clears the call log.
    pub fn clear_calls(&self) {
        self.log().calls.clear();
    }
}

pub(super) fn place(region: &str) -> AccountRegion {
    AccountRegion { account: ACCOUNT.into(), region: region.into() }
}

fn dispatch(w: &mut State, place: &AccountRegion, service: &str, action: &str, params: &Value) -> Answer {
    match service {
        "cloudformation" => cloudformation::call(w, place, action, params),
        "autoscaling" => autoscaling::call(w, place, action, params),
        "ec2" => ec2::call(w, place, action, params),
        "sts" => sts::call(w, place, action, params),
        "iam" => crate::services::iam::call(w, place, action, params),
        "secretsmanager" => json::secretsmanager(w, place, action, params),
        "acm" => crate::services::acm::call(w, place, action, params),
        "logs" => crate::services::logs::call(w, place, action, params),
        "route53" => crate::services::route53::call(w, place, action, params),
        "monitoring" => outside::monitoring(w, place, action, params),
        "ssm" => json::ssm(w, place, action, params),
        "kms" => json::kms(place, action, params),
        "pricing" => crate::services::pricing::call(place, action, params),
        _ => Err(ApiError::new(404, "UnknownService", format!("The model does not know the service {service}"))),
    }
}

/// Translates an authentication error to the service's own error code.
fn service_error(service: &str, e: ApiError) -> ApiError {
    match (service, e.code.as_str()) {
        ("ec2", "InvalidClientTokenId") => {
            ApiError::new(401, "AuthFailure", "AWS was not able to validate the provided access credentials")
        }
        ("ec2", "ExpiredToken") => ApiError::new(400, "RequestExpired", "Request has expired."),
        ("s3", "InvalidClientTokenId") => ApiError::new(
            403,
            "InvalidAccessKeyId",
            "The AWS Access Key Id you provided does not exist in our records.",
        ),
        ("secretsmanager" | "ssm" | "pricing", "InvalidClientTokenId") => {
            ApiError::new(400, "UnrecognizedClientException", e.message)
        }
        ("secretsmanager" | "ssm" | "pricing", "ExpiredToken") => {
            ApiError::new(400, "ExpiredTokenException", e.message)
        }
        _ => e,
    }
}

fn denied(place: &AccountRegion, service: &str, action: &str) -> ApiError {
    let user = format!("arn:{}:iam::{}:user/analyst", place.partition(), place.account);
    if service == "ec2" {
        let text = format!(
            "You are not authorized to perform this operation. User: {user} is not authorized to perform: ec2:{action} because no identity-based policy allows the ec2:{action} action"
        );
        return ApiError::new(403, "UnauthorizedOperation", text);
    }
    let code = if matches!(service, "acm" | "secretsmanager" | "ssm" | "kms" | "logs" | "pricing") {
        "AccessDeniedException"
    } else {
        "AccessDenied"
    };
    let status = if code == "AccessDenied" { 403 } else { 400 };
    ApiError::new(
        status,
        code,
        format!(
            "User: {user} is not authorized to perform: {service}:{action} because no identity-based policy allows the {service}:{action} action"
        ),
    )
}

/// Returns parameters for the log, with long strings truncated and possible secrets blanked.
fn redact(params: &Value) -> Value {
    match params {
        Value::Object(map) => Value::Object(
            map.iter()
                .map(|(k, v)| {
                    let blank = matches!(k.as_str(), "ParameterValue" | "SecretString" | "SecretBinary");
                    let long = v.as_str().is_some_and(|s| s.len() > 512);
                    (
                        k.clone(),
                        if blank {
                            Value::from("…")
                        } else if long {
                            Value::from("(long)")
                        } else {
                            redact(v)
                        },
                    )
                })
                .collect(),
        ),
        Value::Array(items) => Value::Array(items.iter().map(redact).collect()),
        other => other.clone(),
    }
}
