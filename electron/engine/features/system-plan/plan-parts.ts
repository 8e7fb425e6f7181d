/** Plans the targets and steps that restore the parts of a backup. */
import { homedir } from 'node:os';
import { dirname, join, posix } from 'node:path';
import type { Param } from '../../../contract/front-matter.ts';
import type { RestoreTest } from '../../../contract/restore-test.ts';
import {
  isOnServer,
  type PartAnswer,
  parseDatabase,
  type SystemPart,
  isAtUrl,
  isDatabaseFile,
} from '../../../contract/system-answers.ts';
import { Target } from '../../../contract/system.ts';
import { ADDRESSING } from '../../../contract/databases.ts';
import { isFolder } from '../../base/files/file-access.ts';
import { FILES } from '../../backups/contents/content.ts';
import { backupName } from '../../backups/names/series.ts';
import { FORMATS, repositoryOf } from '../../detection/formats/registry.ts';
import { asProse, asTitle, toId } from '../../runbooks/authoring/runbook-text.ts';
import { fillNestedTemplates } from '../../runbooks/format/nested-templates.ts';
import { engineOf, engineOfKind } from '../../databases/registry.ts';
import { isRemoteLocation } from '../../../contract/repository-address.ts';
import { factsOf } from '../../../contract/backup-facts.ts';
import { hasWalArchive } from '../../../contract/point-in-time.ts';
import { printOpening } from '../../restore/plan/plan.ts';
import { isDataFolder, listIn, offerParts } from './offer-parts.ts';
import { backupOfDatabase, type PlannedBackup } from './plan-backup.ts';
import type { SystemPlan } from './system-plan.ts';
import { escapeTemplate } from '../../base/shell/template.ts';

export type ChosenPart = SystemPart & PartAnswer;

/** Parameters of a generated runbook. Do not rename them, because users' scripts depend on the names. */
const SERVER_LOGIN = {
  host: { type: 'host', default: 'localhost', confirm: true, prompt: 'Target server' },
  port: { type: 'int', prompt: 'Port' },
  user: {
    type: 'string',
    pattern: '^[\\w.@-]+$',
  },
} as const;
const OPTION_FILE = {
  type: 'string',
  confirm: true,
  prompt: 'Option file with host, user and password under [client]',
} as const;
const SERVER_URL = { type: 'url', confirm: true, prompt: 'Target server' } as const;
const NEW_FOLDER = {
  type: 'string',
  pattern: '^(/|[A-Za-z]:)',
  confirm: true,
  prompt: 'Absolute path of a new target folder',
} as const;

/** A backup that is too large for this laptop has no measured restore time, so assume a slow disk (10 MB/s). */
function budgetOf({ evidence }: RestoreTest): string {
  const expectedMs = Number(evidence['projected_ms'] ?? Number(evidence['size'] ?? 0) / 10_000);
  return `${Math.max(5, Math.ceil((2 * expectedMs) / 60_000))}m`;
}

function nameOfPart(part: SystemPart, backup: string, format = toId): string {
  const { only = '.', database, kind } = part;
  if (database !== undefined) return format(database, backup);
  if (only === '.') return backup;
  if (kind !== 'folder') return 'database';
  if (/^etc\/|(?:^|\/)\.env/u.test(only)) return 'settings';
  return format(backupName(posix.basename(only.replace(/\/\*$/u, ''))), 'files');
}

/** Unlike an id, a title keeps every character of the name. */
const titleOfPart = (part: SystemPart, backup: string): string =>
  nameOfPart(part, backup, (name, fallback) => asTitle(name) || fallback);

const START_SERVER = {
  id: 'start',
  title: 'Start PostgreSQL',
  prose:
    'WAL replay is complete. Run `chown -R postgres: FOLDER` on the data directory, review postgresql.conf and pg_hba.conf, and start the service, or run `pg_ctl --pgdata=FOLDER start` as postgres. On Debian, the configuration is in /etc/postgresql and not in the backup.\n\nWAL archiving is off, so that this server cannot write to the old archive. Set up a new archive, run `ALTER SYSTEM RESET archive_mode`, restart the server and take a full backup.',
};
const LOAD_MANUALLY = {
  id: 'load',
  title: 'Load the backup',
  prose: 'The output of the previous step lists the standard commands. Replace this step with your own.',
};

/**
 * Adds a manual step to start the server on a restored data directory, or to load an etcd or git backup
 * with its own tools.
 */
