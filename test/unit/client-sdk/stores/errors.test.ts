// Which database errors a store classifies as transient: only those that can clear without intervention.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isTransientError as isTransientInPostgres } from '#client-sdk/dist/src/stores/postgres-errors.js';
import { isTransientError as isTransientInSqlite } from '#client-sdk/dist/src/stores/sqlite-library.js';

function failure(details: object, message = 'failed'): Error {
  return Object.assign(new Error(message), details);
}

test('PostgreSQL: lost connections, server shutdown, conflicts and resource exhaustion are transient', () => {
  const transient = [
    ...['08006', '25006', '25P03', '40001', '40P01', '53100', '53300', '55P03', '57014', '57P01', '57P03', '58030'].map((code) =>
      failure({ code }),
    ),
    ...['ECONNREFUSED', 'ECONNRESET', 'ENOENT', 'EPIPE', 'ETIMEDOUT'].map((code) => failure({ code, syscall: 'connect' })),
    Object.assign(new AggregateError([]), { code: 'ECONNREFUSED' }),
    failure({}, 'Connection terminated unexpectedly'),
    failure({}, 'timeout exceeded when trying to connect'),
  ];
  for (const error of transient) assert.equal(isTransientInPostgres(error), true, `${error.message} ${JSON.stringify(error)}`);
});

test('PostgreSQL: application errors are not transient, even if they resemble transient ones', () => {
  const mistakes = [
    ...['08P01', '58P01', '22P02', '23505', '25P02', '28P01', '3D000', '42501', '42P01', '57P04', 'XX001'].map((code) => failure({ code })),
    failure({ code: 'ENOENT' }),
    failure({ code: 'EPERM', syscall: 'connect' }),
    failure({ code: 40 }),
    failure({ code: '08' }),
    failure({}, 'Cannot use a pool after calling end on the pool'),
    failure({}, 'Connection terminated by the service'),
    'Connection terminated',
    undefined,
  ];
  for (const error of mistakes) assert.equal(isTransientInPostgres(error), false, `${error} ${JSON.stringify(error)}`);
});

test('SQLite: lock contention, resource exhaustion and disk failures are transient, by name and by number', () => {
  const names = ['SQLITE_BUSY', 'SQLITE_BUSY_SNAPSHOT', 'SQLITE_FULL', 'SQLITE_IOERR_FSYNC', 'SQLITE_NOMEM'];
  for (const code of names) assert.equal(isTransientInSqlite(failure({ code })), true, code);
  const numbers = [5, 517, 13, 1034, 7];
  for (const errcode of numbers) assert.equal(isTransientInSqlite(failure({ code: 'ERR_SQLITE_ERROR', errcode })), true, `${errcode}`);
});

test('SQLite: application errors are not transient', () => {
  for (const code of ['SQLITE_ERROR', 'SQLITE_CONSTRAINT_UNIQUE', 'SQLITE_BUSYNESS', 'SQLITE_CORRUPT', 'EBUSY'])
    assert.equal(isTransientInSqlite(failure({ code })), false, code);
  const numbers = [1, 11, 19, 2067, 1299];
  for (const errcode of numbers) assert.equal(isTransientInSqlite(failure({ code: 'ERR_SQLITE_ERROR', errcode })), false, `${errcode}`);
  for (const error of [failure({ errcode: 5 }), failure({}), 'SQLITE_BUSY', undefined]) assert.equal(isTransientInSqlite(error), false);
});
