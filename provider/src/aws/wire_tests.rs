//! Tests the adapter's requests, response handling and timeouts against a local mock server.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use starburst_core::ports::{
    AutoScaling, CallErrorKind, ChangeSets, CloudFormation, Compute, Identity, ObjectStore, ParameterValue,
    StackRequest, TemplateSource, Updated,
};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};

use super::{Aws, AwsConfig, StaticKeys, clients};

/// A server that returns canned responses and records the requests.
pub struct Canned {
    url: String,
    requests: Arc<Mutex<Vec<Received>>>,
    headers: Arc<Mutex<String>>,
}

/// Head and body of a request.
type Received = (String, String);

impl Canned {
    /// Returns the same status and body for every request.
    pub async fn new(status: u16, body: &str) -> Self {
        let body = body.to_owned();
        Self::answering(move |_| (status, body.clone())).await
    }

    /// Starts a server that computes each response's status and body from the request body.
    pub async fn answering(response: impl Fn(&str) -> (u16, String) + Send + 'static) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let url = format!("http://{}", listener.local_addr().expect("an address"));
        let requests = Arc::new(Mutex::new(Vec::new()));
        let kept = requests.clone();
        let headers = Arc::new(Mutex::new(String::new()));
        let more = headers.clone();
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                let request = read_request(&mut stream).await;
                let (status, body) = response(&request.1);
                kept.lock().expect("lock").push(request);
                let more = more.lock().expect("lock").clone();
                let head = format!("HTTP/1.1 {status} X\r\n{more}content-length: {}\r\nconnection: close", body.len());
                let _ = stream.write_all(format!("{head}\r\n\r\n{body}").as_bytes()).await;
            }
        });
        Self { url, requests, headers }
    }

    /// Adds a header to all later responses.
    fn add_header(&self, header: &str) {
        self.headers.lock().expect("lock").push_str(&format!("{header}\r\n"));
    }

    pub async fn aws(&self) -> Aws {
        aws(&self.url).await
    }

    /// Returns the requests' bodies.
    pub fn sent(&self) -> Vec<String> {
        self.requests.lock().expect("lock").iter().map(|(_, body)| body.clone()).collect()
    }

    /// Returns the requests' heads.
    pub fn heads(&self) -> Vec<String> {
        self.requests.lock().expect("lock").iter().map(|(head, _)| head.clone()).collect()
    }
}

async fn read_request(stream: &mut TcpStream) -> Received {
    let (mut bytes, mut buffer) = (Vec::new(), [0; 4096]);
    loop {
        let read = stream.read(&mut buffer).await.unwrap_or(0);
        bytes.extend_from_slice(buffer.get(..read).unwrap_or_default());
        let text = String::from_utf8_lossy(&bytes).into_owned();
        if let Some((head, body)) = text.split_once("\r\n\r\n") {
            let length =
                head.lines().find_map(|line| line.to_lowercase().strip_prefix("content-length: ")?.parse().ok());
            if read == 0 || body.len() >= length.unwrap_or(0) {
                return (head.to_owned(), body.to_owned());
            }
        } else if read == 0 {
            return (text, String::new());
        }
    }
}

async fn aws(url: &str) -> Aws {
    let keys = StaticKeys { access_key: "AKID".into(), secret_key: "secret-key".into(), token: None };
    let config = AwsConfig {
        region: Some("us-east-1".into()),
        static_keys: Some(keys),
        endpoint_url: Some(url.into()),
        ..AwsConfig::default()
    };
    clients(&config).await.expect("clients")
}

fn refusal(code: &str, message: &str) -> String {
    format!(
        "<ErrorResponse xmlns=\"http://cloudformation.amazonaws.com/doc/2010-05-15/\"><Error><Type>Sender</Type>\
         <Code>{code}</Code><Message>{message}</Message></Error><RequestId>r</RequestId></ErrorResponse>"
    )
}

fn request() -> StackRequest {
    StackRequest {
        parameters: BTreeMap::from([
            ("Old".to_owned(), ParameterValue::Previous),
            ("Password".to_owned(), ParameterValue::Secret("correct-horse".to_owned())),
        ]),
        token: "token-1".to_owned(),
        ..StackRequest::new(TemplateSource::Previous)
    }
}

#[tokio::test]
async fn a_stack_that_does_not_exist_is_none() {
    let server = Canned::new(400, &refusal("ValidationError", "Stack with id demo does not exist")).await;
    assert_eq!(server.aws().await.cloud_formation.describe_stack("demo").await, Ok(None));
    assert_eq!(server.sent().len(), 1);
}

#[tokio::test]
async fn a_wrong_endpoint_does_not_make_a_stack_be_gone() {
    let server = Canned::new(404, "<html>no such page</html>").await;
    let error = server.aws().await.cloud_formation.describe_stack("demo").await.expect_err("not AWS");
    assert_ne!(error.kind, CallErrorKind::NotFound, "{error:?}");
}

