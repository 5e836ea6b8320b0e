package ledgerline;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import ledgerline.model.Account;
import ledgerline.model.AccountQuery;
import ledgerline.model.AccountTransaction;
import ledgerline.model.AccountUpdate;
import ledgerline.model.Adjustment;
import ledgerline.model.BalanceQuery;
import ledgerline.model.BatchTransfer;
import ledgerline.model.Capture;
import ledgerline.model.Hold;
import ledgerline.model.HoldDetails;
import ledgerline.model.Key;
import ledgerline.model.KeyResolution;
import ledgerline.model.Movement;
import ledgerline.model.MovementQuery;
import ledgerline.model.NewAccount;
import ledgerline.model.NewAccounts;
import ledgerline.model.NewHold;
import ledgerline.model.NewTransaction;
import ledgerline.model.Params;
import ledgerline.model.Receipt;
import ledgerline.model.Release;
import ledgerline.model.Reversal;
import ledgerline.model.StateEntry;
import ledgerline.model.StatementLine;
import ledgerline.model.StatementQuery;
import ledgerline.model.TailQuery;
import ledgerline.model.Totals;
import ledgerline.model.TransactionQuery;
import ledgerline.model.Transfer;

/**
 * A thread-safe client for one partition of a ledger. Create one, and share it.
 *
 * <p>A write is retried under its idempotency key until the deadline. It returns a receipt, or throws
 * {@link DeclinedException}, {@link VoidedException}, {@link KeyReusedException}, {@link AlreadyPaidException} or
 * {@link UnsettledException}. A key has 1 to 64 printable ASCII characters, without outer spaces or enclosing quotes.
 * A failed read throws {@link LedgerlineException}. Interrupting the thread ends a call, and leaves the interrupt
 * status set.
 *
 * <p>Amounts are in the smallest unit of their asset. In a response, an absent list or map is empty, and any other
 * absent field is null.
 */
public final class Ledgerline implements AutoCloseable {
  /** The gateway's largest page. */
  private static final int PAGE_ITEMS = 1_000;
  private static final long ALL_PARTITIONS = 0;

  private final Transport transport;
  private final long partition;
  private final boolean isPartitionChosen;

  Ledgerline(Transport transport, Long chosenPartition) {
    this.transport = transport;
    isPartitionChosen = chosenPartition != null;
    partition = isPartitionChosen ? chosenPartition : 1;
  }

  public static LedgerlineBuilder builder() {
    return new LedgerlineBuilder();
  }

  /** Returns a client for only this partition. It shares the connections, so closing either closes both. */
  public Ledgerline partition(long number) {
    if (number < 1) throw new IllegalArgumentException("partitions are numbered from 1");
    return new Ledgerline(transport, number);
  }

  /** Opens accounts atomically. It can be repeated, so it takes no key. */
  public Receipt open(NewAccount... accounts) {
    return open(NewAccounts.of(List.of(accounts)));
  }

  public Receipt open(NewAccounts accounts) {
    var request = Request.of("POST", "/v1/accounts", scoped(Map.of()), null, Objects.requireNonNull(accounts));
    return call(request, null, body -> receipt(body, null));
  }

  /** Changes the limits, budget, status or metadata of an account. */
  public Receipt update(String key, String id, AccountUpdate update) {
    return write("PATCH", "/v1/accounts/-", Map.of("id", id), key, update);
  }

  /** Moves money. All legs are posted, or none. */
  public Receipt transfer(String key, Transfer transfer) {
    return post("/v1/transfers", key, transfer);
  }

  /**
   * Makes any number of independent transfers in order, and returns a result for each. If one stays unsettled, later
   * batches are not sent, and are unsettled too.
   *
   * @throws UnsettledException if a key is invalid, before anything is sent
   */
  public List<TransferResult> transferMany(List<BatchTransfer> transfers) {
    return Batch.sendAll(transport, partition, List.copyOf(transfers), Batch.Form.RECEIPTS);
  }

  /** Like {@link #transferMany}, but faster, because it returns no legs or balances. */
  public List<TransferStatus> transferManyWithoutReceipts(List<BatchTransfer> transfers) {
    var results = Batch.sendAll(transport, partition, List.copyOf(transfers), Batch.Form.STATUSES);
    return results.stream().map(TransferStatus::of).toList();
  }

  /** Reserves an amount until it is captured, is released or expires. */
  public Receipt hold(String key, NewHold hold) {
    return post("/v1/holds", key, hold);
  }

  /** Changes the amount or the expiry time of a hold. */
  public Receipt adjust(String key, Adjustment adjustment) {
    return post("/v1/adjustments", key, adjustment);
  }

  /** Posts all or part of a hold. */
  public Receipt capture(String key, Capture capture) {
    return post("/v1/captures", key, capture);
  }

