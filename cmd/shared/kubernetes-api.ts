// A minimal client of the Kubernetes API, for the namespace and the service account of the pod. It does not retry.
import { readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { CommandError, usageError } from './exit.ts';

/** The mount point of the pod's service account. */
const SERVICE_ACCOUNT_PATH = '/var/run/secrets/kubernetes.io/serviceaccount';
/** Short, because a stopping node waits for a response. */
const TIMEOUT_MS = 5_000;
const BYTES_MAX = 4 * 1024 * 1024;

const GROUPS = {
  configmaps: 'api/v1',
  persistentvolumeclaims: 'api/v1',
  pods: 'api/v1',
  secrets: 'api/v1',
  deployments: 'apis/apps/v1',
  statefulsets: 'apis/apps/v1',
  certificates: 'apis/cert-manager.io/v1',
} as const;

export type Resource = keyof typeof GROUPS;
type Strings = Readonly<Record<string, string>>;

export interface KubernetesObject {
  readonly metadata: {
    readonly name: string;
    readonly uid?: string;
    readonly resourceVersion?: string;
    readonly generation?: number;
    readonly creationTimestamp?: string;
    readonly deletionTimestamp?: string;
    readonly labels?: Strings;
    readonly annotations?: Strings;
    readonly managedFields?: readonly {
      readonly time?: string;
      readonly manager?: string;
      readonly operation?: string;
      readonly fieldsV1?: Readonly<Record<string, object>>;
    }[];
  };
  /** The contents of a ConfigMap, or in base64 those of a Secret. */
  readonly data?: Strings;
}

export interface ApiAccess {
  readonly host: string;
  readonly port: string;
  readonly ca: string;
  readonly namespace: string;
  /** Called for each request, because the kubelet rotates the token. */
  readonly token: () => Promise<string>;
}

/** A failed request. Without `status` there was no valid response, and a write may have taken effect. */
export class KubernetesError extends CommandError {
  readonly status: number | undefined;

  constructor(message: string, { status, cause }: { readonly status?: number | undefined; readonly cause?: unknown }) {
    super(message, { code: 'KUBERNETES', hint: status === 403 ? "check the Role of the pod's service account" : 'try again', cause });
    this.status = status;
  }
}

/** Every method rejects with a `KubernetesError`. */
export class KubernetesApi {
  readonly #access: ApiAccess;

  constructor(access: ApiAccess) {
    this.#access = access;
  }

  /** Returns `undefined` outside a pod, or if the pod has no service account. */
  static async ofPod(env: NodeJS.ProcessEnv): Promise<KubernetesApi | undefined> {
    const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = env;
    if (host === undefined || port === undefined) return undefined;
    const read = (name: string) => readFile(`${SERVICE_ACCOUNT_PATH}/${name}`, 'utf8');
    const [ca, namespace] = await Promise.all([read('ca.crt'), read('namespace')]).catch(() => []);
    if (ca === undefined || namespace === undefined) return undefined;
    return new KubernetesApi({ host, port, ca, namespace: namespace.trim(), token: () => read('token') });
  }

  /** Like `ofPod`, but throws a usage error instead of returning `undefined`. */
  static async required(env: NodeJS.ProcessEnv): Promise<KubernetesApi> {
    const api = await KubernetesApi.ofPod(env);
    if (api !== undefined) return api;
    throw usageError('this command needs a pod with a service account', 'the Helm chart runs it: see docs/operating/kubernetes.md');
  }

  get<T = KubernetesObject>(resource: Resource, name: string): Promise<T> {
    return this.#call('GET', resource, `/${name}`);
  }

  /** Returns `undefined` if the object does not exist. */
  find<T = KubernetesObject>(resource: Resource, name: string): Promise<T | undefined> {
    return this.get<T>(resource, name).catch((error: unknown) => {
      if (error instanceof KubernetesError && error.status === 404) return undefined;
      throw error;
    });
  }

  async list<T = KubernetesObject>(resource: Resource, labels: Strings): Promise<T[]> {
    const selector = Object.entries(labels).map(([name, value]) => `${name}=${value}`);
    return (await this.#call<{ items: T[] }>('GET', resource, `?labelSelector=${encodeURIComponent(selector.join())}`)).items;
  }

  /** Creates the object, or replaces it if it has a `resourceVersion`. Status 409 means a conflicting write. */
  save<T extends KubernetesObject>(resource: Resource, object: T): Promise<T> {
    const { name, resourceVersion } = object.metadata;
    return resourceVersion === undefined ? this.#call('POST', resource, '', object) : this.#call('PUT', resource, `/${name}`, object);
  }

  /** Deletes this pod, but never its successor. Status 429 means that its disruption budget forbids it. */
  async evict({ metadata: { name, uid } }: KubernetesObject): Promise<void> {
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name }, deleteOptions: { preconditions: { uid } } };
    await this.#call('POST', 'pods', `/${name}/eviction`, eviction);
  }

  /** Status 409 means that the object has changed since it was read. */
  async delete(resource: Resource, { metadata: { name, uid, resourceVersion } }: KubernetesObject): Promise<void> {
    await this.#call('DELETE', resource, `/${name}`, { preconditions: { uid, resourceVersion } });
  }

  async #call<T>(method: string, resource: Resource, suffix: string, body?: object): Promise<T> {
    const path = `/${GROUPS[resource]}/namespaces/${this.#access.namespace}/${resource}${suffix}`;
    const failed = `${method} ${resource}${suffix} failed`;
    try {
      const { status, text } = await this.#exchange({ method, path, body: body === undefined ? '' : JSON.stringify(body) });
      const parsed = JSON.parse(text);
      if (status >= 200 && status < 300) return parsed;
      throw new KubernetesError(`${failed} with status ${status}: ${parsed.message ?? 'no reason given'}`, { status });
    } catch (cause) {
      throw cause instanceof KubernetesError ? cause : new KubernetesError(`${failed}: ${messageOf(cause)}`, { cause });
    }
  }

  /** Every failure becomes a rejection; nothing throws in an event listener. */
  async #exchange({ method, path, body }: Readonly<Record<'method' | 'path' | 'body', string>>) {
    const { host, port, ca, token } = this.#access;
    const headers = {
      authorization: `Bearer ${(await token()).trim()}`,
      accept: 'application/json',
      'content-type': 'application/json',
      'content-length': Buffer.byteLength(body),
      'user-agent': 'ledgerline',
    };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request({ host, port, method, path, headers, ca, signal: AbortSignal.timeout(TIMEOUT_MS), agent: false }, resolve)
        .on('error', reject)
        // If the server replies with a protocol upgrade, the request closes without a `response` or `error` event.
        .on('close', () => reject(new Error('the Kubernetes API closed the connection without a response')))
        .end(body);
    });
    let text = '';
    for await (const chunk of response.setEncoding('utf8')) {
      text += chunk;
      if (text.length > BYTES_MAX) throw new Error('the response is too long');
    }
    return { status: response.statusCode ?? 0, text };
  }
}
