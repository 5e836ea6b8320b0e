package ledgerline;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Warns about keys that were formatted from a missing value. Such a key can be correct, so it is never refused. */
final class KeyWarnings {
  private static final System.Logger LOG = System.getLogger("ledgerline");
  private static final List<String> MARKERS = List.of("None", "nil", "null", "undefined", "%!");
  private static final Pattern SEPARATOR = Pattern.compile("[^A-Za-z0-9]");
  /** For each marker, so that a busy service does not flood its log. */
  private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Map<String, Long> warnedAtNanos = new HashMap<>();

  void inspect(String key) {
    for (String marker : MARKERS) {
      if (!key.contains(marker)) continue;
      if ((marker.equals("%!") || List.of(SEPARATOR.split(key)).contains(marker)) && maybeStartInterval(marker)) {
        LOG.log(System.Logger.Level.WARNING, "the idempotency key '" + key + "' contains '" + marker
            + "', so a value may be missing: payments that share a key are paid only once");
      }
    }
  }

  private synchronized boolean maybeStartInterval(String marker) {
    Long last = warnedAtNanos.get(marker);
    if (last != null && System.nanoTime() - last < INTERVAL_NANOS) return false;
    warnedAtNanos.put(marker, System.nanoTime());
    return true;
  }
}
