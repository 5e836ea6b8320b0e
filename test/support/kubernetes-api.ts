// An HTTPS server with the storage semantics of the Kubernetes API, and no controllers. `make kubernetes-test` runs the
// same clients against a real API server.
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { KubernetesApi, type KubernetesObject } from '../../cmd/shared/kubernetes-api.ts';
import { Authority } from './certificates.ts';

/** The keys of `objects` have the form `secrets/NAME`. */
export async function fakeKubernetes(t: TestContext) {
  const objects = new Map<string, KubernetesObject>();
  let version = 0;
  const respond = (method: string, url: URL, body: KubernetesObject): [number, object?] => {
    const [resource, name = body.metadata?.name, subresource] = url.pathname.replace(/.*\/namespaces\/default\//, '').split('/');
    if (name === undefined) {
      const labels = [...new URLSearchParams(url.searchParams.get('labelSelector')?.replaceAll(',', '&'))];
      const all = [...objects].filter(([key]) => key.startsWith(`${resource}/`)).map(([, object]) => object);
      return [200, { items: all.filter(({ metadata }) => labels.every(([label, value]) => metadata.labels?.[label] === value)) }];
    }
    const key = `${resource}/${name}`;
    const stored = objects.get(key);
    if (method === 'DELETE' || subresource === 'eviction') return [objects.delete(key) ? 200 : 404];
    if (stored === undefined && method !== 'POST') return [404];
    if (method === 'GET') return [200, { ...stored }];
    if (stored !== undefined && (method === 'POST' || stored.metadata.resourceVersion !== body.metadata.resourceVersion)) return [409];
    const saved = { ...body, metadata: { ...body.metadata, resourceVersion: String(++version) } };
    objects.set(key, saved);
    return [200, saved];
  };
  const { cert, key } = await (await Authority.make(t)).issueForLoopback();
  const server = createServer({ cert, key }, async (request, response) => {
    const body = JSON.parse((await text(request)) || '{}');
    const [status, result = {}] = respond(request.method ?? '', new URL(request.url ?? '', 'https://127.0.0.1'), body);
    response.writeHead(status).end(JSON.stringify(result));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const port = String((server.address() as AddressInfo).port);
  return { api: new KubernetesApi({ host: '127.0.0.1', port, ca: cert, namespace: 'default', token: async () => 'token' }), objects };
}
