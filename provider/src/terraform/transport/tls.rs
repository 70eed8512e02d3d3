//! Mutual TLS between client and plugin. Each side generates a certificate for this process, and trusts only the
//! certificate that it received in the plugin handshake.

use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use rcgen::{CertificateParams, DnType, ExtendedKeyUsagePurpose, KeyPair, PKCS_ECDSA_P256_SHA256};
use rustls::client::danger::HandshakeSignatureValid;
use rustls::crypto::{CryptoProvider, WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer, UnixTime};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{CertificateError, DigitallySignedStruct, DistinguishedName, ServerConfig, SignatureScheme};
use tokio_rustls::TlsAcceptor;

/// DNS name that clients verify.
const NAME: &str = "localhost";
/// ALPN protocol that gRPC clients require.
const HTTP2: &[u8] = b"h2";

/// The plugin's side of the connection.
pub struct Tls {
    /// Accepts TLS connections from this client only.
    pub acceptor: TlsAcceptor,
    /// The plugin's certificate as the handshake line carries it: DER in base64 without padding.
    pub certificate: String,
}

/// Sets up TLS with a new key and certificate, trusting only the given client certificate (PEM).
///
/// # Errors
/// Fails if the client's certificate cannot be parsed or a key cannot be generated.
pub fn with_client(certificate: &str) -> Result<Tls, String> {
    let client = CertificateDer::from_pem_slice(certificate.as_bytes())
        .map_err(|error| format!("the client's certificate in PLUGIN_CLIENT_CERT cannot be read: {error}"))?;
    let (ours, key) = own_certificate().map_err(|error| format!("cannot generate a certificate: {error}"))?;
    let encoded = STANDARD_NO_PAD.encode(&ours);
    let config = config(client, ours, key).map_err(|error| format!("TLS cannot be set up: {error}"))?;
    Ok(Tls { acceptor: TlsAcceptor::from(Arc::new(config)), certificate: encoded })
}

/// Generates a self-signed certificate and its key. Validity dates do not matter, as it only lives in this process.
fn own_certificate() -> Result<(CertificateDer<'static>, PrivateKeyDer<'static>), rcgen::Error> {
    let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)?;
    let mut parameters = CertificateParams::new(vec![NAME.to_owned()])?;
    parameters.distinguished_name.push(DnType::CommonName, NAME);
    parameters.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth];
    let certificate = parameters.self_signed(&key)?;
    Ok((certificate.der().clone(), PrivatePkcs8KeyDer::from(key.serialize_der()).into()))
}

fn config(
    client: CertificateDer<'static>,
    ours: CertificateDer<'static>,
    key: PrivateKeyDer<'static>,
) -> Result<ServerConfig, rustls::Error> {
    // Terraform's keys are on curve P-521, which aws-lc-rs verifies.
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let verifier = PinnedClientVerifier::new(client, &provider);
    let mut config = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()?
        .with_client_cert_verifier(Arc::new(verifier))
        .with_single_cert(vec![ours], key)?;
    config.alpn_protocols = vec![HTTP2.to_vec()];
    Ok(config)
}

/// Accepts exactly one certificate, with proof of its private key. Standard verifiers reject the client's certificate,
/// because it is marked as a CA but presented as a leaf.
#[derive(Debug)]
struct PinnedClientVerifier {
    certificate: CertificateDer<'static>,
    algorithms: WebPkiSupportedAlgorithms,
}

impl PinnedClientVerifier {
    fn new(certificate: CertificateDer<'static>, provider: &CryptoProvider) -> Self {
        Self { certificate, algorithms: provider.signature_verification_algorithms }
    }
}

impl ClientCertVerifier for PinnedClientVerifier {
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        presented: &CertificateDer<'_>,
        _intermediates: &[CertificateDer<'_>],
        _now: UnixTime,
    ) -> Result<ClientCertVerified, rustls::Error> {
        if presented.as_ref() == self.certificate.as_ref() {
            return Ok(ClientCertVerified::assertion());
        }
        Err(rustls::Error::InvalidCertificate(CertificateError::ApplicationVerificationFailure))
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls12_signature(message, certificate, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls13_signature(message, certificate, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_certificate_that_cannot_be_read_is_named() {
        let why = with_client("not a certificate").err().unwrap_or_default();
        assert!(why.contains("PLUGIN_CLIENT_CERT"), "{why}");
    }

    #[test]
    fn server_certificate_is_fresh_and_unpadded() {
        let (certificate, _) = own_certificate().expect("certificate");
        let client = format!(
            "-----BEGIN CERTIFICATE-----\n{}\n-----END CERTIFICATE-----\n",
            base64::engine::general_purpose::STANDARD.encode(&certificate)
        );
        let first = with_client(&client).expect("TLS").certificate;
        assert!(!first.contains('=') && first.len() > 50, "{first}");
        assert!(STANDARD_NO_PAD.decode(&first).is_ok());
        assert_ne!(first, with_client(&client).expect("TLS").certificate);
    }
}
