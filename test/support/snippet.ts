// Runs a TypeScript snippet of a documentation page in this process.
import { transform } from 'esbuild';

/** `variables` are those that the page assumes. To get a result, append a `return` statement to the code. */
export async function runSnippet<Result = unknown>(code: string, variables: Readonly<Record<string, unknown>>): Promise<Result> {
  const body = code.replace(/^import type .*/gm, '').replace(/^import (\{.*\}) from (.*);/gm, 'const $1 = await load($2);');
  const compiled = await transform(`async function snippet() {\n${body}\n}`, { loader: 'ts', target: 'node20' });
  const scope = { ...variables, load: (name: string) => import(name) };
  return new Function(...Object.keys(scope), `${compiled.code}\nreturn snippet();`)(...Object.values(scope));
}
