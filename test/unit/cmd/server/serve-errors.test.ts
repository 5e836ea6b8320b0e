// A fatal node error is reported with its code, its next step and the exit status of its category.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { serveError, supervisedError } from '../../../../cmd/server/serve-errors.ts';
import { CommandError, EXIT } from '../../../../cmd/shared/exit.ts';
import { OthersRolledBackError } from '../../../../consensus/node/background/events.ts';
import { corrupt, ioFailed } from '../../../../log/format/errors.ts';

describe('the errors of a node', () => {
  test('file system failures and corruption have their own exit status, a next step, and their code printed once', () => {
    const full = ioFailed('cannot write to the state', '/data/state', new Error('IO error: No space left on device'));
    const damaged = corrupt('bytes are missing', { file: '/data/state' });
    for (const [error, exit] of [
      [full, EXIT.failed],
      [damaged, EXIT.damage],
    ] as const) {
      const mapped = serveError(error);
      assert.ok(mapped instanceof CommandError);
      assert.deepEqual([mapped.code, mapped.exit, mapped.cause], [error.code, exit, error]);
      assert.equal(`${mapped.code}: ${mapped.message}`, error.message);
    }
    assert.match(full.message, /cannot write to the state: .*No space left.*\/data\/state.*Check the disk, its free space/);
  });

  test('a node whose leader lacks committed entries reports how to preserve the last copy', () => {
    const mapped = serveError(new OthersRolledBackError('n2 has another entry 22', 22));
    assert.ok(mapped instanceof CommandError);
    assert.deepEqual([mapped.code, mapped.exit, mapped.message], ['OTHERS_ROLLED_BACK', EXIT.damage, 'n2 has another entry 22']);
    assert.match(mapped.hint, /keep this directory.*log dump DIR --payload`.*also before entry 22.*reconcile\.md.*members replace/);
  });

  test('the exit status indicates to a supervisor whether a restart may help', () => {
    const errorOf = (code: string, exit: CommandError['exit']) => new CommandError('it', { exit, code, hint: 'do' });
    for (const [error, exit] of [
      [errorOf('LISTEN', EXIT.failed), EXIT.tryAgain],
      [ioFailed('cannot write', '/data', new Error('EIO')), EXIT.tryAgain],
      [new TypeError('a fault'), EXIT.tryAgain],
      [errorOf('WRONG_CLUSTER', EXIT.failed), EXIT.operatorNeeded],
      [errorOf('CONFIG', EXIT.usage), EXIT.operatorNeeded],
      [corrupt('bytes are missing', { file: '/data' }), EXIT.operatorNeeded],
    ] as const) {
      const mapped = serveError(error);
      const supervised = supervisedError(mapped);
      assert.equal(supervised.exit, exit, supervised.code);
      if (mapped instanceof CommandError)
        assert.deepEqual([supervised.code, supervised.message, supervised.hint], [mapped.code, mapped.message, mapped.hint]);
    }
  });

  test('a programming error is passed through unchanged', () => {
    const error = new TypeError('undefined is not a function');
    assert.equal(serveError(error), error);
  });
});
