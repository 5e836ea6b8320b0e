// The version that the command and the nodes report. test/rules/tidy.test.ts checks it against package.json.

export const VERSION = '0.9.0';
