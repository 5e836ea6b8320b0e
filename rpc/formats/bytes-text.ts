// Formats bytes as text if they are valid UTF-8, and otherwise as base64 or hex.

const strictUtf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Decodes UTF-8, or returns `undefined` if it is invalid. */
export function maybeText(bytes: Uint8Array): string | undefined {
  try {
    return strictUtf8.decode(bytes);
  } catch {
    return undefined;
  }
}

/** `{[name]: text}` for valid UTF-8, and otherwise `{[name]Base64: base64}`. */
export function bytesMember(name: string, bytes: Uint8Array): Record<string, string> {
  const text = maybeText(bytes);
  return text === undefined ? { [`${name}Base64`]: Buffer.from(bytes).toString('base64') } : { [name]: text };
}

/** Formats bytes for display: as text, or as hex if they are not UTF-8. */
export function bytesText(bytes: Uint8Array): string {
  return maybeText(bytes) ?? `0x${Buffer.from(bytes).toString('hex')}`;
}
