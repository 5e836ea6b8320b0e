// The tokens that a running gateway accepts. It polls the file by its path, which also detects a swapped symbolic link,
// as in a Kubernetes secret. While the file is missing or invalid, no token is accepted.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import type { HttpCaller } from '../../rpc/http/api-context.ts';
import { hashOf, readTokenFile, type TokenFile } from './token-file.ts';

const RELOAD_MS = 500;
/** The pause between two reloads. It bounds the work that requests with unknown tokens can cause. */
const RELOAD_PAUSE_MS = 20;

export class TokenStore {
  readonly #file: string;
  readonly #log: Logger;
  readonly #timer: NodeJS.Timeout;
  #byHash = new Map<string, HttpCaller>();
  /** The loaded content, or `undefined` after a failure. */
  #text: string | undefined;
  #failure = '';
  /** Resolves when the next reload may start. */
  #idle = Promise.resolve();
  #queued: Promise<void> | undefined;

  private constructor(file: string, content: TokenFile, log: Logger) {
    this.#file = file;
    this.#log = log;
    this.#apply(content);
    this.#timer = setInterval(() => void this.refresh(), RELOAD_MS).unref();
  }

  /** Throws a `CommandError` if the file is missing or invalid. */
  static async open(file: string, log: Logger): Promise<TokenStore> {
    return new TokenStore(file, await readTokenFile(file), log);
  }

  /** The file could not be used at the last reload. */
  get hasFault(): boolean {
    return this.#text === undefined;
  }

  /** The duration of the lookup depends only on the hash, so it reveals nothing about a valid token. */
  callerOf(token: string): HttpCaller | undefined {
    return this.#byHash.get(hashOf(token));
  }

  close(): void {
    clearInterval(this.#timer);
  }

  /** Resolves after a reload that starts after this call. Concurrent calls share it. Never rejects. */
  refresh(): Promise<void> {
    // With concurrent reloads, the earlier one could finish last and restore a revoked token.
    this.#queued ??= this.#idle.then(() => {
      const reloaded = this.#reload();
      this.#queued = undefined;
      this.#idle = reloaded.then(() => sleep(RELOAD_PAUSE_MS));
      return reloaded;
    });
    return this.#queued;
  }

  async #reload(): Promise<void> {
    try {
      this.#apply(await readTokenFile(this.#file));
    } catch (cause) {
      const reason = messageOf(cause);
      if (reason !== this.#failure)
        this.#log.error({ event: 'tokens-unusable', reason }, 'rejecting all tokens until the file is corrected');
      this.#failure = reason;
      this.#text = undefined;
      this.#byHash.clear();
    }
  }

  #apply({ lines, entries }: TokenFile): void {
    const text = lines.join('\n');
    if (text === this.#text) return;
    this.#text = text;
    this.#failure = '';
    this.#byHash = new Map(entries.map(({ hash, name, role }) => [hash, { name, role }]));
    this.#log.info({ event: 'tokens-loaded', file: this.#file, count: entries.length }, 'loaded the tokens');
  }
}
