package ledgerline;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** A serialized request, which every attempt sends unchanged. The target is a path with its query. */
record Request(String method, String target, Map<String, String> headers, byte[] body) {
  static final String EVENTS_PATH = "/v1/log/events";
  private static final Pattern KEY = Pattern.compile("(?!\".*\"\\z)(?! )[ -~]{1,64}(?<! )");

  static Request of(String method, String path, Map<String, ?> query, String key, Object body) {
    Map<String, String> headers = key == null ? Map.of() : Map.of("Idempotency-Key", key);
    return new Request(method, target(path, query), headers, body == null ? null : Json.write(body));
  }

  boolean isEventStream() {
    return target.startsWith(EVENTS_PATH);
  }

  /** HTTP libraries alter other keys in a header, which could merge two payments or repeat one. */
  static void checkKey(String key, long partition) {
    if (KEY.matcher(Objects.requireNonNull(key, "key")).matches()) return;
    throw Failure.permanent(
            "INVALID",
            "a key must have 1 to 64 printable ASCII characters, without outer spaces or enclosing quotes",
            "if another client has sent this key, it may already be paid: resolve it before you choose a new one")
        .toWriteException(key, partition);
  }

  static String target(String path, Map<String, ?> query) {
    var text = new StringJoiner("&", "?", "").setEmptyValue("");
    query.forEach((name, value) -> {
      // A query cannot express an empty list, and without the parameter the filter would select everything.
      if (value instanceof Iterable<?> items && !items.iterator().hasNext()) {
        throw new IllegalArgumentException("the list for " + name + " is empty: add a value, or leave it unset");
      }
      for (Object item : values(value)) text.add(encode(name) + "=" + encode(item.toString()));
    });
    return path + text;
  }

  private static Iterable<?> values(Object value) {
    if (value instanceof Iterable<?> items) return items;
    if (value instanceof Enum<?>) return List.of(Json.MAPPER.convertValue(value, String.class));
    if (value instanceof Map<?, ?> tags) return tags.entrySet().stream().map(Request::tag).toList();
    return value == null ? List.of() : List.of(value);
  }

  private static String tag(Map.Entry<?, ?> tag) {
    if (tag.getKey().toString().contains(":") || tag.getValue() == null) {
      throw new IllegalArgumentException("a tag needs a name without a colon, and a value: " + tag);
    }
    return tag.getKey() + ":" + tag.getValue();
  }

  private static String encode(String text) {
    // URLEncoder would substitute a question mark, and so address another key or account.
    if (!UTF_8.newEncoder().canEncode(text)) throw new IllegalArgumentException("unpaired surrogate in " + text);
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }
}
