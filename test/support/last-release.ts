// The last release. It has a file of its own, so that a test can name it without loading the bundler.

export const LAST_RELEASE = 'f702801';
export const LAST_VERSION = '0.8.0';
