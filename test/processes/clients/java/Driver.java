package ledgerline;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.StdDelegatingSerializer;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.databind.util.StdConverter;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import ledgerline.model.AccountQuery;
import ledgerline.model.AccountUpdate;
import ledgerline.model.Adjustment;
import ledgerline.model.Capture;
import ledgerline.model.Limit;
import ledgerline.model.MovementQuery;
import ledgerline.model.NewAccount;
import ledgerline.model.NewAccounts;
import ledgerline.model.NewDelta;
import ledgerline.model.NewHold;
import ledgerline.model.NewLeg;
import ledgerline.model.NewTransaction;
import ledgerline.model.Operation;
import ledgerline.model.Release;
import ledgerline.model.Reversal;
import ledgerline.model.ReverseOperation;
import ledgerline.model.StatementQuery;
import ledgerline.model.TailQuery;
import ledgerline.model.TransactionQuery;
import ledgerline.model.Transfer;

/** The conformance driver. It is in the client's package so that it can shorten a tail's silence limit. */
public final class Driver {
  private static final Map<String, Ledgerline> CLIENTS = new ConcurrentHashMap<>();
  private static final ObjectMapper JSON = new ObjectMapper().registerModule(new SimpleModule()
      .addSerializer(BigInteger.class, ToStringSerializer.instance)
      .addSerializer(Instant.class, new StdDelegatingSerializer(new StdConverter<Instant, Long>() {
        @Override
        public Long convert(Instant time) {
          return time.toEpochMilli();
        }
      })));

  private record Args(JsonNode json) {
    String text(String name) {
      return json.path(name).asText(null);
    }

    <T> T get(String name, Function<String, T> parse) {
      return json.has(name) ? parse.apply(text(name)) : null;
    }

    BigInteger amount() {
      return get("amount", BigInteger::new);
    }

    Limit limit(String name) {
      return get(name, text -> text.equals("none") ? Limit.NONE : Limit.of(new BigInteger(text)));
    }

    <T> Map<String, T> map(String name) {
      return JSON.convertValue(json.get(name), new TypeReference<Map<String, T>>() {});
    }

    <T> List<T> list(String name, Function<Args, T> parse) {
      if (!json.has(name)) return null;
      return StreamSupport.stream(json.get(name).spliterator(), false).map(Args::new).map(parse).toList();
    }
  }

  public static void main(String[] args) throws IOException {
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    var output = new PrintStream(System.out, true, UTF_8);
    var timer = Executors.newSingleThreadScheduledExecutor();
    for (String line; (line = input.readLine()) != null; ) {
      JsonNode request = JSON.readTree(line);
      var thread = new Thread(() -> {
        ObjectNode response = outcome(() -> handle(new Args(request)));
        response.set("id", request.get("id"));
        output.println(response);
      });
      thread.start();
      long cancelAfterMs = request.path("cancelAfterMs").asLong();
      if (cancelAfterMs > 0) timer.schedule(thread::interrupt, cancelAfterMs, TimeUnit.MILLISECONDS);
    }
    System.exit(0);
  }

  private static ObjectNode outcome(Supplier<Object> call) {
    ObjectNode response = JSON.createObjectNode();
    try {
      response.set("value", JSON.valueToTree(call.get()));
    } catch (LedgerlineException original) {
      String serialized = serialize(original);
      LedgerlineException e = deserialize(serialized);
      response.putObject("error").put("serialized", serialized)
          .put("kind", e.getClass().getSimpleName().replace("Exception", "").replace("Ledgerline", "Error"))
          .put("message", e.getMessage()).put("key", e.key()).put("partition", e.partition()).put("code", e.code())
          .put("hint", e.hint()).put("offset", e.offset()).put("retryable", e.retryable())
          .put("paidKey", e.code().equals("ALREADY_PAID") ? Driver.<String>invoke(e, "paidKey") : null)
          .put("restoredOffset", e.code().equals("OTHER_HISTORY") ? Driver.<Long>invoke(e, "restoredOffset") : null)
          .put("reason", e instanceof DeclinedException declined ? declined.reason() : null);
    } catch (RuntimeException e) {
      String kind = e instanceof IllegalArgumentException ? "Error" : "Crash";
      response.putObject("error").put("kind", kind).put("message", e.toString());
    }
    return response;
  }

