package ledgerline;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * A list that is fetched one page at a time. Each iteration starts again, and can throw {@link LedgerlineException}.
 *
 * @param <T> the type of an item
 */
public final class PagedIterable<T> implements Iterable<T> {
  record Page<T>(@JsonProperty(required = true) List<T> items, @JsonProperty(required = true) String next) {}

  private final Function<String, Page<T>> fetch;

  PagedIterable(Function<String, Page<T>> fetch) {
    this.fetch = fetch;
  }

  public Stream<T> stream() {
    return StreamSupport.stream(Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED), false);
  }

  @Override
  public Iterator<T> iterator() {
    return new Iterator<>() {
      private Iterator<T> items = Collections.emptyIterator();
      private String cursor;
      private boolean isLastPage;

      @Override
      public boolean hasNext() {
        while (!items.hasNext() && !isLastPage) {
          Page<T> page = fetch.apply(cursor);
          items = page.items().iterator();
          cursor = page.next();
          isLastPage = cursor == null;
        }
        return items.hasNext();
      }

      @Override
      public T next() {
        if (!hasNext()) throw new NoSuchElementException();
        return items.next();
      }
    };
  }
}