#[tokio::test]
async fn head_errors_are_classified_by_status() {
    let aws = Canned::new(404, "").await.aws().await;
    assert_eq!(aws.objects.bucket("b").await.map_err(|error| error.kind), Err(CallErrorKind::NotFound));
    assert_eq!(aws.objects.exists("b", "k").await, Ok(false));
    let aws = Canned::new(403, "").await.aws().await;
    assert_eq!(aws.objects.bucket("b").await.map_err(|error| error.kind), Err(CallErrorKind::Denied));
}

#[tokio::test]
async fn an_update_gives_every_list_even_when_it_is_empty() {
    let server = Canned::new(400, &refusal("ValidationError", "No updates are to be performed.")).await;
    let aws = server.aws().await;
    assert_eq!(aws.cloud_formation.update_stack("demo", &request()).await, Ok(Updated::NothingToDo));
    let body = server.sent().pop().expect("a request");
    for part in [
        "&Tags=",
        "&NotificationARNs=",
        "RollbackTriggers=",
        "Parameters.member.1.UsePreviousValue=true",
        "DisableRollback=false",
        "UsePreviousTemplate=true",
        "ClientRequestToken=token-1",
    ] {
        assert!(body.contains(part), "{part} is not in {body}");
    }
}

#[tokio::test]
async fn a_drift_aware_change_set_is_rolled_back_when_it_fails() {
    let server = Canned::new(200, "<ExecuteChangeSetResponse/>").await;
    let aws = server.aws().await;
    assert_eq!(aws.cloud_formation.execute_change_set("stack", "token-1", None).await, Ok(()));
    let body = server.sent().pop().expect("a request");
    assert!(body.contains("DisableRollback=false"), "{body}");
}

#[tokio::test]
async fn groups_are_asked_for_in_pages_of_a_hundred() {
    const GROUPS: &str = "<DescribeAutoScalingGroupsResponse><DescribeAutoScalingGroupsResult><AutoScalingGroups/>\
                          </DescribeAutoScalingGroupsResult></DescribeAutoScalingGroupsResponse>";
    let server = Canned::new(200, GROUPS).await;
    let names: Vec<String> = (0..100).map(|number| format!("group-{number}")).collect();
    assert_eq!(server.aws().await.auto_scaling.groups(&names).await, Ok(Vec::new()));
    // The default page size is 50.
    assert!(server.sent().iter().all(|body| body.contains("MaxRecords=100")), "{:?}", server.sent());
}

#[tokio::test]
async fn a_refusal_that_quotes_a_secret_does_not_show_it() {
    let server = Canned::new(400, &refusal("ValidationError", "Value 'correct-horse' at 'x' is wrong")).await;
    let error = server.aws().await.cloud_formation.create_stack("demo", false, &request()).await.expect_err("refused");
    assert_eq!(error.kind, CallErrorKind::Refused);
    assert_eq!(error.message, "Value '[secret]' at 'x' is wrong");
}

#[tokio::test]
async fn server_errors_are_retried_then_reported() {
    let server = Canned::new(500, &refusal("InternalFailure", "")).await;
    let error = server.aws().await.cloud_formation.template("demo").await.expect_err("failed");
    assert_eq!(error.kind, CallErrorKind::Server);
    assert_eq!(server.sent().len(), 5);
}

#[tokio::test]
async fn ec2_codes_are_understood() {
    let body = "<Response><Errors><Error><Code>InvalidSubnetID.NotFound</Code><Message>The subnet ID 'subnet-1' does \
                not exist</Message></Error></Errors><RequestID>r</RequestID></Response>";
    let server = Canned::new(400, body).await;
    assert_eq!(server.aws().await.compute.subnet("subnet-1").await, Ok(None));
}

#[tokio::test]
async fn the_caller_is_asked_for_once() {
    let body = "<GetCallerIdentityResponse xmlns=\"https://sts.amazonaws.com/doc/2011-06-15/\"><GetCallerIdentityResult>\
                <Arn>arn:aws:iam::123456789012:user/a</Arn><UserId>U</UserId><Account>123456789012</Account>\
                </GetCallerIdentityResult></GetCallerIdentityResponse>";
    let server = Canned::new(200, body).await;
    let aws = server.aws().await;
    for _ in 0..3 {
        assert_eq!(aws.identity.caller().await.expect("a caller").account, "123456789012");
    }
    assert_eq!(server.sent().len(), 1);
}

#[tokio::test]
async fn an_endpoint_that_refuses_connections_is_known_soon() {
    // The system never assigns this port to another test's server.
    let aws = aws("http://127.0.0.1:1").await;
    let start = Instant::now();
    let error = aws.identity.caller().await.expect_err("nobody answers");
    assert_eq!(error.kind, CallErrorKind::Transport);
    assert!(error.message.contains("refused"), "{}", error.message);
    assert!(start.elapsed() < Duration::from_secs(20), "{:?}", start.elapsed());
}

