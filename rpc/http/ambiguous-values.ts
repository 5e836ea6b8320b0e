// Refuses the numbers in a request body that parse as integers, but were not written as such: `50.00` would be 50 of
// the smallest unit. A parsed body no longer shows the difference.
import { JSON_STRING } from './json-body.ts';
import { Problem } from './problem.ts';

/** The integer fields that are no amounts, and for which `6e4` or `60000.0` has only one meaning. */
const PLAIN_INTEGERS = ['commitBefore', 'expiresInMs', 'header', 'holdsMax', 'partition', 'seen'];

/** Matches every body with an ambiguous value, and few others. */
const CANDIDATE = /[:,[]\s*-?\d+[.eE]/;
/**
 * A string, with the colon and the start of a suspect value if it is the name of a member; a bracket; or the point or
 * exponent of a number in a list.
 */
const TOKENS = new RegExp(String.raw`(${JSON_STRING.source})(?:\s*:\s*(-?\d+[.eE]|[{[])?)?|[{}\]]|\d[.eE]`, 'g');

/** Longer than the name of any field. */
const NAME_LENGTH_MAX = 32;

/**
 * Throws INVALID. The body is valid, except for the items of a batch. `metadata` belongs to the application, and can
 * hold any JSON.
 */
export function checkUnambiguous(text: string): void {
  if (!CANDIDATE.test(text)) return;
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
      else if (name.length <= NAME_LENGTH_MAX && !PLAIN_INTEGERS.includes(name)) throw decimalNumber(name);
    } else if (token === ']') isInAmounts = false;
    else if (isInAmounts && /^\d/.test(token)) throw decimalNumber('amounts[]');
  }
}

function decimalNumber(name: string): Problem {
  const advice = 'send amounts as digits in the smallest unit of the asset, such as "5000" for 50.00 in EUR/2';
  return new Problem('INVALID', `the field \`${name}\` is a number with a decimal point or an exponent`, {
    refusal: { subject: 'request', advice },
  });
}
