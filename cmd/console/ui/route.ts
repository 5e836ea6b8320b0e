// Maps the URL's fragment to a view and back: `#/accounts/alice?partition=2`.
import { useLayoutEffect, useState } from 'preact/hooks';
import { type Parameters, withQuery } from '../api/http.ts';

export interface Route {
  /** The first path segment. Empty on the home page. */
  readonly view: string;
  /** The rest of the path, decoded. */
  readonly id: string;
  readonly query: URLSearchParams;
  readonly partition: number;
  /** Changes whenever the user asks for a view, even for the one that is shown. Turning a page does not change it. */
  readonly visit: number;
}

function parseRoute(fragment: string): Omit<Route, 'visit'> {
  const [, view = '', id = '', search = ''] = /^#?\/?([^/?]*)\/?([^?]*)\??(.*)$/s.exec(fragment) ?? [];
  const query = new URLSearchParams(search);
  return { view, id: decoded(id), query, partition: Number(query.get('partition') ?? 1) };
}

/** The link to a view. The default partition is omitted. */
export function linkTo(view: string, { id, partition, ...query }: Parameters & { readonly id?: string | number } = {}): string {
  const path = id === undefined || id === '' ? `#/${view}` : `#/${view}/${encodeURIComponent(id).replaceAll('%3A', ':')}`;
  return withQuery(path, { ...query, partition: partition === 1 ? undefined : partition });
}

/** Shows a view, which reads its data again. With `pageTurn`, only one list does, and place.ts scrolls to it. */
export function navigate(link: string, pageTurn?: { readonly scrollY: number }): void {
  if (new URL(link, location.href).href !== location.href) history.pushState(pageTurn ?? null, '', link);
  dispatchEvent(new PopStateEvent('popstate', { state: { isVisit: pageTurn === undefined } }));
}

/** Returns a new object after every navigation. */
export function useRoute(): Route {
  const [route, setRoute] = useState<Route>(() => ({ ...parseRoute(location.hash), visit: 0 }));
  useLayoutEffect(() => {
    const update = ({ state }: PopStateEvent): void => {
      const next = parseRoute(location.hash);
      setRoute((last) => ({ ...next, visit: state?.isVisit || !isPageTurn(last, next) ? last.visit + 1 : last.visit }));
    };
    const listening = new AbortController();
    addEventListener('popstate', update, { signal: listening.signal });
    addEventListener('click', followLinkToSelf, { signal: listening.signal });
    return () => listening.abort();
  }, []);
  return route;
}

/** Whether only the position of a list differs, which is in a parameter whose name starts with `cursor`. */
function isPageTurn(last: Route, next: Omit<Route, 'visit'>): boolean {
  const changed = [...last.query.keys(), ...next.query.keys()].filter((name) => last.query.get(name) !== next.query.get(name));
  return last.view === next.view && last.id === next.id && changed.length > 0 && changed.every((name) => name.startsWith('cursor'));
}

/** Browsers differ in whether they report a link to the present URL. */
function followLinkToSelf(event: MouseEvent): void {
  const link = event.target instanceof Element ? event.target.closest('a') : null;
  if (link?.href !== location.href || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  navigate(link.href);
}

/** A URL that was typed by hand may contain a bare `%`. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
