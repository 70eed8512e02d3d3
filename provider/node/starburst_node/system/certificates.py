"""Certificate handling through `openssl`. Keys are never passed as arguments."""

from __future__ import annotations

import contextlib
import re
import socket
import ssl
import tempfile
import time
from functools import lru_cache
from pathlib import Path
from secrets import token_hex

from starburst_node.errors import NodeError
from starburst_node.render.pem import normalized
from starburst_node.system import process
from starburst_node.system.aws import Aws

CERTIFICATE = re.compile("-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----", re.DOTALL)
KEY = re.compile("-----BEGIN [A-Z ]*PRIVATE KEY-----.*?-----END [A-Z ]*PRIVATE KEY-----", re.DOTALL)
# `openssl` output for keys that Trino's PemReader and Java's TLS both accept. RSA-PSS adds a line on restrictions.
KEY_OF_TRINO = re.compile(r"Exponent: .*\s*\Z|NIST CURVE: P-(256|384|521)")
DAY = 24 * 3600


def keystore(pem: str, passphrase: str = "") -> str:
    """Returns the chain and its key in the form that Trino reads."""
    pem = normalized(pem)
    chain = CERTIFICATE.findall(pem)
    if not chain:
        raise NodeError("it contains no certificate in PEM format")
    keys = _private_keys(pem, passphrase)
    try:
        public_keys = {certificate: _x509(certificate, "-pubkey") for certificate in chain}
    except process.ProcessError:
        raise NodeError("one of its certificates is damaged") from None
    leaves = [certificate for public in keys for certificate in chain if public_keys[certificate] == public]
    if not leaves:
        raise NodeError("its private key belongs to another certificate")
    # A renewal may be appended to the old certificate, with or without a new key.
    leaves = [leaf for leaf in leaves if public_keys[leaf] == public_keys[leaves[0]] or _renews(leaf, leaves[0])]
    newest = max(leaves, key=lambda leaf: _validity(leaf)[1])
    if not KEY_OF_TRINO.search(_openssl(public_keys[newest], "pkey", "-pubin", "-noout", "-text_pub")):
        raise NodeError("Trino cannot use its key: it needs RSA, or EC with the curve P-256, P-384 or P-521")
    others = [certificate for certificate in chain if certificate not in leaves]
    return "\n".join([*_in_order(newest, others), keys[public_keys[newest]]])


def flaw(pem: str, name: str) -> str:
    """Returns why clients would reject a certificate, if they would."""
    begins, ends = _validity(pem)
    if ends < time.time():
        return f"the certificate expired on {expiry(pem)}"
    if begins > time.time():
        return "the certificate is not valid yet"
    if name and not any(_matches(listed, name.lower().removesuffix(".")) for listed in _names(pem)):
        return f"the certificate is not for {name}"
    usage = _x509(pem, "-ext", "extendedKeyUsage")
    if "Usage" in usage and "Server Authentication" not in usage and "Any Extended" not in usage:
        return "the certificate is not for server authentication"
    issuers = [certificate for certificate in CERTIFICATE.findall(pem) if _subject(certificate) == _issuer(pem)]
    if issuers and all(map(_has_expired, issuers)):
        return "the certificate of its issuer has expired"
    return ""


def regression(pem: str, current: str) -> str:
    """Returns why clients that accept the current chain would reject a new one, if they would."""
    new, old = _signed_chain(pem), _signed_chain(current)
    missing = set(map(_issuer, new)) - set(map(_subject, new))
    intermediates = {_subject(one) for one in old[1:] if _subject(one) != _issuer(one)}
    roots = set(map(_issuer, old)) - intermediates
    # Without any chain, even an unknown issuer is probably an intermediate: CAs alternate between several.
    is_cut = missing & intermediates or (missing and intermediates and len(new) == 1)
    # A cross-signed root looks like an intermediate, but clients have it.
    if is_cut and not missing & roots and not any(map(_is_signed_by_public_root, new)):
        return "the certificate of an issuer is missing or outdated: store the full chain, with the root"
    return ""


def expiry(pem: str) -> str:
    return time.strftime("%Y-%m-%d", time.gmtime(_validity(pem)[1]))


def days_left(pem: str) -> int:
    return int(_validity(pem)[1] - time.time()) // DAY


