// The limits of the server, each with its unit and rationale. Limits that must be equal on all nodes are stored in the
// genesis (`ClusterLimits`).
import type { ClusterLimits } from './types.ts';

const KiB = 1024;
const MiB = 1024 * KiB;

/** Defaults for a new cluster's genesis. */
export const DEFAULT_CLUSTER_LIMITS: ClusterLimits = {
  /** Maximum size of an encoded transaction: enough for any payment, and small enough that a batch fits one message. */
  transactionBytesMax: 1 * MiB,
  /** Maximum locks per transaction. Keeps the index of a batch small relative to its data. */
  locksMax: 256,
  /** Capacity of the lock table. The latest 256 Ki lock writes are tracked; an older read offset gets `STALE`. */
  lockRows: 256 * KiB,
  /** Number of recent generated keys that are remembered. A full table takes 34 MiB of typed arrays. */
  recentKeys: 1 * MiB,
};

/** Duration of one tick of the core, in milliseconds. */
export const TICK_MS = 25;
/**
 * Default heartbeat interval in ticks: 100 ms, so that three fit into the shortest election timeout. Each costs a
 * three-node cluster a millisecond of CPU.
 */
export const HEARTBEAT_TICKS = 4;
/**
 * Minimum election timeout in ticks. The actual timeout is random, up to twice as long: 300 to 600 ms, so that failover
 * takes less than a second. This is the default: raft-timing.ts adapts the limits that depend on it.
 */
export const ELECTION_TICKS = 12;
/**
 * Ticks for which a node sleeps while it leads no partition and is in contact with its leaders. Added to the ticks
 * since the last heartbeat, this stays below `ELECTION_TICKS`, so a simultaneous pause of all machines does not trigger
 * an election.
 */
export const FOLLOWER_SLEEP_TICKS = 6;
/**
 * Interval between checks of whether this node leads too many partitions. Rebalancing is not urgent, and each
 * leadership transfer delays clients by a few milliseconds.
 */
export const LEADER_BALANCE_MS = 10_000;
/**
 * Interval at which a node persists what it knows about its peers, with one fsynced write of a few hundred bytes. A
 * crash loses at most one interval; a clean shutdown loses nothing.
 */
export const ACKNOWLEDGEMENTS_SAVE_MS = 10_000;

/**
 * Tolerated clock skew, including the measurement error. NTP stays within a few milliseconds, and people rarely need
 * timestamps more precise than a second.
 */
export const CLOCK_TOLERANCE_MS = 1_000;
/** Interval between clock probes of the same peer: short enough to detect a wrong clock soon, at negligible cost. */
export const CLOCK_PROBE_MS = 10_000;
/** Maximum round-trip time of a usable clock probe. The measurement error can be half of the round trip. */
export const CLOCK_ROUND_TRIP_MS_MAX = 1_000;
/** How long the last measurement of a peer's clock stays valid. Two clocks drift apart by less than 0.4 s an hour. */
export const CLOCK_SAMPLE_TTL_MS = 3_600_000;
/** How long a node trusts the majority time that a peer reported: three probe intervals. */
export const CLOCK_MAJORITY_TTL_MS = 3 * CLOCK_PROBE_MS;
/**
 * How long a jump of the local clock must persist before it is accepted, which gives time for an operator or NTP to
 * undo it.
 */
export const CLOCK_SETTLE_MS = 60_000;
/** Interval between checks for clock skew. */
export const CLOCK_CHECK_MS = 1_000;

/** Interval between checks that the partitions are committing. */
export const OUTAGE_CHECK_MS = 1_000;
/**
 * How long a partition must make no progress before an outage is reported. Elections take less, and a dead link is
 * abandoned within 4 s.
 */
export const OUTAGE_AFTER_MS = 5_000;
/** Interval at which an ongoing outage is logged again, so that an operator finds it at the end of the log. */
export const OUTAGE_REPEAT_MS = 60_000;

/** Maximum bytes of entries in one append. Batches of 64 to 256 KiB performed best in measurements. */
export const APPEND_BYTES_MAX = 256 * KiB;
/** Maximum bytes of unacknowledged entries in flight to one follower. */
export const APPEND_WINDOW_BYTES_MAX = 8 * MiB;
/** Maximum appends in flight to one follower. Bounds the window when entries are tiny. */
export const APPEND_WINDOW_MESSAGES_MAX = 256;
/**
 * How long a leader delays a commit notification, in the hope of piggybacking it on new entries. The delay follows the
 * commit latency, within these bounds. The timer that all partitions share adds up to `COMMIT_NOTICE_MS_MIN`.
 */
