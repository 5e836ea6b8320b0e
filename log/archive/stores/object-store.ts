// The interface of the object store that holds an archive. Names are relative to the archive's URL, and use `/`.

export const SERVER_SIDE_ENCRYPTIONS = ['AES256', 'aws:kms', 'aws:kms:dsse'] as const;

/** The location of an archive, and how to reach it. It contains no secret. */
export interface StoreSettings {
  /** `s3://bucket/prefix`, `gs://bucket/prefix`, `azblob://container/prefix` or `file:///path`. */
  readonly url: string;
  /**
   * Default for S3: `AWS_ENDPOINT_URL_S3`, `AWS_ENDPOINT_URL`, the profile's `endpoint_url`, then the AWS endpoint.
   * For Azure, it is that of the account, and defaults to the connection string's.
   */
  readonly endpoint?: string | undefined;
  /** Only for S3. Default: `AWS_REGION`, then `AWS_DEFAULT_REGION`, then the profile's region, then `us-east-1`. */
  readonly region?: string | undefined;
  /** Only for S3. Puts the bucket in the path instead of the host name. Default: true with a custom endpoint. */
  readonly pathStyle?: boolean | undefined;
  /**
   * `static`, the default, uses a key from the provider's variables or files. `instance` contacts the metadata service,
   * `container` the container credentials endpoint of AWS, and `web-identity` the provider's token service.
   */
  readonly credentials?: 'static' | 'instance' | 'container' | 'web-identity' | undefined;
  /** An HTTP proxy, without credentials. Default: with `NODE_USE_ENV_PROXY=1`, `HTTPS_PROXY` or `HTTP_PROXY`. */
  readonly proxy?: string | undefined;
  /** The encryption that uploads request. Default: `aws:kms` if there is a `kmsKeyId`, and otherwise the bucket's. */
  readonly serverSideEncryption?: (typeof SERVER_SIDE_ENCRYPTIONS)[number] | undefined;
  /** The id, alias or ARN of the KMS key for server-side encryption. */
  readonly kmsKeyId?: string | undefined;
}

export interface StoreOptions {
  /** The source of the provider's variables. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** A read-only store creates nothing, and rejects `create` and `replace`. */
  readonly isReadOnly: boolean;
  /** A missing directory is an error, instead of being created. */
  readonly needsDirectory?: boolean | undefined;
  /** For a caller that has no retry loop of its own. By default, a request is retried for a few seconds. */
  readonly retry?: RetryPolicy | undefined;
}

/** Applies once a remote store has responded to any request, so that a wrong endpoint still fails within seconds. */
export interface RetryPolicy {
  /** How long each request is retried after transient failures. */
  readonly timeoutMs: number;
  /** Called before each retry that exceeds the default number. */
  readonly onRetry: (error: StoreError) => void;
}

/** A request failed, even after retries. The message consists of `what` and `next`. */
export class StoreError extends Error {
  override readonly name = 'StoreError';
  /** Names the object and the cause, but no secret. */
  readonly what: string;
  /** The next step, as a sentence without its full stop. */
  readonly next: string | undefined;

  constructor(what: string, { next, ...options }: { readonly next?: string | undefined; readonly cause?: unknown } = {}) {
    super(next === undefined ? what : `${what}. ${next}`, options);
    this.what = what;
    this.next = next;
  }
}

/** The object exists, but is in a storage class from which an operator must restore it before it can be read. */
export class ColdObjectError extends StoreError {}

/** The store refused a request, because of the credentials or a policy. */
export class AccessDeniedError extends StoreError {}

/** The object was overwritten while it was being read. A new read can succeed. */
export class ReplacedObjectError extends StoreError {
  /** `response` is the status and the code with which the store refused the read, if it did. */
  constructor(url: string, response?: string) {
    super(`cannot read ${url}${response === undefined ? '' : ` (${response})`}: it was replaced during the read`, {
      next: 'Try again. If this recurs, check what else writes to the archive',
    });
  }
}

export interface WriteCheck {
  /** Receives a failure that concerns only large uploads, so that the caller can continue with the others. */
  readonly onLargeFailure?: ((error: StoreError) => void) | undefined;
}

export interface Listing {
  /** The names of the objects directly in the directory, sorted. They do not include the directory. */
  readonly objects: readonly string[];
  /** Its subdirectories, sorted, without a trailing `/`. They may be empty. */
  readonly directories: readonly string[];
  /** The objects with an archival storage class, if there are any. Such an object may have a readable copy. */
  readonly cold?: ReadonlySet<string>;
}

/**
 * Content of a known size. `open` is called again if an upload has to start over. Only snapshots are streamed, because
 * some stores let concurrent uploads of large content replace each other: see docs/internals/archive.md.
 */
export interface StreamedContent {
  readonly bytes: number;
  open(): AsyncIterable<Uint8Array>;
}

/** Every method has a timeout, retries transient failures, and rejects with `StoreError`. */
export interface ObjectStore {
  /** The normalized URL. */
  readonly url: string;
  /**
   * Creates an object atomically and durably, unless it exists. `exists` can also result from an earlier attempt of the
   * same call. An error of `content` is passed through. After a rejection, the object may or may not exist.
   * For the one exception to "unless it exists", see `StreamedContent`.
   */
  create(name: string, content: Uint8Array | StreamedContent): Promise<'created' | 'exists'>;
  /**
   * Overwrites a corrupt object atomically and durably. A concurrent writer may win, so the caller reads the object
   * back. After a rejection, the object has either content.
   */
  replace(name: string, content: Uint8Array): Promise<void>;
  /** Reads at most `bytesMax` bytes of an object, from `position` on. Returns `undefined` if it does not exist. */
  get(name: string, bytesMax: number, position?: number): Promise<Uint8Array | undefined>;
  /**
   * Streams an object of any size, and resumes after a broken connection. Returns `undefined` if it does not exist. The
   * stream throws `ReplacedObjectError` rather than mix two versions.
   */
  stream(name: string): Promise<AsyncIterable<Uint8Array> | undefined>;
  /** Lists a directory, where `''` is the root. A missing directory is empty; a missing bucket is an error. */
  list(directory: string): Promise<Listing>;
  /**
   * Checks that `create` works at every size, and refuses an existing name. It leaves nothing that is listed. Rejects
   * with `AccessDeniedError` if this process may not write, which another user or other credentials might.
   */
  checkWritable(check?: WriteCheck): Promise<void>;
  /** Aborts the requests in progress, and releases the connections. */
  close(): void;
}
