// Builds and runs the Java client. Maven packages the jar; the driver is compiled with javac alone, which is cheaper.
import assert from 'node:assert/strict';
import { cp, readdir, readFile } from 'node:fs/promises';
import { delimiter, join, resolve } from 'node:path';
import { VERSION } from '../../../../rpc/version.ts';
import { JACKSON_JARS, MAVEN_REPOSITORY, needs, POSTGRES_JAR } from '../../../support/prerequisites.ts';
import type { Command, Language, Project } from '../language.ts';
import { run } from '../run.ts';

const HERE = 'test/processes/clients/java';
const SOURCES = 'src/main/java';
const ARTIFACT = `ledgerline-client-${VERSION}`;
/** Saves CPU time in a short-lived JVM. */
export const QUICK = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];
const FIXED_HEAP = ['-Xms64m', '-Xmx64m', '-XX:+AlwaysPreTouch', '-XX:+UseSerialGC'];

export function classPath(...entries: readonly string[]): string[] {
  return ['-cp', [...entries, ...JACKSON_JARS].join(delimiter)];
}

export async function javac(output: string, args: readonly string[]): Promise<void> {
  await run(['javac', ...QUICK.map((flag) => `-J${flag}`), '-Xlint:all', '-Werror', '-d', output, ...args]);
}

async function copyRepository(directory: string): Promise<string> {
  const repository = join(directory, 'repository');
  await run(['cp', '-rL', MAVEN_REPOSITORY, repository]);
  return repository;
}

async function maven(cwd: string, repository: string, ...args: readonly string[]): Promise<void> {
  const options = ['-o', '-B', '-Ddebian', `-Dmaven.repo.local=${repository}`, '-DfailIfNoTests', `-DargLine=${QUICK.join(' ')}`];
  await run(['mvn', ...options, ...args], { cwd, env: { MAVEN_OPTS: QUICK.join(' ') } });
}

/** Does the work of `mvn install`, whose plugin would be one more prerequisite. */
async function installJar(source: string, project: string) {
  const repository = await copyRepository(project);
  await maven(source, repository, '-Dmaven.test.skip', 'package');
  const installed = join(repository, 'ledgerline/ledgerline-client', VERSION, ARTIFACT);
  await cp(join(source, 'target', `${ARTIFACT}.jar`), `${installed}.jar`);
  await cp(join(source, 'pom.xml'), `${installed}.pom`);
  return { repository, jar: `${installed}.jar` };
}

/** With the jar on its class path, javac must reject exactly the marked lines. */
async function checkDiscardedCopies(jar: string, output: string): Promise<void> {
  const file = join(HERE, 'DiscardedCopies.java');
  const marked = (await readFile(file, 'utf8')).split('\n').flatMap((line, at) => (line.endsWith('// rejected') ? [at + 1] : []));
  await assert.rejects(javac(output, [...classPath(jar), file]), (error) => {
    const found = [...String(error).matchAll(/\.java:(\d+): error: \w+ returns a copy/g)].map(([, line]) => Number(line));
    assert.deepEqual(found, marked, String(error));
    return true;
  });
}

async function install(source: string, project: string): Promise<Project> {
  let installation: ReturnType<typeof installJar> | undefined;
  const installed = () => {
    installation ??= installJar(source, project);
    return installation;
  };
  const program = async (directory: string, name: string, flags: readonly string[]): Promise<Command> => {
    const { jar } = await installed();
    await javac(join(project, name), [...classPath(jar), resolve(directory, `${name}.java`)]);
    return ['java', ...flags, ...classPath(jar, POSTGRES_JAR, join(project, name)), name];
  };
  return {
    async driver() {
      const classes = join(project, 'Driver');
      await javac(classes, [...classPath(), '-sourcepath', join(source, SOURCES), join(HERE, 'Driver.java')]);
      return ['java', ...QUICK, ...classPath(classes), 'ledgerline.Driver'];
    },
    service: () => program(join(source, 'examples'), 'Checkout', QUICK),
    follower: () => program(join(source, 'examples'), 'Follower', QUICK),
    benchmark: () => program(HERE, 'Benchmark', FIXED_HEAP),
    async testWithLedger() {
      await checkDiscardedCopies((await installed()).jar, join(project, 'discarded'));
      await cp(join(HERE, 'pom.xml'), join(project, 'pom.xml'));
      await cp(join(source, 'examples'), join(project, 'src/test/java'), { recursive: true });
      await maven(project, (await installed()).repository, `-Dledgerline.version=${VERSION}`, 'test');
    },
  };
}

export const language: Language = {
  name: 'java',
  skip: needs('Java', 'Jackson', 'Maven'),
  clients: ['java'],
  follower: { file: 'examples/Follower.java', skip: needs('PostgreSQL', 'pgJDBC') },
  bugs: [
    {
      name: 'empty-list-omitted',
      file: `${SOURCES}/ledgerline/model/Params.java`,
      correct: 'return List.copyOf(list)',
      planted: 'return list.isEmpty() ? null : List.copyOf(list)',
      scenario: 'refund-of-nothing',
    },
    {
      name: 'half-renewed-certificate-loaded',
      file: `${SOURCES}/ledgerline/Tls.java`,
      correct: '!signature.verify(signed)',
      planted: 'false',
      scenario: 'tls-renewed-certificate',
    },
    {
      name: 'failed-gateway-never-used-again',
      file: `${SOURCES}/ledgerline/GatewayChoice.java`,
      correct: 'wastedNanos +=',
      planted: 'wastedNanos =',
      scenario: 'failover-back-after-repeated-timeouts',
    },
    {
      name: 'any-receipt-accepted',
      file: `${SOURCES}/ledgerline/Ledgerline.java`,
      correct: 'Key.of(key).equals(receipt.key())',
      planted: 'true',
      scenario: 'receipt-of-other-key',
    },
    {
      name: 'refusal-reported-as-decline',
      file: `${SOURCES}/ledgerline/Failure.java`,
      correct: 'case "DECLINED" ->',
      planted: 'case "DECLINED", "FORBIDDEN" ->',
      scenario: 'forbidden-after-commit',
    },
    {
      name: 'empty-page-ends-list',
      file: `${SOURCES}/ledgerline/PagedIterable.java`,
      correct: 'isLastPage = cursor == null',
      planted: 'isLastPage = cursor == null || !items.hasNext()',
      scenario: 'empty-pages',
    },
  ],
  async lint(source) {
    const files = (await readdir(join(source, SOURCES), { recursive: true })).filter((file) => file.endsWith('.java'));
    await javac(join(source, 'lint'), ['-Xdoclint:all,-missing', ...classPath(), ...files.map((file) => join(source, SOURCES, file))]);
  },
  unitTests: async (source) => maven(source, await copyRepository(source), 'test'),
  install,
};