function addFollowUp(plan: SystemPlan, { proof }: PlannedBackup, { kind }: SystemPart, place: string): void {
  const { engine } = proof.backup;
  if (kind !== 'folder' && engineOf(kind).sql === undefined)
    plan.cannotRehearse ??= `Rehearsals do not provide a temporary ${engineOf(kind).family} server. Specify a test server under "rehearsal.places".`;
  if (kind !== 'folder' || engine === null || FORMATS[engine].content === FILES) return;
  const step = isDataFolder(engine)
    ? { ...START_SERVER, confirm: `I started PostgreSQL on target ${place}, and it accepts connections.` }
    : { ...LOAD_MANUALLY, confirm: `I loaded the backup from target ${place} and checked the restored data.` };
  plan.addStep({ ...step, kind: 'manual', budget: '15m', modes: { rehearsal: 'simulate' } }, place);
}

function placeOf({ kind, to, owner: typed }: ChosenPart, on: string | undefined): object {
  const owner = typed === '' ? undefined : typed;
  const { by, account } = ADDRESSING[kind];
  if (by === 'path') return { [kind]: to.replace(/(?<=.)\/+$/u, ''), owner, on };
  if (by !== 'name') return { [kind]: to, on };
  const { name, ...login } = parseDatabase(to) ?? { name: '' };
  // Peer authentication only admits this user from the OS account of the same name. A target without a user runs as
  // that account.
  const isOwnAccount = on !== undefined && login.host === undefined && login.user === account;
  return { [kind]: name, ...login, ...(isOwnAccount ? { user: undefined } : {}), owner, on };
}

function neverReplaces({ kind }: SystemPart, isWholeServer = false): string {
  const obstacles = {
    name: 'the database already exists',
    url: 'the collections already contain documents',
    port: 'the server already contains data',
    path: kind === 'folder' ? 'the folder is not empty' : 'the file already exists',
  };
  return `To avoid overwriting data, this step fails if ${isWholeServer ? 'the server already contains data' : obstacles[ADDRESSING[kind].by]}.`;
}

/**
 * Adds a step that replaces the existing data at the target that the user chose.
 * @param on Name of the host target.
 */
export function addChosenPart(plan: SystemPlan, backup: PlannedBackup, part: ChosenPart, on: string | undefined): void {
  const typed = placeOf(part, on);
  const wanted = nameOfPart(part, backup.name);
  const place = plan.share('places', wanted, Target.parse(fillNestedTemplates(typed, escapeTemplate)));
  const kept = part.keeps_others === true ? 'Any file with the same name' : 'Existing data';
  const replaces = !isAtUrl(part);
  plan.addStep({
    title: `Restore ${titleOfPart(part, backup.name)}`,
    prose: `${asProse(part.title)}. ${replaces ? `${kept} is replaced, and the original is kept under a different name.` : neverReplaces(part)}${describePointInTime(backup.proof)}`,
    id: `restore-${wanted}`,
    kind: 'restore',
    backup: backupOfDatabase(plan, backup, part.database),
    only: part.only && escapeTemplate(part.only),
    on: place,
    point_of_no_return: replaces ? true : undefined,
    budget: budgetOf(backup.proof),
  });
  addFollowUp(plan, backup, part, place);
}

/** Adds the parameter that selects a backup other than the latest. */
function addCopyValue(plan: SystemPlan, { name, proof: { backup, copy } }: PlannedBackup): string | undefined {
  const value = (wanted: string, param: Param): string => `{{${plan.add('values', wanted, param, name)}}}`;
  if (repositoryOf(backup.engine) !== null)
    return value('snapshot', { type: 'string', default: 'latest', prompt: `Snapshot of ${name} to restore` });
  if (isRemoteLocation(backup.pattern)) return undefined;
  const type = isFolder(copy.at ?? backup.pattern) ? 'directory' : 'file';
  return value('backup', { type, default: '', prompt: `Backup of ${name} to restore (default: latest)` });
}

/** A multi-database dump is restored in one step, including the server's roles or users. */
function isWholeServer(proof: RestoreTest): boolean {
  const format = proof.backup.engine === null ? null : FORMATS[proof.backup.engine];
  if (format?.stockDump === undefined || format.content.dialect === undefined) return false;
  return format.isWholeServer === true || listIn(proof, 'databases').length > 0;
}

