// Shortens the values that an error message quotes, because an invalid argument can have any length.

/** No valid amount has this many digits. */
const LONG_NUMBER = /(\d{40})\d{100,}/g;
/** Longer than any valid id, even in its escaped form. */
const WORD_CHARACTERS_MAX = 2_000;
const SHOWN_CHARACTERS = 64;

export function withoutLongValues(message: string): string {
  if (message.length < 140) return message;
  return message.replace(/\S+/g, (word) =>
    word.length > WORD_CHARACTERS_MAX ? `${word.slice(0, SHOWN_CHARACTERS)}...${word.slice(-2)}` : word.replace(LONG_NUMBER, '$1...'),
  );
}
