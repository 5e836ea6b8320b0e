// The context of every command: its output streams, its abort signal, and its connection to the cluster.

import type { Ledgerline } from '@ledgerline/client';
import type { TimeZone } from '../../../rpc/formats/time-zone.ts';
import type { Report, WorkContext } from '../../shared/progress.ts';
import { SentWrites } from '../../shared/sent-writes.ts';
import { type ClientFlags, type ClientSettings, clientSettings, outputFormat } from './client-settings.ts';
import { checkNoneOmitted } from './omitted-partitions.ts';
import { maybeProgress } from './progress.ts';
import { Renderer, type Streams } from './render.ts';

/** What a command uses from its process: environment variables, output streams and signals. */
export interface Context extends Pick<WorkContext, 'env' | 'sleep'> {
  readonly streams: Streams;
  /** Aborted by Ctrl-C or SIGTERM. */
  readonly signal: AbortSignal;
  /** True if stderr is a terminal. */
  readonly isTerminal: boolean;
  /** True if stdout is a terminal. Defaults to false, in which case data is never truncated. */
  readonly isStdoutTerminal?: boolean;
  /** Prompts the user, and returns the answer. Absent unless both stdin and stderr are terminals. */
  readonly ask?: ((question: string) => Promise<string>) | undefined;
  /** Writes binary data to stdout, with backpressure. Absent if stdout takes only text. */
  readonly writeBytes?: (bytes: Uint8Array) => Promise<void>;
  /** Set by a caller that reports failures of its own, such as a closed stdout. */
  readonly writes?: SentWrites;
  /** The name of the command, if the user has not chosen the partition that it reads. */
  readonly withoutPartition?: string | undefined;
  /** From `--time-zone` or its variable, if the command has that flag. */
  readonly timeZone?: TimeZone | undefined;
}

/** The context that the parser passes to a handler. */
export interface CommandContext extends Context {
  /** The unparsed arguments. */
  readonly words: readonly string[];
}

/** The context of a command that is connected to a cluster. */
export interface ClientContext extends Context {
  readonly settings: ClientSettings;
  readonly render: Renderer;
  readonly ledger: Ledgerline;
  /** Every write to the cluster must be recorded here. */
  readonly writes: SentWrites;
}

/** The renderer of a command that reads no client settings. */
export function rendererOf({ output }: Pick<ClientFlags, 'output'>, { env, streams }: Context): Renderer {
  return new Renderer(outputFormat(output, env), streams);
}

/** The context for work outside `cmd/cli`. `print` writes its result to stdout. */
export function workContextOf(context: Context, render = rendererOf({}, context)): WorkContext & { print(report: Report): void } {
  const { env, signal, sleep, isTerminal } = context;
  return {
    ...{ env, signal, sleep },
    note: (text) => render.note(text),
    startProgress: (options) => maybeProgress({ isTerminal, render }, options),
    print: ({ json, text }) => render.document(json, () => text),
  };
}

/** Reads the settings, connects, runs `body`, and always closes the connection. */
export async function withClient<T>(
  context: Context,
  flags: ClientFlags & { readonly connectOptions?: object },
  body: (client: ClientContext) => Promise<T>,
): Promise<T> {
  const settings = await clientSettings(flags, context.env);
  const render = new Renderer(settings.output, context.streams);
  const { Ledgerline } = await import('@ledgerline/client');
  await using ledger = await Ledgerline.connect(settings.url, {
    signal: context.signal,
    deadlineMs: settings.timeoutMs,
    defaultDeadlineMs: settings.timeoutMs,
    tls: settings.tls,
    reconcile: flags.reconcile,
    ...flags.connectOptions,
  });
  const client = { ...context, settings, render, ledger, writes: context.writes ?? new SentWrites() };
  if (context.withoutPartition !== undefined) await checkNoneOmitted(ledger, context.withoutPartition, context.signal);
  return await body(client);
}
