// The commands of docs/operating/restore.md, as its text adapts them to a cluster without an archive.
import { Page } from './page.ts';

const PAGE = 'docs/operating/restore.md';

/** Saves `/var/lib/ledgerline.old` into `/backup/left`. */
export function saveWithoutArchive(): string {
  return new Page(`${PAGE}#combine-by-hand`).next('ledgerline backup save').replace(/\s*\\\n.*/, '');
}

/** Restores `/backup/left` with `node.yaml`. */
export function restoreFromBackup(): string {
  return new Page(`${PAGE}#restore-by-hand`).next('ledgerline restore').replace(/s3:\S+ --key-file \S+/, '/backup/left');
}
