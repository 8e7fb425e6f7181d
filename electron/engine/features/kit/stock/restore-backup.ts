/** The stock commands that restore a backup, from its store and from the kit's drive. */
import { posix } from 'node:path';
import { factsOf } from '../../../../contract/backup-facts.ts';
import { isVerified } from '../../../../contract/nightly.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import { isRemoteLocation } from '../../../../contract/repository-address.ts';
import { locationOf, type RestoreTest } from '../../../../contract/restore-test.ts';
import { formatStockCommand } from '../../../backups/commands/stock-command.ts';
import { hasBackupName } from '../../../backups/names/extensions.ts';
import { SEALED_SUFFIX } from '../../../backups/sources/kit/copy-index.ts';
import { passphraseSecretOf } from '../../../base/secrets/key-passphrase.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import { FORMATS } from '../../../detection/formats/registry.ts';
import { recogniseNamed } from '../../../detection/recognise/recognise-named.ts';
import { detectKeyFormat } from '../../../keys/key/recognise-format.ts';
import { kindOfKey } from '../../../restore/staging/sheet-instructions.ts';
import { plan } from '../../../restore/plan/plan.ts';
import { findSecretFile, findStorageFile, type KitContents } from '../../../runbooks/kit/kit-contents.ts';
import { KIT_PATHS } from '../../../runbooks/kit/kit-layout.ts';
import { backupsOf, coversBackup } from '../../nightly/own-backups.ts';
import type { PlannedCopy } from '../backups/plan-copy.ts';
import { withSourceContext } from '../backups/source-store.ts';
import type { SystemBackup } from '../backups/system-backups.ts';
import { logIn, withoutRestAddress } from './log-in.ts';
import { decrypt, enterNewFolder, KEYS, KIT, type StockStep, WORK } from './work-folders.ts';

/** One restore point, and what is known about its format. */
type KnownPoint = Pick<RestoreTest, 'backup' | 'copy' | 'evidence'>;

export interface PackedFacts {
  contents: Pick<KitContents, 'systems' | 'secrets' | 'storage'>;
  /** The plaintext of each secret, keyed by its path in the kit. */
  plaintexts: ReadonlyMap<string, Uint8Array>;
}

/** Packing must work offline, so a remote store is only known from its restore tests. */
export async function findKnownPoint(
  folder: DataFolder,
  tests: readonly RestoreTest[],
  { runbook, check, sources: [source] }: SystemBackup,
  signal: AbortSignal,
): Promise<KnownPoint | undefined> {
  const own = backupsOf(folder, runbook).find((one) => one.check.id === check);
  const isOwn = ({ backup, copy, outcome, choice }: RestoreTest): boolean =>
    own !== undefined && isVerified(outcome) && choice.by === 'newest' && coversBackup(own, backup, copy);
  const tested = tests.findLast(isOwn);
  if (tested !== undefined || source === undefined || isRemoteLocation(source.at)) return tested;
  const backup = await withSourceContext(folder, { runbook, source }, signal, (context) =>
    recogniseNamed(source, context),
  ).catch(() => signal.throwIfAborted());
  if (backup === undefined || 'outcome' in backup) return undefined;
  const [copy] = backup.copies;
  return copy && { backup, copy, evidence: {} };
}

interface BackupKey {
  commands: string[];
  /** The fields of a backup's source that name the file. */
  source: { passphrase_file?: string; key_file?: string };
}

/** Borg would otherwise ask before it opens a copy of a repository. */
const unlockBorg = (passphraseFile: string, keyFile = ''): string[] => [
  `export BORG_PASSPHRASE="$(cat ${passphraseFile})" BORG_KEY_FILE=${keyFile}`,
  'export BORG_RELOCATED_REPO_ACCESS_IS_OK=yes BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK=yes',
];