export const COMMIT_NOTICE_MS_MIN = 2;
export const COMMIT_NOTICE_MS_MAX = 20;
/**
 * Number of recent entries whose exact size the core remembers. Older entries are sent in catch-up appends of
 * `CATCH_UP_ENTRIES_MAX`, one at a time.
 */
export const RECENT_SIZES_MAX = 16 * KiB;
/**
 * Maximum entries in a catch-up append, which the core builds without knowing their sizes: as many as fit into
 * `APPEND_BYTES_MAX` at `ENTRY_OVERHEAD_BYTES` each.
 */
export const CATCH_UP_ENTRIES_MAX = 2 * KiB;
/**
 * Size at which the driver truncates a catch-up append: one read of the log. Only one such append is in flight to a
 * follower, so this is also the amount transferred per round trip.
 */
export const CATCH_UP_BYTES_MAX = 1 * MiB;
/**
 * Heartbeat replies after which a catch-up append is presumed lost: 200 ms, which exceeds the round-trip time of any
 * network that can keep a leader for `ELECTION_TICKS`.
 */
export const CATCH_UP_HEARTBEATS = 2;
/**
 * Maximum pending writes that the core tracks individually. Further writes are merged, and count as durable only when
 * the last of them is.
 */
export const PENDING_WRITES_MAX = 4096;
/** Bytes that an entry takes in addition to its payload: its header and digest, on the wire and on disk. */
export const ENTRY_OVERHEAD_BYTES = 128;

/** Maximum payload of a batch entry, which is sent as one message and stored with one write. See `FEW_TRANSACTIONS`. */
export const BATCH_BYTES_MAX = 256 * KiB;
/**
 * A batch with fewer than this many transactions may grow to `FEW_TRANSACTIONS_BYTES_MAX`, or to the size of a single
 * larger transaction. The fixed CPU cost of an entry equals that of about 60 KB of payload.
 */
export const FEW_TRANSACTIONS = 8;
export const FEW_TRANSACTIONS_BYTES_MAX = 1 * MiB;
/**
 * Maximum payload of a batch with account effects, unless it is a single transaction. A statement line reads and
 * verifies its whole entry. The entries of one event-loop iteration still share their appends and their fsync.
 */
export const ACCOUNT_BATCH_BYTES_MAX = 16 * KiB;
/** Maximum transactions in one entry. */
export const BATCH_TRANSACTIONS_MAX = 4096;

/**
 * Maximum transactions, and their bytes, that are parsed, admitted or applied in one event-loop iteration before
 * yielding to timers, heartbeats and other streams. The three stages together take about 10 ms of CPU. A leader that
 * blocks for an election timeout is deposed.
 */
export const ITERATION_TRANSACTIONS_MAX = 2 * KiB;
export const ITERATION_BYTES_MAX = 1 * MiB;

/**
 * Maximum pending transactions, appended or not, in the partitions that a node leads. Further ones are rejected with
 * `OVERLOADED` before they are appended. Like all per-node limits, it is shared by the partitions (memory-budget.ts).
 */
export const PENDING_TRANSACTIONS_MAX = 64 * KiB;
/** Maximum bytes of those pending transactions. */
export const PENDING_BYTES_MAX = 64 * MiB;
/** How long a transaction may wait for admission before its stream sheds load: half of the SDK's default deadline. */
export const ADMISSION_WAIT_MS_MAX = 5_000;
/** The limit while a stream sheds load. Earlier SDKs resend every refused call at once, so it also paces them. */
export const SHEDDING_WAIT_MS_MAX = 1_000;
/** A stream stops shedding load after this long without a refusal. */
export const SHEDDING_MS = 3_000;
/** Keys after which a round of lookups for one message ends, so that its first transactions can be admitted. */
export const LOOKUP_ROUND_KEYS_MAX = 64;
/** Reads that a stream may make ahead of admission: enough to keep a disk busy, and little to lose if it closes. */
export const LOOKUP_STREAM_READS_MAX = 128;
/** Keys that the rounds of a partition read at once. Beyond them, the streams wait for their turns. */
export const LOOKUP_KEYS_IN_FLIGHT_MAX = 256;
/** Maximum pending linearizable reads per partition. */
export const PENDING_READS_MAX = 16 * KiB;

/** Size of a node's cache of recent entries, which serves followers, appliers and readers at the end of the log. */
export const ENTRY_CACHE_BYTES_MAX = 32 * MiB;
/** Maximum bytes of entries per read of the log, for applying or for catching up a follower. */
export const READ_BYTES_MAX = 1 * MiB;
/** Maximum bytes queued for writing to the logs of a node. Above it, a follower drops appends. */
export const WRITE_QUEUE_BYTES_MAX = 64 * MiB;

