//! Compares the simulator's responses with the facts about AWS in `tests/corpus/aws/facts.json`, which also lists their
//! sources. A fact's `shown` field locates expected values in the last response.

use super::*;
use crate::state::AccountRegion;
use crate::{NodeFate, Phase, seed};
use regex::Regex;

/// Maximum number of events to run while a scenario settles.
const ENOUGH: usize = 100_000;
/// Milliseconds between samples of a group, for facts that were measured by sampling.
const SAMPLE: i64 = 10_000;

fn facts() -> Value {
    serde_json::from_str(include_str!("../../corpus/aws/facts.json")).unwrap()
}

/// Returns whether `text` matches a recorded message, in which `{…}` marks variable parts. Recordings differ in
/// whether they end with a period.
fn fits(recorded: &str, text: &str) -> bool {
    let placeholder = Regex::new(r"\\\{[a-z_]+\\\}").unwrap();
    let pattern = regex::escape(recorded.replace("\\n", "\n").trim_end_matches(['.', ' ']));
    Regex::new(&format!("(?s)^{}[. ]*$", placeholder.replace_all(&pattern, ".+"))).unwrap().is_match(text)
}

fn tags(count: usize) -> Value {
    (0..count).map(|n| json!({ "Key": format!("k{n}"), "Value": "v" })).collect()
}

/// A stack event in the format that facts use.
struct Observation {
    logical: String,
    head: String,
    reason: String,
}

/// A running scenario.
struct Situation<'a> {
    w: Arc<World>,
    templates: &'a Value,
    /// ARN of the first stack that was named `s`.
    first: String,
    /// ARN of the newest one.
    stack: String,
    /// ARN of the newest change set.
    set: String,
    /// The previous response.
    before: Value,
    /// Number of events before the last mutating call.
    known: usize,
}