def served(port: int, name: str) -> str:
    """Returns the certificate that clients of this name get."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    try:
        plain = socket.create_connection(("127.0.0.1", port), timeout=10)
        with plain, context.wrap_socket(plain, server_hostname=name.removesuffix(".") or None) as connection:
            return ssl.DER_cert_to_PEM_cert(connection.getpeercert(binary_form=True) or b"")
    except OSError as error:
        raise NodeError(f"the port {port} serves no certificate: {error}") from None


def version_in_acm(aws: Aws, arn: str) -> str:
    """Returns a value that changes on renewal."""
    about = aws.call("acm", "describe-certificate", 60, CertificateArn=arn)["Certificate"]
    if about["Status"] != "ISSUED":
        raise NodeError(f"the certificate has the status {about['Status']}")
    return f"{arn} {about['Serial']}"


def export(aws: Aws, arn: str) -> str:
    passphrase = token_hex(32)
    with tempfile.TemporaryDirectory() as private:
        # AWS CLI v1 and v2 agree on binary input only for files.
        Path(private, "passphrase").write_text(passphrase)
        options = ("--passphrase", f"fileb://{private}/passphrase")
        answer = aws.call("acm", "export-certificate", 60, *options, CertificateArn=arn)
    return keystore(
        "\n".join(answer.get(part, "") for part in ("Certificate", "CertificateChain", "PrivateKey")), passphrase
    )


def _private_keys(pem: str, passphrase: str) -> dict[str, str]:
    """Returns the readable keys by their public keys."""
    found, keys = KEY.findall(pem), {}
    if not found:
        raise NodeError("it contains no private key in PEM format")
    for key in found:
        with contextlib.suppress(process.ProcessError):
            plain = _openssl(key, "pkey", "-passin", "env:PASSPHRASE", passphrase=passphrase)
            keys[_openssl(plain, "pkey", "-pubout")] = plain
    if not keys:
        raise NodeError("its private key is damaged or has a passphrase")
    return keys


def _renews(certificate: str, other: str) -> bool:
    """A secret can also have the key of a CA, or of another server."""
    own, others = (_names(one) or [_subject(one)] for one in (certificate, other))
    return not set(own).isdisjoint(others)


def _in_order(leaf: str, others: list[str]) -> list[str]:
    """Puts the leaf's issuers first, and drops those that they replace. Java tries no other path if the names of a
    chain lead to a root, even with a wrong key or an expired certificate."""
    best_first = sorted(others, key=lambda one: (_validity(one)[0] > time.time(), -_validity(one)[1]))
    by_names: dict[tuple[str, str], str] = {}
    for issuer in _signed_chain("\n".join([leaf, *best_first]))[1:]:
        by_names.setdefault((_subject(issuer), _issuer(issuer)), issuer)
    return [leaf, *by_names.values(), *(one for one in others if (_subject(one), _issuer(one)) not in by_names)]


def _signed_chain(pem: str) -> list[str]:
    """Returns the first certificate, and the unexpired ones that sign it directly or through others."""
    leaf, *others = CERTIFICATE.findall(pem)
    found = [leaf]
    # The loop also visits what it appends.
    for certificate in found:
        named = [other for other in others if other not in found and _subject(other) == _issuer(certificate)]
        found += [issuer for issuer in named if not _has_expired(issuer) and _signs(issuer, certificate)]
    return found


def _signs(issuer: str, certificate: str) -> bool:
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "issuer").write_text(issuer)
        return _verifies(certificate, "-trusted", f"{folder}/issuer", "-partial_chain", "-no_check_time")


def _is_signed_by_public_root(certificate: str) -> bool:
    """Uses the operating system's roots."""
    return _verifies(certificate, "-verify_depth", "0")


def _verifies(certificate: str, *options: str) -> bool:
    try:
        _openssl(certificate, "verify", "-ignore_critical", *options)
    except process.ProcessError:
        return False
    return True


def _validity(pem: str) -> tuple[float, float]:
    dates = dict(line.split("=") for line in _x509(pem, "-dates").splitlines())
    return ssl.cert_time_to_seconds(dates["notBefore"]), ssl.cert_time_to_seconds(dates["notAfter"])


def _has_expired(pem: str) -> bool:
    return _validity(pem)[1] < time.time()


def _subject(pem: str) -> str:
    return _x509(pem, "-subject_hash", "-issuer_hash").split()[0]


def _issuer(pem: str) -> str:
    return _x509(pem, "-subject_hash", "-issuer_hash").split()[1]


def _names(pem: str) -> list[str]:
    """Clients no longer look at the common name."""
    return re.findall(r"DNS:([^,\s]+)", _x509(pem, "-ext", "subjectAltName"))


def _matches(listed: str, name: str) -> bool:
    return listed.lower() in (name, f"*.{name.partition('.')[2]}")


@lru_cache(maxsize=256)
def _x509(pem: str, *options: str) -> str:
    """Shows fields of the first certificate. Each poll asks for the same ones."""
    return _openssl(pem, "x509", "-noout", *options)


def _openssl(stdin: str, *arguments: str, passphrase: str = "") -> str:
    return process.run("openssl", *arguments, stdin=stdin, environment={"PASSPHRASE": passphrase})