/** Maximum bytes of entries per fsynced write, unless a single entry is larger. Framing them blocks the event loop. */
export const WRITE_BYTES_MAX = 8 * MiB;

/**
 * With `acknowledge: received`: the maximum time for which entries are buffered before they are written and fsynced. A
 * crash can lose the entries of that period.
 */
export const ACKNOWLEDGE_SYNC_MS = 10;
/**
 * Buffered bytes and writes that trigger an early flush: an eighth and a quarter of the window to a follower, so that
 * the window never fills up while waiting for an fsync.
 */
export const ACKNOWLEDGE_SYNC_BYTES = 1 * MiB;
export const ACKNOWLEDGE_SYNC_WRITES = 64;

/** Maximum named keys that a node buffers until the key index stores them. Above it, applying waits for the index. */
export const NAMED_KEYS_PENDING_MAX = 1 * MiB;
/** Interval between writes to a LevelDB key index. */
export const KEY_INDEX_WRITE_MS = 50;

/**
 * Default memory of a node for the accounts and open holds of all partitions: 14 million accounts with 32-byte ids and
 * no metadata. The process needs more: see docs/operating/sizing.md.
 */
export const ACCOUNTS_MEMORY_BYTES = 1536 * MiB;
/** Open holds may exceed that memory by this share of it, so that new accounts cannot stop the payments of others. */
export const HOLDS_RESERVE_SHARE = 1 / 4;
/** Holds that a leader expires in one round. The next round starts when this one is applied. */
export const EXPIRY_ROUND_HOLDS = 1024;
/** Maximum interval between checks for holds that are due to expire. */
export const EXPIRY_CHECK_MS = 250;

/** Maximum nodes in a cluster. */
export const MEMBERS_MAX = 7;
/** Maximum nodes in one membership entry, which includes joining and leaving nodes. */
export const MEMBERSHIP_NODES_MAX = 2 * MEMBERS_MAX;
/** Maximum nodes that a cluster can remove in its lifetime. Their ids are remembered permanently. */
export const NODES_RETIRED_MAX = 1024;
/** Maximum size of a serialized membership: a kilobyte for each node, whose two addresses may be long host names. */
export const MEMBERSHIP_BYTES_MAX = MEMBERSHIP_NODES_MAX * 1024 + NODES_RETIRED_MAX * 80;
/** Interval at which a leader compares its configuration with the intended set, and notices caught-up learners. */
export const MEMBERSHIP_CHECK_MS = 200;
/** While a partition matches the intended set, only one in this many checks runs. A change triggers one immediately. */
export const MEMBERSHIP_IDLE_CHECKS = 5;
/**
 * Consecutive checks in which a leader cannot determine the intended set from partition 1 before it transfers
 * leadership to a node that may know it: 5 s, which is longer than an election takes.
 */
export const MEMBERSHIP_UNKNOWN_CHECKS = 25;
/** Maximum partitions in a cluster. */
export const PARTITIONS_MAX = 64;
/** Maximum length of a named key. */
export const KEY_BYTES_MAX = 64;
/** Maximum length of a lock name. */
export const LOCK_NAME_BYTES_MAX = 256;
/** Maximum length of a transaction type. Types that begin with `ledgerline.` are reserved. */
export const TYPE_BYTES_MAX = 64;

/** Size of a segment file. The first segment of a log is smaller, so that a small cluster uses little disk space. */
export const SEGMENT_BYTES = 64 * MiB;
export const FIRST_SEGMENT_BYTES = 1 * MiB;
/** Maximum entry payload that any decoder accepts. It is checked before anything is allocated. */
export const ENTRY_PAYLOAD_BYTES_MAX = 8 * MiB;

/** HTTP/2 window that a node offers per stream and per connection. The default of 64 KiB halves the throughput. */
export const HTTP2_WINDOW_BYTES = 8 * MiB;
/**
 * HTTP/2 window for clients: what a fast client sends in 40 ms, and small relative to the node's total budget. A
 * connection keeps the default window of HTTP/2 until it has sent one complete message.
 */
export const CLIENT_WINDOW_BYTES = 1 * MiB;
export const CLIENT_FIRST_WINDOW_BYTES = 64 * KiB - 1;
/** Maximum size of a frame from a peer: the largest entry, plus headroom for its fields. */
export const PEER_FRAME_BYTES_MAX = 9 * MiB;
/** Target size of a frame. The messages of one event-loop iteration are packed into frames of about this size. */
export const PEER_FRAME_BYTES = 1 * MiB;
/**
 * Maximum size of a stream's first frame, which arrives before the sender is identified. The frame has ten short
 * fields.
 */
