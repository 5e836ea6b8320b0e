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
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Creates a TLS context from PEM files. */
final class Tls {
  private static final Pattern PKCS8 = Pattern.compile("-----BEGIN PRIVATE KEY-----([^-]+)-----END");
  private static final char[] NO_PASSWORD = {};
  private static final Map<String, String> SIGNATURES =
      Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "EdDSA", "EdDSA", "Ed25519", "Ed25519");
  /** A chain of causes can be circular. */
  private static final int CAUSES_MAX = 16;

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
        PrivateKey key = privateKey(keyFile, chain[0].getPublicKey().getAlgorithm());
        if (isMismatch(chain[0], key)) throw new IOException(keyFile + " is not the key of " + certificateFile);
        identity.setKeyEntry("client", key, NO_PASSWORD, chain);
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

  /** Returns whether the server's certificate failed verification. */
  static boolean isUntrusted(Throwable error) {
    var causes = Stream.iterate(error, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX);
    return causes.anyMatch(CertificateException.class::isInstance);
  }

  /** A key store accepts any key for a certificate, and every handshake would then fail. */
  private static boolean isMismatch(Certificate certificate, PrivateKey key) throws GeneralSecurityException {
    if (!SIGNATURES.containsKey(key.getAlgorithm())) return false;
    var signature = Signature.getInstance(SIGNATURES.get(key.getAlgorithm()));
    signature.initSign(key);
    signature.update((byte) 0);
    byte[] signed = signature.sign();
    signature.initVerify(certificate.getPublicKey());
    signature.update((byte) 0);
    return !signature.verify(signed);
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