function provideKey({ runbook, sources }: SystemBackup, engine: string, facts: PackedFacts): BackupKey {
  const name = sources[0]?.cipher?.secret;
  if (name === undefined) return { commands: engine === 'borg' ? unlockBorg('/dev/null') : [], source: {} };
  const fileOf = (secret: string): string | null => findSecretFile(facts.contents, runbook.front, secret);
  const write = (secret: string, to: string): string => {
    const file = fileOf(secret);
    return file === null ? `# The kit lacks the secret ${secret}. Write it to ${to}.` : `${decrypt(file)} > ${to}`;
  };
  const key = `${KEYS}/backup.key`;
  const hasPassphrase = runbook.front.secrets?.[passphraseSecretOf(name)] !== undefined;
  const passphrase = hasPassphrase ? `${KEYS}/backup.passphrase` : '/dev/null';
  const commands = [write(name, key), ...(hasPassphrase ? [write(passphraseSecretOf(name), passphrase)] : [])];
  const plaintext = facts.plaintexts.get(fileOf(name) ?? '') ?? Buffer.alloc(0);
  if (engine === 'duplicity') commands.push(`export PASSPHRASE="$(cat ${key})"`);
  if (engine === 'borg')
    commands.push(...(detectKeyFormat(plaintext) === 'borg' ? unlockBorg(passphrase, key) : unlockBorg(key)));
  return { commands, source: kindOfKey(plaintext) === 'openpgp' ? { key_file: key } : { passphrase_file: key } };
}

/** Loading a dump needs a database server, so those commands are only shown. */
function restorePoint(named: SystemBackup, { backup, copy, evidence }: KnownPoint, facts: PackedFacts): string[] {
  const { engine, layers, cipher, pattern } = backup;
  if (engine === null) return ['# Its format is unknown, because its key was not available.'];
  const at = copy.at ?? pattern;
  const key = provideKey(named, engine, facts);
  const format = FORMATS[engine];
  const isFolder = 'repository' in format || engine === 'folder' || !(layers.length > 0 || hasBackupName(copy.name));
  const known = { ...factsOf(evidence), no_password: key.commands.length === 0 };
  const level = { engine, name: copy.name, isFolder, layers, cipher, evidence: known };
  const source = { ...locationOf(backup.source), at, ...key.source };
  const path = { at, source, hasPassphrase: false, way: [level], taken: null };
  const { open, next = [] } = plan(path, { kind: 'folder', at: 'restored' });
  const load = next.map(formatStockCommand).map((line) => `# To load it: ${line.replace(/^# /u, '')}`);
  return [...key.commands, ...open.map(withoutRestAddress).map(formatStockCommand), ...load];
}

export function restoreFromStore(named: SystemBackup, point: KnownPoint | undefined, facts: PackedFacts): StockStep {
  const { system, backup, sources } = named;
  const at = sources[0]?.at ?? '';
  const subject = `the backup ${backup} of ${system} from ${at}`;
  const commands = [enterNewFolder(`${WORK}/${system}/${backup}`), ...logIn(at, findStorageFile(facts.contents, at))];
  if (point === undefined)
    return {
      text: `Restore ${subject} with the program that wrote it. It had no restore test, so its format is unknown. Its key is in ${KIT_PATHS.secrets}/${system}/.`,
      commands,
    };
  return {
    text: `Restore ${subject}. For a later restore point, replace the name ${point.copy.name}. An incremental backup needs its predecessors first.`,
    commands: [...commands, ...restorePoint(named, point, facts)],
  };
}

/**
 * @param path The restore point in the kit.
 * @param planned Undefined if the drive keeps an earlier copy, whose format may differ from today's.
 */
export function restoreFromDrive(
  named: SystemBackup,
  path: string,
  planned: PlannedCopy | undefined,
  facts: PackedFacts,
): StockStep {
  const folder = `${WORK}/${named.system}/${named.backup}-on-drive`;
  const copy = `${folder}/copy`;
  const stored = `${KIT}/${path.split('/', 2).join('/')}`;
  const take = stored.endsWith(SEALED_SUFFIX) ? 'decrypt_folder' : 'cp -r';
  const commands = [enterNewFolder(folder), `${take} ${shellWord(stored)} ${shellWord(copy)}`];
  if (planned === undefined)
    return { text: 'Or take its copy from this drive, and restore that in the same way.', commands };
  const { backup, copy: latest } = planned.point;
  const at = posix.join(copy, planned.name);
  const point = {
    backup: { ...backup, engine: planned.engine ?? backup.engine, source: { at, stanza: backup.source.stanza } },
    copy: { ...latest, at, name: planned.isRepository ? latest.name : planned.name },
    evidence: { depends_on: (planned.dependsOn ?? []).map((name) => posix.join(copy, name)) },
  };
  return {
    text: 'Or restore its copy on this drive.',
    commands: [...commands, ...restorePoint(named, point, facts)],
  };
}
