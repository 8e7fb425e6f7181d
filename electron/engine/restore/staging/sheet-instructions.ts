/**
 * Restore instructions for a share sheet, using standard tools only. The sheet may be used years later, so it does not
 * depend on a specific backup.
 */
import { posix } from 'node:path';
import type { BackupFormatId } from '../../../contract/check.ts';
import type { NewKeyKind } from '../../../contract/share-sheets.ts';
import { type BackupSource, type RecognisedBackup, locationOf } from '../../../contract/restore-test.ts';
import { detectKeyFormat } from '../../keys/key/recognise-format.ts';
import { KEY_FILE, type RestoreInstructions } from '../../keys/sheet/sheet-content.ts';
import { FORMAT_IDS, repositoryOf } from '../../detection/formats/registry.ts';
import { fetchCommands } from '../../backups/commands/fetch-commands.ts';
import { throughLayer } from '../../backups/commands/layer-commands.ts';
import { formatStockCommand, type PrintedInput } from '../../backups/commands/stock-command.ts';
import type { Level } from '../plan/opened-path.ts';
import { printOpening } from '../plan/plan.ts';
import { KnownAnswer } from '../../../contract/known-answer.ts';
import { resticRestore } from '../../backups/formats/restic/restic-commands.ts';
import { isRemoteLocation, parseRepositoryAddress } from '../../../contract/repository-address.ts';

type KeyKind = NewKeyKind | 'openpgp';

/** The first byte of a binary OpenPGP secret key. */
const SECRET_KEY_PACKETS = [0x94, 0x95, 0xc5];

export function kindOfKey(secret: Uint8Array): KeyKind {
  const format = detectKeyFormat(secret);
  if (format === 'age' || format === 'openpgp') return format;
  return SECRET_KEY_PACKETS.includes(secret[0] ?? 0) && secret.length > 128 ? 'openpgp' : 'passphrase';
}

const TARGET = 'restored';
const LATEST = 'NEWEST';

/** Debian package for each program that may not be installed. */
const PACKAGES: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    'age openssl restic duplicity pgbackrest barman rclone zstd bzip2 lz4 lzip unzip sqlite3 git'
      .split(' ')
      .map((name) => [name, name]),
  ),
  gpg: 'gnupg',
  borg: 'borgbackup',
  xz: 'xz-utils',
  lzma: 'xz-utils',
  funzip: 'unzip',
  '7zz': '7zip',
  aws: 'awscli',
  scp: 'openssh-client',
  pg_ctl: 'postgresql',
  mariabackup: 'mariadb-backup',
  mbstream: 'mariadb-backup',
};

/** Returns the programs of these shell lines that may not be installed. */
export const listStockPrograms = (lines: readonly string[]): string[] =>
  lines
    .filter((line) => !line.startsWith('#'))
    .flatMap((line) => [...line.matchAll(/(?:^|\| |&& )(\w+) /gu)].map(([, name = '']) => name))
    .filter((name) => Object.hasOwn(PACKAGES, name));

/** How each repository tool refers to its latest backup. */
const LATEST_BACKUP: Partial<Record<BackupFormatId, string>> = { restic: 'latest', duplicity: 'now' };

/**
 * @param backup null if no backup at the location can be recognised yet
 * @param kind type of the key
 */
export function describeStockRestore(
  source: BackupSource | null,
  backup: RecognisedBackup | null,
  kind: KeyKind,
): RestoreInstructions {
  const engine = backup?.engine ?? (source === null ? undefined : lockedRepositoryAt(source.at));
  const { advice, commands } =
    source !== null && engine !== undefined && repositoryOf(engine) !== null
      ? repositoryInstructions(backup?.source ?? source, engine)
      : backup !== null && (backup.engine !== null || backup.layers.length > 0)
        ? fileInstructions(backup, kind)
        : genericInstructions(source, kind);
  const isRemote = source !== null && isRemoteLocation(source.at);
  const helpers =
    source?.at.startsWith('rclone:') === true ? ['rclone'] : source?.at.startsWith('sftp:') === true ? ['scp'] : [];
  return {
    place: backup?.pattern ?? source?.at ?? null,
    packages: [...new Set([...listStockPrograms(commands), ...helpers].flatMap((name) => PACKAGES[name] ?? []))],
    advice: isRemote
      ? `You also need the credentials for that location, which are not on this sheet. ${advice}`
      : advice,
    commands,
  };
}

