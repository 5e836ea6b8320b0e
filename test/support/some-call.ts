// A submit call whose result is ignored.

import { InDoubtKeys } from '#client-sdk/dist/src/submit/in-doubt-keys.js';
import { SubmitCall, type SubmitCallOptions } from '#client-sdk/dist/src/submit/submit-call.js';

export function someCall(): SubmitCall {
  return callWith({});
}

export function callWith(options: Partial<SubmitCallOptions>): SubmitCall {
  return new SubmitCall({
    owner: { inDoubtKeys: new InDoubtKeys(), expire: () => {}, abort: () => {}, fail: () => {} },
    partition: 1,
    givenKey: undefined,
    isInDoubt: false,
    seen: undefined,
    deadlineMs: 1,
    signal: undefined,
    span: undefined,
    resolve: () => {},
    reject: () => {},
    ...options,
  });
}
