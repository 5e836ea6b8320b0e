package ledgerline;

import java.nio.charset.CharacterCodingException;
import java.util.concurrent.Callable;

/** A bearer token, which is cached until a gateway refuses it. */
final class Token {
  private final Callable<String> source;
  private volatile String cached;

  Token(Callable<String> source) {
    this.source = source;
  }

  /** A failure is temporary, because a file can be missing or empty while it is rotated. */
  String get() throws Failure {
    String token = cached;
    if (token != null) return token;
    try {
      token = source.call().replace("\uFEFF", "").strip();
    } catch (Exception e) {
      String detail = e instanceof CharacterCodingException ? "save its file as UTF-8" : e.toString();
      throw Failure.temporary("UNAUTHENTICATED", "cannot load the token: " + detail, e);
    }
    // HttpClient would quote an invalid token in its exception.
    if (!token.matches("[ -~]+")) {
      throw Failure.temporary("UNAUTHENTICATED", "the token must be one line of printable ASCII", null);
    }
    cached = token;
    return token;
  }

  void invalidate() {
    cached = null;
  }
}
