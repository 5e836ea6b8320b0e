// Preloaded into the processes that the comparison profiles. SIGUSR2 starts V8's CPU profiler, and the next one writes
// PID.cpuprofile to the directory in this module's query. Unlike `--cpu-prof`, this leaves out the setup and the
// warm-up, and works for a process that is killed.
import { renameSync, writeFileSync } from 'node:fs';
import { Session } from 'node:inspector';
import { join } from 'node:path';

const file = join(new URL(import.meta.url).searchParams.get('directory') ?? '', `${process.pid}.cpuprofile`);
const session = new Session();
process.once('SIGUSR2', () => {
  session.connect();
  session.post('Profiler.enable');
  session.post('Profiler.start');
  process.once('SIGUSR2', () => {
    session.post('Profiler.stop', (error, result) => {
      if (error !== null) throw error;
      writeFileSync(`${file}.new`, JSON.stringify(result.profile));
      renameSync(`${file}.new`, file);
    });
  });
});
