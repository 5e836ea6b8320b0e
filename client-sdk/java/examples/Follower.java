import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import ledgerline.Ledgerline;
import ledgerline.model.TailQuery;

/** Copies each leg of the log into PostgreSQL exactly once. Any number of replicas can run. Restart one that exits. */
public final class Follower {
  private static final String ADVANCE = "UPDATE follower SET log_offset = ?, place = ? WHERE log_offset < ?";
  private static final String INSERT = "INSERT INTO legs VALUES (?, ?, ?, ?)";

  public static void main(String[] args) throws SQLException {
    try (var ledger = Ledgerline.builder().urls(System.getenv("LEDGERLINE_HTTP").split(",")).build();
        var db = DriverManager.getConnection(System.getenv("JDBC_DATABASE_URL"))) {
      follow(ledger, db);
    }
  }

  static void follow(Ledgerline ledger, Connection db) throws SQLException {
    try (var tail = ledger.tail(TailQuery.create().withAfter(storedPlace(db)))) {
      db.setAutoCommit(false);
      for (var entry : tail) {
        if (update(db, ADVANCE, entry.offset(), entry.place(), entry.offset()) == 1) {
          for (var leg : entry.legs()) update(db, INSERT, entry.offset(), leg.from(), leg.to(), leg.amount());
        }
        db.commit();
      }
    }
  }

  private static String storedPlace(Connection db) throws SQLException {
    try (var statement = db.createStatement(); var row = statement.executeQuery("SELECT place FROM follower")) {
      row.next();
      return row.getString(1);
    }
  }

  private static int update(Connection db, String sql, Object... values) throws SQLException {
    try (var statement = db.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) statement.setObject(i + 1, values[i]);
      return statement.executeUpdate();
    }
  }
}
