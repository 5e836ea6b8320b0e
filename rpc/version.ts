// The version of this build, as its command and its nodes say it. test/rules/tidy.test.ts holds it to package.json.

export const VERSION = '0.2.0';
