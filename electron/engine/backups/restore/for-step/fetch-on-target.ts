/**
 * Lets the target fetch the files of a `restore` step, if the operator allows it. They are then judged like streamed
 * files. After any obstacle, the backup passes through the laptop, so only the laptop's own read can call it corrupt.
 */
import type { DatedRestorePoint } from '../../../../contract/prove.ts';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import { qualifyForFetch } from '../../../../contract/target-fetch.ts';
import { createTemporaryFolder } from '../../../base/tool/temporary-folder.ts';
import { toDisplayName } from '../../contents/count-tables.ts';
import { queryFolder } from '../../contents/folder-query.ts';
import { listSome } from '../../contents/list-some.ts';
import type { BackupContext } from '../../core/context.ts';
import type { DataReceiver } from '../../core/data-receiver.ts';
import { levelVerified } from '../../core/ladder.ts';
import type { ReadTask } from '../../core/reading.ts';
import type { BackupSpec } from '../../core/spec.ts';
import { kindOfEnding } from '../../names/endings.ts';
import type { Level } from '../../plan/opened-path.ts';
import { fetchArchive } from '../../target-fetch/fetch-archive.ts';
import { fetchSnapshot } from '../../target-fetch/fetch-snapshot.ts';
import type { FetchedBackup } from '../../target-fetch/fetch-task.ts';
import { FetchedFiles } from '../../target-fetch/fetched-files.ts';
import { CannotFetch, WorkFolder } from '../../target-fetch/work-folder.ts';
import { stageBackup, type Staging } from '../stage-backup.ts';
import type { BackupRestoreRequest } from '../staged.ts';
import { arrangeFetched } from './arrange-fetched.ts';
import { TargetFolder } from './target-folder.ts';
import { TargetShell } from './target-shell.ts';

interface StepRestore {
  order: StageRequest;
  copy: DatedRestorePoint;
  spec: BackupSpec;
  level: Level;
  asked: BackupRestoreRequest;
  /** Identifies the restore point. */
  source: string;
}

export async function stageOnTarget(restore: StepRestore, context: BackupContext): Promise<Staging> {
  const { spec, level, asked, source } = restore;
  const receiver = context.receiver && withReusedOpening(context.receiver);
  const stream = (obstacle: string): Promise<Staging> => {
    const reason = context.redactor.text(obstacle);
    context.progress(`reading the backup through this laptop, because the target cannot fetch it: ${reason}`);
    return stageBackup(spec, level, asked, { ...context, ...(receiver && { receiver }) });
  };
  const obstacle = findObstacle(restore);
  if (obstacle !== null || receiver?.run === undefined) return stream(obstacle ?? 'it has no shell');
  const folder = new TargetFolder(receiver, `${source}\n`, context.clock.now());
  await folder.open();
  const work = new WorkFolder(receiver.run.bind(receiver), folder.shell.folder);
  try {
    return await fetchAndJudge(restore, work, new TargetShell(receiver, work.staging, WorkFolder.TREE), context);
  } catch (thrown) {
    context.signal.throwIfAborted();
    // If a link has failed, the download is kept for the next attempt.
    if (!(thrown instanceof CannotFetch)) throw thrown;
    await work.remove();
    return stream(thrown.message);
  }
}

function findObstacle({ order, spec, level, asked }: StepRestore): string | null {
  const qualified = qualifyForFetch({ ...spec, layers: level.layers }, order.into);
  if ('obstacle' in qualified) return qualified.obstacle;
  if (spec.engine === 'tar' && spec.cipher !== undefined) return 'the archive is only decrypted on this laptop';
  if ((spec.sums ?? spec.sha256) !== undefined) return 'its recorded checksum is only verified on this laptop';
  const parents = asked.only?.split('/').slice(0, -1) ?? [];
  return parents.some((name) => kindOfEnding(name) === 'archive') ? 'the files are in a nested archive' : null;
}

/** A second opening would remove the files that an earlier attempt has sent through the laptop. */
function withReusedOpening(receiver: DataReceiver): DataReceiver {
  let first: { facts: string; captured: ReturnType<DataReceiver['open']> } | undefined;
  let count = 0;
  return {
    ...receiver,
    open(facts) {
      count += 1;
      first ??= { facts: JSON.stringify(facts), captured: receiver.open(facts) };
      return count <= 2 && first.facts === JSON.stringify(facts) ? first.captured : receiver.open(facts);
    },
  };
}

async function fetchAndJudge(
  { order, copy, spec, level, asked }: StepRestore,
  work: WorkFolder,
  shell: TargetShell,
  context: BackupContext,
): Promise<Staging> {
  const { only } = asked;
  const task = { spec, copy, layers: level.layers, only, work, context };
  const fetched = await (spec.engine === 'restic' ? fetchSnapshot(task) : fetchArchive(task));
  const files = new FetchedFiles(fetched, work, createTemporaryFolder(context.scratchDir));
  await files.inspect(context);
  const delivered = await arrangeFetched(fetched, { request: order, only, work, shell }, context);
  const read = (reader: ReadTask): Promise<null> => presentFetched(reader, fetched, files);
  return stageBackup(spec, level, { ...asked, fetched: { read, delivered } }, context);
}

/** Takes the place of the format's reader. */
async function presentFetched(task: ReadTask, fetched: FetchedBackup, files: FetchedFiles): Promise<null> {
  const { reading } = task;
  const { intact } = fetched;
  const onTarget = levelVerified('the target', 'fetched and extracted on the target');
  reading.label = fetched.label;
  reading.timing = fetched.timing;
  reading.note(fetched.facts);
  reading.set('seen', onTarget);
  reading.set('listed', onTarget);
  reading.set('intact', intact);
  reading.set('restored', onTarget);
  await task.use({ input: null, restored: { query: (question) => queryFolder(files, question), files } });
  const notes = [`The target fetched the backup itself: ${intact.detail}.`];
  const unchecked = [...files.unchecked].map(toDisplayName);
  if (unchecked.length > 0)
    notes.push(`This laptop read only samples, so it did not check the file format of ${listSome(unchecked)}.`);
  reading.note({ note: notes.join(' ') });
  return null;
}
