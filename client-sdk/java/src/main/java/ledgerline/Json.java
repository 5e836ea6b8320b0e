package ledgerline;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Instant;
import ledgerline.model.Key;

/** Converts between models and the JSON of the HTTP API. */
final class Json {
  static final ObjectMapper MAPPER = mapper();

  private Json() {}

  private static ObjectMapper mapper() {
    var module = new SimpleModule()
        .addSerializer(BigInteger.class, ToStringSerializer.instance)
        .addSerializer(Instant.class, ToStringSerializer.instance)
        .addDeserializer(Instant.class, new JsonDeserializer<Instant>() {
          @Override
          public Instant deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            return Instant.ofEpochMilli(parser.getLongValue());
          }
        })
        .addDeserializer(Key.class, new JsonDeserializer<Key>() {
          @Override
          public Key deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            JsonNode key = context.readTree(parser);
            return new Key(key.textValue(), key.path("base64").textValue(), key.path("generated").textValue());
          }
        });
    return new ObjectMapper()
        .registerModule(module)
        .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, DeserializationFeature.ACCEPT_FLOAT_AS_INT);
  }

  static byte[] write(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (IOException e) {
      throw new IllegalArgumentException("the request cannot be serialized as JSON", e);
    }
  }

  static <T> T read(byte[] body, Class<T> type) throws IOException {
    T value = MAPPER.readValue(body, type);
    expect(value != null, "a JSON object");
    return value;
  }

  /** Rejects a response that may be a proxy's. It is then retried like a connection error. */
  static void expect(boolean isMet, String expected) throws IOException {
    if (!isMet) throw new IOException("the response is not " + expected);
  }
}
