// Serves the files of the console. They contain no data, so they need no authentication.
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import type { FastifyInstance } from 'fastify';
import { addPlainRoute, type PlainRoute } from '../../rpc/http/route.ts';

const FILES = [
  { path: '/', name: 'index.html', type: 'text/html' },
  { path: '/console.js', name: 'console.js', type: 'text/javascript' },
  { path: '/console.css', name: 'console.css', type: 'text/css' },
];

const CONSOLE_POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self' data:",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ');

interface Loaded {
  readonly plain: Buffer;
  readonly compressed: Buffer;
  readonly etag: string;
}

/** Each file is read at its first request, and then kept in memory. The page gets `settings` as an attribute. */
export function addConsoleFiles(
  app: FastifyInstance,
  settings: { acceptsTokens: boolean; signOutUrl: string | undefined; isDrill: true | undefined },
): void {
  for (const { path, name, type } of FILES) {
    let loaded: Loaded | undefined;
    const handle: PlainRoute['handle'] = async ({ headers }, reply) => {
      loaded ??= await load(name, `<body data-settings="${encodeURIComponent(JSON.stringify(settings))}">`);
      const { plain, compressed, etag } = loaded;
      reply.headers({ 'content-security-policy': CONSOLE_POLICY, 'cache-control': 'no-cache', vary: 'Accept-Encoding', etag });
      if (headers['if-none-match']?.includes(etag) === true) return reply.code(304).send();
      reply.type(`${type}; charset=utf-8`);
      const acceptsGzip = /\bgzip\b(?!\s*;\s*q=0(?:\.0*)?\s*(?:,|$))/i.test(String(headers['accept-encoding']));
      return acceptsGzip ? reply.header('content-encoding', 'gzip').send(compressed) : reply.send(plain);
    };
    addPlainRoute(app, { path, permission: 'public', handle });
  }
}

async function load(name: string, bodyTag: string): Promise<Loaded> {
  const file = await readFile(new URL(import.meta.resolve(`#bin/console/${name}`)));
  const plain = name === 'index.html' ? Buffer.from(String(file).replace('<body>', bodyTag)) : file;
  const etag = `W/"${createHash('sha256').update(plain).digest('base64url')}"`;
  return { plain, compressed: await promisify(gzip)(plain), etag };
}
