// Parses the requests in an `.http` file, each with the response that the file shows for it.
import assert from 'node:assert/strict';

export interface HttpExample {
  readonly method: string;
  readonly path: string;
  readonly key: string | undefined;
  readonly body: string | undefined;
  readonly status: number;
  /** Some of the fields of the response. */
  readonly fields: unknown;
}

const EXAMPLE = /^(\w+) (\S+)(?:\nIdempotency-Key: (.+))?(?:\n\n([[{][^#]*?))?(?:\n# (\d{3})(?: (.+))?)?$/;

/** Throws unless every line is a `###` comment or belongs to a request, so that no request is skipped. */
export function httpExamplesOf(file: string): HttpExample[] {
  const text = file.replace(/^### .*\n/gm, '').trim();
  return text.split(/^(?=[A-Z]+ \/)/m).map((example) => {
    const [, method = '', path = '', key, body, status = '200', fields = '{}'] =
      EXAMPLE.exec(example.trim()) ?? assert.fail(`not an HTTP request: "${example}"`);
    return { method, path, key, body, status: Number(status), fields: JSON.parse(fields) };
  });
}

/** Reduces a response to the fields that a file shows. Lists keep all their elements. */
export function shownPart(actual: unknown, shown: unknown): unknown {
  if (typeof actual !== 'object' || actual === null || typeof shown !== 'object' || shown === null) return actual;
  if (Array.isArray(actual)) return actual.map((element, at) => shownPart(element, Reflect.get(shown, at)));
  return Object.fromEntries(Object.entries(shown).map(([name, field]) => [name, shownPart(Reflect.get(actual, name), field)]));
}
