/**
 * Restores a physical PostgreSQL backup on the database host of a rebuild, so that the server keeps its system identifier
 * and its archive. The first step restores all databases, and each step verifies its own.
 */
import { type OpenedPoint, type Restored, RouteClosed } from './route.ts';
import { hash } from 'node:crypto';
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import { PHYSICAL_FORM, type StageRequest } from '../../../../contract/stage-request.ts';
import { iso, toSentence } from '../../../../contract/wording.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { toDisplayName } from '../../../backups/contents/count-tables.ts';
import { describeRecovery } from '../../../databases/postgres/replay/recovery-target.ts';
import { describeStrandedBackup, warnOfTimelines } from '../../../databases/postgres/replay/replay-archive.ts';
import type { BackupContext } from '../../../backups/core/context.ts';
import type { StageFacts } from '../../../backups/core/data-receiver.ts';
import { backupFailed, describeFault, FaultError, isUnusable } from '../../../backups/core/fault.ts';
import { type CheckVerdict, unknown } from '../../../backups/core/outcome.ts';
import type { BackupSpec } from '../../../backups/core/spec.ts';
import { WITHOUT_ARCHIVE } from '../../../databases/postgres/base-backup/read-with-wal.ts';
import { judgeNode } from '../../judge/judge-node.ts';
import { openForRestore } from '../../open/open-for-restore.ts';
import {
  findCaseOfBackup,
  HAS_OTHER_DATA,
  PASSPHRASE_WITHHELD,
} from '../../../databases/postgres/host-restore/dump-cases.ts';
import { type ExaminedDatabase, examineDatabase } from '../../../databases/postgres/host-restore/examine-database.ts';
import { type DatabaseHost, HostCommands } from '../../../databases/postgres/host-restore/host-commands.ts';
import type { ListedBackup } from '../../../databases/postgres/host-restore/open-relayed.ts';
import {
  type DirectoryRestore,
  type Replay,
  restoreDataDirectory,
} from '../../../databases/postgres/host-restore/restore-data-directory.ts';
import { takeTurn } from '../../../backups/target-restore/restore-folders.ts';
import { type Printed, TargetUnable } from '../../../backups/target-restore/target-commands.ts';
import type { PreparedInput } from '../../staging/prepared-input.ts';

const INSPECT = scriptFile(new URL('../../../databases/postgres/host-restore/inspect.sh', import.meta.url));

const ENDS_EARLY = 'the replay ended at a WAL segment that is missing or corrupt, but the archive continues';

interface PhysicalStep extends Omit<ListedBackup, 'facts'> {
  order: StageRequest;
  host: DatabaseHost;
}

/** Only the cases in `dump-cases.ts` close this route. No failure does, because a dump has a new system identifier. */
export async function asDataDirectory(point: OpenedPoint, context: BackupContext): Promise<Restored> {
  const { order, backup, copy, spec } = point;
  const { databaseHost: host, receiver } = point.restore;
  if (host === undefined) throw new Error('the step has no database host');
  const step = { order, backup, copy, spec, host };
  const commands = new HostCommands(receiver, host);
  try {
    return await takeTurn(host.name, () => restoreAndVerify(step, commands, context), context.signal);
  } catch (thrown) {
    if (thrown instanceof TargetUnable)
      return unknown(
        'target-unable',
        `The target could not restore ${copy.name}: ${thrown.message}. Then retry the step.`,
      );
    if (thrown instanceof FaultError) return backupFailed(thrown.fault, describeFault(copy.name, thrown.detail), {});
    throw thrown;
  }
}

/** The archive can grow between two steps, so they are matched by what they ask for. */
const requestOf = ({ backup, copy, time, before }: StageRequest): string =>
  hash('sha256', JSON.stringify([backup.at, copy, time, before]));

