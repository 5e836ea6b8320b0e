// Resumes the download of an archived snapshot. The digest of an object covers all of it, so the download starts over,
// and skips the bytes that are already stored.

/** Omits the first `count` bytes. A skipped piece is yielded empty, so that the caller can cancel a long skip. */
export async function* skipBytes(pieces: AsyncIterable<Uint8Array>, count: number): AsyncGenerator<Uint8Array, void, undefined> {
  let remaining = count;
  for await (const piece of pieces) {
    yield piece.subarray(remaining);
    remaining = Math.max(0, remaining - piece.length);
  }
}
