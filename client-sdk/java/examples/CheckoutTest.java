import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigInteger;
import ledgerline.TestLedger;
import org.junit.jupiter.api.Test;

/** Tests the checkout service against a ledger in memory. */
class CheckoutTest {
  @Test
  void chargesOnceWhenAResponseIsLost() {
    try (var test = TestLedger.start()) {
      Checkout.openAccounts(test.client());
      test.dropNextResponse();
      assertEquals(200, Checkout.charge(test.client(), "17"));
      assertEquals(200, Checkout.charge(test.client(), "17"));
      assertEquals(BigInteger.valueOf(100), test.client().get("shop").orElseThrow().balance());
    }
  }
}
