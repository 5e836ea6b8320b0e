// Lints, installs and builds the Go client, and lists its planted bugs.
import assert from 'node:assert/strict';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { needs, POSTGRES_GO_MODULE } from '../../../support/prerequisites.ts';
import type { Command, Language } from '../language.ts';
import { run } from '../run.ts';

const PROGRAMS = 'test/processes/clients/go';
/** Go must not download modules or toolchains. */
const env = { GOTOOLCHAIN: 'local', GOPROXY: 'off', GOWORK: 'off', GOFLAGS: '-buildvcs=false', CGO_ENABLED: '0' };

export function go(cwd: string, ...args: string[]): Promise<string> {
  return run(['go', ...args], { cwd, env });
}

export const language: Language = {
  name: 'go',
  skip: needs('Go', 'staticcheck'),
  clients: ['go'],
  follower: { file: 'examples/follower/main.go', skip: needs('PostgreSQL', 'lib/pq') },
  bugs: [
    {
      name: 'zero-amount-omitted',
      file: 'encoding.go',
      correct: 'if field.IsZero() {',
      planted: 'if field.IsZero() || field.Interface() == any(PartOf(Units(0))) {',
      scenario: 'refund-of-nothing',
    },
    {
      name: 'key-resolved-only-in-partition-1',
      file: 'writes.go',
      correct: 'call.query.Del("partition")',
      planted: 'call.query.Set("partition", "1")',
      scenario: 'key-paid-in-another-partition',
    },
    {
      name: 'every-cancellation-moves',
      file: 'gateway_choice.go',
      correct: 'returnFactor = 2.5',
      planted: 'returnFactor = 0',
      scenario: 'failover-not-back-after-cancellation',
    },
    { name: 'receipt-key-unchecked', file: 'writes.go', correct: 'r.Key.Name == key && ', planted: '', scenario: 'receipt-of-other-key' },
    {
      name: 'refusal-reported-as-decline',
      file: 'errors.go',
      correct: 'e.Kind = ErrUnsettled',
      planted: 'e.Kind = ErrDeclined',
      scenario: 'forbidden-after-commit',
    },
    {
      name: 'redirect-followed',
      file: 'client.go',
      correct: 'return http.ErrUseLastResponse',
      planted: 'return nil',
      scenario: 'redirect-307-before-commit',
    },
    {
      name: 'empty-page-ends-list',
      file: 'reads.go',
      correct: 'if next == nil {',
      planted: 'if next == nil || len(current.Items) == 0 {',
      scenario: 'empty-pages',
    },
  ],
  async lint(source) {
    assert.equal(await run(['gofmt', '-l', source, PROGRAMS, 'docs/quickstarts/pay.go']), '');
    await go(source, 'vet', './...');
    await run(['staticcheck', './...'], { cwd: source, env });
  },
  async unitTests(source) {
    assert.match(await go(source, 'test', '-v', '-vet=off', '.'), /--- PASS/);
  },
  async install(source, project) {
    await cp(join(source, 'examples/checkout'), join(project, 'checkout'), { recursive: true });
    for (const name of ['driver', 'benchmark']) await cp(join(PROGRAMS, name), join(project, name), { recursive: true });
    await go(project, 'mod', 'init', 'shop');
    await go(project, 'mod', 'edit', '-require', 'ledgerline@v0.0.0', '-replace', `ledgerline=${source}`);
    const build = async (name: string): Promise<Command> => {
      const program = join(project, 'bin', name);
      await go(project, 'build', '-ldflags=-s -w', '-o', program, `./${name}/main.go`);
      return [program];
    };
    return {
      driver: () => build('driver'),
      service: () => build('checkout'),
      async follower() {
        await cp(join(source, 'examples/follower'), join(project, 'follower'), { recursive: true });
        await go(project, 'mod', 'edit', '-require', 'github.com/lib/pq@v1.0.0', '-replace', `github.com/lib/pq=${POSTGRES_GO_MODULE}`);
        return build('follower');
      },
      benchmark: () => build('benchmark'),
      testWithLedger: async () => assert.match(await go(project, 'test', '-v', '-vet=off', './checkout'), /--- PASS: TestCheckout/),
    };
  },
};
