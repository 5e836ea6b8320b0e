// The search input. It is in the header, except on the home page.
import { useLayoutEffect, useRef } from 'preact/hooks';
import { linkTo, navigate } from '../ui/route.ts';

export const SEARCH_INPUT_ID = 'search';

export function SearchBox({ text }: { readonly text: string }) {
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    if (input.current !== null) input.current.value = text;
  }, [text]);
  const submit = (event: Event): void => {
    event.preventDefault();
    navigate(linkTo('', { q: input.current?.value }));
  };
  return (
    <search class="search-box">
      <form onSubmit={submit}>
        <svg viewBox="0 0 16 16" aria-hidden="true" class="icon">
          <path d="M11.5 7a4.5 4.5 0 1 1-9 0 4.5 4.5 0 0 1 9 0m-1.2 3.3L14 14" />
        </svg>
        <input
          ref={input}
          id={SEARCH_INPUT_ID}
          type="text"
          enterKeyHint="search"
          aria-label="Search by idempotency key, tag, hold, account or offset"
          aria-keyshortcuts="/"
          placeholder="Key, tag, hold, account or offset"
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
        />
        <kbd>/</kbd>
      </form>
    </search>
  );
}