/** Detects a repository that is still locked by its marker files. */
function lockedRepositoryAt(at: string): BackupFormatId | undefined {
  return (
    parseRepositoryAddress(at)?.program ??
    FORMAT_IDS.find((engine) => (repositoryOf(engine)?.marksIn(at).length ?? 0) > 0)
  );
}

type Way = Pick<RestoreInstructions, 'advice' | 'commands'>;

function wayTo(at: string, given: BackupSource, level: Level, isPrivateKey = false): string[] {
  const key = isPrivateKey ? { key_file: KEY_FILE } : { passphrase_file: KEY_FILE };
  const source = { ...locationOf(given), at, ...key };
  return printOpening({ at, source, hasPassphrase: true, way: [level] }, TARGET);
}

function repositoryInstructions(source: BackupSource, engine: BackupFormatId): Way {
  const name = LATEST_BACKUP[engine] ?? LATEST;
  const commands = wayTo(source.at, source, {
    engine,
    name,
    isFolder: true,
    layers: [],
    cipher: undefined,
    evidence: {},
  });
  const title = repositoryOf(engine)?.title ?? 'repository';
  const restores = `This is a ${title}. These commands restore the latest backup to the folder “${TARGET}”`;
  if (engine === 'restic') {
    const list = commands.at(-1)?.replace(/ restore latest .*$/u, ' snapshots') ?? '';
    return {
      advice: `This is a ${title}. List its snapshots, then restore the latest to the folder “${TARGET}”:`,
      commands: [list, ...commands],
    };
  }
  const fetches = commands.findIndex((line) => line.startsWith('mkdir '));
  const list =
    engine === 'borg'
      ? [formatStockCommand({ run: ['borg', 'list', fetchCommands(source.at, true, source).file] })]
      : [];
  return {
    advice: `${restores}. ${name === LATEST ? `Replace ${LATEST} with its name. ` : ''}Use the key as the passphrase:`,
    commands: commands.toSpliced(Math.max(0, fetches), 0, ...list),
  };
}

function fileInstructions(
  { source, pattern, engine, layers, cipher, copies, needs }: RecognisedBackup,
  kind: KeyKind,
): Way {
  const [newest] = copies;
  const isSeries = pattern.includes('*');
  const at = isSeries ? `${pattern.slice(0, pattern.lastIndexOf('/', pattern.indexOf('*')))}/${LATEST}` : pattern;
  const example = newest?.at?.slice(at.length - LATEST.length) ?? newest?.name ?? '';
  const named = isSeries ? `Replace ${LATEST} with the name of the latest backup, such as ${example}. ` : '';
  if (engine !== null) {
    const name = posix.basename(pattern).replaceAll('*', 'backup');
    const isPrivateKey = kind === 'openpgp';
    const commands = wayTo(at, source, { engine, name, isFolder: false, layers, cipher, evidence: {} }, isPrivateKey);
    return { advice: `${named}Extract the backup to the folder “${TARGET}”:`, commands };
  }
  const fetched = fetchCommands(at, false, source);
  const answer = cipher ?? (layers[0] === 'age' && needs === 'key' ? AGE_IDENTITY : undefined);
  const { stages } = layers.reduce<PrintedInput>((input, layer) => throughLayer(input, layer, answer, KEY_FILE), {
    file: fetched.file,
    stages: [],
  });
  return {
    advice: `${named}Decrypt the backup to the file “${TARGET}”:`,
    commands: [...fetched.commands, { pipe: stages, stdout: TARGET }].map(formatStockCommand),
  };
}

const AGE_IDENTITY = KnownAnswer.parse({ kind: 'age', identity: 'identity' });

function genericInstructions(source: BackupSource | null, kind: KeyKind): Way {
  if (kind === 'age')
    return {
      advice: 'Replace FILE with the latest backup:',
      commands: [`age --decrypt -i ${KEY_FILE} FILE > ${TARGET}`],
    };
  const restic = resticRestore({
    at: source?.at ?? 'FOLDER',
    source: source ?? {},
    keyFile: KEY_FILE,
    copy: 'latest',
    folder: TARGET,
  });
  return {
    advice: 'Use the key with the tool that created the backups. For example, with restic or gpg:',
    commands: [
      formatStockCommand({ run: restic }),
      `gpg --batch --pinentry-mode=loopback --passphrase-file=${KEY_FILE} --decrypt FILE > ${TARGET}`,
    ],
  };
}
