// Makes untrusted text safe for a terminal, by escaping characters that would move the cursor, change colors or reorder
// the line. The escapes are those of JSON, so a line of JSON keeps its value.

/** C0 and C1 control characters, line and paragraph separators, and bidirectional controls. */
const UNPRINTABLE = /[\p{Cc}\u2028\u2029\p{Bidi_Control}\u206a-\u206f]/gu;
const SHORT: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/** Escapes a single line, including any newlines in it. */
export function escapedLine(text: string): string {
  return text.replace(UNPRINTABLE, escaped);
}

/** Escapes multi-line text, but keeps newlines and tabs. */
export function escapedText(text: string): string {
  return text.replace(UNPRINTABLE, (character) => (character === '\n' || character === '\t' ? character : escaped(character)));
}

/** Escapes the characters that JSON allows in a string, but at which readers such as Python's split lines. */
export function jsonLine(json: string): string {
  return json.replace(/[\u0085\u2028\u2029]/g, escaped);
}

function escaped(character: string): string {
  return SHORT[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
