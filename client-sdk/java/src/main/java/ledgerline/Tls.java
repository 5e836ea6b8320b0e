package ledgerline;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Creates a TLS context from PEM files. */
final class Tls {
  private static final Pattern PKCS8 = Pattern.compile("-----BEGIN PRIVATE KEY-----([^-]+)-----END");
  private static final char[] NO_PASSWORD = {};

  private Tls() {}

  static SSLContext context(Path caFile, Path certificateFile, Path keyFile) {
    try {
      KeyStore roots = null;
      if (caFile != null) {
        roots = emptyStore();
        for (Certificate root : certificates(caFile)) roots.setCertificateEntry("ca" + roots.size(), root);
      }
      KeyStore identity = emptyStore();
      if (certificateFile != null) {
        Certificate[] chain = certificates(certificateFile);
        identity.setKeyEntry("client", privateKey(keyFile, chain[0].getPublicKey().getAlgorithm()), NO_PASSWORD, chain);
      }
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(roots);
      var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(identity, NO_PASSWORD);
      var context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException("cannot load the TLS files: " + e, e);
    }
  }

  private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
    var store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  private static Certificate[] certificates(Path file) {
    try (InputStream pem = Files.newInputStream(file)) {
      var chain = CertificateFactory.getInstance("X.509").generateCertificates(pem);
      if (chain.isEmpty()) throw new IOException("it is empty");
      return chain.toArray(Certificate[]::new);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException("cannot read PEM certificates from " + file + ": " + e, e);
    }
  }

  private static PrivateKey privateKey(Path file, String algorithm) throws IOException, GeneralSecurityException {
    Matcher pem = PKCS8.matcher(Files.readString(file, ISO_8859_1));
    if (!pem.find()) {
      throw new IOException(file + " has no unencrypted PKCS #8 key: convert it with `openssl pkcs8 -topk8 -nocrypt`");
    }
    var encoded = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(pem.group(1)));
    return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
  }
}
