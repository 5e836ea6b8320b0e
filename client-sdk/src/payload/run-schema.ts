// Runs a schema synchronously. Schemas are application code, so their exceptions and rejections are contained here.
import type { PayloadIssue, PayloadResult, PayloadSchema } from '../api/api-payload.ts';
import { catchRejection, isThenable } from '../input/thenables.ts';

/** `failure` is the rest of an error message that begins with "the payload". */
export type Parsed = { readonly value: unknown; readonly failure?: undefined } | { readonly failure: string; readonly cause?: unknown };

interface ZodState {
  readonly value: unknown;
  readonly issues: readonly ZodIssue[];
}

/** `inst` is the check that failed. Zod skips a check if its `when` returns false. */
interface ZodIssue {
  readonly minimum?: unknown;
  readonly inst?: { readonly _zod: { readonly def: { readonly check?: string; when?: (() => boolean) | undefined } } };
}

/** The `_zod` property of a Zod 4 schema. */
interface ZodInternals {
  readonly version?: { readonly major?: number };
  run?(state: ZodState, context: { readonly async: true }): ZodState | PromiseLike<ZodState>;
}

/** `input` returns a new copy on each call, because a schema may modify its input. Never throws. */
export function runSchema(schema: PayloadSchema, input: () => unknown): Parsed {
  try {
    const result = maybeRunZod(schema, input) ?? schema['~standard'].validate(input());
    if (isThenable(result)) {
      // Zod 3 also returns a promise, a rejected one, when a synchronous transform throws.
      catchRejection(result);
      return { failure: 'could not be validated: its schema threw an exception, or is asynchronous, which is not supported' };
    }
    return result.issues === undefined ? { value: result.value } : { failure: `does not fit its schema: ${formatIssues(result.issues)}` };
  } catch (cause) {
    return { failure: 'could not be validated: its schema threw an exception', cause };
  }
}

/**
 * Zod's `validate` starts with a synchronous run, which drops the promise of an asynchronous refinement. If it
 * rejects, the process exits. The asynchronous mode returns the promise, and a plain result if there is none.
 */
function maybeRunZod(schema: PayloadSchema, input: () => unknown): PayloadResult<unknown> | PromiseLike<unknown> | undefined {
  const state = maybeZodState(schema, input);
  if (state === undefined || isThenable(state)) return state;
  // Only `validate` provides the messages of issues.
  return state.issues.length === 0 ? { value: state.value } : undefined;
}

function maybeZodState(schema: PayloadSchema, input: () => unknown): ZodState | PromiseLike<ZodState> | undefined {
  const zod: ZodInternals | undefined = schema['~standard'].vendor === 'zod' ? Reflect.get(schema, '_zod') : undefined;
  return zod?.version?.major === 4 ? zod.run?.({ value: input(), issues: [] }, { async: true }) : undefined;
}

/**
 * Like `runSchema`, but skips the lower bounds of a Zod 4 schema that lie within a range of times. It is for bounds
 * such as `min(new Date())`, which are fixed when a process starts.
 */
export function runWithoutBounds(schema: PayloadSchema, input: () => unknown, times: { from: number; to: number }): Parsed {
  const isInRange = ({ minimum }: ZodIssue): boolean => Number(minimum) >= times.from && Number(minimum) <= times.to;
  const bound = zodIssues(schema, input).find(isInRange)?.inst?._zod.def;
  // Each call disables another bound, which limits the recursion.
  if (bound?.check !== 'greater_than' || bound.when !== undefined) return runSchema(schema, input);
  bound.when = () => false;
  try {
    return runWithoutBounds(schema, input, times);
  } finally {
    bound.when = undefined;
  }
}

function zodIssues(schema: PayloadSchema, input: () => unknown): readonly ZodIssue[] {
  try {
    const state = maybeZodState(schema, input);
    if (!isThenable(state)) return state?.issues ?? [];
    catchRejection(state);
  } catch {
    // `runSchema` reports the exception.
  }
  return [];
}

function formatIssues(issues: readonly PayloadIssue[]): string {
  return issues
    .map(({ message, path = [] }) => {
      const where = path.map((part) => String(typeof part === 'object' ? part.key : part)).join('.');
      return where === '' ? message : `${where}: ${message}`;
    })
    .join('; ');
}
