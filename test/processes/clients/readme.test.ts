// Compiles the snippets in the READMEs of the Go and Java clients, and runs them against a gateway.
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createToken } from '../../../cmd/gateway/token-edits.ts';
import { startGateway } from '../../support/gateway.ts';
import { blockIn } from '../../support/page.ts';
import { needs } from '../../support/prerequisites.ts';
import { openBank } from '../../unit/cmd/cli/accounts/bank.ts';
import { go } from './go/language.ts';
import { classPath, javac, QUICK } from './java/language.ts';
import { run } from './run.ts';

async function startBank(context: TestContext) {
  const { testing, accounts, file } = await openBank(context);
  await accounts.transfer({ key: 'deposit', from: 'bank', to: 'alice', amount: 5000n });
  const tokens = await file('', 'tokens.txt');
  const tokenFile = await file(await createToken(tokens, { name: 'shop', role: 'writer' }), 'token');
  const { http } = await startGateway(context, testing.url, { args: ['--tokens', tokens] });
  return { accounts, file, http, tokenFile, project: dirname(tokens) };
}

test('the Go README installs the client, pays, holds and prints a statement', { skip: needs('Go') }, async (context) => {
  const page = 'client-sdk/go/README.md';
  const { accounts, file, http, tokenFile, project } = await startBank(context);
  const program = `package main
    import ("context"; "fmt"; "ledgerline")
    func example(ctx context.Context, urls []string, path string) error {
      ${blockIn(page, 'go')}
      ${blockIn(`${page}#values-and-lists`, 'go')}
      return nil
    }
    func main() { if err := example(context.Background(), []string{"${http}"}, "${tokenFile}"); err != nil { panic(err) } }`;
  await file(program, 'main.go');
  await go(project, 'mod', 'init', 'shop');
  const [, ...install] = blockIn(page, 'sh').trim().split(' ');
  await go(project, ...install.map((word) => word.replace('../ledgerline', process.cwd())));
  assert.match(await go(project, 'run', '.'), /\n1200\n-10\n$/);
  assert.equal((await accounts.get('alice'))?.available, 3300n);
});

test('the Java README pays, captures a hold and prints a statement', { skip: needs('Java', 'Jackson') }, async (context) => {
  const { file, http, tokenFile, project } = await startBank(context);
  const [imports, ...statements] = blockIn('client-sdk/java/README.md', 'java').split('\n\n');
  const failures = ['reject', 'settle', 'report'].map(
    (name) => `static void ${name}(Object... why) { throw new Error("" + List.of(why)); }`,
  );
  const program = `${imports}
    class Example {
      ${failures.join('\n')}
      public static void main(String[] args) {
        var path = java.nio.file.Path.of("${tokenFile}");
        ${statements.join('\n').replace(/https:[^"]+/g, http)}
      }
    }`;
  const classes = join(project, 'classes');
  await javac(classes, [...classPath(), '-sourcepath', 'client-sdk/java/src/main/java', await file(program, 'Example.java')]);
  assert.equal(await run(['java', ...QUICK, ...classPath(classes), 'Example']), '1200\n450\n-10\n');
});
