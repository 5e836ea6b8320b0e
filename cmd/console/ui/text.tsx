// Displays text that users chose. It cannot reorder its surroundings, and invisible characters are shown as escapes.

/** Control and format characters, separators other than a single inner space, and blank letters. */
const INVISIBLE = /([\p{Cc}\p{Cf}\p{Zl}\p{Zp}\u115f\u1160\u3164\uffa0]|(?! )\p{Zs}|^ | $|(?<= ) )/u;
const SHORT = new Map([
  ['\n', '\\n'],
  ['\r', '\\r'],
  ['\t', '\\t'],
  [' ', '␣'],
]);

function escaped(character: string): string {
  return SHORT.get(character) ?? `\\u{${character.codePointAt(0)?.toString(16)}}`;
}

/** For places that cannot contain elements, such as the document's title. */
export function visibleText(text: string): string {
  return text
    .split(INVISIBLE)
    .map((part, at) => (at % 2 === 0 ? part : escaped(part)))
    .join('');
}

export function Text({ value }: { readonly value: string }) {
  return (
    <bdi class="text">{value.split(INVISIBLE).map((part, at) => (at % 2 === 0 ? part : <span class="escape">{escaped(part)}</span>))}</bdi>
  );
}

/** Text of several lines. Indentation and line breaks are kept. */
export function TextBlock({ value }: { readonly value: string }) {
  const lines = value.split('\n').map((line) => line.replace(/[^ ].*/s, visibleText));
  return <pre>{lines.join('\n')}</pre>;
}
