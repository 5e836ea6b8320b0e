// Handles the signals that must not stop a node. Operators and log rotation send them, and by default they would
// terminate the process or start the Node.js debugger.
import { describeError } from '../shared/exit.ts';
import type { NodeLog } from './node-logger.ts';
import { loadConfig, type ServerConfig } from './server-config.ts';

/**
 * On SIGHUP, reloads the `log` section of the configuration, reopens the log file, and calls `reopen` for other files.
 * SIGUSR1 and SIGUSR2 are logged and ignored. Returns a function that removes the listeners.
 */
export function listenToSignals(
  nodeLog: NodeLog,
  { config, env, reopen }: { readonly config: ServerConfig; readonly env: NodeJS.ProcessEnv; readonly reopen: () => void },
): () => void {
  const { log } = nodeLog;
  // Reloads run one at a time, so that a hung volume occupies at most one thread.
  let reloaded = Promise.resolve(config.log);
  const onHangup = (): void => {
    reopen();
    reloaded = reloaded.then((current) => reload(nodeLog, { ...config, log: current }, env));
  };
  const onUser = (signal: NodeJS.Signals): void => log('signal-ignored', { signal });
  // Other commands exit when their terminal closes, but a node is a service and keeps running.
  process.removeAllListeners('SIGHUP');
  process.on('SIGHUP', onHangup);
  for (const signal of ['SIGUSR1', 'SIGUSR2'] as const) process.on(signal, onUser);
  return () => {
    process.off('SIGHUP', onHangup);
    for (const signal of ['SIGUSR1', 'SIGUSR2'] as const) process.off(signal, onUser);
  };
}

/** Returns the settings that are now in effect. Never rejects. */
async function reload(nodeLog: NodeLog, config: ServerConfig, env: NodeJS.ProcessEnv): Promise<ServerConfig['log']> {
  try {
    const settings = (await loadConfig(config.file, env, config)).log;
    const before = nodeLog.level;
    await nodeLog.reconfigure(settings);
    const { level: now, file } = settings;
    nodeLog.log('log-settings-read', { signal: 'SIGHUP', now, before, file });
    return settings;
  } catch (error) {
    nodeLog.log('log-settings-refused', { signal: 'SIGHUP', error: describeError(error).message });
    return config.log;
  }
}
