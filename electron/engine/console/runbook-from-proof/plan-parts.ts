/** The places and the steps that bring the parts of a backup back. */
import { homedir } from 'node:os';
import { join, posix } from 'node:path';
import type { Param } from '../../../contract/front-matter.ts';
import { isOnServer, type PartAnswer, parseDatabase, type SystemPart } from '../../../contract/system-answers.ts';
import { Place } from '../../../contract/system.ts';
import { isFolder } from '../../base/files/file-access.ts';
import { FILES } from '../../backup/contents/content.ts';
import { backupName } from '../../backup/names/series.ts';
import { FORMATS, repositoryOf } from '../../backup/formats/formats.ts';
import { escapeMarkdown, escapeTemplate, shorten, toId } from '../../runbooks/authoring/runbook-text.ts';
import { fillNestedTemplates } from '../../runbooks/format/nested-templates.ts';
import { offerParts } from './offer-parts.ts';
import type { PlannedBackup } from './plan-backup.ts';
import { addCommands, needsCommands } from './plan-commands.ts';
import { MYSQL_LOGIN, newFolderParam, POSTGRES_SERVER } from './plan-servers.ts';
import { budgetOf } from './restore-plan.ts';
import type { Setting } from './system-plan.ts';

export type ChosenPart = SystemPart & PartAnswer;

export const asProse = (text: string): string =>
  escapeTemplate(escapeMarkdown(shorten(text.replace(/\p{C}/gu, ' '), 400)));

function nameOfPart({ only = '.', database, kind }: SystemPart, backup: string): string {
  if (database !== undefined) return toId(database, backup);
  if (only === '.') return backup;
  if (kind !== 'folder') return 'database';
  if (/^etc\/|(?:^|\/)\.env/u.test(only)) return 'settings';
  return toId(backupName(posix.basename(only.replace(/\/\*$/u, ''))), 'files');
}

/** A further database of a dump is a backup of its own. The checks that were tried are those of the first. */
function backupOfPart({ plan }: Setting, { name, entry }: PlannedBackup, { database }: SystemPart): string {
  if (database === undefined || escapeTemplate(database) === entry.database) return name;
  const { at, endpoint, region, credentials, stanza, key, max_age } = entry;
  const other = { at, endpoint, region, credentials, stanza, key, database: escapeTemplate(database), max_age };
  return plan.add('backups', toId(database, name), other);
}

/** Redis, etcd, Vault and git: the folder gets the unpacked backup, and only their own programs take it from there. */
function addLoadingByHand({ plan }: Setting, { proof }: PlannedBackup, place: string): void {
  const content = proof.backup.engine === null ? FILES : FORMATS[proof.backup.engine].content;
  if (content === FILES || content.dialect !== undefined) return;
  const step = {
    title: 'Load it into its program',
    prose: 'The output of the step before names the stock commands. Replace this step with yours.',
    confirm: `I loaded the backup from the place ${place}, and checked what came back.`,
  };
  plan.addStep({ ...step, id: 'load', kind: 'manual', budget: '15m', modes: { rehearsal: 'simulate' } }, place);
}

function placeOf({ kind, to, owner: typed }: ChosenPart, on: string | undefined): Place {
  const owner = typed === '' ? undefined : typed;
  const path = to.replace(/(?<=.)\/+$/u, '');
  if (kind === 'folder') return { folder: path, owner, on };
  if (kind === 'sqlite') return { sqlite: path, owner, on };
  const { name, ...login } = parseDatabase(to) ?? { name: '' };
  if (kind === 'mysql') return { mysql: name, ...login, owner, on };
  // On its machine, the server lets this user in only from the account of the same name. A place without a user takes that account.
  const isOwnAccount = on !== undefined && login.host === undefined && login.user === 'postgres';
  return { postgres: name, ...login, ...(isOwnAccount ? { user: undefined } : {}), owner, on };
}