export const PEER_HELLO_BYTES_MAX = 4 * KiB;
/** Maximum entries in a received append: twice what fits into `APPEND_BYTES_MAX` at `ENTRY_OVERHEAD_BYTES` each. */
export const PEER_APPEND_ENTRIES_MAX = 4 * KiB;
/** Maximum bytes queued for one peer's control stream. Further messages are dropped, which Raft tolerates. */
export const PEER_CONTROL_QUEUE_BYTES_MAX = 1 * MiB;
/** Maximum bytes queued for one peer's bulk stream: several append windows. */
export const PEER_BULK_QUEUE_BYTES_MAX = 32 * MiB;
/** Bounds of the exponential backoff, with jitter, between attempts to reconnect to a peer. */
export const PEER_RECONNECT_MS_MIN = 50;
export const PEER_RECONNECT_MS_MAX = 1_000;
/** Timeout from dialing a peer until it responds to the hello, and from accepting a stream until its hello arrives. */
export const PEER_HELLO_TIMEOUT_MS = 2_000;
/** Milliseconds between the pings on a stream to a peer. */
export const PEER_PING_MS = 400;
/**
 * Ping intervals without a received byte after which a replacement stream is dialed (1.2 s), and after which the stream
 * is closed even without a replacement (4 s). The first limit leaves time for an election within 3 s.
 */
export const PEER_STALLED_PINGS = 3;
export const PEER_DEAD_PINGS = 10;
/** Milliseconds without a received byte after which a node closes an incoming raw TCP peer connection (pipe). */
export const PEER_PIPE_SILENCE_MS = 10_000;
/**
 * The smallest gRPC flow-control window between nodes, and the period over which throughput is measured to size the
 * window.
 */
export const PEER_WINDOW_BYTES_MIN = 64 * KiB;
export const PEER_WINDOW_PERIOD_MS = 400;
/**
 * Milliseconds between a server's HTTP/2 pings, and the time allowed for the reply. That time is extended, up to the
 * maximum, by the time that a slow link needs to send the data that may be queued before the ping.
 */
export const SERVER_PING_MS = 10_000;
export const SERVER_PING_TIMEOUT_MS = 4_000;
export const SERVER_PING_TIMEOUT_MS_MAX = 300_000;
export const SLOW_LINK_BYTES_PER_SECOND = 16 * KiB;
/** Minimum interval between reports that messages to a peer are being dropped. */
export const PEER_DROP_REPORT_MS = 100;
/** How long a stream to a peer must stay open before its backoff is reset and the reconnection is logged. */
export const PEER_STABLE_MS = 1_000;
/** Maximum peer refusals that are remembered, by claimed id and host, so that each is logged only once. */
export const PEER_REFUSALS_LOGGED_MAX = 256;
/**
 * Maximum length of the details of a gRPC status, and of one trailer. At up to nine bytes per character, they fit into
 * the 64 KiB of headers that HTTP/2 clients accept.
 */
export const STATUS_TEXT_CHARACTERS_MAX = 2 * KiB;
/**
 * Timeout for the first byte of a connection on a port with protocol detection, and for the TLS handshake. Clients send
 * first and immediately, with or without TLS.
 */
export const FIRST_BYTE_TIMEOUT_MS = 5_000;
/**
 * Maximum size of the metadata of one call, which stays in memory for the whole call. Ledgerline uses less than a
 * kilobyte; tracing and proxies add some more.
 */
export const METADATA_BYTES_MAX = 16 * KiB;
/** Grace period for calls in flight when a server shuts down. */
export const SERVER_CLOSE_MS = 500;
/**
 * Maximum concurrent HTTP/2 streams per connection: a submit and a tail stream for each of 64 partitions, and as many
 * other calls.
 */
export const CONNECTION_STREAMS_MAX = 256;
/** Memory limit of an outgoing HTTP/2 session in Node.js: a peer's window and frames, plus headroom. */
export const CONNECTION_MEMORY_MIB = 64;

/** Interval between the introductions that a node sends during bootstrap. */
export const FORMING_TICK_MS = 200;
/** The initial timeout of an introduction. */
export const FORMING_INTRODUCE_MS = 1_000;
/** Ticks for which a received hello counts as fresh: one second. */
export const FORMING_FRESH_TICKS = 5;
/**
 * Ticks that bootstrap waits for the other pod identities, which may be unused, to report an existing cluster before it
 * creates a new one: four seconds from when all initial members are ready.
 */
export const FORMING_DISCOVERY_TICKS = 20;
/** Maximum size of a serialized configuration or genesis. Seven members take about 2 KiB. */
export const FORMING_TEXT_BYTES_MAX = 64 * KiB;

