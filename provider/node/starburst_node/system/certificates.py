"""Certificate handling through `openssl`. Keys are never passed as arguments."""

from __future__ import annotations

import re
import socket
import ssl
import tempfile
import time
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
    chain, key = CERTIFICATE.findall(pem), KEY.search(pem)
    if not chain:
        raise NodeError("it contains no certificate in PEM format")
    if not key:
        raise NodeError("it contains no private key in PEM format")
    try:
        plain = _openssl(key[0], "pkey", "-passin", "env:PASSPHRASE", passphrase=passphrase)
    except process.ProcessError:
        raise NodeError("its private key is damaged or has a passphrase") from None
    try:
        public_keys = [_openssl(certificate, "x509", "-noout", "-pubkey") for certificate in chain]
    except process.ProcessError:
        raise NodeError("one of its certificates is damaged") from None
    own = _openssl(plain, "pkey", "-pubout")
    if own not in public_keys:
        raise NodeError("its private key belongs to another certificate")
    if not KEY_OF_TRINO.search(_openssl(own, "pkey", "-pubin", "-noout", "-text_pub")):
        raise NodeError("Trino cannot use its key: it needs RSA, or EC with the curve P-256, P-384 or P-521")
    # A renewal may be appended to the old certificate of the same key.
    leaves = [certificate for certificate, public in zip(chain, public_keys) if public == own]
    newest = max(leaves, key=lambda leaf: _validity(leaf)[1]) if len(leaves) > 1 else leaves[0]
    return "\n".join([newest, *(certificate for certificate in chain if certificate not in leaves), plain])


def flaw(pem: str, name: str) -> str:
    """Returns why clients would reject a certificate, if they would."""
    begins, ends = _validity(pem)
    if ends < time.time():
        return f"the certificate expired on {expiry(pem)}"
    if begins > time.time():
        return "the certificate is not valid yet"
    if name and not any(_matches(listed, name.lower().removesuffix(".")) for listed in _names(pem)):
        return f"the certificate is not for {name}"
    return ""


def regression(pem: str, current: str) -> str:
    """Returns why clients that accept the current chain would reject a new one, if they would."""
    usage = _openssl(pem, "x509", "-noout", "-ext", "extendedKeyUsage")
    if "Usage" in usage and "Server Authentication" not in usage and "Any Extended" not in usage:
        return "the certificate is not for server authentication"
    issuers = _issuers(pem)
    if issuers and all(_validity(issuer)[1] < time.time() for issuer in issuers):
        return "the certificate of its issuer has expired"
    if not issuers and any(len(set(_subject_and_issuer(issuer))) == 2 for issuer in _issuers(current)):
        return "the certificate of its issuer is missing: store the full chain"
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


def _validity(pem: str) -> tuple[float, float]:
    dates = dict(line.split("=") for line in _openssl(pem, "x509", "-noout", "-dates").splitlines())
    return ssl.cert_time_to_seconds(dates["notBefore"]), ssl.cert_time_to_seconds(dates["notAfter"])


def _issuers(pem: str) -> list[str]:
    """Returns the certificates of a chain that have the name of the first one's issuer."""
    chain = {certificate: _subject_and_issuer(certificate) for certificate in CERTIFICATE.findall(pem)}
    wanted = next(iter(chain.values()))[1]
    return [certificate for certificate, (subject, _) in chain.items() if subject == wanted]


def _subject_and_issuer(pem: str) -> list[str]:
    return _openssl(pem, "x509", "-noout", "-subject_hash", "-issuer_hash").split()


def _names(pem: str) -> list[str]:
    """Clients no longer look at the common name."""
    return re.findall(r"DNS:([^,\s]+)", _openssl(pem, "x509", "-noout", "-ext", "subjectAltName"))


def _matches(listed: str, name: str) -> bool:
    return listed.lower() in (name, f"*.{name.partition('.')[2]}")


def _openssl(stdin: str, *arguments: str, passphrase: str = "") -> str:
    return process.run("openssl", *arguments, stdin=stdin, environment={"PASSPHRASE": passphrase})
