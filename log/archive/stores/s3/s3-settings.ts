// Resolves the endpoint, region, proxy, CA and credentials of an S3 store. It replaces the SDK's default chain, which
// would contact the instance metadata service, assume roles and run programs without being asked to.

import { join } from 'node:path';
import { messageOf } from '../../../../consensus/vocabulary/message-of.ts';
import { readTextFile } from '../../../disk/text-file.ts';
import { hasCode } from '../../../format/errors.ts';
import { StoreError, type StoreOptions, type StoreSettings } from '../object-store.ts';
import { awsEndpointOf, type ProxySources, type Target } from '../proxy-settings.ts';
import { checkEndpoint, type Route, routeTo } from '../route.ts';

type Environment = StoreOptions['env'];

const ENDPOINT_HINTS = { provider: 'S3', example: 'https://s3.example.com:9000', variables: 'the AWS_* variables' };

export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

/** The parameters of an upload that request server-side encryption. */
export interface Encryption {
  readonly ServerSideEncryption: StoreSettings['serverSideEncryption'];
  readonly SSEKMSKeyId: string | undefined;
}

export interface S3Settings extends Route {
  /** `undefined` selects the AWS endpoint of the region. */
  readonly endpoint: string | undefined;
  readonly region: string;
  readonly isPathStyle: boolean;
  readonly encryption: Encryption;
  /** Returns the current credentials. It is called before every request. */
  credentials(): Promise<Credentials>;
}

/** Throws `StoreError`. Empty variables count as unset. */
export async function resolveSettings(settings: StoreSettings, env: Environment): Promise<S3Settings> {
  const profile = await readProfile(env);
  const ambient = ambientLocation(env, profile);
  const endpointText = settings.endpoint ?? ambient.endpoint;
  const endpoint = endpointText === undefined ? undefined : checkEndpoint(endpointText, ENDPOINT_HINTS);
  const region = settings.region ?? ambient.region ?? 'us-east-1';
  if (!/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/i.test(region))
    throw new StoreError('the S3 region is invalid', { next: 'Use a name such as eu-west-1' });
  const isPathStyle = settings.pathStyle ?? endpoint !== undefined;
  const { protocol, hostname, port } = new URL(endpoint ?? awsEndpointOf('s3', region));
  const target: Target = { protocol, port, hostname: isPathStyle ? hostname : `${settings.url.split('/')[2]}.${hostname}` };
  const sources = { setting: settings.proxy, env };
  return {
    endpoint,
    region,
    isPathStyle,
    ...routeTo(target, sources),
    encryption: encryptionOf(settings),
    ca: await readCa(env.AWS_CA_BUNDLE || profile.get('ca_bundle')),
    credentials: await credentialSource(settings.credentials ?? 'static', { ...sources, region }),
  };
}

/** Whether the variables or the profile name an endpoint or a region. Throws `StoreError`. */
export async function hasAmbientLocation(env: Environment): Promise<boolean> {
  const { endpoint, region } = ambientLocation(env, await readProfile(env));
  return endpoint !== undefined || region !== undefined;
}

function ambientLocation(env: Environment, profile: ReadonlyMap<string, string>): Pick<StoreSettings, 'endpoint' | 'region'> {
  return {
    endpoint: env.AWS_ENDPOINT_URL_S3 || env.AWS_ENDPOINT_URL || profile.get('endpoint_url'),
    region: env.AWS_REGION || env.AWS_DEFAULT_REGION || profile.get('region'),
  };
}

function encryptionOf({ serverSideEncryption, kmsKeyId }: StoreSettings): Encryption {
  if (kmsKeyId !== undefined && serverSideEncryption === 'AES256')
    throw new StoreError('the server-side encryption AES256 uses no KMS key', { next: 'Select aws:kms, or omit the key' });
  return { ServerSideEncryption: serverSideEncryption ?? (kmsKeyId === undefined ? undefined : 'aws:kms'), SSEKMSKeyId: kmsKeyId };
}

async function readCa(path: string | undefined): Promise<string | undefined> {
  if (path === undefined) return undefined;
  const next = 'Set AWS_CA_BUNDLE to a readable file of PEM certificates';
  const text = await readTextFile(path).catch((cause: unknown) => {
    throw new StoreError(`cannot read the CA bundle: ${messageOf(cause)}`, { next, cause });
  });
  if (!text.includes('-----BEGIN CERTIFICATE-----')) throw new StoreError(`the CA bundle ${path} contains no certificate`, { next });
  return text;
}