/**
 * Default maximum connections and open calls per client. The connections suffice for 500 processes behind one address,
 * and the calls for 75 processes that each submit to and tail 64 partitions.
 */
export const CLIENT_CONNECTIONS_MAX = 1_000;
export const CLIENT_CALLS_MAX = 10_000;
/**
 * How long a leader lookup is held open while the partition has no leader: longer than most elections, and shorter than
 * the client's timeout.
 */
export const LEADER_LOOKUP_MS = 200;
/** Maximum leader lookups that are held open, each with a timer. Further ones get an immediate response. */
export const LEADER_LOOKUPS_MAX = 10_000;
/**
 * Maximum memory that stalled clients may occupy on a node, in incomplete messages and unread responses. That is enough
 * for about 100 readers that have all stopped reading.
 */
export const CLIENTS_HELD_BYTES_MAX = 64 * MiB;
/** Maximum size of any request except a submit, a state read or a tail. */
export const CLIENT_REQUEST_BYTES_MAX = 512 * KiB;
/**
 * Memory that one client may occupy with queued requests. The limit applies separately to its submits, its read streams
 * and its unary calls. That is enough for the default number of open calls with ordinary requests.
 */
export const CLIENT_WAITING_BYTES_MAX = 96 * MiB;
/** Estimated memory of the object that represents one decoded key, filter value or transaction. */
export const DECODED_VALUE_BYTES = 100;
/** Bytes that one kind of reads may reserve for all clients: 32 log reads, or two of the largest multiGets. */
export const CLIENT_READS_BYTES_MAX = 32 * MiB;
/**
 * Bytes of unsent replies above which a client's state reads are delayed, and how long a reply counts toward that
 * limit. The time is limited because one stalled process must not stop the other processes of the same client.
 */
export const CLIENT_UNSENT_BYTES_MAX = 4 * MiB;
export const CLIENT_UNSENT_MS = 2_000;
/**
 * How long a client is suspended after its calls were cancelled for holding too much memory. Otherwise it would
 * immediately exceed the limit again.
 */
export const CLIENT_SUSPEND_MS = 1_000;
/** Pause in decompression after an invalid or oversized message. A few kilobytes can expand to 9 MiB of garbage. */
export const DECOMPRESS_PAUSE_MS = 1_000;
/** Maximum compressed messages that wait for decompression. Further calls are rejected. */
export const DECOMPRESS_WAITING_MAX = 32;
/**
 * Number of tracked clients at which the rate limiters of disconnected ones are dropped. Until then, a client that
 * reconnects keeps its state.
 */
export const CLIENTS_REMEMBERED_MAX = 1_000;
/** Maximum bytes of unanswered transactions per submit stream. Above it, the node stops reading the stream. */
export const CLIENT_STREAM_BYTES_MAX = 16 * MiB;
/** Maximum unanswered transactions per submit stream: the same as `PENDING_TRANSACTIONS_MAX`. */
export const CLIENT_STREAM_TRANSACTIONS_MAX = 64 * KiB;
/** Maximum results in one response of a submit stream. */
export const CLIENT_RESPONSE_RESULTS_MAX = 4 * KiB;
/** Maximum bytes buffered for a peer that is slow. A single message may be larger. */
export const STREAM_UNSENT_BYTES_MAX = 512 * KiB;
/**
 * The buffered bytes at which the stream of a slow client accepts no further message. It lies between one ordinary read
 * and two, so the stream sends one while the next is in progress. The last message can exceed it.
 */
export const CLIENT_STREAM_UNSENT_BYTES = 384 * KiB;
/** Maximum bytes of entries that are read and sent to a reader at a time. */
export const TAIL_READ_BYTES_MAX = 256 * KiB;
/** Number of encoded tail messages that are cached, so that readers at the end of the log share them. */
export const TAIL_SHARED_MESSAGES_MAX = 8;
/** Maximum tails that are served in one event-loop iteration. Each takes about 20 µs of CPU. */
export const ITERATION_TAILS_MAX = 16;
/** Maximum scoped tails of a node, and of one caller on it. Each is sent up to about ten messages a second. */
export const SCOPED_TAILS_MAX = 1_024;
export const CALLER_SCOPED_TAILS_MAX = 256;
/**
 * If a node has more scoped tails than this, it pauses between their wake-ups: `SCOPED_TAIL_PAUSE_MS` for each tail,
 * and at most `SCOPED_TAIL_PAUSE_MS_MAX`. A busy log then costs them a few large messages instead of many small ones.
 */