#[tokio::test]
async fn an_answer_that_comes_after_a_pause_is_waited_for() {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let url = format!("http://{}", listener.local_addr().expect("an address"));
    tokio::spawn(async move {
        let (mut stream, _) = listener.accept().await.expect("a caller");
        read_request(&mut stream).await;
        let body = "<GetCallerIdentityResponse><GetCallerIdentityResult><Arn>arn:aws:iam::123456789012:user/a</Arn>\
                    <UserId>U</UserId><Account>123456789012</Account>\
                    </GetCallerIdentityResult></GetCallerIdentityResponse>";
        let head = format!("HTTP/1.1 200 X\r\ncontent-length: {}\r\n\r\n", body.len());
        stream.write_all(head.as_bytes()).await.expect("a head");
        tokio::time::sleep(Duration::from_secs(7)).await;
        stream.write_all(body.as_bytes()).await.expect("a body");
        // The server accepts only one connection, so a retry would fail.
    });
    assert_eq!(aws(&url).await.identity.caller().await.expect("a caller").account, "123456789012");
}

/// Returns a configuration with a nonexistent profile, and with `files` as its only shared file.
fn of_profile(files: &str) -> AwsConfig {
    AwsConfig {
        region: Some("us-east-1".into()),
        profile: Some("no-such-profile".into()),
        endpoint_url: Some("http://127.0.0.1:9".into()),
        shared_config_files: vec![files.into()],
        shared_credentials_files: vec![files.into()],
        ..AwsConfig::default()
    }
}

#[tokio::test]
async fn an_absent_profile_or_file_is_a_matter_of_credentials() {
    let empty = std::env::temp_dir().join(format!("starburst-no-profiles-{}", std::process::id()));
    std::fs::write(&empty, "").expect("a file");
    let empty = empty.to_str().expect("a path");
    for (files, named) in [(empty, "no-such-profile"), ("/nonexistent/config", "/nonexistent/config")] {
        let aws = clients(&of_profile(files)).await.expect("clients");
        let error = aws.identity.caller().await.expect_err("no credentials");
        assert_eq!(error.kind, CallErrorKind::Credentials, "{error:?}");
        assert!(error.message.contains(named), "{error:?}");
    }
    std::fs::remove_file(empty).expect("removed");
}

#[tokio::test]
async fn one_tag_of_many_instances_is_one_call() {
    let row = |id: &str, value: &str| {
        format!("<item><resourceId>{id}</resourceId><key>starburst:status</key><value>{value}</value></item>")
    };
    let tags = format!("{}{}", row("i-1", "draining, 2 queries left"), row("i-2", "ready"));
    let namespace = "http://ec2.amazonaws.com/doc/2016-11-15/";
    let server = Canned::new(
        200,
        &format!("<DescribeTagsResponse xmlns=\"{namespace}\"><tagSet>{tags}</tagSet></DescribeTagsResponse>"),
    )
    .await;
    let ids = ["i-1".to_owned(), "i-2".to_owned()];
    let aws = server.aws().await;
    let keys = ["starburst:status".to_owned()];
    let found = aws.compute.tags_of(&ids, &keys).await.expect("an answer");
    let expected = [("i-1", "draining, 2 queries left"), ("i-2", "ready")];
    assert_eq!(found, expected.map(|(id, text)| (id.to_owned(), [(keys[0].clone(), text.to_owned())].into())).into());
    assert_eq!(server.sent().len(), 1);
    assert_eq!(aws.compute.tags_of(&[], &keys).await, Ok(BTreeMap::new()), "nothing is asked of none");
    assert_eq!(server.sent().len(), 1);
}

#[tokio::test]
async fn throttled_calls_keep_their_retries_however_many_there_are() {
    let server = Canned::new(400, &refusal("Throttling", "Rate exceeded")).await;
    let aws = server.aws().await;
    let calls = (0..40).map(|_| aws.cloud_formation.describe_stack("demo"));
    let responses = futures_util::future::join_all(calls).await;
    assert!(
        responses.iter().all(|response| response.as_ref().is_err_and(|error| error.kind == CallErrorKind::Throttled))
    );
    assert_eq!(server.sent().len(), 40 * 5);
}

#[tokio::test]
async fn a_bucket_of_another_region_is_known_by_the_header_alone() {
    for status in [301, 400, 403] {
        let server = Canned::new(status, "").await;
        server.add_header("x-amz-bucket-region: eu-west-1");
        assert_eq!(server.aws().await.objects.bucket("b").await, Ok(Some("eu-west-1".to_owned())), "{status}");
    }
    let server = Canned::new(403, "").await;
    server.add_header("x-amz-bucket-region: us-east-1");
    assert!(server.aws().await.objects.bucket("b").await.is_err(), "one of this region that may not be read");
}
