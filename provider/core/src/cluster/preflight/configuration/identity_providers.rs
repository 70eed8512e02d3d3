//! Recognizes common identity providers by their issuer, and warns of settings that fail with their default setup.
//! `docs/identity-providers.md` has a recipe for each.

use starburst_schema::Field;
use starburst_schema::codes::input::LOGIN_PITFALL;
use starburst_schema::fields::access::{
    GRANTS, OIDC_ADDITIONAL_AUDIENCES as AUDIENCES, OIDC_CLIENT_ID, OIDC_ISSUER as ISSUER,
    OIDC_PRINCIPAL_FIELD as PRINCIPAL, OIDC_SCOPES as SCOPES, OIDC_USE_USERINFO_ENDPOINT as USERINFO, RULES,
};
use starburst_schema::fields::{presto, settings};

use crate::cluster::Inputs;
use crate::cluster::preflight::case::Case;
use crate::cluster::validate::Violations;
use crate::failure::Message;
use crate::path::Path;

const ENTRA_HOSTS: [&str; 3] =
    ["login.microsoftonline.com", "login.microsoftonline.us", "login.partner.microsoftonline.cn"];
/// Source: Microsoft identity platform, "UserInfo endpoint".
const ENTRA_USERINFO: [&str; 6] = ["sub", "name", "family_name", "given_name", "picture", "email"];
/// The tenant of all personal Microsoft accounts.
const CONSUMERS: &str = "9188040d-6c67-4c5b-b112-36a304b66dad";
const USER_MAPPING: &str = "http-server.authentication.oauth2.user-mapping.pattern";

/// Applies the rules of the identity provider, if the login or the access rules change.
pub fn rules(case: &Case<'_>, found: &mut Violations) {
    let inputs = case.inputs;
    let changes = case.plan.changes.iter().any(|change| change.path.is_within("presto.authentication.oidc"))
        || case.switches(&GRANTS)
        || case.switches(&RULES);
    let is_known = [&SCOPES, &AUDIENCES].iter().all(|field| !inputs.written(field).has_unknown());
    let (Some(issuer), Some(claim), Some(userinfo), true) =
        (inputs.text(&ISSUER), inputs.text(&PRINCIPAL), inputs.flag(&USERINFO), changes && is_known)
    else {
        return;
    };
    let location = issuer.trim_start_matches("https://").trim_end_matches('/');
    let (host, path) = location.split_once('/').unwrap_or((location, ""));
    let mut login = Login { inputs, claim: &claim, userinfo, scopes: inputs.texts(&SCOPES), found };
    if !login.scopes.is_empty() && !login.has_scope("openid") && userinfo {
        login.warn(&SCOPES, "the userinfo endpoint refuses tokens without the scope `openid`", Message::new("add it"));
    }
    let (is_valid, form) = if ENTRA_HOSTS.contains(&host) {
        login.entra(path)
    } else if [".okta.com", ".oktapreview.com", ".okta-emea.com"].iter().any(|domain| host.ends_with(domain)) {
        login.okta(host, path)
    } else if host == "accounts.google.com" {
        login.google(path)
    } else if host.contains("cognito-idp.") || host.ends_with(".amazoncognito.com") {
        login.cognito(host, path)
    } else if let Some((_, realm)) = location.split_once("/realms/") {
        login.keycloak(realm)
    } else {
        return;
    };
    if !is_valid || issuer.ends_with('/') {
        login.warn(
            &ISSUER,
            "no token has exactly this issuer, so nobody can log in",
            Message::new(format!("use {form}")),
        );
    }
}

/// Whether an issuer has the right form, and that form.
type IssuerForm = (bool, &'static str);

struct Login<'a> {
    inputs: &'a Inputs,
    claim: &'a str,
    userinfo: bool,
    scopes: Vec<String>,
    found: &'a mut Violations,
}

fn set_userinfo(is_on: bool) -> Message {
    Message::new("set ").field(&USERINFO).text(format!(" to {is_on}"))
}