export const UNPACED_SCOPED_TAILS_MAX = 4;
export const SCOPED_TAIL_PAUSE_MS = 3;
export const SCOPED_TAIL_PAUSE_MS_MAX = 100;
/**
 * Increment in which a segment is zero-filled ahead of its data. The write that passes the end of the zeroed region
 * also extends it. Later fsyncs then do not change the file size, which allows 1.4 to 1.8 times as many small ones per
 * second.
 */
export const ZERO_AHEAD_BYTES = 1 * MiB;
/**
 * Maximum write size for which zero-filling is worthwhile. Larger writes are bound by disk bandwidth, of which the
 * zeros would take half.
 */
export const ZERO_AHEAD_WRITE_BYTES_MAX = 128 * KiB;
/** Increment by which a segment file is extended. Each extension has its own fsync. */
export const SEGMENT_EXTEND_BYTES = 8 * MiB;
/** Size of one read during recovery. */
export const RECOVERY_READ_BYTES = 4 * MiB;

/** Maximum size of a snapshot record. A chunk is verified, sent and read as a whole. */
export const SNAPSHOT_RECORD_BYTES_MAX = 1 * MiB;
/**
 * Target size of a record of pairs or named keys: large enough for few chunks, small enough to hash quickly. A larger
 * pair gets its own record.
 */
export const SNAPSHOT_RECORD_BYTES = 64 * KiB;
/**
 * Size of one read or write of a snapshot. Hashing it blocks the event loop for well under a millisecond. With one
 * record per write, the thread pool overhead would cost as much as the data.
 */
export const SNAPSHOT_IO_BYTES = 256 * KiB;
/** Bytes of a snapshot written between fsyncs. Limits how long an fsync of the log can be delayed. */
export const SNAPSHOT_SYNC_BYTES = 1 * MiB;
/** Snapshots kept per partition: the latest, and one as a fallback. */
export const SNAPSHOTS_KEPT = 2;
/**
 * Minimum bytes of log between two snapshots that the leader proposes. A restart replays the log since the last one.
 */
export const SNAPSHOT_INTERVAL_BYTES = 24 * MiB;
/**
 * Large snapshots are taken less often: after this many bytes of log per byte of snapshot, but at least every
 * `SNAPSHOT_INTERVALS_MAX` intervals. Replaying the two extra intervals adds 0.2 s to a restart.
 */
export const SNAPSHOT_LOG_BYTES_PER_BYTE = 4;
export const SNAPSHOT_INTERVALS_MAX = 3;
/**
 * Size of the named keys, as a share of the snapshot interval, above which periodic snapshots are thin. By default that
 * is 153,000 keys, which take a few hundredths of a second to copy.
 */
export const SNAPSHOT_KEYS_SHARE_MAX = 0.25;
/** Milliseconds after a failed completion of a thin snapshot before the next attempt: each may write gigabytes. */
export const SNAPSHOT_COMPLETION_RETRY_MS = 5_000;
/**
 * With an archive: how long a node keeps a complete snapshot that precedes its log after the last use, and how long a
 * leader keeps its log for a lagging follower that has stopped responding. It covers the restart of a reader.
 */
export const SNAPSHOT_GRACE_MS = 30_000;
/** The interval at which the node checks whether it can release either of these, or the archive needs a snapshot. */
export const SNAPSHOT_CHECK_MS = 1_000;
/** How long a follower gives the leader to make the archive restorable before it completes a snapshot itself. */
export const SNAPSHOT_TAKEOVER_MS = 60_000;
/**
 * Rate limit for writing the key-value state to a snapshot. It takes a twelfth of a core (measured: 36 ms of CPU per
 * MiB, nearly all in LevelDB), and adds a few writes per second to those of the log.
 */
export const SNAPSHOT_PAIRS_BYTES_PER_SECOND = 2 * MiB;
/** Rate limit for writing tables to a snapshot and for reading a snapshot back, which cost a tenth as much per byte. */
export const SNAPSHOT_BYTES_PER_SECOND = 32 * MiB;
/**
 * Retry interval and maximum attempts for fetching the peers' digests of a new snapshot, which they may still be
 * writing.
 */
