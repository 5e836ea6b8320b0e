// Reads the deployment files and the commands of deploy/README.md, for a simulated machine below a root directory.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { commandsIn } from './page.ts';

export type Variables = Readonly<Record<string, string>>;

/** The commands of installations that use the units without `deploy init`. */
export const MANUAL_INSTALLATION = 'test/fixtures/manual-installation.txt';

/** The commands of one section of a page. */
export function commandsUnder(heading: string, page = 'deploy/README.md'): string[] {
  const sections = readFileSync(page, 'utf8').split(/^##+ /m);
  return commandsIn(sections.find((section) => section.startsWith(`${heading}\n`)) ?? assert.fail(heading));
}

/** Parses the Compose file, and substitutes its variables as Compose does. The default is a new installation. */
export function readCompose(variables: Variables = {}) {
  const substitute = (_key: unknown, value: unknown) =>
    typeof value === 'string' ? value.replace(/\$\{(\w+):-(.*?)\}/g, (_, name, fallback) => variables[name] || fallback) : value;
  return parse(readFileSync('deploy/compose.yaml', 'utf8'), substitute, { merge: true });
}

/** Moves the absolute paths in the text below the root. */
export function under(root: string, text: string): string {
  return text.replace(/(?<=^|\s)\/(etc|var)\//g, `${root}/$1/`);
}

export function variablesUnder(root: string, variables: Variables): Variables {
  return Object.fromEntries(Object.entries(variables).map(([name, value]) => [name, under(root, value)]));
}

/** Prepares a machine whose certificates are in `certs`, and returns the programs that its shell replaces. */
export function systemdPrograms(root: string): Variables {
  mkdirSync(join(root, 'etc/systemd/system'), { recursive: true });
  symlinkSync(process.cwd(), join(root, 'ledgerline'));
  return {
    useradd: 'exit 0',
    systemctl: 'exit 0',
    npm: `echo '${root}'`,
    // The service user does not exist on the test machine.
    install: 'shift; cd certs; exec /usr/bin/install "$@"',
  };
}

/** Reads an installed unit as systemd does. `instance` replaces `%i` in a template. */
export function readUnit(root: string, name: string, instance = '') {
  const unit = readFileSync(join(root, 'etc/systemd/system', name), 'utf8').replaceAll('%i', instance);
  const valuesOf = (key: string): string[] => [...unit.matchAll(new RegExp(`^${key}=(.*)$`, 'gm'))].map(([, value = '']) => value);
  const fromFiles = valuesOf('EnvironmentFile').flatMap((file) => readFileSync(under(root, file), 'utf8').trim().split('\n'));
  const variables: Variables = Object.fromEntries([...valuesOf('Environment'), ...fromFiles].map((line) => line.split(/=(.*)/, 2)));
  const command = valuesOf('ExecStart').join();
  const [, ...args] = command
    .replace(/\$(\w+)/g, (_, variable: string) => variables[variable] ?? '')
    .trim()
    .split(' ');
  return { args, variables, valuesOf };
}
