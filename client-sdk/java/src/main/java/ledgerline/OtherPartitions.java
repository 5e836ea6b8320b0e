package ledgerline;

import java.time.Duration;
import java.util.Map;
import ledgerline.model.Key;
import ledgerline.model.KeyResolution;

/** Warns if a key that is void in the default partition is used in another, which the caller may have meant. */
final class OtherPartitions {
  private static final System.Logger LOG = System.getLogger("ledgerline");
  /** The result of {@code resolve} is final, so a partition that is down may delay it only briefly. */
  private static final Duration LOOKUP_LIMIT = Duration.ofSeconds(2);

  private OtherPartitions() {}

  static void warnIfUsed(Transport transport, Key key, Map<String, String> query) {
    Duration limit = transport.deadline.compareTo(LOOKUP_LIMIT) < 0 ? transport.deadline : LOOKUP_LIMIT;
    try {
      long partition = transport.call(Request.of("GET", "/v1/keys/-", query, null, null), limit, body -> {
        Long found = Json.read(body, KeyResolution.class).partition();
        Json.expect(found != null, "the lookup of a used key");
        return found;
      });
      if (partition != 1) warn(key, "is used in partition " + partition);
    } catch (Failure failure) {
      // INVALID lists several partitions. FORBIDDEN means that none of those with a grant has a payment.
      if (failure.code.equals("FORBIDDEN")) return;
      warn(key, "may be used in another (" + failure.code + ": " + failure.getMessage() + ")");
    }
  }

  private static void warn(Key key, String finding) {
    LOG.log(System.Logger.Level.WARNING, "the key '" + key + "' is void in partition 1, but " + finding
        + ": resolve it with partition(n) before you pay again");
  }
}