export const SNAPSHOT_COMPARE_MS = 1_000;
export const SNAPSHOT_COMPARE_ATTEMPTS = 5;
/** Maximum size of one chunk of a snapshot transfer. */
export const SNAPSHOT_FETCH_BYTES = 1 * MiB;
/** A download of more than this is worth resuming, and could use up the reserve of disk space. */
export const SNAPSHOT_LARGE_BYTES = 16 * 1024 * 1024;
/** Buffered changes are flushed to the state store at this size, or at the latest after this delay. */
export const STATE_WRITE_BYTES = 4 * MiB;
export const STATE_WRITE_MS = 50;
/** Maximum bytes of entries per node whose changes are not in the state store yet. Above it, applying waits. */
export const STATE_PENDING_BYTES_MAX = 16 * MiB;
/** Maximum bytes of transactions that are parsed for their deltas in one event-loop iteration. */
export const STATE_PARSE_BYTES = 64 * KiB;
/** Maximum bytes of cached state values on a node, divided among its partitions, and maximum size of a cached value. */
export const STATE_CACHE_BYTES = 32 * MiB;
export const STATE_CACHE_VALUE_BYTES_MAX = 4 * KiB;
/** Maximum size of a state key, which is also the name of its lock, and maximum size of a value. */
export const STATE_KEY_BYTES_MAX = LOCK_NAME_BYTES_MAX;
export const STATE_VALUE_BYTES_MAX = 512 * KiB;
/** Pairs per read and per write when a state or key index is copied. Keeps each step short and fsyncs rare. */
export const STORE_READ_PAIRS = 256;
export const STORE_LOAD_PAIRS = 1 * KiB;
/** Maximum bytes per write when a whole state or key index is copied. */
export const STORE_LOAD_BYTES = 1 * MiB;
/** Maximum keys of a multiGet, and maximum pairs and bytes of a range read. */
export const STATE_READ_KEYS_MAX = 1 * KiB;
export const STATE_READ_PAIRS_MAX = 10_000;
export const STATE_READ_BYTES_MAX = 1 * MiB;
/** Maximum total bytes of the values of a multiGet, which must fit into one message. */
export const STATE_READ_VALUES_BYTES_MAX = 8 * MiB;
/** Time budget per event-loop iteration, after which no further step of a long account read starts. */
export const ACCOUNT_READ_ITERATION_MS = 4;
/** Accounts examined per scan step, and items per scan message. Processing either takes a few milliseconds. */
export const ACCOUNT_SCAN_STEP_ROWS = 4 * KiB;
export const ACCOUNT_SCAN_PART_ITEMS = 512;
/** Maximum open scans per partition, and their maximum memory. Each open view also adds work to every transfer. */
export const ACCOUNT_SCANS_MAX = 16;
export const ACCOUNT_SCANS_BYTES_MAX = 256 * MiB;
/** Maximum reports over past counters that read the log of a partition at once. Each can do so for a minute or more. */
export const PAST_REPORTS_MAX = 8;
/** Interval between checks of the memory of open scans. */
export const ACCOUNT_SCAN_CHECK_MS = 250;
/** A scan that has been idle this long is aborted first when the limit on open scans or their memory is reached. */
export const ACCOUNT_SCAN_IDLE_MS = 5_000;
/** Maximum lines in a page of a statement (about 600 KiB without tags), and transactions in a page of a search. */
export const STATEMENT_PAGE_LINES_MAX = 1_000;
/** Such a page also ends once its transactions, or the tags and reversals of its lines, reach this size. */
export const ACCOUNT_PAGE_BYTES_MAX = 512 * KiB;
/** A page of a statement ends after the line that reaches this much data, which bounds its memory and its message. */
export const STATEMENT_PAGE_DATA_BYTES = 1 * MiB;
/**
 * Milliseconds after which a statement page or a list of past balances ends early, well within the client's timeout.
 */
export const ACCOUNT_HISTORY_CALL_MS = 250;
/**
 * Maximum bytes of frames between two locations in the index of a segment, unless they are a single frame. A location
 * takes 16 bytes of memory: 1 to 2 MiB for each GiB of log, or less if the entries are large.
 */
export const SEAL_INDEX_STEP_BYTES = 16 * KiB;
/** Size of one read that searches for a frame. The seals of earlier versions have their locations this far apart. */
export const FRAME_SEARCH_BYTES = 64 * KiB;
/** Maximum segments that a node keeps open for reading, divided among its partitions. */
export const SEGMENT_FILES_OPEN_MAX = 1024;
/**
 * Size of one read from a segment, unless a single entry is larger. Hashing it blocks the event loop for under a
 * millisecond.
 */
export const SEGMENT_READ_BYTES = 1 * MiB;
/** Maximum readers per node that get read-ahead. Each holds `SEGMENT_READ_BYTES`, or one larger entry. */
export const READ_AHEADS_MAX = 8;
/** Maximum readers per partition whose log position is cached, so that a sequential read needs no search. */
export const SEQUENTIAL_READERS_MAX = 32;
/** Default read rate of the scrubber: about 84 GiB a day, which is negligible on any disk. */
export const SCRUB_BYTES_PER_SECOND = 1 * MiB;
/**
 * Size of one read by the scrubber. Verifying the entries blocks the event loop for under a millisecond, or for two if
 * they are very small.
 */
