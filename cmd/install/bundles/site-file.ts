// Reads and validates site.yaml. The node's own parser checks the `config` section, once it is merged into node.yaml.

import { isIPv4 } from 'node:net';
import * as z from 'zod';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { isNodeId } from '../../../consensus/vocabulary/node-id.ts';
import { parseArchiveUrl } from '../../../log/archive/stores/archive-url.ts';
import { readTextFile } from '../../../log/disk/text-file.ts';
import { CALLER_ROLES } from '../../../rpc/roles.ts';
import { adviceForKey, causesIn, lookalikesIn } from '../../server/config-causes.ts';
import { issueText, parseDocument } from '../../server/config-document.ts';
import { isCertificateName } from '../../shared/certs-directory.ts';
import { CommandError, EXIT } from '../../shared/exit.ts';
import { RETIRED_SITE_KEYS, removeRetiredKeys } from '../../shared/retired-names.ts';

/** The entries of the output directory other than bundles. */
const RESERVED_HOSTS = ['certs', 'secrets', 'monitoring', 'state.json', 'operator.env'];
const HOST_NAME = /^[a-z\d][a-z\d-]*(?:\.[a-z\d-]+)*$/i;
const FENCED = 'expected true, which confirms that no old node runs or can start again';
/** The certificate of the gateway that runs during a pause. The dot keeps it apart from nodes and feeds. */
export const RECONCILE_GATEWAY = 'gateway.reconcile';

const line = z.string('expected text').regex(/^\P{Cc}+$/u, 'expected one line of text');
const machine = z
  .string('expected a host name')
  .toLowerCase()
  .refine((host) => HOST_NAME.test(host), 'expected a host name or an IPv4 address, without a port')
  .refine((host) => !RESERVED_HOSTS.includes(host), 'expected a name that the output directory does not use');
const nodeId = z.string('expected a node id').refine((id): boolean => isNodeId(id), 'expected 1 to 64 characters of a-z, 0-9 and -');
const role = z.enum(CALLER_ROLES);
const machines = z.array(machine).min(1).optional();

const host = z
  .preprocess(
    (value) => (typeof value === 'string' ? { host: value } : value),
    z.strictObject({ host: machine, id: nodeId.optional(), join: z.boolean().default(false) }),
  )
  .transform(({ host, id, join }) => ({ host, id: id ?? (isIPv4(host) ? host.replaceAll('.', '-') : host.replace(/\..*/, '')), join }));

/** Normalized, so that another spelling does not pass for another location. */
const archiveUrl = line.transform((text, context) => {
  try {
    return parseArchiveUrl(text).url;
  } catch (error) {
    context.addIssue(messageOf(error));
    return z.NEVER;
  }
});

const generated = z.never('expected nothing, because deploy init sets it').optional();
const feed = z.strictObject({ machines, databaseFile: line, args: z.array(line).default([]), rewind: z.boolean().default(false) });
const sender = feed.extend({
  to: line,
  from: line,
  role: role.default('reader'),
});
const webhook = sender.extend({
  secretFile: line.optional(),
});
const publisher = sender.extend({
  topic: line.optional(),
  keyTag: line.optional(),
  stream: line.optional(),
  exchange: line.optional(),
  subject: line.optional(),
  oversize: z.enum(['stop', 'reference']).optional(),
  allowPlaintext: z.boolean().default(false),
  credentialsFile: line.optional(),
  brokerCa: line.optional(),
  brokerCertificate: line.optional(),
  brokerKey: line.optional(),
  tlsFirst: z.boolean().default(false),
});
/** `ledgerline-NAME` is a user name, which has at most 31 characters under systemd. */
const feeds = <T extends z.ZodType>(value: T) =>
  z.record(z.string().regex(/^[a-z][a-z\d_]{0,19}$/), value, 'expected names of up to 20 characters of a-z, 0-9 and _').default({});

