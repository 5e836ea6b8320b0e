package ledgerline.model;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Map;

/**
 * The idempotency key of a transaction in the log. Exactly one component is not null.
 *
 * @param text a key that is UTF-8, as all keys of this client are
 * @param base64 a key of other bytes
 * @param generated a key that the Node.js SDK generated, in hexadecimal
 */
public record Key(String text, String base64, String generated) {
  public Key {
    if ((text == null ? 0 : 1) + (base64 == null ? 0 : 1) + (generated == null ? 0 : 1) != 1) {
      throw new IllegalArgumentException("a key needs exactly one of text, base64 and generated");
    }
  }

  public static Key of(String text) {
    return new Key(text, null, null);
  }

  @JsonValue
  Object toJson() {
    if (text != null) return text;
    return base64 != null ? Map.of("base64", base64) : Map.of("generated", generated);
  }

  @Override
  public String toString() {
    return toJson().toString();
  }
}
