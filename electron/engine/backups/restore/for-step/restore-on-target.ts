/**
 * Restores a step's folder with the target's own restic or Borg. Its files are then judged like streamed ones. After any
 * obstacle, the backup passes through the laptop, so only the laptop's own read can call it corrupt.
 */
import { hash } from 'node:crypto';
import { createTurns } from '../../../base/platform/turns.ts';
import { createTemporaryFolder } from '../../../base/tool/temporary-folder.ts';
import { toDisplayName } from '../../contents/count-tables.ts';
import { listSome } from '../../contents/list-some.ts';
import type { BackupContext } from '../../core/context.ts';
import type { DataReceiver } from '../../core/data-receiver.ts';
import type { JointRead } from '../../core/joint-read.ts';
import type { RepositorySource, TargetPolicy } from '../../core/repository-source.ts';
import { type FolderRestore, restoreFolders, type RestoreOutcome } from '../../target-restore/restore-folders.ts';
import { TargetCommands, TargetUnable } from '../../target-restore/target-commands.ts';
import { TargetFiles } from '../../target-restore/target-files.ts';
import { takeFolder } from '../../target-restore/target-tree.ts';
import type { RestoredOnTarget } from '../file-delivery.ts';
import { arrangeRestored } from './arrange-restored.ts';
import type { ContentRules } from './plan-content.ts';
import { selectFolders } from './select-folders.ts';
import type { TargetFolder } from './target-folder.ts';
import { TargetShell } from './target-shell.ts';

export interface StepOnTarget {
  rules: ContentRules;
  policy: TargetPolicy;
  receiver: DataReceiver;
  folder: TargetFolder;
}

const ROUTES = { direct: ', directly from the store', relay: ", through this laptop's read-only relay" };

/** The first step restores the folders of all, and the others find theirs ready. */
const takeTurn = createTurns();
/** Why the program has failed for these steps. It would fail for each of the others too. */
const failures = new WeakMap<JointRead, string>();

/** Returns null if the backup must be streamed. */
export async function restoreOnTarget(
  source: RepositorySource,
  step: StepOnTarget,
  context: BackupContext,
): Promise<RestoredOnTarget | null> {
  try {
    return await restoreAndVerify(source, step, context);
  } catch (thrown) {
    context.signal.throwIfAborted();
    if (!(thrown instanceof TargetUnable)) throw thrown;
    const reason = context.redactor.text(thrown.message);
    context.progress(`reading the backup through this laptop, because the target cannot restore it: ${reason}`);
    return null;
  }
}

async function restoreAndVerify(
  source: RepositorySource,
  step: StepOnTarget,
  context: BackupContext,
): Promise<RestoredOnTarget> {
  const { rules, policy, receiver, folder } = step;
  if (receiver.run === undefined) throw new TargetUnable('it has no shell');
  if ((rules.namespaces ?? []).length > 0) throw new TargetUnable('the ids of a rootless engine must be translated');
  const { own, others } = selectFolders(source.entries, rules, policy.listNeighbours());
  if (!(await mayOpen(source, policy)))
    throw new TargetUnable('it may not open the repository. To allow that, use --fetch-on-target');

  await folder.open();
  if (folder.hasLeftovers) throw new TargetUnable('an earlier attempt has already sent some of the files');
  const { staging } = folder.shell;
  const commands = new TargetCommands(receiver.run.bind(receiver), staging, hash('sha256', policy.name).slice(0, 12));
  try {
    const restore = { source, policy, commands, own, others };
    const { outcome, tree } = await takeTurn(policy.name, () => restoreAndTake(restore, context), context.signal);
    const files = tree.entries.filter(({ type }) => type === 'file');
    if (files.length !== own.files) throw new TargetUnable("its files do not match the backup's listing");

    const restored = new TargetFiles(tree.entries, own.omitted(), commands, createTemporaryFolder(context.scratchDir));
    await restored.inspect(context);
    const shell = new TargetShell(receiver, staging, TargetCommands.TREE);
    const delivered = await arrangeRestored({ tree, own, outcome, rules }, commands, shell);
    return { files: restored, delivered, describe: () => describeRestore(source, outcome, restored) };
  } catch (thrown) {
    // If a link has failed, the files are kept for the next attempt.
    if (thrown instanceof TargetUnable) await commands.removeWork();
    throw thrown;
  }
}

async function mayOpen({ password, key }: RepositorySource, policy: TargetPolicy): Promise<boolean> {
  if (!policy.mayRead) return false;
  // A key that has a passphrase is of no use without it.
  const secret = password ?? key;
  return secret === null || policy.mayReceive(secret);
}

async function restoreAndTake(restore: FolderRestore, context: BackupContext) {
  const { joint } = context;
  const earlier = joint && failures.get(joint);
  if (earlier !== undefined) throw new TargetUnable(earlier);
  const outcome = await restoreFolders(restore, context).catch((thrown: unknown) => {
    if (thrown instanceof TargetUnable && joint !== undefined) failures.set(joint, thrown.message);
    throw thrown;
  });
  return { outcome, tree: await takeFolder(restore.commands, restore.own) };
}

function describeRestore({ program }: RepositorySource, { route }: RestoreOutcome, files: TargetFiles): string {
  const notes = [`The target restored the files with ${program}${route === null ? '' : ROUTES[route]}.`];
  const unchecked = [...files.unchecked].map(toDisplayName);
  if (unchecked.length > 0)
    notes.push(`This laptop read only samples, so it did not check the file format of ${listSome(unchecked)}.`);
  return notes.join(' ');
}
