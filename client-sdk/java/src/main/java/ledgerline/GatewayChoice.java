package ledgerline;

/** Chooses the gateway on which calls start, as docs/reference/http-clients.md specifies. */
final class GatewayChoice {
  /** Bounds what one attempt counts, and so the delay of a return to a gateway that has recovered. */
  private static final long WAIT_NANOS_MAX = 2_000_000_000L;
  /** With equal timeouts, the third in a row returns to a gateway that has timed out. */
  private static final double RETURN_FACTOR = 2.5;

  /** For each gateway, the longest unsuccessful attempt that no faster response has followed. */
  private final long[] delayNanos;
  /** For each gateway, the sequence number of its last unsuccessful attempt. */
  private final long[] lastFailures;
  private long failureCount;
  /** The last abandoned attempt moved the calls. If the new gateway fails, the old one may still be the best. */
  private boolean isTrial;
  /** How long abandoned attempts have waited for the preferred gateway. Concurrent waits count once. */
  private long wastedNanos;
  private long countedUntilNanos = System.nanoTime();
  private int preferred;

  GatewayChoice(int count) {
    delayNanos = new long[count];
    lastFailures = new long[count];
  }

  synchronized int preferred() {
    return preferred;
  }

  synchronized void recordResponse(int gateway, long waitNanos) {
    delayNanos[gateway] = Math.min(delayNanos[gateway], waitNanos);
    if (gateway == preferred) wastedNanos = Math.min(wastedNanos, waitNanos);
  }

  /** Returns the gateway for the retry. After its first failure, a call tries all of them in turn. */
  synchronized int recordFailure(int gateway, long waitNanos, boolean isFirst) {
    recordDelay(gateway, waitNanos);
    int next = isFirst ? lowestOther(isTrial ? delayNanos : lastFailures, gateway) : (gateway + 1) % delayNanos.length;
    if (gateway == preferred) prefer(next);
    return next;
  }

  /** The caller stopped waiting, which does not prove that the gateway is at fault. */
  synchronized void recordAbandoned(int gateway, long waitNanos) {
    recordDelay(gateway, waitNanos);
    if (gateway != preferred) return;
    long now = System.nanoTime();
    wastedNanos += Math.min(Math.min(waitNanos, now - countedUntilNanos), WAIT_NANOS_MAX);
    countedUntilNanos = now;
    int other = lowestOther(lastFailures, gateway);
    isTrial = wastedNanos >= RETURN_FACTOR * delayNanos[other];
    if (isTrial) prefer(other);
  }

  private void prefer(int gateway) {
    preferred = gateway;
    wastedNanos = 0;
  }

  private void recordDelay(int gateway, long waitNanos) {
    delayNanos[gateway] = Math.min(Math.max(delayNanos[gateway], waitNanos), WAIT_NANOS_MAX);
    lastFailures[gateway] = ++failureCount;
  }

  private static int lowestOther(long[] values, int gateway) {
    int best = (gateway + 1) % values.length;
    for (int step = 2; step < values.length; step++) {
      int other = (gateway + step) % values.length;
      if (values[other] < values[best]) best = other;
    }
    return best;
  }
}
