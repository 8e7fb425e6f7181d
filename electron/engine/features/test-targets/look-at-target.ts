/**
 * Inspects the target of a `restore` step for server version, existing data and free space. All commands are read-only.
 */
import type { TargetFinding, TargetDiskSpace } from '../../../contract/target-tests.ts';
import type { StageRequest } from '../../../contract/stage-request.ts';
import { pluralize } from '../../../contract/wording.ts';
import { type DatabaseTarget, ADDRESSING, SERVER_PRODUCTS } from '../../../contract/databases.ts';
import { kindOf } from '../../runbooks/system-file/targets/behaviour-of.ts';
import type { ResolvedTarget } from '../../runbooks/system-file/targets/target-behaviour.ts';
import { machineOf } from '../../runbooks/system-file/resolved-targets.ts';
import { engineOf, engineOfKind } from '../../databases/registry.ts';
import type { SqlCatalog } from '../../databases/engine.ts';
import type { ServerEngine } from '../../databases/server-engine.ts';
import type { RunOnTarget } from './target-access.ts';

type Disk = Omit<TargetDiskSpace, 'needs'>;

interface Seen {
  version?: string | undefined;
  /** Null if the contents could not be read. `what` is null if the target is empty. */
  content: 'absent' | { what: string | null } | null;
  disk?: Disk | undefined;
}

/** Without SQL, what a restore would replace is unknown until the dump has been read. */
async function lookAt(place: ResolvedTarget, { into }: StageRequest, ask: RunOnTarget): Promise<Seen> {
  if (ADDRESSING[into].by === 'path') return lookAtPath(place, ask);
  const { server, sql } = engineOfKind(into) ?? {};
  return server === undefined || sql?.catalog === undefined
    ? { content: null }
    : lookAtDatabase(place, server, sql.catalog, ask);
}

/** @param orders The requests of the steps that restore to this target. */
export async function inspectTarget(
  place: ResolvedTarget,
  orders: readonly StageRequest[],
  ask: RunOnTarget,
): Promise<{ findings?: TargetFinding[]; disk?: Disk | undefined }> {
  const [order] = orders;
  if (order === undefined) return {};
  const { version, content, disk } = await lookAt(place, order, ask);
  const findings: TargetFinding[] = [
    describeContent(order.all_databases === true ? await lookAtServer(place, order, ask) : content, order),
  ];
  if (content === 'absent' && order.all_databases !== true) findings.push(...(await checkOwner(place, order, ask)));
  if (version !== undefined) findings.unshift({ about: 'version', outcome: 'pass', words: `Running ${version}.` });
  if (disk === undefined) findings.push({ about: 'room', outcome: 'unknown', words: 'Free space is unknown.' });
  return { findings, disk };
}

const FILES_WITHOUT_OWNER =
  'The files will keep the numeric owners in the backup, which may be other accounts on this host.';

/** Data that is missing suggests a new server, which may also lack the application's account. */
async function checkOwner(
  place: ResolvedTarget,
  { into, owner, is_new }: StageRequest,
  ask: RunOnTarget,
): Promise<TargetFinding[]> {
  const warn = (words: string): TargetFinding[] => [{ about: 'content', outcome: 'warn', words }];
  const consequence = into === 'folder' ? FILES_WITHOUT_OWNER : engineOf(into).loading.withoutOwner;
  const isOnServer = kindOf(machineOf(place)?.definition ?? 'laptop') === 'ssh';
  if (consequence === undefined || is_new === true || !isOnServer) return [];
  if (owner === '') return warn(`Target ${place.name} has no owner. ${consequence} Set owner in the system file.`);
  if (ADDRESSING[into].by !== 'path') return [];
  const [found] = (await ask(machineOf(place), ['sh', '-c', FIND_ACCOUNT, 'sh', owner])) ?? [];
  return found === 'missing' ? warn(`The owner of ${place.name} has no account on this host. Create it first.`) : [];
}

const FIND_ACCOUNT = 'u=${1%%:*}; case $u in *[!0-9]*) id -u -- "$u" >/dev/null 2>&1 || echo missing ;; esac';

async function lookAtServer(place: ResolvedTarget, { into }: StageRequest, ask: RunOnTarget): Promise<Seen['content']> {
  const catalog = engineOfKind(into)?.sql?.catalog;
  if (catalog === undefined) return null;
  const anywhere = catalog.maintenance.option;
  const [count] = (await ask(place, [...(place.behaviour.ask?.([catalog.countOnServer]) ?? []), anywhere])) ?? [];
  if (count === undefined) return null;
  return count === '0' ? 'absent' : { what: 'The server contains data' };
}

