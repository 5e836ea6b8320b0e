// `ledgerline restore`: builds the request from the flags, and prints the result and the next steps.
import { historyDigest } from '../../../log/backup/manifest.ts';
import type { Fence } from '../../restore/fence.ts';
import { previewRestore } from '../../restore/plan.ts';
import { addDiscardFlags, parseSource } from '../../restore/request.ts';
import { type Restored, restore } from '../../restore/restore.ts';
import { toFlags } from '../../restore/source/source-plan.ts';
import { loadConfig, type ServerConfig } from '../../server/server-config.ts';
import { EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
import type { Report } from '../../shared/progress.ts';
import { shellLine } from '../../shared/shell.ts';
import { type Context, rendererOf, workContextOf } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import { archiveOptionsOf, type RESTORE } from './backup-commands.ts';

const PAUSED_TEXT = `The new cluster starts paused. When its nodes are ready (docs/operating/restore.md):
  1. Put back what it lacks, from the old data directories, backup or archive: ledgerline reconcile SOURCE --apply
     After a recovery target, add --exclude PARTITION:KEY for each transaction that must stay undone.
  2. End the pause: ledgerline resume
  3. Restart the services and the gateways.`;
const DRILL_TEXT = `This is a drill: the old cluster is not fenced, and the new one serves only clients whose URL has ?drill=true.
It starts paused, so you can read it at once. To write to it, rehearse ledgerline reconcile and ledgerline resume with that URL.`;
const CHOOSE_KIND =
  'for a recovery, use --replace, which stops the old cluster for good. For a test beside the running cluster, use --drill';
const HOW_TO_ABANDON =
  'delete any restored data directories, and run this on an old node, with its own configuration: ledgerline backup abandon-restore --config node.yaml --force';

export async function runRestore(args: ArgumentsOf<typeof RESTORE>, context: Context): Promise<ExitCode> {
  const render = rendererOf(args, context);
  if (args.replace === args.drill) throw usageError('restore needs either --replace or --drill', CHOOSE_KIND);
  const source = parseSource(args.dir);
  if (!args.replace && args.discard?.length) throw usageError('--discard needs --replace', 'a drill discards nothing, so omit it');
  const { discard = [] } = args;
  const request = {
    source,
    options: archiveOptionsOf(args),
    target: { to: args.to, until: args.until, zone: context.timeZone },
    isDrill: args.drill,
    replace: args.replace ? { discard } : undefined,
  };
  const host = {
    ...workContextOf(context, render),
    config: await loadConfig(args.config, context.env),
    howToDiscard: addDiscardFlags,
    howToAbandon: HOW_TO_ABANDON,
  };
  if (args.dryRun) {
    host.print(planReport(await previewRestore(request, host), host.config));
    return EXIT.ok;
  }
  const restored = await restore(request, host);
  const { fence } = restored;
  const { json, text } = restoredReport(restored, { startsNode: false });
  render.document({ ...json, fenced: fence?.notFenced.length === 0, ...fence, paused: true, drill: args.drill }, () =>
    [text, ...(fence === undefined ? [DRILL_TEXT] : [fenceText(fence), PAUSED_TEXT])].join('\n'),
  );
  return EXIT.ok;
}

function planReport({ plan, fence, alreadyMarked, undone }: Awaited<ReturnType<typeof previewRestore>>, { node }: ServerConfig): Report {
  const fencing =
    fence === undefined
      ? ['This is a drill: it would mark nothing, and the new cluster would serve only clients whose URL has ?drill=true.']
      : [
          ...fence.marked.map((url) =>
            alreadyMarked.includes(url)
              ? `${url} already has the mark of this restore.`
              : `It would mark ${url} as replaced, which stops the nodes that write there.`,
          ),
          ...fence.notFenced.map((reason) => `WARNING: not fenced: ${reason}`),
        ];
  const marks = fence && { marks: fence.marked, notFenced: fence.notFenced };
  return {
    json: { dryRun: true, node: node.id, data: node.data, ...plan.json, undone, ...marks, paused: true, drill: fence === undefined },
    text: [
      plan.text,
      ...undone,
      `It would restore ${node.data} for node ${node.id}.`,
      ...fencing,
      'The new cluster would be paused until ledgerline resume.',
      fence?.notFenced.length
        ? 'The restore would succeed, but would not fence the old cluster. Nothing was changed.'
        : 'All checks have passed, and nothing was changed.',
    ].join('\n'),
  };
}

export function restoredReport({ config, plan }: Restored, { startsNode }: Pick<NextSteps, 'startsNode'>) {
  const steps = nextStepsText(config, { digest: historyDigest(plan.history), flags: toFlags(plan.to), startsNode });
  return { json: { node: config.node.id, data: config.node.data, ...plan.json }, text: `${plan.text}\n${steps}` };
}

export function fenceText(fence: Fence): string {
  if (fence.notFenced.length > 0) return 'The old cluster is not fenced. Stop and disable all of its nodes before you resume the new one.';
  return `The old cluster is fenced by a mark in ${fence.marked.join(' and ')}. Stop its nodes too, because they may be unable to read it.`;
}

interface NextSteps {
  readonly digest: string;
  /** They select the same history on the other nodes. */
  readonly flags: string;
  /** Whether the calling command starts the node, so that the operator need not. */
  readonly startsNode: boolean;
}

/** The end of the command's output. */
function nextStepsText({ file, node, cluster }: ServerConfig, { digest, flags, startsNode }: NextSteps): string {
  const others = (cluster.kind === 'form' ? cluster.initialMembers : []).flatMap(({ id }) => (id === node.id ? [] : id));
  const same = flags === '' ? '' : `, up to the same offsets: ${flags}`;
  const restoreOthers =
    others.length === 0
      ? ''
      : `Restore ${others.join(', ')}, too, each with its own configuration and from this same backup (${digest})${same}\n`;
  const serve = shellLine(['ledgerline', 'serve', '--config', file]);
  const start = startsNode ? '' : `Then start ${others.length === 0 ? 'it' : 'them all'}: ${serve}\n`;
  return (
    `${node.data} is restored for node ${node.id}.\n${restoreOthers}${start}` +
    (others.length === 0
      ? 'It forms a new cluster.'
      : 'They form a new cluster. If one of them was not restored from this backup, the cluster does not bootstrap, and their logs name that node.')
  );
}
