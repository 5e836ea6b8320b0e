// `ledgerline health`: what each node of the URL answers to a health check, for containers and scripts. It needs no
// quorum and no leader.
import { ChannelCredentials } from '@grpc/grpc-js';
import { LedgerlineError } from '@ledgerline/client';
import { dialCredentials, parseUrl, TlsIdentity } from '@ledgerline/client/internal';
import { askHealth, HEALTH_CHECKS, type HealthAnswer, type HealthCheckName } from '../../rpc/health/health-client.ts';
import { completesHandshake } from '../../rpc/health/tls-liveness.ts';
import { type ClientFlags, clientSettings } from '../shared/client-settings.ts';
import type { Context } from '../shared/context.ts';
import { EXIT, type ExitCode, usageError } from '../shared/exit.ts';
import { Renderer } from '../shared/render.ts';
import { tableText } from '../shared/table.ts';

export interface HealthArguments extends ClientFlags {
  readonly check: string;
}

/** Exit 0 if every node serves, 3 if one does not answer, else 1. */
export async function runHealth(args: HealthArguments, context: Context): Promise<ExitCode> {
  const check = parseCheck(args.check);
  const { url, timeoutMs, output, tls } = await clientSettings(args, context.env);
  const credentials = tls === undefined ? ChannelCredentials.createInsecure() : dialCredentials(await TlsIdentity.open(tls));
  const nodes = await Promise.all(
    addressesOf(url).map(async (address) => {
      const { signal } = context;
      const end = performance.now() + timeoutMs;
      const answer = await askHealth({ address, check, timeoutMs, signal, credentials });
      const leftMs = end - performance.now();
      const mayHaveTls = answer.kind === 'no-answer' && check === 'liveness' && tls === undefined && leftMs >= 1 && !signal.aborted;
      const isAlive = mayHaveTls && (await completesHandshake({ address, timeoutMs: leftMs, signal }));
      return { address, answer: isAlive ? ({ kind: 'serving' } as const) : answer };
    }),
  );
  const json = nodes.map(({ address, answer }) => ({ address, health: answer.kind, reason: reasonOf(answer) ?? null }));
  new Renderer(output, context.streams).document({ check, nodes: json }, () =>
    tableText({
      columns: ['node', check],
      rows: nodes.map(({ address, answer }) => [address, [answer.kind, reasonOf(answer)].filter((text) => text !== undefined).join(': ')]),
    }),
  );
  if (nodes.some(({ answer }) => answer.kind === 'no-answer')) return EXIT.unreachable;
  return nodes.every(({ answer }) => answer.kind === 'serving') ? EXIT.ok : EXIT.failed;
}

function parseCheck(text: string): HealthCheckName {
  const check = HEALTH_CHECKS.find((known) => known === text);
  if (check === undefined) throw usageError(`--check: unknown health check '${text}'`, `use one of ${HEALTH_CHECKS.join(', ')}`);
  return check;
}

function addressesOf(url: string): string[] {
  try {
    return parseUrl(url);
  } catch (error) {
    if (!LedgerlineError.is(error)) throw error;
    throw usageError(error.message, error.hint);
  }
}

function reasonOf(answer: HealthAnswer): string | undefined {
  return answer.kind === 'no-answer' ? answer.reason : undefined;
}
