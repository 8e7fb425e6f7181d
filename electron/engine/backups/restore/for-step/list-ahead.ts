/** Lists the repository that a step will restore from. The listing is kept in memory, where the step then finds it. */
import type { DatedRestorePoint } from '../../../../contract/prove.ts';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import type { BackupContext } from '../../core/context.ts';
import { unknown } from '../../core/outcome.ts';
import type { RestoreOnTarget } from '../../core/repository-source.ts';
import { openForRestore } from '../../open/open-for-restore.ts';
import { buildSpec, type SpecRequest } from '../../recognise/build-spec.ts';
import { withStoredCredentials } from '../../sources/s3/stored-credentials.ts';
import { indexListing } from '../../target-restore/listing-index.ts';
import { NO_TARGET } from './discarding-target.ts';
import { stageForStep } from './stage-for-step.ts';
import { plainRestore, type StepRestore } from './step-restore.ts';

export async function listAhead(request: StageRequest, isFirstDown: boolean, given: BackupContext): Promise<void> {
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

  const listed = new AbortController();
  const signal = AbortSignal.any([given.signal, listed.signal]);
  const context = { ...given, signal, hidesData: true, passwordSecret: request.backup.cipher?.secret };
  const spec = await buildSpec(choice, choice.copy, context);
  if ('outcome' in spec) return;
  const restoreOnTarget: RestoreOnTarget = async (source) => {
    listed.abort();
    indexListing(source);
    throw signal.reason;
  };
  await withStoredCredentials(spec, context, (withKeys) =>
    openForRestore({ spec, context: withKeys, isPart: false, enclosure: undefined, restoreOnTarget }),
  );
}
