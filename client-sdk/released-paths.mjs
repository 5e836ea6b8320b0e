// Writes a re-export of each entry point at the path that it had up to version 0.2.0, which lacks `src/`. Programs that
// run against a built clone import these files directly. This is plain JavaScript, and runs after the other bundlers
// from the root of the repository.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';

const targetsOf = (entry) => (typeof entry === 'string' ? [entry] : Object.values(entry).flatMap(targetsOf));

for (const target of targetsOf(JSON.parse(readFileSync(join('client-sdk', 'package.json'), 'utf8')).exports)) {
  const released = target.replace('/src/', '/');
  if (released === target) continue;
  const specifier = `./${posix.relative(posix.dirname(released), target.replace(/\.d\.ts$/, '.js'))}`.replace('./../', '../');
  const isCommonJs = /\/commonjs\/.*\.js$/.test(target);
  const path = join('client-sdk', released);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, isCommonJs ? `module.exports = require('${specifier}');\n` : `export * from '${specifier}';\n`);
}
