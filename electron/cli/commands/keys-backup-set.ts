/** `keys backup-set` defines which backups a key must be able to decrypt. */
import { EngineError } from '../../contract/errors.ts';
import { isWholeKeyFormat } from '../../contract/recovery-keys.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import { describeBackupInSet } from '../../contract/tried-backups.ts';
import { findBackupsOfSet } from '../../engine/keys/register/backup-locations.ts';
import { defineBackupSet, removeBackupSet } from '../../engine/keys/register/backup-sets.ts';
import { parseKnownAnswer } from '../../engine/keys/register/known-answer-file.ts';
import { currentGeneration, currentVersion } from '../../engine/keys/register/register-state.ts';
import { requireKey } from '../../engine/keys/register/register.ts';
import { CliCommand } from '../cli-command.ts';
import { actorName } from '../keys-input.ts';
import { BY_OPTION } from '../option-values.ts';
import { sourceOf, type SourceOptions, withLocationOptions } from '../prove/open-backup.ts';
import type { Session } from '../session.ts';

interface SetOptions extends SourceOptions {
  key: string;
  set?: string;
  title?: string;
  backups?: string;
  canary?: string;
  samples?: string;
  oldest?: string;
  latest?: string;
  remove?: boolean;
  reason?: string;
  by?: string;
}

export function keysBackupSetCommand(): CliCommand {
  const command = new CliCommand('backup-set')
    .description('add or remove a backup that is encrypted with a key')
    .requiredOption('--key <id>', 'ID of the key, from "keys status"')
    .option('--backups <place>', 'file, pattern, folder, repository, or s3:// or sftp:// URL, as for "prove"')
    .option('--set <id>', 'backup ID; default: derived from the backup location')
    .option('--title <text>', 'display name of the backup');
  return withLocationOptions(command)
    .option('--canary <file>', 'YAML file that describes the encryption, if Blackstart does not detect it')
    .option('--samples <pattern>', 'alias for --backups')
    .option('--oldest <file>', 'oldest backup; default: the oldest in the backup location')
    .option('--latest <file>', 'latest backup; default: the latest in the backup location')
    .option('--remove', 'remove the backup but keep its history')
    .option('--reason <text>', 'with --remove: why it is removed, recorded in the audit log')
    .option(...BY_OPTION)
    .example('blackstart keys backup-set --key ampora-master --backups /mnt/nas/restic')
    .handle((session, options: SetOptions) => (options.remove === true ? remove : define)(session, options));
}

async function define(session: Session, options: SetOptions): Promise<ExitStatus> {
  const { terminal, writer, readText, path } = session;
  const { key, set: id, title, canary, backups, samples = backups, oldest, latest, by } = options;
  if (backups !== undefined && samples !== backups)
    throw new EngineError('usage', '--backups and --samples cannot be used together.', { hint: 'Remove --samples.' });
  const answer = canary === undefined ? undefined : parseKnownAnswer(readText(canary), path(canary));
  const at = (named = ''): string | null => (named === '' ? null : sourceOf(session, named, options).at);
  const { endpoint, region, credentials, ca, stanza } = sourceOf(session, '.', options);
  const place = {
    samples: at(samples),
    oldest: at(oldest),
    newest: at(latest),
    endpoint,
    region,
    credentials,
    ca,
    stanza,
  };
  const { host } = writer().escrow;
  const set = defineBackupSet(host, key, { id, title, answer, ...place }, actorName(by));
  const found = await findBackupsOfSet(host.backups, set, answer !== undefined);
  terminal.document({ key, set, found });
  terminal.line(`Registered backup ${set.title} for ${key}.`);
  for (const backup of found.backups)
    terminal.line(`  ${describeBackupInSet(backup, answer !== undefined, host.clock.now())}`);
  for (const obstacle of found.obstacles) terminal.line(`  ${terminal.paint('amber', '!')} ${obstacle}.`);
  const { scheme } = currentGeneration(currentVersion(requireKey(host.registerState(), key))).enrolled;
  const input = isWholeKeyFormat(scheme) ? '--secret-file FILE' : '--shares FOLDER';
  terminal.line(
    `To test the key against the oldest and latest backups, run: blackstart keys verify --key ${key} ${input} --backups`,
  );
  return EXIT.good;
}

function remove({ terminal, writer }: Session, { key, set, reason, by }: SetOptions): ExitStatus {
  if (set === undefined)
    throw new EngineError('usage', '--set is required with --remove.', {
      hint: 'To list the backups, run: blackstart keys status',
    });
  if (reason === undefined)
    throw new EngineError('usage', '--reason is required with --remove.', {
      hint: 'Add --reason TEXT. The reason is recorded in the audit log.',
    });
  removeBackupSet(writer().escrow.host, key, set, reason, actorName(by));
  terminal.document({ key, removed: set });
  terminal.line(`Removed backup ${set} from ${key}. Its history is kept.`);
  return EXIT.good;
}
