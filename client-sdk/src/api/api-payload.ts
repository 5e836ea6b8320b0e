// The public types of payloads: the content of a transaction type, validated by a schema that the service provides.
import type { CommittedTransaction, KeyInput, TransactionInput } from './api.ts';

/**
 * A schema from any library that implements Standard Schema (https://standardschema.dev), such as Zod, Valibot or
 * ArkType. It must validate synchronously.
 *
 * With Zod 3, a rejected asynchronous refinement terminates the process.
 *
 * A write is `INVALID` if its payload does not match, JSON would change a value such as a `Date`, or two runs of the
 * schema differ. The last check misses a default that changes slowly and does not come from `Date`.
 *
 * For a deadline, prefer `commitBefore` to a rule of the schema. A schema also validates retries, so a late retry is
 * INVALID even if the first attempt committed. Use a new key only if `resolve` returns `void` for the old one.
 *
 * A reader parses a payload with `Date` set to the transaction's timestamp. On failure, it tries times within a minute,
 * and then its own clock. A rule must therefore call `Date.now()` or `new Date()` each time it runs, and must not use
 * `Temporal` or a saved time. The exception is a Zod 4 lower bound such as `min(new Date())`, which a reader skips if
 * it lies between the timestamp and the present.
 */
export interface PayloadSchema<Input = unknown, Output = Input> {
  /** The properties that Standard Schema defines. */
  readonly '~standard': {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => PayloadResult<Output> | Promise<PayloadResult<Output>>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

/** The result of validating a payload: its value, or the issues that were found. */
export type PayloadResult<Output> = { readonly value: Output; readonly issues?: undefined } | { readonly issues: readonly PayloadIssue[] };

/** One way in which a payload violates its schema. */
export interface PayloadIssue {
  /** The description that the schema library provides. */
  readonly message: string;
  /** The path to the invalid field. */
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** Payload schemas by transaction type, such as `transfer.v1`. */
export type PayloadTypes = Readonly<Record<string, PayloadSchema>>;

/** The default for a client without payload schemas. */
export type NoTypes = Readonly<Record<never, never>>;

/** The input and output types that a schema declares. */
type Declared<Schema> = Schema extends PayloadSchema ? NonNullable<Schema['~standard']['types']> : never;

/** The type of the payload that a service submits for a schema. */
export type PayloadInput<Schema> = Declared<Schema>['input'];
/** The type of the payload that readers receive for a schema. */
export type PayloadOutput<Schema> = Declared<Schema>['output'];

/** A transaction to submit whose type has a schema. It has a `payload` instead of `data`. */
export type TypedInput<Types> = {
  readonly [Type in keyof Types & string]: Omit<TransactionInput, 'type' | 'data' | 'key'> & {
    readonly type: Type;
    /** The idempotency key, as in `TransactionInput`, or the `key` of an error or a receipt. */
    readonly key?: TransactionInput['key'] | KeyInput;
    /**
     * The content, stored as JSON that preserves `bigint` values. Non-finite numbers and unsafe integers are rejected.
     */
    readonly payload: PayloadInput<Types[Type]>;
  };
}[keyof Types & string];

/** A committed transaction whose type has a schema. */
export type TypedTransaction<Types, Type extends keyof Types> = {
  readonly [Each in Type & string]: Omit<CommittedTransaction, 'type'> & {
    readonly type: Each;
    /**
     * The content, validated on access: reading it throws PayloadError if it does not match the schema. `undefined` for
     * an account write without a payload, and for a transaction whose content is hidden from a scoped caller.
     */
    readonly payload: PayloadOutput<Types[Each]>;
  };
}[Type & string];