  /** Ends a hold, and frees its remaining amount. */
  public Receipt release(String key, Release release) {
    return post("/v1/releases", key, release);
  }

  /** Refunds all or part of an earlier transaction, or undoes a refund. */
  public Receipt reverse(String key, Reversal reversal) {
    return post("/v1/reversals", key, reversal);
  }

  /** Commits account operations, data and state changes atomically. */
  public Receipt submit(String key, NewTransaction transaction) {
    return post("/v1/transactions", key, transaction);
  }

  /**
   * Resolves the key of a failed write, in the partition of that write.
   *
   * @throws IllegalArgumentException if the call had no key
   */
  public KeyResolution resolve(LedgerlineException error) {
    if (error.key() == null) throw new IllegalArgumentException("the exception has no key: repeat the call", error);
    Long chosen = error.partition() == ALL_PARTITIONS ? null : error.partition();
    return new Ledgerline(transport, chosen).resolve(error.exactKey());
  }

  /**
   * Returns the final outcome of any key, in all partitions unless {@link #partition} has chosen one. An unused key
   * becomes void, so that nothing can commit under it. A decline also has the kind {@code void}, and its reason is in
   * {@code declined}.
   */
  public KeyResolution resolve(String key) {
    return resolve(Key.of(key));
  }

  public KeyResolution resolve(Key key) {
    var request = Request.of("POST", "/v1/keys/-/resolve", scopedIfChosen(query(key)), null, Map.of());
    try {
      return transport.call(request, transport.deadline, body -> {
        KeyResolution result = Json.read(body, KeyResolution.class);
        Json.expect("committed".equals(result.kind()) || "void".equals(result.kind()), "the resolution of a key");
        return result;
      });
    } catch (Failure failure) {
      throw failure.toWriteException(key.toString(), isPartitionChosen ? partition : ALL_PARTITIONS).withExactKey(key);
    }
  }

  /** Returns an account with its current balance. */
  public Optional<Account> get(String id) {
    return get(id, BalanceQuery.create());
  }

  public Optional<Account> get(String id, BalanceQuery query) {
    return find("/v1/accounts/-", with(query.toMap(), "id", id), Account.class);
  }

  /** Returns a hold, even if it has ended. */
  public Optional<HoldDetails> getHold(String id) {
    return find("/v1/holds/-", Map.of("id", id), HoldDetails.class);
  }

  /**
   * Returns the outcome of a payment, in any partition unless {@link #partition} has chosen one. An empty result is
   * not final, because a write can still be in flight.
   */
  public Optional<AccountTransaction> transaction(String key) {
    return transaction(Key.of(key));
  }

  public Optional<AccountTransaction> transaction(Key key) {
    return find("/v1/account-transactions/-", query(key), AccountTransaction.class);
  }

  /** Returns an entry of the key-value state. */
  public Optional<StateEntry> getState(String key) {
    return find("/v1/state/-", Map.of("key", key), StateEntry.class);
  }

  public Optional<StateEntry> getState(byte[] key) {
    return find("/v1/state/-", Map.of("keyBase64", Base64.getEncoder().encodeToString(key)), StateEntry.class);
  }

  /** Sums accounts by asset. */
  public Totals totals() {
    return totals(AccountQuery.create());
  }

  public Totals totals(AccountQuery query) {
    return read("/v1/totals", query.toMap(), body -> Json.read(body, Totals.class));
  }

  /** Lists accounts in the order of their ids. */
  public PagedIterable<Account> list() {
    return list(AccountQuery.create());
  }

  public PagedIterable<Account> list(AccountQuery query) {
    return pages("/v1/accounts", query.toMap(), Account.class);
  }

  /** Lists the open holds from or to an account, oldest first. */
  public PagedIterable<Hold> holds(String id) {
    return pages("/v1/accounts/-/holds", Map.of("id", id), Hold.class);
  }

  /** Lists the posted legs of an account. */
  public PagedIterable<StatementLine> statement(String id) {
    return statement(id, StatementQuery.create());
  }

  public PagedIterable<StatementLine> statement(String id, StatementQuery query) {
    return pages("/v1/accounts/-/statement", with(query.toMap(), "id", id), StatementLine.class);
  }

  /** Searches account transactions by tags or by hold. */
  public PagedIterable<AccountTransaction> transactions(TransactionQuery query) {
    return pages("/v1/account-transactions", query.toMap(), AccountTransaction.class);
  }

  /** Lists the opening balance, debits, credits and closing balance of each account in a period. */
  public PagedIterable<Movement> movements(MovementQuery query) {
    return pages("/v1/movements", query.toMap(), Movement.class);
  }

  /** Follows the log, by default from its start. Close the tail after use. */
  public Tail tail(TailQuery query) {
    return new Tail(transport, partition, scoped(query.toMap()));
  }