function newPlace(plan: SystemPlan, backup: PlannedBackup, part: SystemPart, name: string): object {
  const { kind } = part;
  const { system } = plan;
  const isFirst = plan.steps.length === 0;
  const shared = (wanted: string, param: Param): string => `{{${plan.share('values', wanted, param, name)}}}`;
  const own = (wanted: string, param: Param): string => `{{${plan.add('values', wanted, param, name)}}}`;
  if (isAtUrl(part)) return { [kind]: shared('server', { ...SERVER_URL, default: part.usual_place }) };
  if (!isOnServer(part)) {
    const path = escapeTemplate(join(dirname(plan.path), `${system}${isFirst ? '' : `-${name}`}-restored`));
    const folder = own('folder', { ...NEW_FOLDER, default: path });
    if (isDatabaseFile(part)) return { [kind]: `${folder}/${system}.db` };
    return { folder: isDataFolder(backup.proof.backup.engine) ? `${folder}/data` : folder };
  }
  const usual = `${system}${'database' in plan.entries.values ? `-${name}` : ''}`.replaceAll('-', '_');
  const known = escapeTemplate(part.database ?? backup.database ?? usual);
  const database = isWholeServer(backup.proof)
    ? known
    : own('database', { type: 'string', default: known, confirm: true, prompt: 'New database name' });
  const { optionFile, passwordFile = '' } = engineOfKind(kind)?.loading ?? {};
  if (optionFile !== undefined) {
    const login = { ...OPTION_FILE, default: escapeTemplate(join(homedir(), optionFile)) };
    return { [kind]: database, options: shared('login', login) };
  }
  const { host, port, user } = SERVER_LOGIN;
  return {
    [kind]: database,
    host: shared('host', host),
    port: shared('port', { ...port, default: ADDRESSING[kind].port }),
    user: shared('user', {
      ...user,
      default: ADDRESSING[kind].account,
      prompt: `Superuser (password from ~/${passwordFile})`,
    }),
  };
}

/** Without answers from the user, restores the entire backup to a new target, which each run can override. */
export function addWholeBackup(plan: SystemPlan, backup: PlannedBackup): void {
  const { proof } = backup;
  const isAll = isWholeServer(proof);
  const offered = offerParts(proof).filter(({ only = '.' }) => only === '.');
  const copy = addCopyValue(plan, backup);
  for (const part of isAll || isDataFolder(proof.backup.engine) ? offered.slice(0, 1) : offered) {
    const wanted = isAll ? backup.name : nameOfPart(part, backup.name);
    const place = plan.add('places', wanted, Target.parse(newPlace(plan, backup, part, wanted)));
    const step = {
      title: `Restore ${isAll ? 'all databases' : titleOfPart(part, backup.name)}`,
      prose: `${neverReplaces(part, isAll)}${describePointInTime(proof)}`,
      id: 'restore',
      kind: 'restore',
      backup: backupOfDatabase(plan, backup, part.database),
      ...(isAll ? { all_databases: true } : { replace: false }),
    } as const;
    plan.addStep({ ...step, only: part.only, copy, on: place, budget: budgetOf(proof) }, wanted);
    addFollowUp(plan, backup, part, place);
  }
}

/**
 * Writes the part of a restore step's text that explains point-in-time recovery, with and without Blackstart.
 * Returns paragraphs to append, or an empty string if the backup has no WAL archive.
 */
function describePointInTime({ backup, evidence }: RestoreTest): string {
  const { engine, source, pattern, cipher } = backup;
  if (engine === null || !hasWalArchive(engine, source.wal)) return '';
  const facts = { endpoint: factsOf(evidence).endpoint ?? null, target_time: 'YYYY-MM-DD HH:MM:SS+00' };
  const commands = printOpening(
    {
      at: pattern.replace(/[^/]*\*.*$/su, 'BACKUP'),
      source,
      hasPassphrase: cipher !== undefined,
      way: [{ engine, name: 'BACKUP', isFolder: true, layers: [], cipher, evidence: facts }],
    },
    '/var/lib/postgresql/restored',
  );
  return [
    '',
    'The WAL archive is replayed to its end. To recover to a point in time, start the run with `--time`.',
    'Without Blackstart, run these commands. BACKUP is the latest base backup before the target time.',
    commands.map((line) => `    ${escapeTemplate(line.replace(/\p{C}/gu, ' '))}`).join('\n'),
  ].join('\n\n');
}
