/**
 * Lets the database host restore a base backup beside its data directory, and replay the WAL. It reads the store directly
 * if it can, and otherwise gets the files through this laptop.
 */
import { hash } from 'node:crypto';
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import { iso } from '../../../../contract/wording.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { stopOf } from '../replay/start-commands.ts';
import { type BackupContext, requireSecret } from '../../../backups/core/context.ts';
import { FOLDERS } from '../base-backup/restore-data-files.ts';
import {
  inputOf,
  MATCHES_PACKAGE,
  type Printed,
  TargetUnable,
} from '../../../backups/target-restore/target-commands.ts';
import { type DatabaseHost, type HostCommands, withCommonPart } from './host-commands.ts';
import { type ListedBackup, locateChain, withRelayedFolders } from './open-relayed.ts';
import { relayFiles, sizeOfRelayed } from './relay-files.ts';
import { readReplayReport, REPLAY_WAL } from '../replay/replay-report.ts';

const FIND_PGBACKREST = scriptFile(new URL('./find-pgbackrest.sh', import.meta.url));
const MAKE_ROOM = scriptFile(new URL('./make-room.sh', import.meta.url));
const START = scriptFile(new URL('./start.sh', import.meta.url));
const RESTORE = scriptFile(new URL('./restore.sh', import.meta.url));
const RESTORE_PGBACKREST = scriptFile(new URL('./restore-pgbackrest.sh', import.meta.url));
const RESTORE_BASE_BACKUP = scriptFile(new URL('./restore-base-backup.sh', import.meta.url));
const DECOMPRESS = scriptFile(new URL('./decompress.sh', import.meta.url));

export interface DirectoryRestore extends ListedBackup {
  host: DatabaseHost;
  commands: HostCommands;
}

export interface Replay {
  route: 'direct' | 'relay';
  lastCommitAt: string | undefined;
  /** False if the replay of an older backup has ended before the archive does. */
  isComplete: boolean;
  /** The folder with the tablespaces, if the backup has any. */
  tablespaces: string | undefined;
}

export const TEST_THE_BACKUP = 'Test the backup, and select another restore point if it fails';

function stopSettingOf(facts: BackupFacts): string {
  const stop = stopOf(facts);
  return stop === null ? '' : `recovery_target_${stop.type}=${stop.value}`;
}

/** A retry uses the work of an earlier attempt only if it has the same id. */
const idOf = ({ spec, copy, facts }: ListedBackup): string =>
  hash('sha256', JSON.stringify([spec.at, copy.name, copy.made_at, facts.timeline, stopSettingOf(facts)]));

/**
 * @param isLatest Backup programs expire the WAL between older backups, so only the latest must reach the end.
 * @returns the reason and the fix if the target's result is not the restore point
 */
export function judgeReplay(printed: Printed, facts: BackupFacts, isLatest: boolean): Replay | string {
  const { target_time: target, wal_end: last } = facts;
  const route = printed('Route') === 'direct' ? 'direct' : 'relay';
  const newest = target === undefined ? (last ?? null) : null;
  const { hasStopped, lastCommitMs, endedEarlyAt } = readReplayReport(printed, newest);
  const lastCommitAt = lastCommitMs === null ? undefined : iso(lastCommitMs);
  if (target !== undefined && !hasStopped) return `the replay ended before the target time. ${TEST_THE_BACKUP}`;
  if (target !== undefined && (lastCommitMs ?? 0) > Date.parse(target))
    return 'the replay went past the target time. Select an earlier time';
  const isComplete = endedEarlyAt === null;
  if (!isComplete && isLatest) return `the replay ended before the last WAL segment, ${last}. ${TEST_THE_BACKUP}`;
  return { route, lastCommitAt, isComplete, tablespaces: printed('Tablespaces') };
}

function judge(printed: Printed, restore: DirectoryRestore): Replay | string {
  const { backup, copy, facts } = restore;
  if (printed('Point') !== idOf(restore))
    return printed('Failure') ?? 'the restore was stopped. Check that the target has enough memory';
  return judgeReplay(printed, facts, copy === backup.copies[0]);
}

