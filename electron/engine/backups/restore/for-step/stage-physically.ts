/**
 * Restores a physical PostgreSQL backup on the database host of a rebuild, so that the server keeps its system identifier
 * and its archive. The first step restores all databases, and each step verifies its own.
 */
import { hash } from 'node:crypto';
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import { PHYSICAL_FORM, type StageRequest } from '../../../../contract/stage-request.ts';
import { iso, toSentence } from '../../../../contract/wording.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { describeRecovery } from '../../contents/postgres-files/recovery-target.ts';
import { warnOfTimelines } from '../../contents/postgres-files/replay-archive.ts';
import type { BackupContext } from '../../core/context.ts';
import type { DataReceiver, StageFacts } from '../../core/data-receiver.ts';
import { isUnusable } from '../../core/fault.ts';
import type { CheckVerdict } from '../../core/outcome.ts';
import type { BackupSpec } from '../../core/spec.ts';
import { judgeNode } from '../../judge/judge-node.ts';
import { openForRestore } from '../../open/open-for-restore.ts';
import { type ExaminedDatabase, examineDatabase } from '../../target-postgres/examine-database.ts';
import { type DatabaseHost, HostCommands } from '../../target-postgres/host-commands.ts';
import type { ListedBackup } from '../../target-postgres/open-relayed.ts';
import { type Replay, restoreDataDirectory } from '../../target-postgres/restore-data-directory.ts';
import { takeTurn } from '../../target-restore/restore-folders.ts';
import { type Printed, TargetUnable } from '../../target-restore/target-commands.ts';
import type { PreparedInput } from '../prepared-input.ts';

const INSPECT = scriptFile(new URL('../../target-postgres/inspect.sh', import.meta.url));

const ENDS_EARLY = 'the replay ended at a WAL segment that is missing or corrupt, but the archive continues';

interface PhysicalStep extends Omit<ListedBackup, 'facts'> {
  order: StageRequest;
  host: DatabaseHost;
  receiver: DataReceiver;
}

export const isPhysical = ({ engine }: BackupSpec): boolean =>
  engine === 'pgbackrest' || engine === 'barman' || engine === 'postgres-files';

/** Returns a sentence with the reason if the backup must pass through this laptop, which alone may call it corrupt. */
export async function stagePhysically(
  step: PhysicalStep,
  context: BackupContext,
): Promise<PreparedInput | CheckVerdict | string> {
  const { host, receiver } = step;
  const commands = new HostCommands(receiver, host);
  const stage = async (): Promise<PreparedInput | CheckVerdict | string> => {
    const obstacle = host.obstacle ?? findObstacle(step);
    if (obstacle !== null) return obstacle;
    try {
      return await restoreAndVerify(step, commands, context);
    } catch (thrown) {
      if (!(thrown instanceof TargetUnable)) throw thrown;
      await commands.removeWork().catch((again: unknown) => {
        if (!(again instanceof TargetUnable)) throw again;
      });
      return thrown.message;
    }
  };
  const staged = await takeTurn(host.name, stage, context.signal);
  if (typeof staged !== 'string') return staged;
  const reason = context.redactor.text(staged);
  context.progress(`replaying the backup on this laptop, because the target cannot restore it: ${reason}`);
  return `The database was loaded as a dump, because the target could not restore the backup physically: ${toSentence(reason)}`;
}

function findObstacle({ order, spec }: PhysicalStep): string | null {
  const { only = '.', database = order.target } = order.backup;
  if (only !== '.' || database !== order.target) return 'the step selects a part of the backup';
  return spec.engine !== 'pgbackrest' && spec.cipher !== undefined ? 'the backup is encrypted' : null;
}

/** The archive can grow between two steps, so they are matched by what they ask for. */
const requestOf = ({ backup, copy, time, before }: StageRequest): string =>
  hash('sha256', JSON.stringify([backup.at, copy, time, before]));

async function restoreAndVerify(
  step: PhysicalStep,
  commands: HostCommands,
  context: BackupContext,
): Promise<PreparedInput | CheckVerdict> {
  const { order, host } = step;
  const before = await commands.ask({ title: 'Inspect the database server', script: INSPECT, args: [] });
  const server = { ...host, major: Number(before('Major')) };
  if (host.earlierFacts !== undefined) {
    if (before('Swapped') !== requestOf(order)) throw new TargetUnable('its server has another restore point');
    const notes = ['An earlier step has restored this database with the whole server.'];
    return withDatabase({ facts: host.earlierFacts, notes }, await examineDatabase(commands, server, order));
  }
  const listed = await listBackup(step.spec, context);
  if (isUnusable(listed) || listed.outcome === 'unknown') return listed;
  const facts = listed.evidence;
  requireRestorable(step, facts, before);
  const replay = await restoreDataDirectory({ ...step, facts, commands }, before, context);
  const database = await examineDatabase(commands, server, order);
  const kept = await commands.swap(requestOf(order));
  if (kept !== undefined) database.caveats.push(`The data directory of the previous restore point is kept in ${kept}.`);
  return withDatabase(describeRestore(step, facts, replay), database);
}

/** This level reads the catalogue and a few WAL segments, and selects the timeline and where recovery stops. */
async function listBackup(spec: BackupSpec, context: BackupContext): Promise<CheckVerdict> {
  const listing: BackupSpec = { ...spec, database: undefined, level: 'listed' };
  const node = await openForRestore({ spec: listing, context, isPart: false, enclosure: undefined });
  context.signal.throwIfAborted();
  return judgeNode(node, { isCheck: true });
}

function requireRestorable({ spec }: PhysicalStep, facts: BackupFacts, before: Printed): void {
  const { dumped_from: source = 'unknown', is_live_copy: isLiveCopy, wal_start: firstSegment } = facts;
  if (source !== `PostgreSQL ${before('Major') ?? ''}`)
    throw new TargetUnable(`its server has another major version than the backup (${source})`);
  if (facts.moved_to_timeline !== undefined) throw new TargetUnable("the backup does not reach production's timeline");
  if (isLiveCopy === true) throw new TargetUnable('the files were copied from a running server');
  if (spec.wal !== undefined && firstSegment === undefined)
    throw new TargetUnable('the WAL archive does not reach back to the backup');
  if (facts.target_time !== undefined && firstSegment === undefined) throw new TargetUnable('the backup has no WAL');
}

function describeRestore({ spec, copy }: PhysicalStep, listed: BackupFacts, replay: Replay): PreparedInput {
  const { route, lastCommitAt, isComplete } = replay;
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
  const { timeline = null, rival_timeline: rival } = listed;
  const warnings = [warnOfTimelines({ timeline, rival }).warning ?? [], isComplete ? [] : ENDS_EARLY].flat();
  const notes = [`The target has restored all databases physically, ${how}.`, ...recovery];
  return { facts, notes, caveats: warnings.map(toSentence) };
}

function withDatabase(input: PreparedInput, { amount, identifier, caveats }: ExaminedDatabase): PreparedInput {
  const all = [...(input.caveats ?? []), ...caveats];
  const notes = [...input.notes, `The server keeps its system identifier, ${identifier}.`, ...all];
  return { facts: { ...input.facts, amount }, notes, caveats: all };
}