  /** Calls a route that takes neither a key nor a body. */
  public JsonNode request(String method, String path, Map<String, ?> query) {
    return request(method, path, query, null, null);
  }

  /**
   * Calls any route, with the retries of the other methods. For a file, such as a CSV export, the content is the
   * {@code binaryValue()} of the result.
   *
   * @param path a path without a query, such as {@code /v1/period-closes}
   * @param key the idempotency key, or null. With a key, only its receipt is accepted.
   * @param body a value that Jackson can serialize, or null
   */
  public JsonNode request(String method, String path, Map<String, ?> query, String key, Object body) {
    if (!path.matches("/[^?#]*")) throw new IllegalArgumentException("a path starts with a slash, and has no query");
    JsonNode inBody = body == null ? null : Json.MAPPER.valueToTree(body).get("partition");
    if (query.containsKey("partition") || inBody != null) {
      throw new IllegalArgumentException("select the partition with partition(n), not in the query or the body");
    }
    if (key != null) Request.checkKey(key, partition);
    // Routes about the whole cluster reject the parameter.
    boolean hasPartition = path.matches("/v1/(?!(activity|caller|status)$).*");
    var request = Request.of(method, path, hasPartition ? scopedIfChosen(query) : query, key, body);
    return call(request, key, new Transport.Decoder<JsonNode>() {
      @Override
      public JsonNode decode(byte[] response) throws IOException {
        if (key != null) receipt(response, key);
        return Json.read(response, ObjectNode.class);
      }

      @Override
      public JsonNode decodeFile(byte[] file) throws IOException {
        return method.equals("GET") ? BinaryNode.valueOf(file) : decode(file);
      }
    });
  }

  /** Ends all tails and retries. A write that is in flight returns its outcome, or is unsettled. */
  @Override
  public void close() {
    transport.close();
  }

  private Receipt post(String path, String key, Params params) {
    return write("POST", path, Map.of(), key, params);
  }

  private Receipt write(String method, String path, Map<String, ?> query, String key, Params params) {
    Request.checkKey(key, partition);
    return call(Request.of(method, path, scoped(query), key, params.toMap()), key, body -> receipt(body, key));
  }

  private Receipt receipt(byte[] body, String key) throws IOException {
    Receipt receipt = Json.read(body, Receipt.class);
    checkReceipt(receipt, key, partition);
    return receipt;
  }

  static void checkReceipt(Receipt receipt, String key, long partition) throws IOException {
    Json.expect(receipt != null && receipt.partition() == partition, "a receipt of this partition");
    Json.expect(key == null || Key.of(key).equals(receipt.key()), "the receipt of this key");
  }

  private <T> Optional<T> find(String path, Map<String, ?> query, Class<T> type) {
    try {
      return Optional.of(read(path, query, body -> Json.read(body, type)));
    } catch (LedgerlineException e) {
      if (e.failure.isAbsent()) return Optional.empty();
      throw e;
    }
  }

  private <T> PagedIterable<T> pages(String path, Map<String, ?> query, Class<T> itemType) {
    var type = Json.MAPPER.getTypeFactory().constructParametricType(PagedIterable.Page.class, itemType);
    Map<String, ?> first = query.containsKey("limit") ? query : with(query, "limit", PAGE_ITEMS);
    return new PagedIterable<>(cursor -> read(path, cursor == null ? first : with(first, "cursor", cursor), body -> {
      PagedIterable.Page<T> page = Json.MAPPER.readValue(body, type);
      Json.expect(page != null && page.items() != null && !page.items().contains(null), "a page");
      return page;
    }));
  }

  private <T> T read(String path, Map<String, ?> query, Transport.Decoder<T> decoder) {
    return call(Request.of("GET", path, scopedIfChosen(query), null, null), null, decoder);
  }

  private <T> T call(Request request, String key, Transport.Decoder<T> decoder) {
    try {
      return transport.call(request, transport.deadline, decoder);
    } catch (Failure failure) {
      if (request.method().equals("GET")) throw new LedgerlineException(failure, key, partition);
      throw failure.toWriteException(key, partition);
    }
  }

  /** Without a partition, the gateway searches all for a key, and refuses a report that would leave one out. */
  private Map<String, ?> scopedIfChosen(Map<String, ?> query) {
    return isPartitionChosen ? scoped(query) : query;
  }

  private Map<String, Object> scoped(Map<String, ?> query) {
    return with(query, "partition", partition);
  }

  private static Map<String, String> query(Key key) {
    if (key.text() != null) return Map.of("key", key.text());
    return key.base64() != null ? Map.of("keyBase64", key.base64()) : Map.of("generated", key.generated());
  }

  private static Map<String, Object> with(Map<String, ?> query, String name, Object value) {
    var copy = new LinkedHashMap<String, Object>(query);
    copy.put(name, Objects.requireNonNull(value, name));
    return copy;
  }
}
