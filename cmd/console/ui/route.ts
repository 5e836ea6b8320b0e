// Maps the URL's fragment to a view and back: `#/accounts/alice?partition=2`.
import { useEffect, useState } from 'preact/hooks';
import { type Parameters, withQuery } from '../api/http.ts';

export interface Route {
  /** The first path segment. Empty on the home page. */
  readonly view: string;
  /** The rest of the path, decoded. */
  readonly id: string;
  readonly query: URLSearchParams;
  readonly partition: number;
}

function parseRoute(fragment: string): Route {
  const [, view = '', id = '', search = ''] = /^#?\/?([^/?]*)\/?([^?]*)\??(.*)$/s.exec(fragment) ?? [];
  const query = new URLSearchParams(search);
  return { view, id: decoded(id), query, partition: Number(query.get('partition')) || 1 };
}

/** The link to a view. The default partition is omitted. */
export function linkTo(view: string, { id, partition, ...query }: Parameters & { readonly id?: string | number } = {}): string {
  const path = id === undefined || id === '' ? `#/${view}` : `#/${view}/${encodeURIComponent(id).replaceAll('%3A', ':')}`;
  return withQuery(path, { ...query, partition: partition === 1 ? undefined : partition });
}

export function navigate(link: string): void {
  location.hash = link;
}

export function useRoute(): Route {
  const [fragment, setFragment] = useState(location.hash);
  useEffect(() => {
    const update = (): void => setFragment(location.hash);
    addEventListener('hashchange', update);
    update();
    return () => removeEventListener('hashchange', update);
  }, []);
  return parseRoute(fragment);
}

/** A URL that was typed by hand may contain a bare `%`. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
