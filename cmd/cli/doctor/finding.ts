// The result types of the `ledgerline doctor` checks. The checks themselves are listed in doctor.ts.

export type Finding =
  | { readonly result: 'OK'; readonly message: string }
  /** `WARN`: works, but needs attention. `FAIL`: does not work. `remedy` is the fix, or a link to it. */
  | { readonly result: 'WARN' | 'FAIL'; readonly message: string; readonly remedy: string };

/** One row of the output. */
export type Diagnosis = { readonly check: string } & Finding;

/** A diagnosis with the field names of the JSON output. */
export function diagnosisJson(diagnosis: Diagnosis): object {
  const { check, result, message } = diagnosis;
  return { check, result, says: message, ...(diagnosis.result === 'OK' ? {} : { cure: diagnosis.remedy }) };
}

/** `Subject` is this machine or a cluster. */
export interface Check<Subject> {
  readonly name: string;
  /**
   * Returns one finding per problem, or at least one `OK`, or nothing if it checks a feature that is not configured.
   * Throws if the check could not be performed.
   */
  readonly run: (subject: Subject) => readonly Finding[] | Promise<readonly Finding[]>;
}

export function ok(message: string): Finding {
  return { result: 'OK', message };
}

export function warn(message: string, remedy: string): Finding {
  return { result: 'WARN', message, remedy };
}

export function fail(message: string, remedy: string): Finding {
  return { result: 'FAIL', message, remedy };
}

/** Returns the problems, or a single `OK` finding if there are none. */
export function orOk(problems: readonly Finding[], message: string): readonly Finding[] {
  return problems.length === 0 ? [ok(message)] : problems;
}
