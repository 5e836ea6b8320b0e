import java.math.BigInteger;
import java.util.Optional;
import ledgerline.Ledgerline;
import ledgerline.model.Capture;
import ledgerline.model.Reversal;
import ledgerline.model.StatementQuery;

/** Never run: javac must reject the marked lines, and accept the others. */
final class DiscardedCopies {
  static void discard(Ledgerline ledger, Capture capture, Optional<BigInteger> amount) {
    capture.withAmount(450); // rejected
    if (amount.isPresent()) capture.withKeepRest(true).withAmount(amount.get()); // rejected
    amount.ifPresent(capture::withAmount); // rejected
    amount.ifPresent(value -> capture.withAmount(value)); // rejected
    Reversal.of("order").withAmount(300); // rejected
    StatementQuery.create().withData(true); // rejected
    ledger.partition(2); // rejected
  }

  static void use(Ledgerline ledger, Capture capture, Optional<BigInteger> amount) {
    Capture part = capture.withAmount(450);
    part = part.withKeepRest(true);
    ledger.partition(2).capture("a", amount.isPresent() ? part : capture);
    ledger.capture("b", amount.map(capture::withAmount).orElse(capture));
    ledger.capture("c", amount.map(value -> capture.withAmount(value)).orElse(capture));
    Runnable expectedToThrow = () -> Reversal.of("order").withAmount(null);
    expectedToThrow.run();
    withOther();
  }

  static int withOther() {
    return 0;
  }
}
