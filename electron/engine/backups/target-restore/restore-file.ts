/**
 * Lets the target's own restic or Borg restore a dump, together with those of the other database steps. This runs beside
 * the restore of the folders, because loading a dump takes the longest.
 */
import type { StageRequest } from '../../../contract/stage-request.ts';
import type { BackupContext } from '../core/context.ts';
import type { DataReceiver } from '../core/data-receiver.ts';
import type { ListedEntry, RepositorySource, TargetPolicy } from '../core/repository-source.ts';
import { NOT_LITERAL } from '../formats/plan-extraction.ts';
import { matchesPath } from '../names/selection.ts';
import { idOfPath, indexListing, type ListingIndex } from './listing-index.ts';
import { requireConsent, restoreFolders, takeTurn } from './restore-folders.ts';
import { TargetCommands, TargetUnable } from './target-commands.ts';
import type { BackupFolder } from './folder-restore.ts';

export interface FileOnTarget {
  /** A regular file in a private folder on the target's host. */
  path: string;
  /** Deletes the file, unless another open step may need it. */
  release(): Promise<void>;
}

export interface StepWithShell {
  policy: TargetPolicy;
  receiver: DataReceiver;
}

/** It is on a disk in a rehearsal too. */
const PARENT = '/var/tmp';

/** The steps of each run that no longer need their dump, although they may still be running. */
const releasedSteps = new WeakMap<object, Set<string>>();

/** @throws TargetUnable */
export async function restoreFileOnTarget(
  source: RepositorySource,
  path: string,
  { policy, receiver }: StepWithShell,
  context: BackupContext,
): Promise<FileOnTarget> {
  const index = indexListing(source);
  const file = index.listMatches(path).find(({ name }) => name === path);
  if (file === undefined || !isPlainFile(file)) throw new TargetUnable('the dump is not one file of the repository');
  await requireConsent(source, policy);

  const name = `${policy.name} dumps`;
  const workName = `${policy.workName}-dumps`;
  const commands = new TargetCommands(receiver, `${PARENT}/.blackstart_${workName}`, workName);
  const released = releasedSteps.get(policy.run) ?? new Set<string>();
  releasedSteps.set(policy.run, released);
  const keyOf = (prefix: string): string => `${name} ${prefix}`;
  released.delete(keyOf(policy.prefix));
  const listWaiting = (): StageRequest[] =>
    policy.listNeighbours().filter(({ into, prefix }) => into !== 'folder' && !released.has(keyOf(prefix)));
  const own = toPart(source, file);
  const restore = async (): Promise<string> => {
    const others = listDumps(index, listWaiting()).flatMap((one) => (one.name === path ? [] : toPart(source, one)));
    try {
      const { work, size } = await restoreFolders({ source, policy, commands, own, others, isShared: false }, context);
      if (size !== file.size) throw new TargetUnable("the dump does not match the backup's listing");
      return `${work}/ready/${own.id}`;
    } catch (thrown) {
      if (thrown instanceof TargetUnable) await commands.remove([own.id]);
      throw thrown;
    }
  };
  const release = async (): Promise<void> => {
    released.add(keyOf(policy.prefix));
    const waiting = listWaiting();
    if (waiting.length === 0) await commands.removeAll();
    else if (!waiting.some(({ backup }) => mayTake(backup.only, path))) await commands.remove([own.id]);
  };
  return {
    path: await takeTurn(name, restore, context.signal),
    release: () => takeTurn(name, release, context.signal),
  };
}

const isPlainFile = ({ name, type }: ListedEntry): boolean =>
  type === 'file' && name === name.trim() && !NOT_LITERAL.test(name);

const mayTake = (only: string | undefined, path: string): boolean =>
  only === undefined || only === '.' || matchesPath(only, path);

function toPart(source: RepositorySource, { name, size }: ListedEntry): BackupFolder {
  return { prefix: '', id: idOfPath(source, name), path: name, destination: '.', files: 1, bytes: size };
}

/** Lists the files that steps name unambiguously. */
function listDumps(index: ListingIndex, requests: readonly StageRequest[]): ListedEntry[] {
  const dumps = new Map<string, ListedEntry>();
  for (const { backup } of requests) {
    const [file, ...more] = backup.only === undefined ? [] : index.listMatches(backup.only);
    if (file !== undefined && more.length === 0 && isPlainFile(file)) dumps.set(file.name, file);
  }
  return [...dumps.values()];
}
