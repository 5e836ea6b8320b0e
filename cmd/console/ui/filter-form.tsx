// A row of inputs whose values live in the URL.
import { useLayoutEffect, useRef } from 'preact/hooks';
import { navigate } from './route.ts';

export interface FilterField {
  readonly name: string;
  readonly label: string;
  readonly isDate?: boolean;
  readonly placeholder?: string;
  /** Makes it a drop-down list. The labels by value, of which `''` is the default. */
  readonly choices?: Readonly<Record<string, string>>;
}

interface Props {
  readonly fields: readonly FilterField[];
  readonly query: URLSearchParams;
  /** The link to the view with these values. */
  readonly linkFor: (values: Record<string, string>) => string;
}

export function FilterForm({ fields, query, linkFor }: Props) {
  const submit = (event: Event): void => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    navigate(linkFor(Object.fromEntries(fields.map(({ name }) => [name, String(form.get(name))]))));
  };
  return (
    <form class="filters" onSubmit={submit}>
      {fields.map((field) => (
        <Field {...field} value={query.get(field.name) ?? ''} />
      ))}
      <button type="submit">Apply</button>
      {fields.some(({ name }) => query.has(name)) && <a href={linkFor({})}>Clear</a>}
    </form>
  );
}

/** The input is uncontrolled, so that a live view does not overwrite it while the user types. */
function Field({ name, label, isDate, placeholder, choices, value }: FilterField & { readonly value: string }) {
  const input = useRef<HTMLInputElement & HTMLSelectElement>(null);
  useLayoutEffect(() => {
    if (input.current !== null) input.current.value = value;
  }, [value]);
  const shared = { ref: input, id: name, name, placeholder, autocomplete: 'off', spellcheck: false };
  return (
    <label for={name}>
      {label}
      {choices !== undefined && (
        <select ref={input} id={name} name={name}>
          {Object.entries(choices).map(([choice, text]) => (
            <option value={choice}>{text}</option>
          ))}
        </select>
      )}
      {choices === undefined && (isDate ? <input type="date" max="9999-12-30" {...shared} /> : <input type="text" {...shared} />)}
    </label>
  );
}
