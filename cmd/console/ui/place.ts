// Keeps the user's place in a view, such as the scroll position and the open groups, in the entry of the browser's
// history. Back and a reload therefore return to it, although the data is read again.
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';

/** Browsers limit the rate at which an entry may change. */
const SAVE_AFTER_MS = 150;

function remember(name: string, value: unknown): void {
  history.replaceState({ ...history.state, [name]: value }, '');
}

/** Like `useState`. `name` must be unique in the view. */
export function useRemembered<T>(name: string, initial: T): [T, (value: T) => void] {
  const [, setChanges] = useState(0);
  const set = (value: T): void => {
    remember(name, value);
    setChanges((count) => count + 1);
  };
  return [history.state?.[name] ?? initial, set];
}

/** Keeps the scroll position of each `entry`. A new one starts at the top of another `page`, or else stays in place. */
export function useScrollPosition(entry: unknown, page: string): void {
  const lastPage = useRef(page);
  // The render can shorten the page.
  const initial = useMemo(() => (lastPage.current === page ? scrollY : 0), [entry]);
  lastPage.current = page;
  useLayoutEffect(() => {
    history.scrollRestoration = 'manual';
    return keepScroll('scrollY', { box: document.documentElement, content: document.body, initial });
  }, [entry]);
}

interface Scrolled {
  readonly box: Element;
  readonly content: HTMLElement;
  readonly initial: number;
}

/**
 * Restores and records a scroll position, until the returned function is called. The content arrives in parts, so the
 * position is applied after every change of height, until the user scrolls or clicks.
 */
export function keepScroll(name: string, { box, content, initial }: Scrolled): () => void {
  const target: number = history.state?.[name] ?? initial;
  remember(name, target);
  let applied: { readonly top: number; readonly height: number } | undefined;
  const apply = (): void => {
    box.scrollTop = target;
    applied = { top: box.scrollTop, height: content.offsetHeight };
  };
  const size = new ResizeObserver(apply);
  let timer: number | undefined;
  const save = (): void => {
    size.disconnect();
    clearTimeout(timer);
    applied = undefined;
    remember(name, box.scrollTop);
  };
  const handleScroll = (): void => {
    if (applied !== undefined && (applied.height !== content.offsetHeight || applied.top === box.scrollTop)) return;
    size.disconnect();
    applied = undefined;
    clearTimeout(timer);
    timer = window.setTimeout(save, SAVE_AFTER_MS);
  };
  const listening = new AbortController();
  const stop = (): void => {
    listening.abort();
    size.disconnect();
    clearTimeout(timer);
  };
  const options = { signal: listening.signal, capture: true };
  addEventListener('scroll', handleScroll, options);
  for (const event of ['click', 'submit']) addEventListener(event, save, options);
  // From then on, `history.state` belongs to the next entry.
  addEventListener('popstate', stop, options);
  apply();
  size.observe(content);
  return stop;
}