impl Situation<'_> {
    fn place() -> AccountRegion {
        AccountRegion { account: crate::ACCOUNT.into(), region: "us-east-1".into() }
    }

    fn body(&self, name: &str) -> String {
        let many: Value = (0..201).map(|n| (format!("P{n}"), json!({ "Type": "String", "Default": "" }))).collect();
        let text = match name {
            "201 parameters" => {
                json!({ "Parameters": many, "Resources": self.templates["topic"]["Resources"] }).to_string()
            }
            "long" => format!("{}{}", self.templates["topic"], " ".repeat(51_200)),
            _ => self.templates[name].to_string(),
        };
        let seeded = [("$image", seed::IMAGE_X86), ("$subnet", seed::PRIVATE_SUBNET), ("$vpc", seed::VPC)];
        seeded.iter().fold(text, |text, (name, id)| text.replace(name, id))
    }

    /// Returns a value of a step: `@NAME` is a template, `$NAME` the physical id of a resource, or one of those below.
    fn value(&self, given: &Value) -> Value {
        match given {
            Value::Array(items) => items.iter().map(|item| self.value(item)).collect(),
            Value::Object(map) => map.iter().map(|(name, item)| (name.clone(), self.value(item))).collect(),
            Value::String(text) => match text.strip_prefix('$') {
                Some("first") => json!(self.first),
                Some("stack") => json!(self.stack),
                Some("set") => json!(self.set),
                Some("instance") => json!(self.instance()),
                Some("49 tags") => tags(49),
                Some("51 tags") => tags(51),
                Some(logical) => json!(self.physical(logical)),
                None => text.strip_prefix('@').map_or_else(|| given.clone(), |name| json!(self.body(name))),
            },
            other => other.clone(),
        }
    }

    fn physical(&self, logical: &str) -> String {
        self.w.with(|w| w.stack(&self.stack).unwrap().resources[logical].physical.clone())
    }

    fn instance(&self) -> String {
        self.w.with(|w| w.region(&Self::place()).groups.values().next().unwrap().instances[0].id.clone())
    }

    fn call(&mut self, step: &Value) -> Result<Value, ApiError> {
        let (service, action) =
            step[0].as_str().unwrap().split_once(':').unwrap_or(("cloudformation", step[0].as_str().unwrap()));
        let mut params = if service == "cloudformation" {
            json!({ "StackName": "s", "Capabilities": ["CAPABILITY_IAM"] })
        } else {
            json!({})
        };
        for (name, value) in step[1].as_object().unwrap() {
            params[name] = self.value(value);
        }
        params.as_object_mut().unwrap().retain(|_, value| !value.is_null());
        if !["Describe", "Get", "List"].iter().any(|read| action.starts_with(read)) {
            self.known = self.events().len();
        }
        let answer = match service {
            "sts" => {
                let scope = [params["Key"].as_str().unwrap().to_owned()];
                self.w.caller(&scope, "", "").map(|_| json!({}))
            }
            _ => self.w.call(service, action, params),
        }?;
        let made = answer["StackId"].as_str().filter(|made| made.contains("stack/s/") && **made != self.stack);
        if let Some(made) = made {
            (self.stack, self.known) = (made.to_owned(), 0);
            if self.first.is_empty() {
                made.clone_into(&mut self.first);
            }
        }
        if action == "CreateChangeSet" {
            self.set = answer["Id"].as_str().unwrap_or_default().to_owned();
        }
        Ok(answer)
    }

    /// Applies a step that is not a call: an outside change or an injected failure.
    fn happens(&self, what: &Value) {
        let (name, given) = what.as_object().unwrap().iter().next().unwrap();
        let text = |at: usize| given[at].as_str().unwrap();
        match name.as_str() {
            "fail" => {
                let phase = match text(1) {
                    "create" => Phase::Create,
                    "delete" => Phase::Delete,
                    "restore" => Phase::Restore,
                    _ => Phase::Update,
                };
                let times = given[2].as_u64().and_then(|n| u32::try_from(n).ok()).unwrap_or(1);
                self.w.fail_resource(text(0), phase, "It was told to fail.", times);
            }
            "refuse" => self.w.settings(|settings| {
                let (name, reason) = ("PROPERTY_VALIDATION".to_owned(), "It was told to be refused.".to_owned());
                let (logical, path) = (given.as_str().unwrap().to_owned(), String::new());
                settings.validations =
                    vec![crate::early_validation::Finding { logical, name, reason, path, fails: true }];
            }),
            "leave out" => {
                self.w.settings(|settings| settings.left_out_with_values = vec![given.as_str().unwrap().to_owned()]);
            }
            "nodes fail" => self.w.node_fate("G", NodeFate::Fails, 1),
            "nodes are silent" => self.w.node_fate("G", NodeFate::Silent, 9),
            "wait" => self.w.advance_to(self.w.now().plus_ms(given.as_i64().unwrap() * 1000)),
            "put object" => assert!(self.w.put_object("us-east-1", &self.physical(given.as_str().unwrap()), "k", "v")),
            "change" | "remove" => {
                let id = self.physical(if name == "remove" { given.as_str().unwrap() } else { text(0) });
                self.w.with(|w| {
                    let objects = &mut w.region(&Self::place()).objects;
                    let key = objects.keys().find(|(_, physical)| *physical == id).unwrap().clone();
                    if name == "remove" {
                        objects.remove(&key);
                    } else {
                        objects.get_mut(&key).unwrap().properties = given[1].clone();
                    }
                });
            }
            other => panic!("{other} is nothing that happens"),
        }
    }

    fn settle(&self) {
        self.w.settle(ENOUGH);
        // Change sets and drift detection take time without starting a stack operation.
        self.w.advance_to(self.w.now().plus_ms(60_000));
    }

    /// Runs steps that must all succeed.
    fn play(&mut self, steps: &[Value]) -> Result<(), String> {
        for step in steps {
            match step {
                Value::String(_) => self.settle(),
                Value::Object(_) => self.happens(step),
                call => self.before = self.call(call).map_err(|error| format!("{call}: {error}"))?,
            }
        }
        Ok(())
    }

    /// Returns events of that stack, oldest first.
    fn events(&self) -> Vec<Observation> {
        self.w.with(|state| {
            let all = state.places.values().find_map(|region| region.stacks.get(&self.stack));
            let events = all.into_iter().flat_map(|stack| stack.events.iter());
            let kind = |logical: &str| if logical == "s" { "stack" } else { "resource" };
            let seen = events.map(|event| Observation {
                logical: event.logical.clone(),
                head: format!("{} {}", kind(&event.logical), event.status),
                reason: event.reason.clone(),
            });
            seen.collect()
        })
    }

    /// Returns the minimum and maximum number of instances in service during the operation.
    fn sample(&self) -> (usize, usize) {
        let (mut least, mut most) = (usize::MAX, 0);
        for _ in 0..ENOUGH {
            let (is_in_progress, count) = self.w.with(|w| {
                let is_in_progress = w.stack(&self.stack).unwrap().is_in_progress();
                (
                    is_in_progress,
                    w.region(&Self::place()).groups.values().next().map_or(0, crate::groups::Group::in_service),
                )
            });
            if !is_in_progress {
                break;
            }
            (least, most) = (least.min(count), most.max(count));
            self.w.advance_to(self.w.now().plus_ms(SAMPLE));
        }
        (least, most)
    }
}

