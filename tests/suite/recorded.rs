//! Injects the error responses recorded in `tests/corpus/aws/facts.json` into operations on the simulator. Some
//! operations recover by rereading the stack; the others must fail with the expected code.

use anyhow::{Context, Result, bail, ensure};
use fake_aws::{ApiError, Effect, Phase};
use serde_json::{Value as Json, json};
use starburst_tests::support::pulumi::{Bench, REGION, STACK, Stored, created, failed, three_workers};

fn facts() -> Result<Vec<Json>> {
    let text = include_str!("../corpus/aws/facts.json");
    let all: Json = serde_json::from_str(text).context("reading the facts")?;
    Ok(all["facts"].as_array().context("a list of facts")?.clone())
}

/// Returns the recorded error with its placeholders filled in.
fn answer(recorded: &Json) -> Result<ApiError> {
    let text = recorded["message"].as_str().or(recorded["message_contains"].as_str()).unwrap_or_default();
    let status = recorded["http"].as_u64().and_then(|status| u16::try_from(status).ok()).unwrap_or(400);
    let code = recorded["code"].as_str().context("a code")?;
    Ok(ApiError::new(status, code, text.replace("{stack}", STACK).replace(['{', '}'], "")))
}

/// Returns the program for an operation named in the facts file.
fn program(operation: &str, call: &str, workers: u32) -> Json {
    let mut program = three_workers();
    program["ec2"]["workerCount"] = json!(workers);
    match operation {
        "update by change set" => program["stack"]["preview"] = json!("changeSet"),
        "update with a policy" if workers > 3 => {
            program["stack"]["policyBody"] =
                json!(r#"{"Statement":[{"Effect":"Allow","Action":"Update:*","Principal":"*","Resource":"*"}]}"#);
        }
        "refresh in full" => program["stack"]["driftDetection"] = json!("full"),
        "refresh" => program["superset"] = json!({ "enabled": true }),
        _ => {}
    }
    // Only a small custom template is sent in the request.
    if matches!(call, "CreateStack" | "UpdateStack") {
        program["stack"]["template"]["body"] = serde_json::from_str(crate::parity::rows::BODY).expect("JSON");
    }
    program
}

/// Runs an operation with the error injected once. Returns `well`, `gone` or the error code.
async fn ends(operation: &str, call: &str, answer: ApiError) -> Result<String> {
    let bench = Bench::instant().await?;
    let prime = || bench.simulator.fault("", call, 0, 1, Effect::Error(answer.clone()));
    if operation == "create" {
        prime();
        return Ok(recording(
            &bench,
            bench.create(&program(operation, call, 3)).await?.map(drop).map_err(|apply_failure| apply_failure.text),
        ));
    }
    let mut stored = created(&bench, &program(operation, call, 3)).await?;
    if let Some((_, status)) = operation.split_once(" after ") {
        stored = left_in(&bench, stored, status).await?;
    }
    prime();
    let ended = match operation.split(' ').next() {
        Some("refresh") => match bench.refresh(&stored).await {
            Ok(None) => return Ok("gone".to_owned()),
            Ok(Some(_)) => Ok(()),
            Err(error) => Err(error.to_string()),
        },
        Some("delete") => bench.delete(&stored).await.map_err(|status| status.message().to_owned()),
        Some("update") => update(&bench, &stored, &program(operation, call, 5)).await?,
        _ => bail!("{operation} is no operation"),
    };
    Ok(recording(&bench, ended))
}

/// Lets an update fail so that the stack is left in this status.
async fn left_in(bench: &Bench, stored: Stored, status: &str) -> Result<Stored> {
    let mut other = program("", "", 3);
    other["ec2"]["workerInstanceType"] = json!("r5.4xlarge");
    bench.simulator.fail_resource("Workers", Phase::Update, "It was told to fail.", 1);
    if status == "UPDATE_FAILED" {
        other["stack"]["onFailure"] = json!("keep");
    } else {
        bench.simulator.fail_resource("WorkerNode", Phase::Restore, "It was told to fail.", 1);
    }
    let apply_failure = failed(bench.update(&stored, &other).await?)?;
    ensure!(bench.simulator.stack_status(REGION, STACK).as_deref() == Some(status), "{}", apply_failure.text);
    Ok(apply_failure.partial.unwrap_or(stored))
}

async fn update(bench: &Bench, stored: &Stored, program: &Json) -> Result<Result<(), String>> {
    let inputs = bench.checked(Some(&stored.inputs), program).await?;
    if program["stack"]["preview"] == "changeSet" {
        let previewed = bench.update_with(stored, &inputs, true).await?;
        if let Err(apply_failure) = previewed {
            return Ok(Err(apply_failure.text));
        }
    }
    Ok(bench.update_with(stored, &inputs, false).await?.map(drop).map_err(|apply_failure| apply_failure.text))
}

fn recording(bench: &Bench, ended: Result<(), String>) -> String {
    let met = bench.simulator.with(|state| state.faults.calls.iter().all(|fault| fault.times == 0));
    match ended {
        _ if !met => "without the call".to_owned(),
        Ok(()) => "well".to_owned(),
        Err(text) => match text.find("SB") {
            Some(at) => text[at..].chars().take(6).collect(),
            None => text,
        },
    }
}

#[tokio::test]
async fn the_plugin_acts_on_each_answer_that_was_recorded() -> Result<()> {
    let mut lives = tokio::task::JoinSet::new();
    for fact in facts()?.into_iter().filter(|fact| !fact["plugin"].is_null()) {
        lives.spawn(async move {
            let text = |at: &str| fact["plugin"][at].as_str().unwrap_or_default().to_owned();
            let (operation, wanted) = (text("meets it in"), text("ends"));
            let call = fact["plugin"]["at"].as_str().or(fact["call"].as_str()).unwrap_or_default();
            let is_request = matches!(call, "CreateStack" | "UpdateStack");
            let mut wrong = None;
            for call in [call].into_iter().chain(is_request.then_some("CreateChangeSet")) {
                let ended = ends(&operation, call, answer(&fact["recorded"])?).await;
                let ended = ended.with_context(|| format!("{}: {operation}", fact["id"]))?;
                let told = format!("{} at {call} in {operation}: {ended}, not {wanted}", fact["id"]);
                wrong = wrong.or((ended != wanted).then_some(told));
            }
            anyhow::Ok(wrong)
        });
    }
    let (mut all, mut wrong) = (0, Vec::new());
    while let Some(life) = lives.join_next().await {
        wrong.extend(life??);
        all += 1;
    }
    println!("recorded answers that the plugin acts on: {} of {all}", all - wrong.len());
    ensure!(all >= 45 && wrong.is_empty(), "{}", wrong.join("\n"));
    Ok(())
}
