// The metadata with which a proxy names the party that it acts for: see "Proxies" in client.proto. The SDK attaches it
// and the node reads it, with the same validation.
import { isUtf8 } from 'node:buffer';
import { type ClientOptions, InterceptingCall, type Interceptor, type Metadata } from '@grpc/grpc-js';
import { NAME_BYTES_MAX } from '../../protocol/account-fields.ts';
import type { OnBehalfOf } from '../api/api-connect.ts';
import { invalid } from '../api/errors.ts';
import { checkRecord, shown } from '../input/arguments.ts';

const NAME_KEY = 'ledgerline-caller-bin';
const ROLE_KEY = 'ledgerline-caller-role';
const CERTIFICATES_KEY = 'ledgerline-caller-certificates-bin';
const NAME_RULE = `1 to ${NAME_BYTES_MAX} bytes of UTF-8 without control characters`;
const ROLE_RULE = 'scoped, reader, writer or admin';

/** The key under which the gateway adds the party's certification path to `onBehalfOf`, encoded as in client.proto. */
export const CERTIFICATE_IDS = Symbol('certificate ids');

type Party = OnBehalfOf & { readonly [CERTIFICATE_IDS]?: Buffer | undefined };

function isName(name: unknown): name is string {
  return typeof name === 'string' && /^[^\p{Cc}\p{Cs}]+$/u.test(name) && Buffer.byteLength(name) <= NAME_BYTES_MAX;
}

function isRole(role: unknown): role is OnBehalfOf['role'] {
  return role === 'scoped' || role === 'reader' || role === 'writer' || role === 'admin';
}

/** Returns the options with which a gRPC client attaches the metadata to every call and stream. Throws INVALID. */
export function proxyOptionsOf(onBehalfOf: Party | undefined): ClientOptions {
  if (onBehalfOf === undefined) return {};
  const { name, role, [CERTIFICATE_IDS]: certificateIds } = checkRecord(onBehalfOf, 'onBehalfOf');
  if (!isName(name)) throw invalid(`onBehalfOf.name must be ${NAME_RULE}, not ${shown(name)}`);
  if (!isRole(role)) throw invalid(`onBehalfOf.role must be ${ROLE_RULE}, not ${shown(role)}`);
  const nameBytes = Buffer.from(name);
  const attach: Interceptor = (options, nextCall) =>
    new InterceptingCall(nextCall(options), {
      start: (metadata, listener, next) => {
        metadata.set(NAME_KEY, nameBytes);
        metadata.set(ROLE_KEY, role);
        if (certificateIds !== undefined) metadata.set(CERTIFICATES_KEY, certificateIds);
        next(metadata, listener);
      },
    });
  return { interceptors: [attach] };
}

/** Returns the party that a call acts for, `undefined` if it names none, or why its metadata is invalid. */
export function readOnBehalfOf(metadata: Metadata): OnBehalfOf | { readonly why: string } | undefined {
  const names = metadata.get(NAME_KEY);
  const roles = metadata.get(ROLE_KEY);
  if (names.length === 0 && roles.length === 0) return undefined;
  if (names.length !== 1 || roles.length !== 1) return { why: `send the metadata ${NAME_KEY} and ${ROLE_KEY} together, once each` };
  const [[bytes], [role]] = [names, roles];
  const name = Buffer.isBuffer(bytes) && isUtf8(bytes) ? bytes.toString() : undefined;
  if (!isName(name)) return { why: `the metadata ${NAME_KEY} must be ${NAME_RULE}` };
  // HTTP/2 joins the values of a repeated header with commas, so a repeated role also fails here.
  return isRole(role) ? { name, role } : { why: `the metadata ${ROLE_KEY} must be one of ${ROLE_RULE}` };
}

/** Returns the encoded certification path of the party that a call acts for. It is empty if the proxy sent none. */
export function readCertificateIds(metadata: Metadata): Buffer {
  return Buffer.concat(metadata.get(CERTIFICATES_KEY).filter((value) => Buffer.isBuffer(value)));
}
