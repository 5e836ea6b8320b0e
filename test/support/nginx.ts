// Runs nginx as a real reverse proxy on loopback. It ignores the system's configuration, and stops when the scope or
// this process ends.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts } from '../../cmd/testkit/dev-cluster.ts';
import { needs } from './prerequisites.ts';
import type { CleanupScope } from './processes.ts';

const START_MS = 30_000;
/** nginx creates a temporary directory for each, by default under /var. */
const BUFFERS = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];

/**
 * Starts a server with the given directives, such as `location / { proxy_pass http://127.0.0.1:8080; }`. Every other
 * setting has its default. Resolves with the base URL, without a trailing slash.
 */
export async function startNginx(scope: CleanupScope, directives: string): Promise<string> {
  const missing = needs('nginx');
  if (missing) throw new Error(`a reverse proxy ${missing}`);
  const directory = await mkdtemp(join(tmpdir(), 'ledgerline-nginx-'));
  const [port] = await freePorts(1);
  const configuration = `
    daemon off;
    master_process off;
    pid nginx.pid;
    events {}
    http {
      access_log off;
      ${BUFFERS.map((name) => `${name}_temp_path ${name};`).join(' ')}
      server {
        listen 127.0.0.1:${port};
        ${directives}
      }
    }`;
  await writeFile(join(directory, 'nginx.conf'), configuration);
  const args = ['--pdeathsig=KILL', 'nginx', '-p', directory, '-c', 'nginx.conf', '-e', 'stderr'];
  const server = spawn('setpriv', args, { stdio: ['ignore', 'ignore', 'pipe'] });
  let log = '';
  server.stderr.setEncoding('utf8').on('data', (text: string) => {
    log = (log + text).slice(-4000);
  });
  const exited = once(server, 'close');
  scope.after(async () => {
    server.kill('SIGKILL');
    await exited;
    await rm(directory, { recursive: true, force: true });
  });
  // nginx writes its process id once it listens.
  for (const deadline = performance.now() + START_MS; !existsSync(join(directory, 'nginx.pid')); await sleep(20))
    if (server.exitCode !== null || performance.now() > deadline) throw new Error(`nginx did not start:\n${log}`);
  return `http://127.0.0.1:${port}`;
}
