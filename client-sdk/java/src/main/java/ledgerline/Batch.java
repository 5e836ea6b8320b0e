package ledgerline;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import ledgerline.model.BatchTransfer;
import ledgerline.model.Key;
import ledgerline.model.Receipt;

/** One request of {@code transferMany}. A retry omits the settled items, which would count against a rate limit. */
final class Batch {
  /** The gateway's limit. */
  private static final int TRANSFERS_MAX = 1_000;
  /** Below the default body limits of the gateway and nginx. */
  private static final int BYTES_MAX = 1_000_000;

  enum Form { RECEIPTS, STATUSES }

  record Item(boolean ok, Receipt receipt, JsonNode error, String key, Long offset, Boolean duplicate) {}

  record Response(List<Item> results, Long partition) {}

  private final List<String> keys;
  private final long partition;
  private final TransferResult[] results;
  private final Form form;

  private Batch(List<String> keys, long partition, Form form) {
    this.form = form;
    this.keys = keys;
    this.partition = partition;
    results = new TransferResult[keys.size()];
  }

  static List<TransferResult> sendAll(Transport transport, long partition, List<BatchTransfer> transfers, Form form) {
    List<String> keys = transfers.stream().map(transfer -> (String) transfer.toMap().get("key")).toList();
    keys.forEach(key -> Request.checkKey(key, partition));
    var all = new ArrayList<TransferResult>(keys.size());
    boolean isSettled = true;
    while (isSettled && all.size() < keys.size()) {
      int start = all.size();
      int count = Math.min(TRANSFERS_MAX, keys.size() - start);
      Request request = request(partition, transfers.subList(start, start + count), form);
      while (request.body().length > BYTES_MAX && count > 1) {
        count /= 2;
        request = request(partition, transfers.subList(start, start + count), form);
      }
      var batch = new Batch(keys.subList(start, start + count), partition, form);
      var results = batch.send(transport, request, List.copyOf(transfers.subList(start, start + count)));
      isSettled = results.stream().allMatch(Batch::isSettled);
      all.addAll(results);
    }
    var unsent = Failure.temporary("ABORTED", "not sent, because an earlier transfer is unsettled", null);
    for (String key : keys.subList(all.size(), keys.size())) {
      all.add(new TransferResult(key, null, new UnsettledException(unsent, key, partition)));
    }
    return Collections.unmodifiableList(all);
  }

  private static Request request(long partition, List<BatchTransfer> transfers, Form form) {
    Object body =
        form == Form.RECEIPTS ? Map.of("transfers", transfers) : Map.of("transfers", transfers, "receipts", false);
    return Request.of("POST", "/v1/transfer-batches", Map.of("partition", partition), null, body);
  }

  private static boolean isSettled(TransferResult result) {
    return result != null && !(result.error() instanceof UnsettledException);
  }

  private List<TransferResult> send(Transport transport, Request request, List<BatchTransfer> transfers) {
    try {
      transport.call(() -> results[0] == null ? request : retry(transfers), transport.deadline, this::merge);
    } catch (Failure failure) {
      // The failure of a whole request settles no item, whatever its code.
      for (int i = 0; i < results.length; i++) {
        if (results[i] != null && (results[i].ok() || !results[i].error().retryable())) continue;
        results[i] = new TransferResult(keys.get(i), null, new UnsettledException(failure, keys.get(i), partition));
      }
    }
    return List.of(results);
  }

  private IntStream unsettledIndexes() {
    return IntStream.range(0, results.length).filter(i -> !isSettled(results[i]));
  }

  private Request retry(List<BatchTransfer> transfers) {
    return request(partition, unsettledIndexes().mapToObj(transfers::get).toList(), form);
  }

  /** A result without a receipt gets a partial one, of which callers see only the {@link TransferStatus}. */
  private Receipt receiptOf(Item item, Response response) throws IOException {
    if (form == Form.RECEIPTS) return item.receipt;
    boolean isComplete = item.key != null && item.offset != null && item.duplicate != null;
    Json.expect(isComplete && response.partition != null, "a result for each transfer");
    Key key = Key.of(item.key);
    return new Receipt(response.partition, item.offset, item.duplicate, false, key, null, null, null, null, null);
  }

  private Void merge(byte[] body) throws IOException, Failure {
    Response response = Json.read(body, Response.class);
    List<Item> items = response.results();
    int[] sent = unsettledIndexes().toArray();
    Json.expect(items != null && items.size() == sent.length && !items.contains(null), "a result for each transfer");
    // An error may not name its key, so nothing is kept from a response that has another request's receipt.
    for (int at = 0; at < sent.length; at++) {
      int i = sent[at];
      Item item = items.get(at);
      Json.expect(item.key == null || item.key.equals(keys.get(i)), "the result of this key");
      if (item.ok) Ledgerline.checkReceipt(receiptOf(item, response), keys.get(i), partition);
      else Json.expect(item.error != null, "a result for each transfer");
    }
    Failure pending = null;
    for (int at = 0; at < sent.length; at++) {
      int i = sent[at];
      Item item = items.get(at);
      String key = keys.get(i);
      Failure failure = item.ok ? null : Failure.ofDocument(item.error);
      if (failure != null && failure.isWrongCluster()) pending = failure;
      if (failure == null) {
        results[i] = new TransferResult(key, receiptOf(item, response), null);
      } else {
        results[i] = new TransferResult(key, null, failure.toWriteException(key, partition));
        if (pending == null && (failure.isRetryable() || failure.status == 401)) pending = failure;
      }
    }
    if (pending != null) throw pending;
    return null;
  }
}