const schema = z.strictObject({
  hosts: z.array(host, 'expected a list such as [n1, n2, n3]').min(1),
  removed: z.array(nodeId).default([]),
  archive: z
    .strictObject({
      enabled: z.boolean().default(true),
      url: archiveUrl.optional(),
      credentialsFile: line.optional(),
      keyFile: line.optional(),
      formerKeyFiles: z.array(line).default([]),
    })
    .refine(({ enabled, url }) => enabled === (url !== undefined), 'expected either url or enabled: false'),
  gateway: z
    .strictObject({
      machines,
      hosts: z.array(machine).default([]),
      role: role.exclude(['scoped']).default('admin'),
      args: feed.shape.args,
    })
    .optional(),
  clients: z
    .record(z.string().refine(isCertificateName), z.strictObject({ role }), 'expected names of letters, digits, . _ and -')
    .default({}),
  mirrors: feeds(feed),
  webhooks: feeds(webhook),
  publishers: feeds(publisher),
  tls: z.strictObject({ days: z.int().min(1).max(3_650).default(1_825) }).prefault({}),
  config: z
    .looseObject({
      node: generated,
      listen: generated,
      tls: generated,
      metrics: generated,
      cluster: z.looseObject({ initialMembers: generated, join: generated, places: generated }).optional(),
      archive: z.looseObject({ url: generated, keyFile: generated, formerKeyFiles: generated }).optional(),
    })
    .default({}),
  restore: z
    .strictObject({
      from: z.union([archiveUrl, line.startsWith('/')], 'expected the URL of the old archive, or the absolute path of a backup'),
      fenced: z.literal([true, false], FENCED).optional(),
      drill: z.boolean().default(false),
      reconciled: z.boolean().default(false),
    })
    .refine(({ fenced, drill }) => fenced || drill, { path: ['fenced'], message: FENCED })
    .optional(),
});

export type Site = z.infer<typeof schema> & {
  readonly file: string;
  /** Of the retired keys with an unsafe value. */
  readonly notices: readonly string[];
};

/** The order assigns the metrics ports, so a new kind of feed belongs at the end. */
export function feedsOf({ mirrors, webhooks, publishers }: Site): [name: string, feed: z.infer<typeof feed>][] {
  return Object.entries({ ...mirrors, ...webhooks, ...publishers });
}

export function siteError(message: string, hint = 'deploy/systemd/site.yaml in the package explains every key'): CommandError {
  return new CommandError(message, { exit: EXIT.usage, code: 'CONFIG', hint });
}

export async function readText(file: string): Promise<string> {
  try {
    return await readTextFile(file);
  } catch (error) {
    throw siteError(`${file} cannot be read: ${messageOf(error)}`, 'check the path, its permissions and its encoding');
  }
}

/** Throws a `CommandError` that names every invalid key. */
export function parseSite(text: string, file: string): Site {
  const invalid = (problems: readonly string[]) => siteError([...causesIn(text, file), ...problems].join('\n'));
  // In a URL, such a character would select another archive without any error.
  if (lookalikesIn(text, file).length > 0) throw invalid([]);
  let document: unknown;
  try {
    document = parseDocument(text.replace(/\r\n?/g, '\n'), file, 'hosts and archive');
  } catch (error) {
    throw invalid([messageOf(error)]);
  }
  const notices = removeRetiredKeys(document, RETIRED_SITE_KEYS).map((notice) => `${file}: ${notice}`);
  const { data, error } = schema.safeParse(document);
  if (error !== undefined) throw invalid(error.issues.flatMap((issue) => problemsOf(issue, { file, document })));
  const { hosts, removed, clients, mirrors, webhooks, publishers } = data;
  const names = [...hosts.map(({ id }) => id), ...removed, ...[clients, mirrors, webhooks, publishers].flatMap(Object.keys)];
  if (data.restore?.reconciled === false) names.push(RECONCILE_GATEWAY);
  for (const list of [hosts.map(({ host }) => host), ['ca', 'archive', 'operator', 'gateway', 'prometheus', ...names]]) {
    const repeated = list.map((name) => name.toLowerCase()).find((name, at, all) => all.indexOf(name) !== at);
    if (repeated !== undefined)
      throw siteError(`${file}: the name ${repeated} is reserved or used twice`, 'give each node, client and feed its own name');
  }
  // The feeds of a drill would write to the databases, receivers and brokers of production.
  return { ...data, ...(data.restore?.drill && { mirrors: {}, webhooks: {}, publishers: {} }), file, notices };
}

function problemsOf(issue: z.core.$ZodIssue, { file, document }: { readonly file: string; readonly document: unknown }): string[] {
  if (issue.code === 'unrecognized_keys')
    return issue.keys.map((key) => {
      const advice = adviceForKey(schema, issue.path, key);
      return `${file}: ${[...issue.path, key].join('.')}: unknown key${advice === undefined ? '' : `; ${advice}`}`;
    });
  // A host may be given by its name alone.
  const path = issue.path.at(-1) === 'host' ? issue.path.slice(0, -1) : issue.path;
  return [issueText({ ...issue, path }, { file, schema, document, origins: new Map() })];
}
