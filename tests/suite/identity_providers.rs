//! The known pitfalls of each identity provider, and the settings that avoid them.

use anyhow::Result;
use serde_json::json;
use starburst_tests::support::with;

use crate::parity::both::{Both, named_cluster};
use crate::preview_warnings::says;

const ENTRA: &str = "https://login.microsoftonline.com/11111111-2222-3333-4444-555555555555/v2.0";
const COGNITO: &str = "https://cognito-idp.us-east-1.amazonaws.com/us-east-1_AbC";
const GOOGLE: &str = "https://accounts.google.com";

#[tokio::test]
async fn preview_warns_of_identity_provider_mistakes() -> Result<()> {
    let secret = "arn:aws:secretsmanager:us-east-1:123456789012:secret:any-AbCdEf";
    let mut both = Both::instant().await?;
    for (issuer, claim, userinfo, scopes, words) in [
        (ENTRA, "upn", true, "", "api://trino/NAME"),
        (ENTRA, "upn", false, "", "Microsoft Graph"),
        (ENTRA, "upn", false, "openid api://trino/a", "needs the scope `profile`"),
        (ENTRA, "upn", false, "openid profile api://trino/a", ""),
        (ENTRA, "email", true, "", ""),
        ("https://login.microsoftonline.com/common/v2.0", "sub", true, "", "ID of your tenant"),
        ("https://corp.okta.com", "sub", false, "", "org authorization server"),
        ("https://corp.okta.com/oauth2/default", "sub", false, "", "api://default"),
        ("https://corp-admin.okta.com", "sub", true, "", "https://ORG.okta.com"),
        ("https://corp.okta.com", "email", true, "", ""),
        (GOOGLE, "email", true, "", "anyone with a Google account"),
        ("https://id.corp.example/realms/a", "sub", false, "", "Audience mapper"),
        ("https://id.corp.example/realms/a/", "sub", true, "", "exactly this issuer"),
        ("https://a.auth.us-east-1.amazoncognito.com", "sub", true, "", "ID of the user pool"),
        (COGNITO, "username", true, "openid offline_access", "refuses the scope"),
        (COGNITO, "cognito:username", true, "", "use `username`"),
        (COGNITO, "username", true, "", ""),
    ] {
        let oidc = json!({
            "issuer": issuer, "clientId": "trino", "clientSecretArn": secret, "principalField": claim,
            "useUserinfoEndpoint": userinfo, "scopes": Vec::from_iter(scopes.split_whitespace()),
        });
        let presto = json!({ "https": { "certificateSecretArn": secret }, "dns": { "name": "a.corp.example" } });
        let preview =
            both.previewed(&with(named_cluster(), "/presto", with(presto, "/authentication/oidc", oidc))).await?;
        assert_eq!(preview.contains("SB1201"), !words.is_empty(), "{issuer} {claim}: {preview}");
        says(&preview, &[words])?;
    }
    Ok(())
}