/** It replaces what is at the place that a person named. @param on the place of the host */
export function addChosenPart(setting: Setting, backup: PlannedBackup, part: ChosenPart, on: string | undefined): void {
  if (part.kind === 'commands') return addCommands(setting, backup);
  const { plan } = setting;
  const typed = placeOf(part, on);
  const wanted = nameOfPart(part, backup.name);
  const place = plan.share('places', wanted, Place.parse(fillNestedTemplates(typed, escapeTemplate)));
  const kept = part.keeps_others === true ? 'A file of the same name' : 'What is there';
  plan.addStep({
    title: `Restore ${wanted}`,
    prose: `${asProse(part.title)}. ${kept} is replaced, and kept under another name.`,
    id: `restore-${wanted}`,
    kind: 'restore',
    backup: backupOfPart(setting, backup, part),
    only: part.only && escapeTemplate(part.only),
    on: place,
    point_of_no_return: true,
    budget: budgetOf(backup.proof),
  });
  addLoadingByHand(setting, backup, place);
}

/** The value that takes another copy than the newest. */
function addCopyValue({ plan }: Setting, { name, proof: { backup, copy } }: PlannedBackup): string | undefined {
  const value = (wanted: string, param: Param): string => `{{${plan.add('values', wanted, param, name)}}}`;
  if (repositoryOf(backup.engine) !== null)
    return value('snapshot', { type: 'string', default: 'latest', prompt: `Snapshot of ${name} to restore` });
  if (backup.pattern.includes('://')) return undefined;
  const type = isFolder(copy.at ?? backup.pattern) ? 'directory' : 'file';
  return value('backup', { type, default: '', prompt: `Copy of ${name} to restore, if not the newest` });
}

function newPlace({ plan, system, into }: Setting, backup: PlannedBackup, part: SystemPart, name: string): Place {
  const isFirst = plan.steps.length === 0;
  const shared = (wanted: string, param: Param): string => `{{${plan.share('values', wanted, param, name)}}}`;
  const own = (wanted: string, param: Param): string => `{{${plan.add('values', wanted, param, name)}}}`;
  if (!isOnServer(part)) {
    const folder = own('folder', newFolderParam(join(into, `${system}${isFirst ? '' : `-${name}`}-restored`)));
    return part.kind === 'sqlite' ? { sqlite: `${folder}/${system}.db` } : { folder };
  }
  const usual = `${system}${'database' in plan.entries.values ? `-${name}` : ''}`.replaceAll('-', '_');
  const database = own('database', {
    type: 'string',
    default: escapeTemplate(part.database ?? backup.layout.database ?? usual),
    confirm: true,
    prompt: 'Name of the new database',
  });
  if (part.kind === 'mysql') {
    const login = { ...MYSQL_LOGIN, type: 'string', default: escapeTemplate(join(homedir(), '.my.cnf')) } as const;
    return { mysql: database, options: shared('login', login) };
  }
  const { host, port, user } = POSTGRES_SERVER;
  return { postgres: database, host: shared('host', host), port: shared('port', port), user: shared('user', user) };
}

/** Nobody was asked, so the whole backup goes to a place that is new, and each run may name another. */
export function addWholeBackup(setting: Setting, backup: PlannedBackup): void {
  if (needsCommands(backup.proof)) return addCommands(setting, backup);
  const { plan } = setting;
  const offered = offerParts(backup.proof);
  const copy = addCopyValue(setting, backup);
  for (const part of offered.filter(({ only = '.' }) => only === '.')) {
    const wanted = nameOfPart(part, backup.name);
    const place = plan.add('places', wanted, newPlace(setting, backup, part, wanted));
    const step = {
      title: `Restore ${wanted}`,
      prose: `This fails if the ${isOnServer(part) ? 'database exists' : 'folder holds anything'}, so nothing is overwritten.`,
      id: 'restore',
      kind: 'restore',
      backup: backupOfPart(setting, backup, part),
    } as const;
    plan.addStep({ ...step, only: part.only, copy, on: place, replace: false, budget: budgetOf(backup.proof) }, wanted);
    addLoadingByHand(setting, backup, place);
  }
}