  private static String serialize(LedgerlineException error) {
    var bytes = new ByteArrayOutputStream();
    try (var output = new ObjectOutputStream(bytes)) {
      output.writeObject(error);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  private static LedgerlineException deserialize(String text) {
    try (var input = new ObjectInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(text)))) {
      return (LedgerlineException) input.readObject();
    } catch (IOException | ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Calls a method of an object, or of the model class that a string names. Reflection lets the driver compile with the
   * first release, which lacks these methods.
   */
  @SuppressWarnings("unchecked")
  private static <T> T invoke(Object target, String name, Object... args) {
    try {
      Class<?> type = target instanceof String model ? Class.forName("ledgerline.model." + model) : target.getClass();
      for (var method : type.getMethods()) {
        int last = args.length - 1;
        boolean matches = method.getName().equals(name)
            && (last < 0 || method.getParameterTypes()[last].isInstance(args[last]));
        if (matches) return (T) method.invoke(target, args);
      }
      throw new NoSuchMethodException(name);
    } catch (ReflectiveOperationException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    }
  }

  private static <T> T withFields(T request, Args args, String... names) {
    for (String name : names) {
      JsonNode json = args.json.get(name);
      if (json == null) continue;
      Object value = json.isArray() ? args.list(name, one -> new BigInteger(one.json.asText()))
          : json.isBoolean() ? json.asBoolean() : new BigInteger(json.asText());
      request = invoke(request, "with" + Character.toUpperCase(name.charAt(0)) + name.substring(1), value);
    }
    return request;
  }

  private static StatementQuery statementQuery(Args args) {
    var query = StatementQuery.create().withNewestFirst(args.get("newestFirst", Boolean::valueOf));
    if (args.json.has("withData")) query = invoke(query, "withData", args.json.get("withData").asBoolean());
    return args.json.has("pageSize") ? invoke(query, "withPageSize", args.json.get("pageSize").asLong()) : query;
  }

  private static <T> T withReplaces(T request, Args args) {
    if (!args.json.has("replaces")) return request;
    return invoke(request, "withReplaces", args.list("replaces", key -> key.json.asText()));
  }

  private static Object handle(Args request) {
    var args = new Args(request.json.path("args"));
    String client = request.text("client");
    switch (request.text("method")) {
      case "connect" -> CLIENTS.put(client, connect(args));
      case "close" -> CLIENTS.remove(client).close();
      default -> {
        Ledgerline ledger = CLIENTS.get(client);
        if (request.json.has("partition")) ledger = ledger.partition(request.get("partition", Long::valueOf));
        Object value = call(ledger, request.text("method"), request.text("key"), args);
        if (value instanceof BinaryNode file) return new String(file.binaryValue(), UTF_8);
        if (value instanceof Optional<?> optional) return optional.orElse(null);
        return value instanceof PagedIterable<?> items ? items.stream().toList() : value;
      }
    }
    return null;
  }

  private static Ledgerline connect(Args args) {
    var builder = Ledgerline.builder().urls(args.list("urls", url -> url.json.asText()));
    Function<String, Duration> millis = text -> Duration.ofMillis(Long.parseLong(text));
    args.get("deadlineMs", millis.andThen(builder::deadline));
    args.get("attemptTimeoutMs", millis.andThen(builder::attemptTimeout));
    args.get("silenceMs", text -> builder.silence = millis.apply(text));
    args.get("token", builder::token);
    args.get("tokenFile", file -> builder.tokenFile(Path.of(file)));
    args.get("tokenCallback", file -> builder.tokenSupplier(() -> {
      try {
        return Files.readString(Path.of(file));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }));
    args.get("ca", file -> builder.caFile(Path.of(file)));
    args.get("certificate", file -> builder.clientCertificate(Path.of(file), Path.of(args.text("privateKey"))));
    args.get("ownHttpClient", unused -> builder.httpClient(HttpClient.newHttpClient()));
    return builder.build();
  }

  private static List<ObjectNode> transferWithoutReceipts(Ledgerline ledger, List<Object> transfers) {
    List<Object> statuses = invoke(ledger, "transferManyWithoutReceipts", transfers);
    return statuses.stream().map(status -> outcome(() -> {
      LedgerlineException error = invoke(status, "error");
      if (error != null) throw error;
      return status;
    })).toList();
  }

  private static Object call(Ledgerline ledger, String method, String key, Args args) {
    String id = args.text("id");
    String prefix = args.text("prefix");
    return switch (method) {
      case "open" -> ledger.open(NewAccounts.of(args.list("accounts", one -> {
        var account = NewAccount.of(one.text("id"), one.text("asset"))
            .withMin(one.limit("min")).withMetadata(one.map("metadata"));
        return one.json.has("max") ? account.withMax(one.limit("max")) : account;
      })));
      case "update" -> ledger.update(key, id, AccountUpdate.create()
          .withMin(args.limit("min")).withMax(args.limit("max")).withMetadata(args.map("metadata"))
          .withStatus(args.get("status", text -> AccountUpdate.Status.valueOf(text.toUpperCase(Locale.ROOT)))));
      case "transfer" -> ledger.transfer(key, withReplaces(transfer(args), args).withTags(args.map("tags"))
          .withData(args.text("data")).withEffectiveAt(args.get("effectiveAt", Instant::parse)));
      case "transferMany" -> args.json.path("receipts").asBoolean(true)
          ? ledger.transferMany(args.list("transfers", one -> leg("BatchTransfer", one)))
              .stream().map(result -> outcome(result::orElseThrow)).toList()
          : transferWithoutReceipts(ledger, args.list("transfers", one -> leg("BatchTransfer", one)));
      case "hold" -> ledger.hold(key, NewHold.of(args.text("from"), args.text("to"), args.amount()).withId(id));
      case "adjust" -> ledger.adjust(key, Adjustment.of(args.text("hold"), new BigInteger(args.text("by"))));
      case "capture" -> ledger.capture(key,
          withFields(Capture.of(args.text("hold")), args, "amount", "keepRest"));
      case "release" -> ledger.release(key, Release.of(args.text("hold")));
      case "reverse" -> ledger.reverse(key, refund(Reversal::of, args));
      case "submit" -> ledger.submit(key, NewTransaction.of(args.text("type")).withData(args.text("data"))
          .withDeltas(args.list("deltas", one ->
              NewDelta.create().withPut(one.text("put")).withValue(one.text("value"))))
          .withOperations(args.list("operations", Driver::operation)));
      case "resolve" -> ledger.resolve(key);
      case "resolveError" -> invoke(ledger, "resolve", deserialize(args.text("error")));
      case "transaction" -> ledger.transaction(key);
      case "getState" -> ledger.getState(key);
      case "get" -> ledger.get(id);
      case "getHold" -> ledger.getHold(id);
      case "totals" -> ledger.totals(AccountQuery.create().withPrefix(prefix));
      case "list" -> ledger.list(AccountQuery.create().withPrefix(prefix));
      case "holds" -> ledger.holds(id);
      case "statement" -> ledger.statement(id, statementQuery(args));
      case "transactions" -> ledger.transactions(TransactionQuery.create().withTags(args.map("tags")));
      case "movements" -> ledger.movements(
          MovementQuery.of(args.get("since", Instant::parse), args.get("until", Instant::parse)).withPrefix(prefix));
      case "tail" -> tail(ledger, args);
      case "request" -> ledger.request(args.text("method"), args.text("path"),
          args.json.has("query") ? args.map("query") : Map.of(), key, args.map("body"));
      default -> throw new UnsupportedOperationException(method);
    };
  }

  /** Builds a model that has the fields of one leg. */
  private static <T> T leg(String model, Args args) {
    List<Object> sources =
        args.list("sources", one -> withFields(invoke("Source", "of", one.text("account")), one, "atMost", "keep"));
    var values = new ArrayList<Object>(
        List.of(sources == null ? args.text("from") : sources, args.text("to"), args.amount()));
    if (args.json.has("key")) values.add(0, args.text("key"));
    return withFields(invoke(model, sources == null ? "of" : "ofSources", values.toArray()), args, "upTo", "atLeast");
  }

  private static Transfer transfer(Args args) {
    List<NewLeg> legs = args.list("legs", one -> leg("NewLeg", one));
    return legs != null ? Transfer.ofLegs(legs) : leg("Transfer", args);
  }

  private static <T> T refund(Function<String, T> factory, Args args) {
    return withFields(factory.apply(args.text("of")), args, "amount", "amounts", "reinstate");
  }

  private static Operation operation(Args args) {
    var fields = new Args(args.json.elements().next());
    if (args.json.has("reverse")) return Operation.reverse(refund(ReverseOperation::of, fields));
    return Operation.transfer(leg("TransferOperation", fields));
  }

  private static Object tail(Ledgerline ledger, Args args) {
    var query = TailQuery.create().withAccounts(args.get("account", List::of)).withAfter(args.text("after"));
    try (Tail tail = ledger.tail(query)) {
      var items = new ArrayList<Object>();
      int ignoredErrors = args.json.path("ignoredErrors").asInt();
      for (var iterator = tail.iterator(); items.size() < args.json.get("count").asInt(); ) {
        try {
          items.add(iterator.next());
        } catch (LedgerlineException e) {
          if (ignoredErrors-- == 0) throw e;
        }
      }
      return Map.of("items", items, "place", tail.place());
    }
  }
}
