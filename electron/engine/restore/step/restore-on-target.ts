/**
 * Restores a step's folder with the target's own restic or Borg. Its files are then judged like streamed ones. After any
 * obstacle, the backup passes through the laptop, so only the laptop's own read can call it corrupt.
 */
import { createTemporaryFolder } from '../../base/tool/temporary-folder.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { DataReceiver } from '../../backups/core/data-receiver.ts';
import type { JointRead } from '../../backups/core/joint-read.ts';
import type { RepositorySource, TargetPolicy } from '../../backups/core/repository-source.ts';
import { type InspectedFolder, inspectFolders } from '../../backups/target-restore/inspect-folders.ts';
import { indexListing } from '../../backups/target-restore/listing-index.ts';
import { type BackupFolder, requireConsent, takeTurn } from '../../backups/target-restore/restore-folders.ts';
import { TargetCommands, TargetUnable, workNameOf } from '../../backups/target-restore/target-commands.ts';
import { TargetFiles } from '../../backups/target-restore/target-files.ts';
import type { RestoredOnTarget } from '../staging/file-delivery.ts';
import { arrangeRestored, listChangedIds } from './arrange-restored.ts';
import type { ContentRules } from './plan-content.ts';
import { createOmittedLister, selectOtherFolders, selectOwnFolder } from './select-folders.ts';
import type { TargetFolder } from './target-folder.ts';

export interface StepOnTarget {
  rules: ContentRules;
  policy: TargetPolicy;
  receiver: DataReceiver;
  folder: TargetFolder;
}

const ROUTES = { direct: ', directly from the store', relay: ", through this laptop's read-only relay" };

/** What the first step has found out for the others, by the id of the folder. A retry starts afresh. */
const inspections = new WeakMap<JointRead, Map<string, InspectedFolder | TargetUnable>>();
/** The folders of each run that a step has got. They must not be restored again while its attempt runs. */
const claims = new WeakMap<object, Map<string, TargetPolicy>>();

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
  const { rules, policy, receiver } = step;
  if ((rules.namespaces ?? []).length > 0) throw new TargetUnable('the ids of a rootless engine must be translated');
  const own = selectOwnFolder(source, rules);
  const inspected = await takeTurn(workNameOf(policy), () => claimFolder(source, own, step, context), context.signal);
  // Each name of the file would translate its ids again.
  if (listChangedIds(rules.request).some((id) => inspected.samples.tree.linkedIds.has(id))) {
    await (await openCommands(step)).remove([own.id]);
    throw new TargetUnable('the ids in the ACL of a hard link must be translated');
  }
  const listOmitted = createOmittedLister(source, own, rules.request.backup.holds ?? []);
  const files = new TargetFiles(inspected.samples, listOmitted, createTemporaryFolder(context.scratchDir));
  const finish = () => arrangeRestored(inspected, indexListing(source), rules, receiver);
  return { files, delivered: { paths: [own.path], finish }, describe: () => describeRestore(source, inspected, files) };
}

async function claimFolder(
  source: RepositorySource,
  own: BackupFolder,
  step: StepOnTarget,
  context: BackupContext,
): Promise<InspectedFolder> {
  const { policy, rules } = step;
  const { joint } = context;
  const known = (joint && inspections.get(joint)) ?? new Map<string, InspectedFolder | TargetUnable>();
  if (joint !== undefined) inspections.set(joint, known);
  const claimed = claims.get(policy.run) ?? new Map<string, TargetPolicy>();
  claims.set(policy.run, claimed);
  // Steps on several hosts can restore the same folder.
  const keyOf = (id: string): string => `${workNameOf(policy)} ${id}`;
  if (!known.has(keyOf(own.id))) {
    await requireConsent(source, policy);
    const others = selectOtherFolders(source, own, policy.listNeighbours(), rules.savedPaths);
    const open = others.filter(({ id }) => !known.has(keyOf(id)) && claimed.get(keyOf(id))?.isRunning() !== true);
    for (const [id, result] of await inspect(source, [own, ...open], step, context)) known.set(keyOf(id), result);
  }
  const result = known.get(keyOf(own.id));
  known.delete(keyOf(own.id));
  claimed.set(keyOf(own.id), policy);
  if (result === undefined) throw new Error("the step's own folder was not inspected");
  if (result instanceof TargetUnable) throw result;
  return result;
}

async function inspect(
  source: RepositorySource,
  [own, ...others]: readonly [BackupFolder, ...BackupFolder[]],
  step: StepOnTarget,
  context: BackupContext,
): Promise<Map<string, InspectedFolder | TargetUnable>> {
  const { policy, folder } = step;
  const commands = await openCommands(step);
  if (folder.hasLeftovers) throw new TargetUnable('an earlier attempt has already sent some of the files');
  try {
    return await inspectFolders({ source, policy, commands, own, others, isShared: others.length > 0 }, context);
  } catch (thrown) {
    // If a link has failed, the files are kept for the next attempt.
    if (!(thrown instanceof TargetUnable)) throw thrown;
    const ids = [own, ...others].map(({ id }) => id);
    await commands.remove(ids);
    // The program would fail for each of the other steps too.
    return new Map(ids.map((id) => [id, thrown]));
  }
}

/** The step's first actions refuse a folder that must be empty, and select the file system. */
async function openCommands({ policy, receiver, folder }: StepOnTarget): Promise<TargetCommands> {
  await folder.open();
  return new TargetCommands(receiver, folder.shell.staging, workNameOf(policy));
}

function describeRestore({ program }: RepositorySource, { outcome }: InspectedFolder, files: TargetFiles): string {
  const notes = [`The target restored the files with ${program}${ROUTES[outcome.route]}.`];
  const unchecked = files.listUnchecked();
  if (unchecked.length > 0)
    notes.push(`This laptop read only samples, so it did not check the file format of ${listSome(unchecked)}.`);
  return notes.join(' ');
}
