// The buttons that page through a list whose cursor is in the URL.
import { linkTo, navigate, type Route } from './route.ts';

interface PagerProps {
  readonly route: Route;
  /** The parameter of the URL that holds the cursor. */
  readonly parameter: string;
  readonly next: string | null | undefined;
  readonly labels: readonly [first: string, next: string];
}

/** The buttons stay in place while a page loads, so that they keep the focus. */
export function Pager({ route: { view, id, query }, parameter, next, labels }: PagerProps) {
  const isFirst = !query.has(parameter);
  if (isFirst && typeof next !== 'string') return null;
  const show = (cursor?: string): void => navigate(linkTo(view, { ...Object.fromEntries(query), id, [parameter]: cursor }));
  return (
    <div class="pager">
      <strong class="print-only">Incomplete: this is one page of a longer list.</strong>
      <button type="button" aria-disabled={isFirst} onClick={() => show()}>
        {labels[0]}
      </button>
      <button type="button" aria-disabled={typeof next !== 'string'} onClick={() => typeof next === 'string' && show(next)}>
        {labels[1]}
      </button>
    </div>
  );
}
