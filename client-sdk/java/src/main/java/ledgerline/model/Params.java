package ledgerline.model;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.node.NullNode;
import java.math.BigInteger;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The parameters of a request. Each {@code with} method returns a copy. A null argument leaves the field unset,
 * unless the method states otherwise. Unset fields are not sent.
 */
public abstract class Params {
  private final Map<String, Object> fields;

  Params(Map<String, Object> fields) {
    this.fields = Collections.unmodifiableMap(fields);
  }

  /** Returns the fields that are set, by their names in the HTTP API. */
  @JsonValue
  public final Map<String, Object> toMap() {
    // Without upTo, atLeast limits nothing.
    if (!(fields.get("atLeast") instanceof NullNode) || Boolean.TRUE.equals(fields.get("upTo"))) return fields;
    return Collections.unmodifiableMap(with("atLeast", null));
  }

  static Map<String, Object> required(Object... namesAndValues) {
    var fields = new LinkedHashMap<String, Object>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      String name = (String) namesAndValues[i];
      fields.put(name, snapshot(Objects.requireNonNull(namesAndValues[i + 1], name)));
    }
    return fields;
  }

  final Map<String, Object> with(String name, Object value) {
    // An unchecked cast, as of parsed JSON, can put any value in a map of strings.
    if (name.equals("tags") && value instanceof Map<?, ?> tags) {
      tags.forEach((tag, text) -> {
        if (text == null || text instanceof Boolean || (text instanceof Number && !(text instanceof BigInteger))) {
          throw new IllegalArgumentException("the value of the tag " + tag + " must be a string, not " + text);
        }
      });
    }
    var copy = new LinkedHashMap<>(fields);
    copy.compute(name, (unused, previous) -> snapshot(value));
    return copy;
  }

  /** For a field that limits the money that moves, so that a missing value cannot lift the limit. */
  final Map<String, Object> withNonNull(String name, Object value) {
    return with(name, Objects.requireNonNull(value, () -> name + " is null: pass a value, or leave the field unset"));
  }

  /** Like {@link #withNonNull}, but sends null. The gateway refuses it, and reports that the key may have paid. */
  final Map<String, Object> withLimit(String name, Object value) {
    return with(name, value == null ? NullNode.getInstance() : value);
  }

  private static Object snapshot(Object value) {
    if (value instanceof BigInteger) return value.toString();
    if (value instanceof Instant time) return time.truncatedTo(ChronoUnit.MILLIS).toString();
    if (value instanceof byte[] bytes) return Base64.getEncoder().encodeToString(bytes);
    if (value instanceof List<?> list) return List.copyOf(list);
    if (value instanceof Map<?, ?> map) {
      // Serialization would fail too late: transferMany may have committed earlier batches by then.
      map.keySet().forEach(name -> Objects.requireNonNull(name, "a key of the map is null"));
      return Collections.unmodifiableMap(new LinkedHashMap<>(map));
    }
    return value;
  }

  @Override
  public final boolean equals(Object other) {
    return other instanceof Params params && getClass() == params.getClass() && fields.equals(params.fields);
  }

  @Override
  public final int hashCode() {
    return fields.hashCode();
  }

  @Override
  public final String toString() {
    return getClass().getSimpleName() + fields;
  }
}
