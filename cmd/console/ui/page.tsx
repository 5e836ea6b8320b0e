// The building blocks of every view: heading, card, badge, list of facts, and the loading, empty and error states.

import type { ComponentChildren } from 'preact';
import { useEffect } from 'preact/hooks';
import { useIsScoped, useTimeZone } from '../api/caller.ts';
import { isTransient, type ProblemDocument } from '../api/http.ts';
import type { ReportRun, Resource } from '../api/use-resource.ts';
import { countText, timeText } from './format.ts';
import { Text, visibleText } from './text.tsx';

export type Tone = 'good' | 'bad' | 'unsure' | 'neutral';

interface Parent {
  readonly children?: ComponentChildren;
}

export function useTitle(title: string): void {
  useEffect(() => {
    document.title = `${visibleText(title)} · Ledgerline`;
  }, [title]);
}

/** Also sets the document's title. `children` are placed beside the heading. */
export function PageHeading({ title, above, children }: Parent & { readonly title: string; readonly above?: ComponentChildren }) {
  useTitle(title);
  return (
    <div class="page-heading">
      {above !== undefined && <div class="above">{above}</div>}
      <h1>
        <Text value={title} />
      </h1>
      {children}
    </div>
  );
}

/** States when the figures beside it were read. */
export function ReadAt({ at }: { readonly at: number | undefined }) {
  const timeZone = useTimeZone();
  return at === undefined ? null : <span class="read-at">{`Read at ${timeText(at, timeZone)} ${timeZone.name}`}</span>;
}

interface CardProps extends Parent {
  readonly title: string;
  readonly readAt?: number | undefined;
  readonly actions?: ComponentChildren;
}

export function Card({ title, readAt, actions, children }: CardProps) {
  return (
    <section class="card">
      <div class="card-heading">
        <h2>{title}</h2>
        <ReadAt at={readAt} />
        {actions}
      </div>
      {children}
    </section>
  );
}

export function Badge({ tone, children }: Parent & { readonly tone: Tone }) {
  return <span class={`badge ${tone}`}>{children}</span>;
}

/** An entry of a `<dl class="facts">` or a `<dl class="figures">`. */
export function Fact({ name, children }: Parent & { readonly name: string }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}

/** In a narrow space, tables.css labels each cell with its heading. The heading of a numeric column starts with `>`. */
export function Table({ label, columns, children }: Parent & { readonly label: string; readonly columns: readonly string[] }) {
  const headings = columns.map((column) => column.replace(/^>/, ''));
  const labels = Object.fromEntries(headings.map((heading, at) => [`--heading-${at + 1}`, JSON.stringify(heading)]));
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls must be reachable by keyboard.
    <div class="scroll" tabIndex={0}>
      <table aria-label={label} style={labels}>
        <thead>
          <tr>
            {columns.map((column, at) => (
              <th scope="col" class={column.startsWith('>') ? 'number' : undefined}>
                {headings[at]}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}

/** A table with a heading, within a card. Nothing is shown without rows. */
export function Part({
  title,
  columns,
  rows,
}: {
  readonly title: string;
  readonly columns: string[];
  readonly rows: ComponentChildren[][];
}) {
  if (rows.length === 0) return null;
  return (
    <div class="part">
      <h3>{title}</h3>
      <Table label={title} columns={columns}>
        {rows.map((cells) => (
          <tr>
            {cells.map((cell, at) => (
              <td class={columns[at]?.startsWith('>') ? 'number' : undefined}>{cell}</td>
            ))}
          </tr>
        ))}
      </Table>
    </div>
  );
}

export function Empty({ title, command, children }: Parent & { readonly title: string; readonly command?: string | undefined }) {
  return (
    <div class="empty">
      <p>
        <strong>{title}</strong>
      </p>
      <p class="muted">{children}</p>
      {command !== undefined && <pre>{command}</pre>}
    </div>
  );
}

export function ProblemNotice({ problem }: { readonly problem: ProblemDocument | undefined }) {
  const isScoped = useIsScoped();
  if (problem === undefined) return null;
  // The console does not know the grant, so its links can lead to what the user may not read. That is no failure.
  if (isScoped && problem.code === 'FORBIDDEN')
    return (
      <p class="notice unsure" role="status">
        <strong>Outside your grant.</strong> <Text value={sentence(problem.detail)} />
      </p>
    );
  const advice = [problem.hint ?? '', isTransient(problem) ? 'The console retries automatically' : ''];
  return (
    <div class="notice bad" role="alert">
      <p>
        <strong>
          <Text value={sentence(problem.detail)} />
        </strong>{' '}
        <code>{problem.code}</code>
      </p>
      <p>
        <Text value={advice.filter(Boolean).map(sentence).join(' ')} />
      </p>
    </div>
  );
}

/** Renders the value of a resource once it has one, below any problem. */
export function Loaded<T>({ resource, children }: { readonly resource: Resource<T>; readonly children: (value: T) => ComponentChildren }) {
  const { value, problem, run } = resource;
  return (
    <>
      <ProblemNotice problem={problem} />
      {value !== undefined && children(value)}
      {value === undefined && run === undefined && problem === undefined && <p class="loading">Loading…</p>}
      {value === undefined && run !== undefined && (problem === undefined || isTransient(problem)) && <Running {...run} />}
    </>
  );
}

function Running({ progress, isCancelled, toggle }: ReportRun) {
  const read = progress && `Read ${countText(progress.done)} of about ${countText(progress.total)} transactions`;
  return (
    <p class="loading running">
      {!isCancelled && progress !== undefined && (
        <progress aria-label="Progress of the report" value={progress.done} max={progress.total} />
      )}
      <span>{isCancelled ? 'The report was cancelled.' : (read ?? 'Loading…')}</span>
      <button type="button" onClick={toggle}>
        {isCancelled ? 'Run again' : 'Cancel'}
      </button>
    </p>
  );
}

function sentence(text: string): string {
  return text.replace(/^[a-z]+ /, (word) => word.charAt(0).toUpperCase() + word.slice(1)).replace(/(?<![.?])$/, '.');
}
