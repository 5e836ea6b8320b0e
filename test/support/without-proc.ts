// Preloaded into a command, so that it finds no /proc, as on macOS.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const { readFile } = fs.promises;
const hidden: (...args: Parameters<typeof readFile>) => unknown = (path, options) =>
  readFile(String(path).startsWith('/proc/') ? `/nonexistent${path}` : path, options);
Object.assign(fs.promises, { readFile: hidden });
syncBuiltinESMExports();
