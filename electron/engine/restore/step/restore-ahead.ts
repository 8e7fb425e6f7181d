/**
 * Lists a repository before its restore steps, and lets the target start on their folders. The steps find the listing in
 * memory and the files in the work folder. They judge both, so nothing here says anything about the backup.
 */
import type { DatedRestorePoint } from '../../../contract/restore-test.ts';
import type { StageRequest } from '../../../contract/stage-request.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { DataReceiver } from '../../backups/core/data-receiver.ts';
import { unknown } from '../../backups/core/outcome.ts';
import type { RepositorySource, FetchListed, TargetPolicy } from '../../backups/core/repository-source.ts';
import { openForRestore } from '../open/open-for-restore.ts';
import { savedPathsOf } from '../open/origin-of.ts';
import { buildSpec, type SpecRequest } from '../../detection/recognise/build-spec.ts';
import { withStoredCredentials } from '../../backups/sources/s3/stored-credentials.ts';
import { indexListing } from '../../backups/target-restore/listing-index.ts';
import { type ListSshFiles, requireConsent, startFolders } from '../../backups/target-restore/restore-folders.ts';
import { TargetCommands } from '../../backups/target-restore/target-commands.ts';
import { NO_TARGET } from './discarding-target.ts';
import { selectOtherFolders } from './select-folders.ts';
import { stageForStep } from './stage-for-step.ts';
import { plainRestore, type StepRestore } from './step-restore.ts';

export interface EarlyTarget {
  policy: TargetPolicy;
  receiver: DataReceiver;
  listSshFiles: ListSshFiles;
}

interface RestoreAhead {
  request: StageRequest;
  isFirstDown: boolean;
  /** Resolves when the target may start, or with null if the repository is only listed. */
  target: Promise<EarlyTarget | null>;
}

export async function restoreAhead(ahead: RestoreAhead, given: BackupContext): Promise<void> {
  const { request, isFirstDown } = ahead;
  const selected: (SpecRequest & { copy: DatedRestorePoint })[] = [];
  const selecting: StepRestore = {
    ...plainRestore(NO_TARGET),
    isFirstDown,
    onSelected: (backup, copy) => void selected.push({ backup, copy }),
    refuseCopy: () => unknown('refused', 'It is only selected.'),
  };
  await stageForStep(request, selecting, given);
  const [choice] = selected;
  if (choice?.backup.engine !== 'restic' && choice?.backup.engine !== 'borg') return;

  const done = new AbortController();
  const signal = AbortSignal.any([given.signal, done.signal]);
  const context = { ...given, signal, hidesData: true, passwordSecret: request.backup.cipher?.secret };
  const spec = await buildSpec(choice, choice.copy, context);
  if ('outcome' in spec) return;
  const fetchListed: FetchListed = async (source, facts) => {
    try {
      indexListing(source);
      const target = await ahead.target;
      if (target !== null) await start(source, savedPathsOf(facts), { ...target, request }, context);
    } finally {
      // Any other end would make this laptop read the backup.
      done.abort();
    }
    throw signal.reason;
  };
  await withStoredCredentials(spec, context, (withKeys) =>
    openForRestore({ spec, context: withKeys, isPart: false, enclosure: undefined, fetchListed }),
  );
}

/** One run serves one file system, so it takes that of the largest folder. */
async function start(
  source: RepositorySource,
  savedPaths: readonly string[],
  { policy, receiver, listSshFiles, request }: EarlyTarget & Pick<RestoreAhead, 'request'>,
  context: BackupContext,
): Promise<void> {
  const folders = selectOtherFolders(source, null, [request, ...policy.listNeighbours()], savedPaths)
    // The root of a backup must first be checked for other data, and a volume does not exist yet.
    .filter(({ path, destination }) => path !== '' && destination.startsWith('/'))
    .toSorted((a, b) => b.bytes - a.bytes);
  const [own, ...others] = folders;
  if (own === undefined) return;
  // Only the shared work folder is of use. This path has no parent, so no other can be created beside it.
  const commands = new TargetCommands(receiver, `${own.destination}/.blackstart-ahead/none`, policy.workName);
  await requireConsent(source, policy);
  await startFolders({ source, policy, commands, own, others, isShared: true }, listSshFiles, context);
}
