// Bugs in the decision whether a host is this machine, which allows plaintext.
import type { Bug } from './bug.ts';

const LOOPBACK = 'consensus/vocabulary/loopback.js';
const HOSTS = 'unit/cmd/loopback: the hosts that count as loopback';

export const LOOPBACK_BUGS = {
  'name-that-starts-with-localhost': {
    story: 'The keys of an issuer at localhost.example are fetched without TLS.',
    file: LOOPBACK,
    find: "host === 'localhost'",
    replace: "host.startsWith('localhost')",
    unit: `${HOSTS}: issuer`,
  },
  'name-that-starts-with-127': {
    story: 'Any name that starts like a loopback address receives the credentials of a store without TLS.',
    file: LOOPBACK,
    find: 'IPV4_LOOPBACK.test(host)',
    replace: "host.startsWith('127.')",
    unit: `${HOSTS}: store`,
  },
  'bracketed-loopback-is-remote': {
    story: 'A store at [::1] is refused without TLS.',
    file: LOOPBACK,
    find: "'$1'",
    replace: "'$&'",
    unit: `${HOSTS}: store`,
  },
  'abbreviated-listener-is-unprotected': {
    story: 'A node that listens on 127.1 reports that other machines can reach it.',
    file: 'cmd/server/serve-tls.js',
    find: 'expanded ?? hostname',
    replace: 'hostname',
    unit: `${HOSTS}: node`,
  },
} as const satisfies Readonly<Record<string, Bug>>;
