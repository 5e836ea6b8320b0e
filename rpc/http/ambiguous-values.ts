// Finds the values in a request body that are valid, but that clients often send by mistake: `50.00` is the integer 50,
// and `"min": null`, which some serializers write for an unset field, removes a limit.
import { JSON_STRING } from './json-body.ts';

export interface Ambiguity {
  /** Names the field, but not its value, so that it can be logged. */
  readonly detail: string;
  readonly hint: string;
}

/** Matches every body with an ambiguous value, and few others. */
const CANDIDATE = /[:,[]\s*(?:-?\d+[.eE]|null)/;
/**
 * A string, with the colon and the start of a suspect value if it is the name of a member; a bracket; or the point or
 * exponent of a number in a list.
 */
const TOKENS = new RegExp(String.raw`(${JSON_STRING.source})(?:\s*:\s*(-?\d+[.eE]|null|[{[])?)?|[{}\]]|\d[.eE]`, 'g');

/** Longer than the name of any field. */
const NAME_LENGTH_MAX = 32;

/**
 * Returns the first ambiguous value of a body that is valid, except for the items of a batch. `metadata` belongs to the
 * application, and can hold any JSON.
 */
export function findAmbiguity(text: string): Ambiguity | undefined {
  if (!CANDIDATE.test(text)) return undefined;
  let metadataDepth = 0;
  let isInAmounts = false;
  for (const [token, quotedName, value] of text.matchAll(TOKENS)) {
    if (metadataDepth > 0) {
      if (token === '{' || value === '{') metadataDepth++;
      else if (token === '}') metadataDepth--;
    } else if (quotedName !== undefined && value !== undefined) {
      const name: string = JSON.parse(quotedName);
      if (value === '{') metadataDepth = name === 'metadata' ? 1 : 0;
      else if (value === '[') isInAmounts = name === 'amounts';
      else if (value !== 'null' && name.length <= NAME_LENGTH_MAX) return decimalNumber(name);
      else if (name === 'min' || name === 'max') return nullLimit(name);
    } else if (token === ']') isInAmounts = false;
    else if (isInAmounts && /^\d/.test(token)) return decimalNumber('amounts[]');
  }
  return undefined;
}

function nullLimit(name: string): Ambiguity {
  return { detail: `the field \`${name}\` is null`, hint: 'send "none" for no limit, and omit a field that is not set' };
}

function decimalNumber(name: string): Ambiguity {
  return {
    detail: `the field \`${name}\` is a number with a decimal point or an exponent`,
    hint: 'send only digits. Amounts are in the smallest unit of the asset: for 50.00 in EUR/2, send "5000"',
  };
}