/** The properties of the selected profile. The credentials file overrides the config file. */
async function readProfile(env: Environment): Promise<Map<string, string>> {
  const name = env.AWS_PROFILE || 'default';
  const read = async (chosen: string | undefined, defaultName: string): Promise<string> => {
    const path = chosen || (env.HOME && join(env.HOME, '.aws', defaultName));
    if (!path) return '';
    return readTextFile(path).catch((cause: unknown) => {
      // A service often has no access to its home directory.
      if (hasCode(cause, 'ENOENT') || (!chosen && !(cause instanceof RangeError))) return '';
      throw new StoreError(`cannot read the AWS ${defaultName} file: ${messageOf(cause)}`, {
        next: 'Make it readable by this user',
        cause,
      });
    });
  };
  const config = await read(env.AWS_CONFIG_FILE, 'config');
  return new Map([
    ...(name === 'default' ? sectionOf(config, name) : []),
    ...sectionOf(config, `profile ${name}`),
    ...sectionOf(await read(env.AWS_SHARED_CREDENTIALS_FILE, 'credentials'), name),
  ]);
}

/** The properties of an INI section, without the nested ones, which are indented below a property that has no value. */
function sectionOf(text: string, section: string): [string, string][] {
  const properties: [string, string][] = [];
  let isSelected = false;
  let parentIndent = Number.POSITIVE_INFINITY;
  for (const line of text.split(/\r?\n/).map((one) => one.replace(/(^|\s)[#;].*/, '').trimEnd())) {
    const header = /^\s*\[(.*)\]$/.exec(line)?.[1];
    if (header !== undefined) {
      isSelected = header.trim().replace(/\s+/g, ' ') === section;
      parentIndent = Number.POSITIVE_INFINITY;
    }
    const [, indent = '', key, value = ''] = /^(\s*)(\w+)\s*=\s*(.*)$/.exec(line) ?? [];
    if (!isSelected || key === undefined || indent.length > parentIndent) continue;
    parentIndent = value === '' ? indent.length : Number.POSITIVE_INFINITY;
    if (value !== '') properties.push([key.toLowerCase(), value]);
  }
  return properties;
}

async function credentialSource(
  kind: NonNullable<StoreSettings['credentials']>,
  context: ProxySources & { readonly region: string },
): Promise<() => Promise<Credentials>> {
  if (kind !== 'static') return (await import('./s3-roles.ts')).roleCredentials(kind, context);
  let latest = await staticCredentials(context.env);
  return async () => {
    // The file may be missing or incomplete while it is being rotated.
    latest = await staticCredentials(context.env).catch(() => latest);
    return latest;
  };
}

async function staticCredentials(env: Environment): Promise<Credentials> {
  const isInEnvironment = Boolean(env.AWS_ACCESS_KEY_ID || env.AWS_SECRET_ACCESS_KEY);
  const profile = isInEnvironment ? undefined : await readProfile(env);
  const [accessKeyId, secretAccessKey, sessionToken] = ['aws_access_key_id', 'aws_secret_access_key', 'aws_session_token'].map((key) =>
    (profile === undefined ? env[key.toUpperCase()] : profile.get(key))?.trim(),
  );
  const name = env.AWS_PROFILE || 'default';
  // The keys of a profile with `role_arn` belong to another identity than the one that the profile stands for.
  const indirect = ['role_arn', ...(accessKeyId ? [] : ['credential_process', 'sso_session', 'sso_start_url'])].find((key) =>
    profile?.has(key),
  );
  if (indirect === undefined && accessKeyId && secretAccessKey)
    return { accessKeyId, secretAccessKey, ...(sessionToken ? { sessionToken } : {}) };
  const problem =
    indirect === undefined ? 'no S3 credentials were found' : `the AWS profile ${name} uses ${indirect}, which is not supported`;
  const next =
    `Set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or put keys in the profile ${name} of the shared credentials ` +
    'file, or set archive.credentials to instance, container or web-identity';
  throw new StoreError(problem, { next });
}
