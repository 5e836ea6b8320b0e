// Generates the routes and the error codes of docs/reference/http.md from their definitions in the gateway.

import { defined } from '../../../consensus/vocabulary/assert.ts';
import { ROUTES } from '../../../rpc/http/api.ts';
import { openApiDocument } from '../../../rpc/http/openapi.ts';
import { GATEWAY_CODES } from '../../../rpc/http/problem.ts';
import type { Route } from '../../../rpc/http/route.ts';
import { blocks, definition, item, paragraphs, sentence } from './markdown.ts';

interface Operation {
  readonly description: string;
  readonly parameters: readonly { readonly name: string; readonly in: string; readonly required: boolean; readonly description?: string }[];
}

interface OpenApi {
  readonly tags: readonly { readonly name: string }[];
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
}

export function httpReference(): string {
  const { tags, paths } = openApiDocument(ROUTES) as OpenApi;
  const groups = tags.map(({ name }) =>
    blocks(`## ${name}`, ...ROUTES.filter(({ tag }) => tag === name).map((route) => section(route, paths))),
  );
  const codes = Object.entries(GATEWAY_CODES).map(([code, [status, hint]]) => item(definition(code, [`${status}`], sentence(hint))));
  return blocks(...groups, '## Error codes of the gateway', codes.join('\n'));
}

function section({ method, path, summary }: Route, paths: OpenApi['paths']): string {
  const { description, parameters } = defined(paths[path]?.[method.toLowerCase()], `the operation of ${path}`);
  const items = parameters.map((one) => item(definition(one.name, one.required ? [one.in, 'required'] : [one.in], one.description ?? '')));
  return blocks(`### ${summary}`, `\`${method} ${path}\``, paragraphs(description), items.join('\n'));
}
