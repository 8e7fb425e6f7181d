/** Standard commands that start PostgreSQL on a restored data folder. */
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import type { StockCommand } from '../../../backups/commands/stock-command.ts';
import { NO_ARCHIVING } from './copy-data-folder.ts';
import { asPostgresTime } from './recovery-target.ts';

/** Returns where recovery must stop, or null for the end of the archive. */
export function stopOf({ target_time: time, target_lsn: lsn, stopped_before_drop: isBeforeDrop }: BackupFacts) {
  if (time === undefined) return null;
  if (lsn === undefined) return { type: 'time', value: asPostgresTime(time), why: [] };
  const comment =
    isBeforeDrop === true
      ? `Recovery to ${asPostgresTime(time)} would replay part of a later DROP DATABASE. This position has the data of that time.`
      : `PostgreSQL cannot stop at ${asPostgresTime(time)}, because no commit follows. This position has the same data.`;
  return { type: 'lsn', value: lsn, why: [{ comment }] };
}

/** Turns archiving off, and adds these lines to the settings. */
export const appendSettings = (dataFolder: string, lines: readonly string[] = []): StockCommand => ({
  pipe: [
    ['printf', String.raw`%s\n`, NO_ARCHIVING, ...lines],
    ['tee', '-a', `${dataFolder}/postgresql.auto.conf`],
  ],
});

export function configureRecovery(dataFolder: string, restoreCommand: string, evidence: BackupFacts): StockCommand[] {
  const stop = stopOf(evidence);
  const settings = {
    restore_command: restoreCommand,
    ...(stop === null ? {} : { [`recovery_target_${stop.type}`]: stop.value, recovery_target_action: 'promote' }),
    ...(evidence.timeline === undefined ? {} : { recovery_target_timeline: String(evidence.timeline) }),
  };
  const lines = Object.entries(settings).map(([name, value]) => `${name} = '${value.replace(/['\\]/gu, '$&$&')}'`);
  return [...(stop?.why ?? []), appendSettings(dataFolder, lines), { run: ['touch', `${dataFolder}/recovery.signal`] }];
}

export const startCommands = (dataFolder: string): StockCommand[] => [
  { comment: 'Start the server as the PostgreSQL user, who must own the folder. It replays the WAL and is ready when' },
  { comment: 'SELECT pg_is_in_recovery() returns f. It does not archive WAL until you set up a new archive.' },
  { run: ['pg_ctl', `--pgdata=${dataFolder}`, 'start'] },
];
