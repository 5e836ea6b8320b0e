// The limits of the embedded journal. The limits of a node are in consensus/vocabulary/limits.ts.

const KiB = 1024;
const MiB = 1024 * KiB;

/** Size of a segment file: small enough to zero in a few milliseconds, and large enough that switches are rare. */
export const JOURNAL_SEGMENT_BYTES = 16 * MiB;
/** Maximum encoded size of a transaction. Larger updates belong in a separate file. */
export const JOURNAL_TRANSACTION_BYTES_MAX = 1 * MiB;
/** Maximum total size of the transactions that are open or waiting for fsync. Exceeding it causes `OVERLOADED`. */
export const JOURNAL_MEMORY_BYTES_MAX = 64 * MiB;
/** Maximum size of the live segments, which also bounds what recovery reads. Exceeding it causes `OVERLOADED`. */
export const JOURNAL_UNAPPLIED_BYTES_MAX = 256 * MiB;
/** Maximum number of open transactions. Exceeding it indicates that the caller is leaking transactions. */
export const JOURNAL_OPEN_TRANSACTIONS_MAX = 64 * KiB;
/** How long `room()` waits for open transactions to free memory. They may belong to the callers that are waiting. */
export const JOURNAL_DEADLOCK_MS = 1_000;
/** Maximum size of one write and its fsync, unless a single transaction is larger. */
export const JOURNAL_WRITE_BYTES_MAX = 1 * MiB;
/** Maximum number of transactions per write, which bounds how many calls resolve at once. */
export const JOURNAL_WRITE_TRANSACTIONS_MAX = 4 * KiB;
/** Maximum size of a key. */
export const JOURNAL_KEY_BYTES_MAX = 256;
/** Maximum number of objects per transaction. An object can be just a few bytes, but reading it costs an allocation. */
export const JOURNAL_OBJECTS_MAX = 64 * KiB;
/** Maximum number of directories per journal. */
export const JOURNAL_DIRECTORIES_MAX = 16;
/** The number of applied bytes after which the applied offset is saved. This limits redelivery after a crash. */
export const JOURNAL_APPLIED_SAVE_BYTES = 1 * MiB;
/** The default number of transactions that are applied concurrently if their keys do not overlap. */
export const JOURNAL_APPLY_CONCURRENCY = 16;
/** Maximum number of transactions read but not yet applied: the lookahead for finding independent transactions. */
export const JOURNAL_APPLY_WINDOW = 256;
/** Maximum total size of those transactions. */
export const JOURNAL_APPLY_WINDOW_BYTES = 8 * MiB;
/** Spare files per directory: one for the next switch, and one so that an applied segment can be recycled. */
export const JOURNAL_SPARES_MAX = 2;
/** Bytes zeroed per fsync when a spare is prepared. Small steps keep commits from waiting long for the disk. */
export const JOURNAL_ZERO_STEP_BYTES = 1 * MiB;