async function restoreAndVerify(step: PhysicalStep, commands: HostCommands, context: BackupContext): Promise<Restored> {
  const { order, backup, copy, spec, host } = step;
  const before = await commands.ask({ title: 'Inspect the database server', script: INSPECT, args: [] });
  if (before('Occupied') !== undefined) throw new RouteClosed(HAS_OTHER_DATA);
  if (host.earlierFacts !== undefined) {
    if (before('Swapped') !== requestOf(order))
      throw new RouteClosed('the server already has the data of another restore point');
    const notes = ['An earlier step has restored this database with the whole server.'];
    return withDatabase({ facts: host.earlierFacts, notes }, await examineDatabase(commands, order, false));
  }
  const listed = await listBackup(spec, context);
  if (isUnusable(listed) || listed.outcome === 'unknown') return listed;
  const facts = listed.evidence;
  const dumpCase = findCaseOfBackup(facts, Number(before('Major')));
  if (dumpCase !== null) throw new RouteClosed(dumpCase);
  // As in a restore test, only an older backup of a repository may lead to a timeline that production has left.
  const mustReachEnd = copy === backup.copies[0] || spec.engine === 'postgres-files';
  if (facts.moved_to_timeline !== undefined && mustReachEnd)
    throw new FaultError(describeStrandedBackup(facts.moved_to_timeline));
  const replay = await restoreOrCleanUp({ ...step, facts, commands }, before, context);
  if (replay === null) throw new RouteClosed(PASSPHRASE_WITHHELD);
  // If this fails, the restored files stay, so that a retry need not restore them again.
  const database = await examineDatabase(commands, order, facts.target_time !== undefined);
  const kept = await commands.swap(requestOf(order));
  if (kept !== undefined) database.caveats.push(`The data directory of the previous restore point is kept in ${kept}.`);
  const loss = listed.outcome === 'fail' ? listed.summary : undefined;
  return { ...withDatabase(describeRestore(step, facts, replay), database), loss };
}

async function restoreOrCleanUp(
  restore: DirectoryRestore,
  before: Printed,
  context: BackupContext,
): Promise<Replay | null> {
  try {
    return await restoreDataDirectory(restore, before, context);
  } catch (thrown) {
    if (thrown instanceof TargetUnable || thrown instanceof FaultError) await restore.commands.removeWork();
    throw thrown;
  }
}

/** This level reads the catalogue and a few WAL segments, and selects the timeline and where recovery stops. */
async function listBackup(spec: BackupSpec, context: BackupContext): Promise<CheckVerdict> {
  const listing: BackupSpec = { ...spec, database: undefined, level: 'listed' };
  const node = await openForRestore({ spec: listing, context, isPart: false, enclosure: undefined });
  context.signal.throwIfAborted();
  return judgeNode(node, { isCheck: true });
}

function describeRestore({ spec, copy }: PhysicalStep, listed: BackupFacts, replay: Replay): PreparedInput {
  const { route, lastCommitAt, isComplete, tablespaces } = replay;
  const madeAt = listed.made_at ?? copy.made_at;
  const hasArchive = listed.wal_end !== undefined;
  const reached = listed.target_time ?? iso(Math.max(Date.parse(madeAt), Date.parse(lastCommitAt ?? madeAt)));
  const facts: StageFacts = {
    form: PHYSICAL_FORM,
    copy: copy.name,
    source: spec.at,
    made_at: madeAt,
    bytes: String(listed.size ?? copy.size),
    newest_at: reached,
    newest_of: hasArchive ? 'wal' : 'copy',
  };
  const how = route === 'direct' ? 'directly from the store' : "through this laptop's relay";
  const commit = lastCommitAt === undefined ? {} : { last_commit_at: lastCommitAt };
  const recovery = hasArchive ? describeRecovery({ ...listed, ...commit, recovered_to: reached }) : [];
  const { timeline = null, rival_timeline: rival, moved_to_timeline: movedTo } = listed;
  const warnings = [
    warnOfTimelines({ timeline, rival, movedTo }).warning ?? [],
    isComplete ? [] : ENDS_EARLY,
    spec.engine === 'postgres-files' && spec.wal !== undefined && !hasArchive ? WITHOUT_ARCHIVE : [],
  ].flat();
  const moved = tablespaces === undefined ? [] : [`The tablespaces are in ${toDisplayName(tablespaces)}.`];
  const notes = [`The target has restored all databases physically, ${how}.`, ...recovery, ...moved];
  return { facts, notes, caveats: warnings.map(toSentence) };
}

function withDatabase(input: PreparedInput, { amount, identifier, caveats }: ExaminedDatabase): PreparedInput {
  const all = [...(input.caveats ?? []), ...caveats];
  const notes = [...input.notes, `The server keeps its system identifier, ${identifier}.`, ...all];
  return { facts: { ...input.facts, amount }, notes, caveats: all };
}
