//! Validates dependencies and conflicts among the inputs for HTTPS, authentication and internal TLS.

use starburst_schema::Field;
use starburst_schema::codes::input::{ACCESS_NEEDS, BAD_FORM, SET_TWICE};
use starburst_schema::fields::{access, presto, superset};

use super::{Rule, View, Violations};
use crate::cluster::inputs::access::{
    CERTIFICATES, CONTROLS, EXTERNAL_GROUPS, LOGINS, has_https, has_login, password_users,
};
use crate::failure::Message;
use crate::path::Path;
use crate::template::{INTERNAL_USER, MAINTENANCE_USER, NODE_USER, SUPERSET_USER};

pub static RULES: &[Rule] = &[certificate, name, oidc, ldap, login, conflicts, reserved_users];

/// Returns the first of these fields that is known to be set.
fn first<'a>(view: &View<'_>, fields: impl IntoIterator<Item = &'a Field>) -> Option<&'a Field> {
    fields.into_iter().find(|field| view.is_given(field))
}

fn needs(missing: &Field, by: &Field, why: &str, found: &mut Violations) {
    let message = Message::of(by).text(format!(" needs {why}"));
    found.error(&ACCESS_NEEDS, missing, message, Message::new(format!("set a value such as {}", missing.example)));
}

fn certificate(view: &View<'_>, found: &mut Violations) {
    let users = LOGINS.into_iter().chain(CONTROLS).chain([&presto::INTERNAL_TLS]);
    if let Some(by) = first(view, users).filter(|_| !has_https(view)) {
        let [secret, acm] = CERTIFICATES;
        let instead = Message::new("set ").field(secret).text(" or ").field(acm);
        found.error(&ACCESS_NEEDS, secret, Message::of(by).text(" needs a certificate"), instead);
    }
}

fn name(view: &View<'_>, found: &mut Violations) {
    let users = [
        (&presto::DNS_HOSTED_ZONE_ID, "the name of the record"),
        (&access::OIDC_ISSUER, "a DNS name for the identity provider to redirect browsers to"),
        (&presto::INTERNAL_TLS, "a DNS name: clients that connect by IP address get the internal certificate"),
    ];
    let user = users.into_iter().find(|(field, _)| view.is_given(field));
    if let Some((by, why)) = user.filter(|_| view.is_absent(&presto::DNS_NAME)) {
        needs(&presto::DNS_NAME, by, why, found);
    }
}

fn oidc(view: &View<'_>, found: &mut Violations) {
    let required = [
        (&access::OIDC_ISSUER, "the issuer URL of the identity provider"),
        (&access::OIDC_CLIENT_ID, "the cluster's client ID"),
        (&access::OIDC_CLIENT_SECRET_ARN, "the cluster's client secret"),
    ];
    let optional = [
        &access::OIDC_PRINCIPAL_FIELD,
        &access::OIDC_SCOPES,
        &access::OIDC_USE_USERINFO_ENDPOINT,
        &access::OIDC_ADDITIONAL_AUDIENCES,
    ];
    let Some(by) = first(view, required.map(|(field, _)| field).into_iter().chain(optional)) else { return };
    for (field, why) in required.into_iter().filter(|(field, _)| view.is_absent(field)) {
        needs(field, by, why, found);
    }
}

fn ldap(view: &View<'_>, found: &mut Violations) {
    let required = [
        (&access::LDAP_URL, "the server"),
        (&access::LDAP_BIND_DN, "an account that may search"),
        (&access::LDAP_PASSWORD_SECRET_ARN, "the account's password"),
        (&access::LDAP_USER_BASE_DN, "the base of the search for users"),
    ];
    let all =
        required.map(|(field, _)| field).into_iter().chain([&access::LDAP_USER_FILTER, &access::LDAP_GROUP_BASE_DN]);
    let Some(by) = first(view, all.clone()) else { return };
    for (field, why) in required.into_iter().filter(|(field, _)| view.is_absent(field)) {
        needs(field, by, why, found);
    }
    for (field, text) in all.filter_map(|field| Some((field, view.text(field)?))) {
        let must =
            if field.path == access::LDAP_URL.path && !text.starts_with("ldaps://") && !text.starts_with("ldap://") {
                "begin with `ldaps://` or `ldap://`"
            } else if field.path == access::LDAP_USER_FILTER.path && !text.contains("{0}") {
                "contain `{0}`, or all users get the same groups"
            } else {
                continue;
            };
        found.error(&BAD_FORM, field, Message::new(format!("the value must {must}")), Message::default());
    }
}

/// Access control requires authentication. A configuration folder may provide another kind, such as LDAP.
fn login(view: &View<'_>, found: &mut Violations) {
    let may_have_login = has_login(view) || view.is_written(&presto::COORDINATOR_CONFIGURATION);
    let has_partial_oidc = view.is_written(&access::OIDC_CLIENT_ID) || view.is_written(&access::OIDC_CLIENT_SECRET_ARN);
    if let Some(field) = first(view, CONTROLS).filter(|_| !may_have_login && !has_partial_oidc) {
        let [issuer, passwords] = LOGINS;
        let message = Message::new("without authentication, anyone can claim any user name");
        found.error(&ACCESS_NEEDS, field, message, Message::new("set ").field(issuer).text(" or ").field(passwords));
    }
}

fn conflicts(view: &View<'_>, found: &mut Violations) {
    for ([one, other], what) in [
        (CERTIFICATES, "the certificate"),
        ([&access::GROUPS, &access::LDAP_URL], "the groups"),
        (EXTERNAL_GROUPS, "the groups"),
        ([&access::GRANTS, &access::RULES], "the access rules"),
    ] {
        if view.is_given(one) && view.is_given(other) {
            let message = Message::of(one).text(format!(" sets {what} too"));
            found.error(&SET_TWICE, other, message, Message::new("remove one of the two"));
        }
    }
}

fn reserved_users(view: &View<'_>, found: &mut Violations) {
    for user in password_users(view).into_keys() {
        let owner = match user {
            NODE_USER | MAINTENANCE_USER => "the coordinators log in",
            INTERNAL_USER => "the nodes call each other",
            SUPERSET_USER if view.is_on(&superset::ENABLED) => "the cluster's Superset logs in",
            _ => continue,
        };
        let message = Message::new(format!("{owner} under this name, with a password that the stack generates"));
        found.error_at(
            &BAD_FORM,
            Path::from(&access::PASSWORDS).key(user),
            message,
            Message::new("choose another name"),
        );
    }
}
