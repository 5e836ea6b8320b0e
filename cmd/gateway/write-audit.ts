// Records the subject behind each write of a shared name. The nodes see only the name, so that all its subjects share
// one client. The offset links a record to its transaction.
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { headerForm } from '../../rpc/http/idempotency-key.ts';
import type { AuditLog } from '../shared/audit/audit-log.ts';
import { hashOf, withoutTokens } from './token-file.ts';

/** The members of a receipt, a key resolution or a problem document that are recorded. */
interface Result {
  readonly kind?: string;
  readonly status?: number;
  readonly detail?: string;
  readonly partition?: number;
  readonly offset?: number;
  readonly duplicate?: boolean;
}

type Response = Result & { readonly results?: readonly (Result & { readonly receipt?: Result; readonly error?: Result })[] };

/** The recorded members of a receipt. The rest is slow to parse, because account ids are the names of its members. */
const RECEIPT_START = /^\{"partition":(\d+),"offset":(\d+),"duplicate":(true|false),"durable":/;

export function auditWrites(app: FastifyInstance, audit: AuditLog): void {
  // Unlike `onResponse`, this hook also runs if the caller has disconnected.
  app.addHook('onSend', (request, { statusCode }, payload, done) => {
    const { caller, method } = request;
    if (caller?.hasSharedName !== true || method === 'GET' || method === 'HEAD' || request.admission === null) return done();
    const { name: who, role, subject } = caller;
    const [remote, call] = [request.ip && withoutTokens(request.ip), `${method} ${request.routeOptions.url}`];
    const body = Object(request.body);
    const record = ({ status = statusCode, kind, detail, partition, offset, duplicate }: Result, key: unknown): void => {
      if (status === 403) audit.handleEvent('request-refused', { who, role, subject, remote, call, detail: withoutTokens(detail ?? '') });
      // Of the 4xx results, only a decline writes. The offset of any other belongs to an earlier transaction.
      if (status >= 400 && status < 500 && (status !== 422 || offset === undefined)) return;
      // Resolving a committed key only finds its transaction, which another subject may have written.
      if (kind === 'committed') return;
      // Neither a problem document nor a result without a receipt has a partition.
      partition ??= offset === undefined ? undefined : Number(body.partition ?? Object(request.query).partition ?? 1);
      const keyHash = offset === undefined && (typeof key === 'string' || Buffer.isBuffer(key)) ? hashOf(key) : undefined;
      audit.handleEvent('subject-wrote', { who, role, subject, remote, call, status, partition, offset, duplicate, keyHash });
    };
    const response = parseResponse(String(payload));
    if (response.results === undefined) record(response, response.offset === undefined ? keyOf(request) : undefined);
    else for (const [at, result] of response.results.entries()) record(result.receipt ?? result.error ?? result, body.transfers[at]?.key);
    done();
  });
}

function parseResponse(text: string): Response {
  const start = RECEIPT_START.exec(text);
  return start === null ? JSON.parse(text) : { partition: Number(start[1]), offset: Number(start[2]), duplicate: start[3] === 'true' };
}

/** A resolution has its key in the URL. Unlike the parsers of the routes, this must not throw. */
function keyOf({ params, query, headers: { 'idempotency-key': header } }: FastifyRequest): unknown {
  const segment = Object(params).key;
  if (segment === undefined) return header && Buffer.from(headerForm(String(header)), 'latin1');
  const { key, keyBase64, generated } = Object(query);
  return typeof keyBase64 === 'string' ? Buffer.from(keyBase64, 'base64') : (key ?? generated ?? segment);
}
