// Sends a read to one given node, for the calls whose response has no `answer` with a refusal.
import type { ServerHello } from '../../protocol/hello.ts';
import type { CallScope } from '../cluster/call-scope.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { callNode } from '../cluster/leader-call.ts';
import { NodeChoice } from '../cluster/node-choice.ts';
import { refusalError } from '../submit/refusal-errors.ts';

interface NodeRequest<Response> extends Pick<Parameters<typeof callNode>[2], 'method' | 'request' | 'isLong'> {
  readonly node: string;
  readonly decode: (bytes: Buffer) => Response & { readonly hello: ServerHello | undefined };
}

/** Retries until the scope ends. Rejects with LedgerlineError. */
export async function nodeResponse<Response>(cluster: Cluster, scope: CallScope, call: NodeRequest<Response>): Promise<Response> {
  const choice = new NodeChoice(cluster, scope.partition, call.node);
  const decode = (bytes: Buffer) => {
    const response = call.decode(bytes);
    return { hello: response.hello, answer: { kind: 'response' as const, response } };
  };
  const answer = await callNode<ReturnType<typeof decode>['answer']>(cluster, scope, { ...call, decode, writes: false }, () =>
    choice.next(),
  );
  if (answer.kind === 'refused') throw refusalError(scope, answer);
  return answer.response;
}
