import java.io.FileInputStream;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Checks the chain on standard input as a Java client does that trusts the root in the given file. */
class CheckChain {
    public static void main(String[] arguments) throws Exception {
        var parser = CertificateFactory.getInstance("X.509");
        var roots = KeyStore.getInstance("PKCS12");
        roots.load(null, null);
        roots.setCertificateEntry("root", parser.generateCertificate(new FileInputStream(arguments[0])));
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(roots);
        var chain = parser.generateCertificates(System.in).toArray(new X509Certificate[0]);
        ((X509TrustManager) factory.getTrustManagers()[0]).checkServerTrusted(chain, "UNKNOWN");
    }
}
