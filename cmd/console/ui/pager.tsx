// The buttons that page through a list whose position is in the URL.
import type { Page } from '../api/paging.ts';
import { linkTo, navigate, type Route } from './route.ts';

interface PagerProps {
  readonly route: Route;
  /** The parameter of the URL that holds the position. */
  readonly parameter: `cursor${string}`;
  readonly page: Page<unknown> | undefined;
  /** A list that is read in only one direction has no `previous`. */
  readonly labels: { readonly first: string; readonly previous?: string; readonly next: string };
}

/** The buttons stay in place while a page loads, so that they keep the focus. */
export function Pager({ route: { view, id, query }, parameter, page, labels }: PagerProps) {
  const isFirst = !query.has(parameter);
  if (isFirst && typeof page?.next !== 'string') return null;
  const button = (label: string, position: string | null | undefined) => {
    const show = ({ currentTarget }: { readonly currentTarget: HTMLElement }): void => {
      const cardTop = currentTarget.closest('.card')?.getBoundingClientRect().top ?? 0;
      const link = linkTo(view, { ...Object.fromEntries(query), id, [parameter]: position ?? undefined });
      if (typeof position === 'string') navigate(link, { scrollY: scrollY + Math.min(0, cardTop) });
    };
    return (
      <button type="button" aria-disabled={typeof position !== 'string'} onClick={show}>
        {label}
      </button>
    );
  };
  return (
    <div class="pager">
      <strong class="print-only">Incomplete: this is one page of a longer list.</strong>
      {button(labels.first, isFirst ? undefined : '')}
      {labels.previous !== undefined && button(labels.previous, page?.previous)}
      {button(labels.next, page?.next)}
    </div>
  );
}
