package ledgerline.model;

import com.fasterxml.jackson.annotation.JsonValue;
import java.math.BigInteger;

/** The lowest or highest balance of an account. Only {@link #NONE} removes a limit. */
public final class Limit {
  public static final Limit NONE = new Limit("none");

  private final String text;

  private Limit(String text) {
    this.text = text;
  }

  public static Limit of(long units) {
    return new Limit(Long.toString(units));
  }

  public static Limit of(BigInteger units) {
    return new Limit(units.toString());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Limit limit && text.equals(limit.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  @JsonValue
  @Override
  public String toString() {
    return text;
  }
}
