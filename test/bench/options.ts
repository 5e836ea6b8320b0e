// Parses the values of the options that `make` passes to a benchmark.

export function positive(text: string, name: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new Error(`${name} must be a whole number above 0, not '${text}'`);
  return Number(text);
}

/** Parses a list with commas. The default is all choices. */
export function selection<Choice extends string>(text: string | undefined, choices: readonly Choice[], name: string): Choice[] {
  const words = text?.split(',') ?? choices;
  const unknown = words.find((word) => !choices.some((choice) => choice === word));
  if (unknown !== undefined) throw new Error(`${name} must list some of ${choices.join(',')}, not '${unknown}'`);
  return choices.filter((choice) => words.some((word) => word === choice));
}
