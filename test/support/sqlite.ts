// Whether this Node.js can load SQLite.
import { openerOf } from '#client-sdk/dist/src/stores/sqlite-library.js';

/** For `{ skip: NO_SQLITE }`: the reason why SQLite is unavailable, or `false`. */
export const NO_SQLITE: string | false = await openerOf().then(
  () => false,
  (error: Error) => `${error.message}. In this repository: npm explore better-sqlite3 -- npm run build-release`,
);