/// The result of a scenario.
struct Ended {
    answer: Result<Value, ApiError>,
    before: Value,
    events: Vec<Observation>,
    in_service: (usize, usize),
    /// Mismatches in the follow-up checks (`then`).
    later: Vec<String>,
}

fn run(fact: &Value, templates: &Value) -> Result<Ended, String> {
    let (first, stack, set) = (String::new(), String::new(), String::new());
    let mut situation = Situation { w: world(), templates, first, stack, set, before: Value::Null, known: 0 };
    let (last, before) = fact["steps"].as_array().unwrap().split_last().unwrap();
    situation.play(before)?;
    let answer = situation.call(last);
    let is_sampled = fact["recorded"].get("in_service_min").is_some();
    let in_service = if is_sampled { situation.sample() } else { (0, 0) };
    situation.w.settle(ENOUGH);
    let events = situation.events().split_off(situation.known.min(situation.events().len()));
    let before = std::mem::take(&mut situation.before);
    let mut later = Vec::new();
    for check in fact["then"].as_array().into_iter().flatten() {
        situation.play(check["steps"].as_array().unwrap())?;
        let shown = check["shown"].as_object().unwrap().iter();
        let wrong = shown.filter(|(path, value)| !stands(&situation.before, path, value));
        later.extend(wrong.map(|(path, value)| format!("{path} is not {value}: {}", situation.before)));
    }
    Ok(Ended { answer, before, events, in_service, later })
}

/// Describes the difference between a fact and the simulator's behavior, if any.
fn difference(fact: &Value, templates: &Value) -> Option<String> {
    let ended = match run(fact, templates) {
        Ok(ended) => ended,
        Err(why) => return Some(why),
    };
    let recorded = fact["recorded"].as_object().unwrap();
    let shown = fact["shown"].as_object().into_iter().flatten();
    let told: Vec<&str> = fact["told"].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
    let also = fact["also"].as_object().into_iter().flatten();
    let compared = recorded.iter().filter(|(key, _)| !told.contains(&key.as_str())).chain(also);
    let mut wrong: Vec<String> =
        compared.filter(|(key, value)| !agrees(key, value, fact, &ended)).map(|(key, _)| key.clone()).collect();
    let answer = ended.answer.as_ref().ok().cloned().unwrap_or_default();
    wrong.extend(shown.filter(|(path, value)| !stands(&answer, path, value)).map(|(path, _)| path.clone()));
    wrong.extend(ended.later.iter().cloned());
    (!wrong.is_empty()).then(|| {
        let events: Vec<String> =
            ended.events.iter().map(|event| format!("{} {} {}", event.logical, event.head, event.reason)).collect();
        format!("{wrong:?} of {recorded:?}\n    the model: {:?}\n    {events:#?}", ended.answer)
    })
}

/// Returns whether `wanted` is at a JSON pointer, in which `*` is any element. `null` matches a missing value.
fn stands(answer: &Value, path: &str, wanted: &Value) -> bool {
    if let Some((head, tail)) = path.split_once("/*") {
        let items = answer.pointer(head).and_then(Value::as_array);
        return items.is_some_and(|items| items.iter().any(|item| stands(item, tail, wanted)));
    }
    match (answer.pointer(path), wanted) {
        (None | Some(Value::Null), Value::Null) => true,
        (Some(Value::String(text)), Value::String(wanted)) => fits(wanted, text),
        (found, wanted) => found == Some(wanted),
    }
}

/// Returns whether the events contain this sequence. Entries read `resource CREATE_FAILED "reason" (remark)`; `of` is
/// the default for the first word.
fn in_order(wanted: &[Value], events: &[Observation], of: &str) -> bool {
    let mut left = events.iter();
    wanted.iter().all(|one| {
        let one = one.as_str().unwrap().trim_start_matches("in the clean-up: ");
        let one = if one.starts_with("stack ") || one.starts_with("resource ") {
            one.to_owned()
        } else {
            format!("{of} {one}")
        };
        let (head, reason) = one.split_once(" \"").unwrap_or((&one, ""));
        let head = head.split(" (").next().unwrap_or_default().to_owned();
        let reason = reason.split('"').next().unwrap_or_default().to_owned();
        left.any(|event| event.head == head && (reason.is_empty() || fits(&reason, &event.reason)))
    })
}

