// Lets `assert.match` and `assert.doesNotMatch` search for a computed string, so that a failure prints the text.

/** A pattern that matches exactly the texts that contain `part`. */
export function literally(part: string): RegExp {
  return new RegExp(part.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'));
}