function describeContent(content: Seen['content'], { into, replace }: StageRequest): TargetFinding {
  const about = 'content';
  if (content === null) return { about, outcome: 'unknown', words: 'Could not determine whether the target is empty.' };
  if (content === 'absent')
    return { about, outcome: 'pass', words: 'The target does not exist yet. Nothing will be overwritten.' };
  const { what } = content;
  // Apply the same rule as the step, which accepts an empty folder but not an empty database.
  if (replace === false && (what !== null || into !== 'folder'))
    return {
      about,
      outcome: 'fail',
      words: `${what ?? 'The target exists'}. The step would fail because it does not replace existing data.`,
    };
  if (what === null) return { about, outcome: 'pass', words: 'The target is empty. Nothing will be overwritten.' };
  return { about, outcome: 'warn', words: `${what}. Replaced data will be kept under a different name.` };
}

function holding(count: string | undefined, one: string, many: string): Seen['content'] {
  if (!/^\d+$/u.test(count ?? '')) return null;
  return { what: count === '0' ? null : `The target contains ${pluralize(Number(count), one, many)}` };
}

/** Parses the last line of `df -Pk` output. */
function readDisk(place: ResolvedTarget, lines: readonly string[] | null): Disk | undefined {
  const [, device, free] = /^(.+?) +\d+ +\d+ +(\d+) +\d+% /u.exec(lines?.at(-1) ?? '') ?? [];
  if (device === undefined) return undefined;
  return { disk: `${machineOf(place)?.name ?? 'laptop'} ${device}`, free_bytes: Number(free) * 1024 };
}

/**
 * An inaccessible folder is an error rather than "absent", because it may hide existing data. So is a relative path,
 * except in a volume.
 */
const READ_PATH = [
  'set -e',
  'case $1 in /* | . | ./*) d=$1 ;; *) exit 1 ;; esac',
  'while [ ! -e "$d" ] && [ ! -L "$d" ]; do d=$(dirname -- "$d"); done',
  'if [ "$d" != "$1" ]; then [ -d "$d" ] || exit 1; [ -x "$d" ]; echo absent; elif [ -d "$d" ]; then ls -A -- "$d/." >/dev/null; ls -Aq -- "$d/." | wc -l; else [ -f "$d" ]; echo file; fi',
  'df -Pk -- "$d" || true',
].join('; ');

async function lookAtPath(place: ResolvedTarget, ask: RunOnTarget): Promise<Seen> {
  const lines = await ask(machineOf(place), ['sh', '-c', READ_PATH, 'sh', place.behaviour.fields['path'] ?? '']);
  const found = lines?.[0]?.trim();
  const isFolder =
    typeof place.definition === 'object' && ('folder' in place.definition || 'volume' in place.definition);
  const present = isFolder
    ? holding(found, 'file or folder', 'files and folders')
    : found === 'file'
      ? { what: 'The file exists' }
      : null;
  return { content: found === 'absent' ? found : present, disk: readDisk(place, lines) };
}

async function lookAtDatabase(
  place: ResolvedTarget,
  engine: ServerEngine,
  catalog: SqlCatalog<DatabaseTarget>,
  ask: RunOnTarget,
): Promise<Seen> {
  const sql = (statements: string[], ...more: string[]) =>
    ask(place, [...(place.behaviour.ask?.(statements) ?? []), ...more]);
  const name = place.behaviour.fields['database'] ?? '';
  const { disk, maintenance } = catalog;
  const [server, folder] = await Promise.all([
    sql([catalog.version, catalog.countDatabases(name)], maintenance.option),
    disk === undefined ? null : sql([...disk.queries], maintenance.option),
  ]);
  const [version, databases] = server ?? [];
  const [data_folder = '', lock_digits = ''] = folder ?? [];
  const [tables, free] = await Promise.all([
    databases === '1' ? sql([catalog.countTables(name)]) : null,
    disk !== undefined && data_folder.startsWith('/') && lock_digits !== ''
      ? ask(
          machineOf(place),
          ['sh', '-c', disk.script, 'sh', '{{folder_of_server}}', lock_digits.replace(/\D/gu, '')],
          { folder_of_server: data_folder },
        )
      : null,
  ]);
  const present =
    databases === '1'
      ? (holding(tables?.[0], 'table or view', 'tables and views') ?? { what: 'The database exists' })
      : null;
  return {
    version: nameVersion(SERVER_PRODUCTS[engine.productOf(version ?? '')].title, version),
    content: databases === '0' ? 'absent' : present,
    disk: readDisk(place, free),
  };
}

function nameVersion(program: string, said = ''): string | undefined {
  const number = /^\d+(?:\.\d+)*/u.exec(said)?.[0];
  return number === undefined ? undefined : `${program} ${number}`;
}
