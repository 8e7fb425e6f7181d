/** The steps that list the restore points of a backup, and that download and unpack the selected one. */
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { BackupFormatId } from '../../../contract/check.ts';
import type { BackupSource } from '../../../contract/restore-test.ts';
import type { Backup } from '../../../contract/system.ts';
import { TAR_WITH_ATTRIBUTES } from '../../base/files/attribute-rules.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { repositoryOf } from '../../detection/formats/registry.ts';
import { hasPassword } from '../../detection/recognise/describe-backup.ts';
import type { Level } from '../../restore/plan/opened-path.ts';
import {
  type LastLevel,
  type OpenLevel,
  planOpen,
  unpack,
  unpackOnly,
  unpacksToFile,
} from '../../restore/plan/plan-open.ts';
import { awsCommand, rcloneTarget, sshArguments } from '../../backups/commands/fetch-commands.ts';
import { hasAgeIdentity } from '../../backups/commands/layer-commands.ts';
import type { StockCommand } from '../../backups/commands/stock-command.ts';
import { storeOf } from '../../runbooks/kit/kit-layout.ts';
import { isDataFolder } from '../system-plan/offer-parts.ts';
import { listPhysicalBackups, replayLog, unpackPhysicalBackup } from '../../restore/plan/physical-backups.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import type { ManualStaging } from '../../databases/core/manual-staging.ts';
import { type BackupShape, findTestedShape, guessShape } from '../../script-writer/backup-shape.ts';
import { printStorageSecret } from './kit-secrets.ts';
import type { Procedure } from '../../script-writer/procedure.ts';
import {
  hasVariable,
  isPattern,
  PWD,
  quote,
  quotePattern,
  RAM,
  showWord,
  toIdentifier,
  variable,
} from '../../script-writer/shell-syntax.ts';
import { type BackupUse, NoPrintedCommand, StepList } from '../../script-writer/printed-step.ts';
import { isRemoteLocation, isRepositoryAddress, withoutLocalScheme } from '../../../contract/repository-address.ts';
import { loadLogin, TRUST_HOSTS, withoutRestAddress } from './repository-login.ts';
import { passphraseSecretOf } from '../../base/secrets/key-passphrase.ts';

const UNPACK_FUNCTIONS = scriptFile(new URL('./unpack-functions.sh', import.meta.url));
const WITH_KEY = scriptFile(new URL('./with-key.sh', import.meta.url));

/** What the commands of the formats write where a credential belongs. */
const CREDENTIALS = new Map([
  ['PASSPHRASE', variable('PASSPHRASE')],
  ['ACCESS_KEY_ID', variable('AWS_ACCESS_KEY_ID')],
  ['SECRET_ACCESS_KEY', variable('AWS_SECRET_ACCESS_KEY')],
]);

const RESTORE_POINTS: Partial<Record<BackupFormatId, string>> = {
  restic: 'the ID of the snapshot',
  borg: 'the name of the archive',
  duplicity: 'the time of the backup as listed, in the form 2030-01-31T02:00:00, or now',
  pgbackrest: 'the label of the backup',
  barman: 'the ID of the backup',
};

export class BackupOpener {
  readonly shape: BackupShape;
  readonly use: BackupUse;
  /** The database to take from a dump of several. */
  readonly database: string | undefined;
  /** The result of the last call of `unpack`, or empty. */
  unpacked = '';
  readonly #procedure: Procedure;
  readonly #name: string;
  readonly #backup: Backup;
  /** The addresses in the system file. */
  readonly #written: { at: string; wal: string | undefined };
  readonly #source: BackupSource;
  /** The CA certificate in the kit, if a temporary server needs a copy that it can read. */
  readonly #caForServer: string | undefined;
  readonly #isTested: boolean;
  readonly #selected: string;
  #fetch: string[] = [];

