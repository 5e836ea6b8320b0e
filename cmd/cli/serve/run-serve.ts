// `ledgerline serve`: runs a node, or with `--check-config` only checks that it could start.

import { readChecked, tlsWarnings } from '../../server/check-config.ts';
import { runNode } from '../../server/serve.ts';
import { serveError, supervisedError } from '../../server/serve-errors.ts';
import { plaintextRefusal } from '../../server/serve-tls.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { type Context, rendererOf } from '../common/context.ts';
import type { ServeFlags } from './server-commands.ts';

export async function runServe(flags: ServeFlags, context: Context): Promise<ExitCode> {
  try {
    return await (flags.checkConfig === true ? checkConfig(flags, context) : runNode(flags, context));
  } catch (error) {
    const mapped = serveError(error);
    throw flags.supervised === true ? supervisedError(mapped) : mapped;
  }
}

/** Throws the error that `serve` would exit with, or the reason why peers would reject this node. */
async function checkConfig({ config: file, output }: ServeFlags, context: Context): Promise<ExitCode> {
  const { config, isNew, hasOtherMembers, archiveSource } = await readChecked(file, context.env);
  const refusal = plaintextRefusal(config, context.env);
  if (refusal !== undefined) throw refusal;
  if (config.archive !== undefined) {
    const { checkArchive } = await import('../../server/archive/check-archive.ts');
    await checkArchive(config.archive, archiveSource);
  }
  const warnings = await tlsWarnings(config);
  if (context.env.LEDGERLINE_BOOTSTRAP_RECORD) {
    const { checkRecordLocation } = await import('../../server/bootstrap-record.ts');
    const warning = checkRecordLocation(context.env.LEDGERLINE_BOOTSTRAP_RECORD, config.node.data);
    if (warning !== undefined) warnings.push(warning);
  }
  const render = rendererOf({ output }, context);
  const { id, data } = config.node;
  // With `cluster.places`, a new node gets its id only at startup, so print the pod's name.
  const node = isNew ? (config.pod?.name ?? id) : id;
  render.document({ file: config.file, node, data, isNew, hasFirstMembers: !hasOtherMembers }, () => {
    const summary = isNew ? `${data} belongs to no cluster yet` : `it agrees with ${data}`;
    return `${config.file} can be read, and ${summary}`;
  });
  if (hasOtherMembers) render.note('cluster.initialMembers differs from the bootstrap members: the node compares it with its log');
  for (const warning of warnings) render.note(warning);
  return EXIT.ok;
}