export const SCRUB_READ_BYTES = 64 * KiB;
/** Interval between steps of the scrubber. Each step reads as much as the rate allows. */
export const SCRUB_STEP_MS = 1_000;
/**
 * Minimum interval between the starts of two scrub passes. Otherwise an idle node would reread a small log
 * continuously, and from the page cache, which hides bit rot.
 */
export const SCRUB_ROUND_MS = 3_600_000;
/** Interval between attempts to repair from peers, or to resolve a claim. */
export const REPAIR_RETRY_MS = 250;
/** How long a restarted node waits for contact with a leader before it serves clients anyway. */
export const CONFIRMING_MS = 5_000;
/**
 * Consecutive attempts in which all peers respond and none can supply the entries, after which a damaged range is
 * considered unrepairable. The attempts take one second in total, during which the peers may complete their own
 * repairs.
 */
export const REPAIR_FUTILE_ATTEMPTS = 4;
/**
 * Consecutive attempts (ten seconds) after which repair backs off, if no peer has any of the damaged entries and
 * nothing is waiting for them.
 */
export const REPAIR_IDLE_ATTEMPTS = 40;
/** Interval between repair attempts during that backoff. They continue because a peer may still obtain the data. */
export const REPAIR_IDLE_RETRY_MS = 5_000;
/**
 * Delay before retrying a repair that ran out of disk space. Each attempt fetches the entries and writes up to a
 * segment.
 */
export const REPAIR_SPACE_RETRY_MS = 5_000;
/**
 * Maximum size of a damaged range that is repaired from peers, including `ENTRY_OVERHEAD_BYTES` per entry. The whole
 * range is held in memory, because only its final digest verifies the entries. A range lies within one segment, unless
 * several consecutive segments and their seals are lost. A larger range is replicated by the leader, as if the log
 * ended before it.
 */
export const REPAIR_BYTES_MAX = 256 * MiB;
/** Maximum size of a repair that may run concurrently with others. Larger repairs run one at a time on a node. */
export const REPAIR_SMALL_BYTES = 512 * KiB;
/**
 * Maximum number of differing regions between the copies of a damaged entry. Reconstruction chooses a copy for each
 * region independently. A CRC determines 32 of these choices, and the remaining few hundred candidates are tried. If
 * there are more differences, adjacent ones are merged.
 */
export const RECONSTRUCT_PARTS_MAX = 40;
/**
 * Maximum bytes that are read and hashed to reconstruct one entry from one set of copies: about a second of CPU, spent
 * once and spread over many event-loop iterations.
 */
export const RECONSTRUCT_BYTES_MAX = 1024 * MiB;
/** Maximum size of the raw copy of a damaged entry that a node serves: the largest entry, plus surrounding bytes. */
export const DAMAGED_COPY_BYTES_MAX = ENTRY_PAYLOAD_BYTES_MAX + 256 * KiB;
/** Timeout of a query between nodes, and idle timeout of a transfer. */
export const PEER_REQUEST_TIMEOUT_MS = 2_000;
/** Factor by which that idle timeout is extended once the reply has begun, because TCP backs off on a lossy link. */
export const PEER_TRANSFER_GAP_TIMEOUTS = 3;
/** Maximum transfers in flight from one peer, for all partitions. Each holds up to a frame in memory on both nodes. */
export const PEER_TRANSFERS_MAX = 4;
/** Maximum concurrent peer requests that a node serves, each with up to a frame in memory. Further ones fail. */
export const PEER_REQUESTS_PENDING_MAX = 32;
/** Maximum snapshots of one partition that a node lists for a peer: those that it keeps, plus headroom. */
export const PEER_SNAPSHOTS_MAX = 16;
/**
 * Default reserve of free disk space: two segments, a sizable snapshot, and writes in flight. Below it, submits are
 * rejected.
 */
export const SPACE_RESERVE_BYTES = 256 * MiB;
/** Interval between checks of the free disk space. */
export const SPACE_CHECK_MS = 500;
/** Maximum bytes of entries per fsynced write of a backup or restore, which trades memory for fewer fsyncs. */
export const BACKUP_WRITE_BYTES = 4 * MiB;
/** Maximum entries per such write. Larger batches survive minor garbage collections, which slows a restore. */
export const BACKUP_WRITE_ENTRIES = 2 * KiB;
/**
 * Maximum consecutive polls, 100 ms apart, in which a backup gets nothing new although the cluster has committed more:
 * ten seconds.
 */
export const BACKUP_IDLE_ROUNDS_MAX = 100;
/** Timeout for a node to load and serve a restored backup during verification: one hour. */
export const BACKUP_START_MS_MAX = 3_600_000;
