#!/usr/bin/env node
// The entry point of the `ledgerline` command: sets up the process's streams and signals, and runs the command line.
import { EXIT } from '../shared/exit.ts';
import { runCommandLine } from './command-line.ts';
import { prompt } from './common/standard-input.ts';
import { watchInterrupts } from './interrupts.ts';

// The `exit` listeners still clean up after an immediate exit.
const signal = watchInterrupts(process, () => process.exit(EXIT.interrupted));

/** If a finished command leaves a handle open, the process exits anyway after this delay. */
const LINGER_MS = 500;

// `tail | head` closes the pipe early, which is not a failure.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code === 'EPIPE') process.exit(EXIT.ok);
  process.stderr.write(`ledgerline: ${error.code ?? 'IO'}: the output cannot be written: ${error.message}\n`);
  process.exit(EXIT.failed);
});
// The terminal was closed, so no error can be shown.
process.stderr.on('error', () => {});
process.exitCode = await runCommandLine(process.argv.slice(2), {
  env: process.env,
  streams: { out: (text) => process.stdout.write(text), err: (text) => process.stderr.write(text) },
  signal,
  isTerminal: process.stderr.isTTY === true,
  isStdoutTerminal: process.stdout.isTTY === true,
  ask: process.stderr.isTTY && process.stdin.isTTY ? (question) => prompt(question, signal) : undefined,
  writeBytes: (bytes) => new Promise((resolve) => process.stdout.write(bytes, () => resolve())),
});
// grpc-js cannot cancel a connection attempt, so an unresponsive address would keep the process alive for two minutes.
setInterval(() => {
  if (process.stdout.writableLength === 0 && process.stderr.writableLength === 0) process.exit();
}, LINGER_MS).unref();
