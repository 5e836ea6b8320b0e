// The messages and the codec of FinalizeUpgrade. Decoders throw WireError on a malformed message.
import { ledgerline } from '#gen/client.js';
import { clientHelloOf, decoded, finished, fromClient, fromServer, refusalFields, refusalOf, serverHelloOf } from './codec-parts.ts';
import type { ClientHello, ServerHello } from './hello.ts';
import type { WireRefusal } from './messages.ts';
import { WireError } from './wire.ts';

const v1 = ledgerline.client.v1;

export interface FinalizeUpgradeRequest {
  readonly hello: ClientHello | undefined;
}

export interface UpgradeBlocked {
  readonly kind: 'blocked';
  readonly outdated: readonly string[];
  readonly unreachable: readonly string[];
}

export type FinalizeUpgradeAnswer =
  | { readonly kind: 'finalized'; readonly changed: boolean; readonly pending: readonly string[] }
  | UpgradeBlocked
  | WireRefusal;

export interface FinalizeUpgradeResponse {
  readonly hello: ServerHello | undefined;
  readonly answer: FinalizeUpgradeAnswer;
}

/** For example `n1 runs an earlier version; n2, n3 cannot be reached`. */
export function blockedText({ outdated, unreachable }: Omit<UpgradeBlocked, 'kind'>): string {
  return [
    ...(outdated.length === 0 ? [] : [`${outdated.join(', ')} ${outdated.length === 1 ? 'runs' : 'run'} an earlier version`]),
    ...(unreachable.length === 0 ? [] : [`${unreachable.join(', ')} cannot be reached`]),
  ].join('; ');
}

export function encodeFinalizeUpgradeRequest({ hello }: FinalizeUpgradeRequest): Buffer {
  return finished(v1.FinalizeUpgradeRequest.encode(fromClient(hello)));
}

export function decodeFinalizeUpgradeRequest(bytes: Uint8Array): FinalizeUpgradeRequest {
  return { hello: clientHelloOf(decoded('FinalizeUpgradeRequest', () => v1.FinalizeUpgradeRequest.decode(bytes)).hello) };
}

export function encodeFinalizeUpgradeResponse({ hello, answer }: FinalizeUpgradeResponse): Buffer {
  return finished(v1.FinalizeUpgradeResponse.encode({ ...fromServer(hello), ...answerFields(answer) }));
}

function answerFields(answer: FinalizeUpgradeAnswer): ledgerline.client.v1.FinalizeUpgradeResponse.$Properties {
  if (answer.kind === 'refused') return { refusal: refusalFields(answer) };
  if (answer.kind === 'blocked') return { blocked: { outdated: [...answer.outdated], unreachable: [...answer.unreachable] } };
  return { finalized: { changed: answer.changed, pending: [...answer.pending] } };
}

export function decodeFinalizeUpgradeResponse(bytes: Uint8Array): FinalizeUpgradeResponse {
  const message = decoded('FinalizeUpgradeResponse', () => v1.FinalizeUpgradeResponse.decode(bytes));
  const { refusal, blocked, finalized } = message;
  const hello = serverHelloOf(message.hello);
  if (refusal) return { hello, answer: refusalOf(refusal) };
  if (blocked) return { hello, answer: { kind: 'blocked', outdated: blocked.outdated ?? [], unreachable: blocked.unreachable ?? [] } };
  if (!finalized) throw new WireError('the result is missing');
  return { hello, answer: { kind: 'finalized', changed: finalized.changed ?? false, pending: finalized.pending ?? [] } };
}
