// Lists the public API of the Python, Go and Java clients, with the tools of each language.
// `node build/test/rules/clients/surface.js` writes the fixtures of the last release.
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { run } from '../../processes/clients/run.ts';
import { CLIENT_PYTHON, JACKSON_JARS } from '../../support/prerequisites.ts';
import { LAST_RELEASE, type Release, releasedVersion } from '../../support/released.ts';

const HERE = 'test/rules/clients';
/** Go must not download modules or toolchains. */
const GO_ENV = { GOTOOLCHAIN: 'local', GOPROXY: 'off', CGO_ENABLED: '0' };
/** Saves CPU time in a short-lived JVM. */
const QUICK = ['-J-XX:TieredStopAtLevel=1', '-J-XX:+UseSerialGC'];

const LISTERS = {
  python: (source: string) => run([CLIENT_PYTHON, '-B', `${HERE}/surface.py`], { env: { PYTHONPATH: join(source, 'src') } }),
  go: (source: string) => run(['go', 'run', `${HERE}/surface.go`, source, join(source, 'ledgerlinetest')], { env: GO_ENV }),
  java: listJava,
};
type Client = keyof typeof LISTERS;

/** `source` is the folder of the client. */
export async function clientSurfaceOf(client: Client, source: string): Promise<string[]> {
  return [...new Set((await LISTERS[client](source)).trimEnd().split('\n'))].sort();
}

export function fixtureOf(client: Client, commit: Release): string {
  return `test/fixtures/public-surface/${commit}-${client}.txt`;
}

async function listJava(source: string): Promise<string> {
  const classes = await mkdtemp(join(tmpdir(), 'ledgerline-classes-'));
  try {
    const sources = await filesIn(join(source, 'src/main/java'), '.java');
    await run(['javac', ...QUICK, '-cp', JACKSON_JARS.join(delimiter), '-d', classes, ...sources]);
    const text = await run(['javap', ...QUICK, '-protected', ...(await filesIn(classes, '.class'))]);
    const types = text.matchAll(/^public .*?(?:class|interface) ([\w.$]+)(.*) \{\n((?: .*\n)*)/gm);
    return [...types]
      .flatMap(([, name, supertypes = '', body = '']) => {
        const members = [...supertypes.trim().split(/ (?=implements )/), ...body.split('\n')];
        return members.map((member) =>
          `${name} ${member.replace(/\b(?:[a-z]+\.)+|\b(?:public|final|synchronized) |;/g, '').trim()}`.trim(),
        );
      })
      .join('\n');
  } finally {
    await rm(classes, { recursive: true });
  }
}

async function filesIn(directory: string, suffix: string): Promise<string[]> {
  return (await readdir(directory, { recursive: true })).filter((name) => name.endsWith(suffix)).map((name) => join(directory, name));
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const { directory } = await releasedVersion(LAST_RELEASE);
  for (const client of Object.keys(LISTERS) as Client[]) {
    const lines = await clientSurfaceOf(client, join(directory, 'source', 'client-sdk', client));
    await writeFile(fixtureOf(client, LAST_RELEASE), `${lines.join('\n')}\n`, { flag: 'wx' });
  }
}