  /** @throws NoPrintedCommand if the format is unknown */
  constructor(
    procedure: Procedure,
    name: string,
    staging: ManualStaging,
    { database, isCopy }: { database: string | undefined; isCopy: boolean },
  ) {
    const { values, system, runbook, facts } = procedure;
    const backup = system?.backups?.[name] ?? { at: '' };
    const fill = (text = ''): string | undefined => values.fill(text) || undefined;
    const absolute = (path: string): string =>
      path.startsWith('/') || isRemoteLocation(path) || hasVariable(path) ? path : resolve(dirname(runbook.path), path);
    const [at, ca, wal] = [backup.at, backup.ca, backup.wal]
      .map(fill)
      .map((path) => path && absolute(withoutLocalScheme(path)));
    if (at === undefined) throw new NoPrintedCommand(`The system file has no address for the backup ${name}.`);
    const stanza = fill(backup.stanza);
    const tested = findTestedShape(facts.shapes, { at, stanza });
    const shape = tested ?? guessShape({ ...backup, at }, staging);
    if (shape === undefined)
      throw new NoPrintedCommand(
        `The format of the backup at ${showWord(at)} is unknown, because it had no restore test when this kit was packed. Restore it with the tool that created it. To get the commands, run blackstart prove on it, and pack a new kit.`,
      );
    const key = backup.key === undefined ? undefined : values.secretFile(backup.key);
    const passphrase = passphraseSecretOf(backup.key ?? '');
    if (runbook.front.secrets?.[passphrase] !== undefined) values.secretFile(passphrase);
    const pem = ca === undefined ? null : attempt(() => readFileSync(ca));
    const inKit = pem === null ? undefined : procedure.file(`${name}-ca.pem`, () => pem);
    this.#caForServer = isDataFolder(shape.level.engine) ? inKit : undefined;
    const copy = `COPY_OF_${toIdentifier(name).toUpperCase()}`;
    this.use = { name, location: describeLocation(shape, stanza), variable: copy, isCopy };
    this.#written = isCopy ? addressesOfCopy(copy, shape, wal) : { at, wal };
    this.#source = {
      at: isCopy ? this.#written.at : shape.pattern,
      wal: this.#written.wal,
      stanza: stanza ?? tested?.stanza,
      region: fill(backup.region),
      // The endpoint may have come with the credentials, where not every tool looks for it.
      endpoint: fill(backup.endpoint) ?? shape.level.evidence.endpoint ?? undefined,
      ca: this.#caForServer === undefined ? (inKit ?? ca) : `${PWD}/${name}-ca.pem`,
      passphrase_file: key,
    };
    this.shape = shape;
    this.database = fill(database ?? backup.database);
    this.#procedure = procedure;
    this.#name = name;
    this.#backup = backup;
    this.#isTested = tested !== undefined;
    this.#selected = `BACKUP_${toIdentifier(name).toUpperCase()}`;
  }

  /** Adds the commands that make the selected restore point readable. */
  open(list: StepList): OpenLevel {
    const { selections } = this.#procedure;
    const selection = `${this.#name} ${this.use.isCopy}`;
    if (!selections.has(selection)) selections.set(selection, this.#select().steps);
    const { commands, ...opened } = this.#plan();
    const { layers, cipher, engine } = opened.level;
    const { key } = this.#backup;
    const isPrompted = engine === 'zip' || engine === '7z' || (layers.includes('age') && !hasAgeIdentity(cipher));
    if (key !== undefined && isPrompted)
      list.run(`echo "A command prompts for the passphrase. To see it, run in another terminal: sudo cat $RAM/${key}"`);
    // The credentials of another backup may have replaced these in the meantime.
    if (!this.#sharesLogin()) list.run(...this.#login(), ...this.#unlock());
    const selected = this.#selected;
    const split = this.#isNested ? [`${selected}_DIR=\${${selected}%/*} ${selected}_NAME=\${${selected}##*/}`] : [];
    this.#fetch = repositoryOf(engine) === null ? [...split, ...this.#lines(commands)] : [];
    if (!this.#isChain) list.unpack(...this.#fetch);
    return opened;
  }

  /** Opens a nested backup at a path that has been unpacked. */
  openPart(level: Level, path: string): OpenLevel {
    const { commands: _, ...opened } = this.#planLevel(
      { ...level, cipher: level.cipher ?? this.shape.level.cipher },
      path,
    );
    return opened;
  }

  /** Unpacks a level, and returns the folder that has its content. */
  unpack(list: StepList, opened: OpenLevel, depth: number): string {
    this.unpacked = this.#unpack(list, opened, depth);
    return this.unpacked;
  }

  #unpack(list: StepList, { level, places }: OpenLevel, depth: number): string {
    if (level.engine === 'folder') return places.input.file;
    const folder = `${this.#procedure.runbook.front.system}-${this.#name}${depth === 0 ? '' : `-${depth}`}`;
    if (isDataFolder(level.engine)) return this.#recover(list, { level, places }, folder);
    const result = unpacksToFile(level) ? `${folder}.db` : folder;
    const commands = unpackOnly(level, { ...places, folder, database: `${folder}.db` });
    const lines = this.#lines(commands.map((command) => this.#adapt(command))).map((line) =>
      /^(?:#|export|mkdir) /u.test(line) ? line : `${line} || discard ${quote(result)}`,
    );
    if (level.engine === 'tar') lines.push(`check_tar ${quote(result)}`);
    this.#procedure.include(UNPACK_FUNCTIONS);
    const remove = `rm -rf ${quote(result)}`;
    if (depth > 0) list.run(remove, ...lines);
    else list.unpack(remove, ...(this.#isChain ? this.#forEachLink(lines) : lines));
    return result;
  }

  get #isChain(): boolean {
    const { isChained, level } = this.shape;
    return isChained && !isDataFolder(level.engine) && isPattern(this.#source.at);
  }

  #forEachLink(lines: readonly string[]): string[] {
    const once = lines.filter((line) => /^(?:#|mkdir) /u.test(line));
    const body = [...this.#fetch, ...lines].filter((line) => !once.includes(line) && !line.startsWith('#'));
    const loop = `for ${this.#selected} in $${this.#selected}; do ${body.map((line) => `${line} || exit; `).join('')}done`;
    return [...once, `(IFS=,; set -f; ${loop})`];
  }

  /** Returns a folder that has the data directory `data`, with the WAL replayed. */
  #recover(list: StepList, opened: OpenLevel, folder: string): string {
    const procedure = this.#procedure;
    const { at, wal } = this.#source;
    const replay = replayLog(procedure, opened, { folder, isLocal: storeOf(at) === null });
    const isElsewhere = wal !== undefined && JSON.stringify(storeOf(wal)) !== JSON.stringify(storeOf(at));
    const lines = [
      ...(isElsewhere ? this.#login('wal') : []),
      `rm -rf ${quote(folder)}`,
      ...this.#lines(unpackPhysicalBackup(procedure, opened, folder)),
      `${procedure.line(replay.run)} \${RECOVERY_TIME:+"$RECOVERY_TIME"}`,
    ];
    const meaning = 'the time at which the replay of the WAL stops, or nothing for the whole archive';
    if (replay.hasArchive) list.ask('RECOVERY_TIME', meaning, '2030-01-31 02:00:00+00', { isOptional: true });
    list
      .say(...replay.text)
      .unpack(...lines)
      .expect(replay.expect);
    return folder;
  }

  /** Without these options, the owners would be mapped to the accounts of the operator's computer. */
  #adapt(command: StockCommand): StockCommand {
    if ('comment' in command || 'variables' in command) return command;
    const incremental = this.shape.isChained ? ['--listed-incremental=/dev/null'] : [];
    const adapt = (argv: string[]): string[] => {
      if (argv[0] === 'duplicity') return argv.toSpliced(2, 0, '--numeric-owner');
      // The format takes a path that starts with a variable for a relative one.
      const absolute = (word: string): string => (word.startsWith(`../${this.#source.at}`) ? word.slice(3) : word);
      if (argv[0] === 'borg') return argv.map(absolute).toSpliced(2, 0, '--numeric-ids');
      if (argv[0] !== 'tar') return argv;
      this.#procedure.include(TAR_WITH_ATTRIBUTES);
      const options = ['--numeric-owner', '--acls', '-vR', '--index-file=tar.log', ...incremental];
      return ['tar_with_attributes', ...argv.slice(1), ...options];
    };
    const { run, pipe } = command;
    return { ...command, ...(run && { run: adapt(run) }), ...(pipe && { pipe: pipe.map(adapt) }) };
  }

  #lines(commands: readonly StockCommand[]): string[] {
    return commands.map((command) => {
      if ('run' in command && (command.run?.[0] === 'borg' || command.run?.[0] === 'duplicity'))
        return this.#procedure.line({ ...command, run: this.#withKey(command.run) });
      if (!('variables' in command)) return this.#procedure.line(withoutRestAddress(command));
      const filled = Object.entries(command.variables).map(
        ([name, one]) => [name, CREDENTIALS.get(one) ?? one] as const,
      );
      return this.#procedure.line({ variables: Object.fromEntries(filled) });
    });
  }

  /** Returns the part of the address before its first wildcard. */
  get #folder(): string {
    const { at } = this.#source;
    return at.slice(0, at.lastIndexOf('/', at.search(/[*?[]|$/u)));
  }

  /** True if the restore points of a remote backup are in subfolders, which a download does not create. */
  get #isNested(): boolean {
    const { at } = this.#source;
    return storeOf(at) !== null && isPattern(at) && at.includes('/', this.#folder.length + 1);
  }

  #plan(): LastLevel {
    const { at } = this.#source;
    const { level } = this.shape;
    const selected = variable(this.#selected);
    if (repositoryOf(level.engine) !== null) return this.#planLevel({ ...level, name: selected }, at);
    if (level.layers.includes('split'))
      return this.#planLevel({ ...level, layers: level.layers.filter((one) => one !== 'split') }, selected);
    if (!isPattern(at)) return this.#planLevel(level, at);
    const name = this.#isNested
      ? `${variable(`${this.#selected}_DIR`)}/${variable(`${this.#selected}_NAME`)}`
      : selected;
    return this.#planLevel(level, storeOf(at) === null ? selected : `${this.#folder}/${name}`);
  }

  #planLevel(level: Level, at: string): LastLevel {
    const isLocked = level.layers.some((layer) => ['age', 'gpg', 'openssl'].includes(layer));
    const hasCipher = level.cipher?.kind === 'openssl-enc' || !level.layers.includes('openssl');
    const planned = planOpen({ at, source: this.#source, hasPassphrase: false, way: [level], taken: null });
    const needsKey = isLocked || hasPassword(level.engine, level.evidence.no_password !== true);
    if (planned === null || !hasCipher || (needsKey && this.#backup.key === undefined))
      throw new NoPrintedCommand(
        `The backup at ${showWord(this.#source.at)} is encrypted, and the system file does not say how. Restore it with the tool that created it.`,
      );
    const { input } = planned.places;
    input.stages = input.stages.map((argv) =>
      argv[0] === 'gpg' ? this.#withKey(['gpg', ...argv.slice(argv.indexOf('--decrypt'))]) : argv,
    );
    return planned;
  }

  /** Only the secret's content tells how the program must get it, and the steps are printed without any secret. */
  #withKey(argv: string[]): string[] {
    const { passphrase_file: key } = this.#source;
    if (key === undefined) return argv;
    this.#procedure.needs(argv[0] ?? '');
    return ['bash', this.#procedure.scriptFile('with-key.sh', WITH_KEY), key, ...argv];
  }

  #select(): StepList {
    const { at, wal } = this.#source;
    const { level } = this.shape;
    const { or_at: other } = this.#backup;
    const list = new StepList(`Select a restore point of ${this.#name}`, { backup: this.use });
    const isLocal = storeOf(at) === null;
    const second = this.#procedure.values.show(typeof other === 'string' ? other : (other?.at ?? ''));
    list.say(
      ...(second === '' ? [] : [`A second location is ${second}.`]),
      'Use the latest restore point from before the damage began. After an attack, that may not be the latest one.',
      ...(this.#isTested ? [] : ['This backup had no restore test, so its format is inferred from its name.']),
    );
    if (this.use.isCopy && wal !== undefined)
      list.ask(`${this.use.variable}_WAL`, 'the path of a copy of the WAL archive');
    if (this.use.isCopy && level.engine === 'folder') {
      this.#procedure.include(TAR_WITH_ATTRIBUTES);
      list.run(`unpack_copy ${this.use.variable}`);
    }
    if (this.#caForServer !== undefined)
      list.run(this.#procedure.line(['install', '-m', '644', this.#caForServer, '.']));
    list.run(...this.#login(), ...this.#unlock());
    const restorePoint = RESTORE_POINTS[level.engine];
    if (restorePoint !== undefined) {
      const { commands, ...opened } = this.#plan();
      const listing = isDataFolder(level.engine)
        ? listPhysicalBackups(this.#procedure, opened)
        : [listRepository(opened)];
      return list.run(...this.#lines([...commands, ...listing])).ask(this.#selected, restorePoint);
    }
    list.run(this.#listFiles());
    if (level.layers.includes('split'))
      return list.ask(this.#selected, 'a local file in which you have joined the pieces of the restore point with cat');
    if (!isPattern(at)) return list;
    const path = isLocal
      ? 'the path of the restore point'
      : `its path below ${showWord(this.#folder)}/, which matches ${showWord(at.slice(this.#folder.length + 1))}`;
    const chain =
      '. If it is incremental, list the last full backup and each later one up to it, oldest first, with only commas between them';
    return list.ask(this.#selected, this.#isChain ? `${path}${chain}` : path);
  }

  #listFiles(): string {
    const procedure = this.#procedure;
    const { at } = this.#source;
    const folder = this.#folder;
    switch (storeOf(at)?.kind) {
      case 's3':
        return procedure.line([...awsCommand(this.#source), 's3', 'ls', `${folder}/`]);
      case 'rclone':
        return procedure.line(['rclone', 'lsl', rcloneTarget(`${folder}/`)]);
      case 'sftp':
        return procedure.line({
          pipe: [
            ['echo', 'ls -l'],
            ['sftp', ...sshArguments(`${folder}/`)],
          ],
        });
      case 'repository':
      case undefined:
        return `ls -ld ${quotePattern(at)}`;
    }
  }

  #sharesLogin(): boolean {
    const all = Object.values(this.#procedure.system?.backups ?? {});
    return (
      new Set(
        all.flatMap(({ at, wal = at, key, credentials, endpoint }) =>
          [at, wal].map((one) =>
            JSON.stringify([isRepositoryAddress(one) ? one : storeOf(one), key, credentials, endpoint]),
          ),
        ),
      ).size === 1
    );
  }

  #login(which: 'at' | 'wal' = 'at'): string[] {
    const at = this.#written[which] ?? '';
    const store = storeOf(at);
    if (store === null) return [];
    const print = printStorageSecret(this.#procedure, at);
    switch (store.kind) {
      case 'repository':
        if (at.startsWith('rclone:')) this.#procedure.needs('rclone');
        return [`${print} > "$RAM"/login`, ...loadLogin(at)];
      case 's3':
        return [
          // Otherwise the settings of an earlier backup would apply to this one.
          'unset AWS_ENDPOINT_URL AWS_REGION AWS_DEFAULT_REGION AWS_CA_BUNDLE',
          `${print} > "$RAM"/s3.env`,
          'set -a; . "$RAM"/s3.env; set +a',
        ];
      case 'rclone':
        this.#procedure.needs('rclone');
        return [`${print} > "$RAM"/rclone.conf`, 'export RCLONE_CONFIG="$RAM"/rclone.conf'];
      case 'sftp':
        return [
          TRUST_HOSTS,
          this.#backup.credentials === undefined
            ? '# The kit has no SSH key for this server. Load your own with ssh-add.'
            : `${print} | ssh-add -`,
        ];
    }
  }

  /** pgBackRest only takes a passphrase from the environment. */
  #unlock(): string[] {
    const { key } = this.#backup;
    if (this.shape.level.engine !== 'pgbackrest') return [];
    if (key === undefined) return ['unset PGBACKREST_REPO1_CIPHER_TYPE'];
    return [`export PASSPHRASE="$(cat ${quote(`${RAM}/${key}`)})"`];
  }
}

const describeLocation = ({ pattern }: BackupShape, stanza: string | undefined): string =>
  showWord(stanza === undefined ? pattern : `${pattern}, as the series ${stanza}`);

/** The earlier links of a chain are beside the copy. */
function addressesOfCopy(name: string, { isChained }: BackupShape, wal: string | undefined) {
  return {
    at: isChained ? `${variable(`(dirname "$${name}")`)}/*` : variable(name),
    wal: wal && variable(`${name}_WAL`),
  };
}

/** Takes the options for the repository from the format's restore command. */
function listRepository({ level, places }: OpenLevel): StockCommand {
  const restore = unpack(level, places).flatMap((one) =>
    'run' in one && one.run?.[0] === level.engine ? one.run : [],
  );
  if (level.engine === 'restic') return { run: [...restore.slice(0, restore.indexOf('restore')), 'snapshots'] };
  if (level.engine === 'borg') return { run: ['borg', 'list', places.input.file] };
  const options = restore.filter((word) => word === '--no-encryption');
  return { run: ['duplicity', 'collection-status', ...options, `file://${places.input.file}`] };
}