impl Login<'_> {
    fn warn(&mut self, field: &Field, why: &str, instead: Message) {
        self.found.warn(&LOGIN_PITFALL, field, Message::new(why), instead);
    }

    fn has_scope(&self, name: &str) -> bool {
        self.scopes.iter().any(|scope| scope == name)
    }

    fn lacks_claim(&mut self, source: &str, instead: Message) {
        self.warn(&PRINCIPAL, &format!("{source} has no claim `{}`, so nobody can log in", self.claim), instead);
    }

    fn refuses_scopes(&mut self, provider: &str) {
        for scope in ["groups", "offline_access"] {
            if self.has_scope(scope) {
                self.warn(
                    &SCOPES,
                    &format!("{provider} refuses the scope `{scope}`, so nobody can log in"),
                    Message::new("remove it"),
                );
            }
        }
    }

    fn needs_scope_of_claim(&mut self) {
        let scope = match self.claim {
            "email" => "email",
            "preferred_username" | "oid" | "upn" | "name" => "profile",
            _ => return,
        };
        if !self.scopes.is_empty() && !self.has_scope(scope) {
            self.warn(
                &SCOPES,
                &format!("the claim `{}` needs the scope `{scope}`", self.claim),
                Message::new("add it"),
            );
        }
    }

    fn entra(&mut self, path: &str) -> IssuerForm {
        let client = self.inputs.text(&OIDC_CLIENT_ID).unwrap_or_else(|| "CLIENT".to_owned());
        let add_scope =
            Message::new(format!("add a scope of the application itself, api://{client}/NAME, to ")).field(&SCOPES);
        let has_own_scope = self.scopes.iter().any(|scope| scope.contains('/') && !scope.contains("graph.microsoft"));
        if self.userinfo && !ENTRA_USERINFO.contains(&self.claim) {
            self.lacks_claim("the userinfo endpoint of Entra ID", set_userinfo(false).text(", and ").then(add_scope));
        } else if self.userinfo && has_own_scope {
            self.warn(
                &USERINFO,
                "the userinfo endpoint of Entra ID refuses tokens for your own API",
                set_userinfo(false),
            );
        } else if !self.userinfo && !has_own_scope {
            self.warn(&SCOPES, "Entra ID issues a token for Microsoft Graph, whose signature Trino refuses", add_scope);
        }
        self.needs_scope_of_claim();
        let tenant = path.strip_suffix("/v2.0").unwrap_or_default();
        if tenant == CONSUMERS {
            self.warn(
                &ISSUER,
                "anyone with a personal Microsoft account can log in",
                Message::new("use your own tenant"),
            );
        }
        let is_id = tenant.len() == CONSUMERS.len() && tenant.chars().all(|c| c.is_ascii_hexdigit() || c == '-');
        (is_id, "https://login.microsoftonline.com/TENANT/v2.0, with the ID of your tenant in Entra ID")
    }

    fn okta(&mut self, host: &str, path: &str) -> IssuerForm {
        if !self.userinfo && path.is_empty() {
            self.warn(
                &USERINFO,
                "only Okta can validate the tokens of its org authorization server",
                set_userinfo(true),
            );
        } else if !self.userinfo && self.inputs.is_absent(&AUDIENCES) {
            let instead = set_userinfo(true).text(", or add that audience to ").field(&AUDIENCES);
            self.warn(&USERINFO, "Okta's tokens have the audience of the server, such as api://default", instead);
        } else if !self.userinfo && !["sub", "uid"].contains(&self.claim) {
            self.lacks_claim("by default, Okta's access token", set_userinfo(true));
        }
        self.needs_scope_of_claim();
        let is_server =
            path.is_empty() || path.strip_prefix("oauth2/").is_some_and(|id| id != "v1" && !id.contains('/'));
        (is_server && !host.contains("-admin."), "https://ORG.okta.com or https://ORG.okta.com/oauth2/SERVER")
    }

    fn google(&mut self, path: &str) -> IssuerForm {
        self.refuses_scopes("Google");
        if !self.userinfo {
            self.warn(
                &USERINFO,
                "Google's access tokens are not JWTs, so Trino cannot validate them",
                set_userinfo(true),
            );
        }
        if ["preferred_username", "upn", "username"].contains(&self.claim) {
            self.lacks_claim("Google", Message::new("use `email`"));
        } else {
            self.needs_scope_of_claim();
        }
        let has_mapping = !self.inputs.at(&Path::from(&settings::COORDINATOR_PROPERTIES).key(USER_MAPPING)).is_null();
        if !has_mapping && self.inputs.is_absent(&presto::COORDINATOR_CONFIGURATION) {
            let instead = Message::new(format!("limit the domain with {USER_MAPPING} in "))
                .field(&settings::COORDINATOR_PROPERTIES);
            self.warn(&ISSUER, "anyone with a Google account can log in, unless the OAuth client is internal", instead);
        }
        (path.is_empty(), "https://accounts.google.com")
    }

    fn cognito(&mut self, host: &str, pool: &str) -> IssuerForm {
        self.refuses_scopes("Cognito");
        if self.claim == "cognito:username" || !self.userinfo && !["sub", "username"].contains(&self.claim) {
            self.lacks_claim("Cognito's access token", Message::new("use `username`"));
        }
        let is_pool = pool
            .split_once('_')
            .is_some_and(|(region, id)| host.contains(&format!("cognito-idp.{region}.")) && !id.contains('/'));
        (is_pool, "https://cognito-idp.REGION.amazonaws.com/POOL, with the ID of the user pool")
    }

    fn keycloak(&mut self, realm: &str) -> IssuerForm {
        let add_mapper = || Message::new("add an Audience mapper for the client in Keycloak");
        if self.inputs.texts(&AUDIENCES).iter().any(|audience| audience == "account") {
            self.warn(&AUDIENCES, "`account` admits the tokens of all clients of the realm", add_mapper());
        } else if !self.userinfo && self.inputs.is_absent(&AUDIENCES) {
            self.warn(&USERINFO, "by default, Keycloak's tokens lack the client in their audience", add_mapper());
        }
        (!realm.contains('/'), "https://HOST/realms/REALM")
    }
}