fn agrees(key: &str, value: &Value, fact: &Value, ended: &Ended) -> bool {
    let text = value.as_str().unwrap_or_default();
    let error = ended.answer.as_ref().err();
    let good = ended.answer.as_ref().ok();
    let recorded = &fact["recorded"];
    let of = fact["of"].as_str().unwrap_or("stack");
    let is_quoted = fact["evidence"].as_str().unwrap_or_default().starts_with("real output");
    // People quote the first sentence of a longer reason.
    let says =
        |wanted: &str, reason: &str| fits(wanted, reason) || is_quoted && fits(&format!("{wanted} {{more}}"), reason);
    match key {
        "http" if value == 200 => good.is_some(),
        "http" => error.is_some_and(|error| json!(error.status) == *value),
        "code" => match error {
            Some(error) => error.code == text,
            None => ended.events.iter().any(|event| event.reason.contains(text)),
        },
        "message" => error.is_some_and(|error| fits(text, &error.message)),
        "message_contains" => error.is_some_and(|error| error.message.contains(text)),
        "result" => match text {
            "the same Id" => good.is_some_and(|answer| answer["Id"] == ended.before["Id"]),
            "nothing starts" => ended.events.is_empty(),
            _ => good.is_some(),
        },
        "sequence" => in_order(value.as_array().unwrap(), &ended.events, of),
        // Every event of the resources, and no other.
        "alone" => {
            let heads: Vec<&str> =
                ended.events.iter().filter_map(|event| event.head.strip_prefix("resource ")).collect();
            json!(heads) == *value
        }
        // The order in which resources are deleted.
        "order" => {
            let gone = ended.events.iter().filter(|event| event.head == "resource DELETE_COMPLETE");
            json!(gone.map(|event| event.logical.as_str()).collect::<Vec<_>>()) == *value
        }
        "event" => ended.events.iter().any(|event| event.head.ends_with(&format!(" {text}"))),
        "status" => {
            let shown = good.and_then(|answer| answer["Stacks"][0].get("StackStatus").or(answer.get("Status")));
            let is_apart = fact["told"].as_array().is_some_and(|told| told.contains(&json!("reason")));
            let reason = recorded["reason"].as_str().filter(|_| !is_apart).unwrap_or_default();
            let is_match = |event: &Observation| {
                event.head == format!("{of} {text}") && (reason.is_empty() || says(reason, &event.reason))
            };
            shown == Some(value) || ended.events.iter().any(is_match)
        }
        "reason" => recorded.get("status").is_some(),
        "reason_contains" | "group_event_reason_contains" => {
            let plain = text.split('{').next().unwrap_or_default();
            let shown = good.and_then(|answer| answer["StatusReason"].as_str()).unwrap_or_default();
            shown.contains(plain) || ended.events.iter().any(|event| event.reason.contains(plain))
        }
        "execution" => good.is_some_and(|answer| answer["ExecutionStatus"] == *value),
        "in_service_min" => json!(ended.in_service.0) == *value,
        "in_service_max" => json!(ended.in_service.1) == *value,
        "fields_present" | "fields_absent" => {
            let shown = good.map(Value::to_string).unwrap_or_default();
            let has = |field: &Value| shown.contains(&format!("{field}:"));
            value.as_array().unwrap().iter().all(|field| has(field) == (key == "fields_present"))
        }
        other => good.map(Value::to_string).unwrap_or_default().contains(&format!("\"{other}\":{value}")),
    }
}

#[test]
fn simulator_matches_aws_recordings() {
    let all = facts();
    let facts = all["facts"].as_array().unwrap();
    let (tried, left): (Vec<&Value>, Vec<&Value>) = facts.iter().partition(|fact| fact["steps"].is_array());
    let silent: Vec<&Value> = left.iter().filter(|fact| !fact["untried"].is_string()).map(|fact| &fact["id"]).collect();
    assert!(silent.is_empty(), "neither steps nor a reason: {silent:?}");
    let differ: Vec<String> = tried
        .iter()
        .filter_map(|fact| Some(format!("{}: {}", fact["id"], difference(fact, &all["templates"])?)))
        .collect();
    println!("recorded: {} of {} facts; {} untried", tried.len() - differ.len(), tried.len(), left.len());
    assert!(differ.is_empty(), "{} of {}\n{}", differ.len(), tried.len(), differ.join("\n"));
}
