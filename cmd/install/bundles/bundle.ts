// The format of a bundle, which `deploy init` writes and `deploy install` reads: bundle.json, and each file under the
// path that it has on the machine.
import { mkdir, open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import * as z from 'zod';
import { nodeDisk } from '../../../log/disk/node-disk.ts';
import { readText, siteError } from './site-file.ts';

export const MANIFEST = 'bundle.json';
export const NODE_UNIT = 'ledgerline.service';
export const NODE_CONFIG = '/etc/ledgerline/node.yaml';
export const ARCHIVE_KEY = '/etc/ledgerline/archive.key';
export const GOOGLE_KEY = '/etc/ledgerline/google.json';
/** The directory of the replaced archive keys, beside the current one. */
export const FORMER_KEYS = 'former-keys';
export const TOKENS = '/etc/ledgerline-gateway/tokens.txt';
export const DATA = '/var/lib/ledgerline';
export const BOOTSTRAP_RECORD = '/var/lib/ledgerline-bootstrap/record.json';
export const UNITS = '/etc/systemd/system';
export const RESTORE_PAGE = 'docs/operating/restore.md';

export const serviceSchema = z.object({
  unit: z.string(),
  user: z.string(),
  files: z.array(z.string()),
  /** The URL of the readiness probe of a gateway or feed. */
  readiness: z.string().optional(),
});

export const manifestSchema = z.object({
  /** 2 during a recovery, and 3 for a drill. A release that would not pause, or not record the drill, refuses it. */
  version: z.literal([1, 2, 3]),
  host: z.string(),
  /** Identifies the restore that created the cluster. Empty for the first cluster. */
  origin: z.string(),
  /** Present until the restore is reconciled. */
  restoreFrom: z.string().optional(),
  /** The id of a restore that is not reconciled. */
  pause: z.string().optional(),
  /** The id of the restore that `restore.reconciled` confirms. */
  resumes: z.string().optional(),
  isDrill: z.literal(true).optional(),
  /** During a restore, the archive that the site had before it. */
  latestArchive: z.string().optional(),
  /** Absent on a machine without a node. `variables` are the credentials of the archive. */
  node: z.object({ url: z.string(), needsData: z.boolean(), variables: z.record(z.string(), z.string()) }).optional(),
  services: z.array(serviceSchema),
  /** A service publishes to Kafka, whose client needs a newer Node.js than the rest. */
  usesKafka: z.literal(true).optional(),
  /** The lines of the CA's issued.txt. Earlier releases write neither this field nor the next. */
  issued: z.array(z.string()).optional(),
  /** See `revocationIdOf`. */
  revokedTokens: z.array(z.string()).optional(),
});

export type Manifest = z.infer<typeof manifestSchema>;

export async function readJson<T>(path: string, schema: z.ZodType<T>): Promise<T> {
  const text = await readText(path);
  try {
    return schema.parse(JSON.parse(text));
  } catch {
    throw siteError(`${path} is damaged, or was written by a later version`, 'restore it from a copy, or upgrade the package');
  }
}

/** Replaces a file atomically and durably, because a service may be reading it. By default it is private. */
export async function replaceFile(path: string, text: string, { mode = 0o600, uid = -1 } = {}): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  await rm(`${path}.new`, { force: true });
  await using file = await open(`${path}.new`, 'wx', mode);
  await file.chown(uid, -1);
  await file.writeFile(text);
  await file.sync();
  await rename(`${path}.new`, path);
  await nodeDisk().syncDirectory(dirname(path));
}