/**
 * @param before What the target has printed about an earlier attempt.
 * @returns null, before any work, if the target has no access to the repository and may not get its passphrase
 * @throws TargetUnable
 */
export async function restoreDataDirectory(
  restore: DirectoryRestore,
  before: Printed,
  context: BackupContext,
): Promise<Replay | null> {
  const { spec, host, commands } = restore;
  const earlier = judge(before, restore);
  if (typeof earlier !== 'string') return earlier;
  const passphrase =
    spec.cipher && requireSecret(context, spec.cipher.secret, 'the repository cannot be decrypted').bytes();
  const mayRelay = async (): Promise<boolean> => passphrase === undefined || host.policy.mayReceive(passphrase);
  if (await readsStoreItself(restore)) {
    await makeRoom(restore, 0);
    const direct = await runRestore(restore, 'direct', undefined, context);
    if (typeof direct !== 'string') return direct;
    if (!(await mayRelay())) throw new TargetUnable(direct);
    context.progress(`relaying the store, because ${context.redactor.text(direct)}`);
  } else if (!(await mayRelay())) return null;
  await withRelayedFolders(restore, context, async (folders) => {
    await makeRoom(restore, sizeOfRelayed(folders));
    await relayFiles(folders, commands, { decompresses: (before('Decompresses') ?? '').split(' '), context });
  });
  const relayed = await runRestore(restore, 'relay', passphrase, context);
  if (typeof relayed === 'string') throw new TargetUnable(relayed);
  return relayed;
}

/** A rehearsal must not reach the real repository. After an attack, the target's configuration is not trusted. */
async function readsStoreItself({ spec, copy, facts, host, commands }: DirectoryRestore): Promise<boolean> {
  if (spec.engine !== 'pgbackrest') return false;
  const { isLive, isAttack } = host.policy;
  const printed = await commands.ask({
    title: 'Look for pgBackRest and its repository on the target',
    script: `${MATCHES_PACKAGE}\n${FIND_PGBACKREST}`,
    args: [facts.stanza ?? '', copy.name, String(isAttack), String(isLive && !isAttack)],
  });
  return printed('Direct') !== undefined;
}

/** pgBackRest keeps its relayed repository until the end. Other backups are unpacked in place. */
async function makeRoom({ spec, facts, commands }: DirectoryRestore, relayedBytes: number): Promise<void> {
  const needed = relayedBytes + (spec.engine === 'pgbackrest' ? (facts.size ?? 0) : 0);
  await commands.ask({ title: 'Create the work folder on the target', script: MAKE_ROOM, args: [String(needed)] });
}

function formatPartOf(restore: DirectoryRestore): { script: string; args: string[] } {
  const { spec, copy, facts } = restore;
  if (spec.engine === 'pgbackrest') return { script: RESTORE_PGBACKREST, args: [facts.stanza ?? '', copy.name] };
  const increments = locateChain(restore).length - 1;
  return { script: RESTORE_BASE_BACKUP, args: [String(increments), DECOMPRESS, FOLDERS.join(' ')] };
}

/** Returns the reason if it fails. */
async function runRestore(
  restore: DirectoryRestore,
  route: Replay['route'],
  passphrase: Uint8Array | undefined,
  { progress }: BackupContext,
): Promise<Replay | string> {
  const { facts, copy, commands } = restore;
  const format = formatPartOf(restore);
  const recovery = [idOf(restore), route, String(facts.timeline ?? ''), stopSettingOf(facts), REPLAY_WAL];
  const total = facts.size ?? copy.size;
  const command = {
    title: `Restore the base backup on the target${route === 'direct' ? ' from its store' : ''}, and replay the WAL`,
    script: START,
    args: [withCommonPart(`${format.script}\n${RESTORE}`), ...recovery, ...format.args],
    input: inputOf(Buffer.from(`${Buffer.from(passphrase ?? []).toString('base64')}\n`)),
  };
  const report = (done: number): void => progress('restoring on the target', Math.min(done, total), total, 'bytes');
  return judge(await commands.ask(command, report), restore);
}
