// A submit that nobody waits for.
import { SubmitCall } from '#client-sdk/dist/submit/submit-call.js';
import { UnsettledKeys } from '#client-sdk/dist/submit/unsettled-keys.js';

export function someCall(): SubmitCall {
  return new SubmitCall({
    owner: { unsettledKeys: new UnsettledKeys(), expire: () => {}, abort: () => {} },
    partition: 1,
    givenKey: undefined,
    isUnsettled: false,
    seen: undefined,
    deadlineMs: 1,
    signal: undefined,
    span: undefined,
    resolve: () => {},
    reject: () => {},
  });
}
