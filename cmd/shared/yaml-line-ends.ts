// Names the cause when the YAML parser, which does not take a lone CR for the end of a line, misreads a file.

/** `undefined` unless that is the cause. */
export function lineEndProblem(text: string): string | undefined {
  return /\r[^\r\n]/.test(text) ? 'its lines end with CR alone: save the file with LF or CRLF line ends' : undefined;
}
