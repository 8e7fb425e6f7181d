/** Lists the parts of a verified backup that can be restored separately, each with a suggested target. */
import { posix } from 'node:path';
import type { BackupFormatId } from '../../../contract/check.ts';
import type { RestoreTestNode } from '../../../contract/restore-test-tree.ts';
import type { RestoreTest } from '../../../contract/restore-test.ts';
import { isSharedFolder, type SystemPart } from '../../../contract/system-answers.ts';
import { isVerified } from '../../../contract/nightly.ts';
import { type DatabaseId, ADDRESSING } from '../../../contract/databases.ts';
import { FILES } from '../../backups/contents/content.ts';
import { hasSystemDumpName, hasOnlySystemData } from '../../backups/contents/system-dumps.ts';
import { backupName, isDated, withoutDates, withoutTags, withoutVersions } from '../../backups/names/series.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { engineOfFormat } from '../../databases/registry.ts';
import { toWritablePattern } from '../../base/files/writable-text.ts';
import { matchesPath } from '../../backups/names/selection.ts';

type Offer = Omit<SystemPart, 'id'>;

/** Names that a temporary server gives a database when the dump does not specify one. */
export const UNNAMED = /^(?:restored|blackstart_scratch|postgres)$/u;

export const listIn = ({ evidence }: RestoreTest, field: string): string[] =>
  [evidence[field]].flat().filter((one) => typeof one === 'string');

/** Detects a dump of roles or maintenance databases that is stored next to the application's dumps. */
export const isServersOwn = ({ backup, tables }: RestoreTest): boolean =>
  hasSystemDumpName(backup.name) && (tables.every(({ rows }) => rows === 0) || hasOnlySystemData(tables, backup.name));

/** Returns null unless the format holds an SQL database. */
function databaseKindOf(format: BackupFormatId): DatabaseId | null {
  const engine = engineOfFormat(format);
  return engine?.sql === undefined ? null : engine.id;
}

const toDatabaseName = (name: string): string => name.replace(/\W+/gu, '_').slice(0, 60) || 'restored';

export function offerParts(proof: RestoreTest): SystemPart[] {
  const { engine } = proof.backup;
  if (engine === null || engine === 'velero' || !isVerified(proof.outcome)) return [];
  const offers = FORMATS[engine].content === FILES ? offerFiles(proof) : offerDatabases(proof, engine);
  return offers.map((offer, index) => ({ ...offer, id: `${proof.id}/${index + 1}` }));
}

function offerDatabases(proof: RestoreTest, engine: BackupFormatId): Offer[] {
  const { name } = proof.backup;
  const whole = { title: `${name} (${proof.tree?.title ?? engine})`, ticked: !isServersOwn(proof) };
  const kind = databaseKindOf(engine);
  const { id = 'folder' } = engineOfFormat(engine) ?? {};
  const { by, port } = ADDRESSING[id];
  if (by === 'url') return [{ ...whole, kind: id, usual_place: `${id}://localhost:${port}` }];
  if (kind === null) return [{ ...whole, kind: 'folder', usual_place: toDatabaseName(name) }];
  if (by === 'path') return [{ ...whole, kind, usual_place: `${toDatabaseName(name)}.db` }];
  const databases = offerOnServer(proof, { ...whole, kind });
  if (!isDataFolder(engine)) return databases;
  return [
    { ...whole, title: `Data directory of ${whole.title}`, kind: 'folder', usual_place: toDatabaseName(name) },
    ...databases.map((offer) => ({ ...offer, ticked: false })),
  ];
}

/** Returns true for a physical backup, which restores to a server's data directory. */
export const isDataFolder = (engine: BackupFormatId | null): boolean =>
  engine !== null && FORMATS[engine].isRestoredFirst === true && FORMATS[engine].content.dialect?.client !== undefined;

function offerOnServer(proof: RestoreTest, whole: Omit<Offer, 'usual_place'>): Offer[] {
  const { name, source } = proof.backup;
  const { kind } = whole;
  const several = listIn(proof, 'databases').filter((one, index) => index === 0 || !hasSystemDumpName(one));
  if (several.length > 0)
    return several.map((database) => ({
      title: `Database ${database} from ${name}`,
      kind,
      database,
      usual_place: database,
      ticked: true,
    }));
  const named = source.database === undefined || UNNAMED.test(source.database) ? null : source.database;
  return [{ ...whole, usual_place: named ?? toDatabaseName(name) }];
}

/** Paths that start with etc/ or var/ reveal the original location of the files. */
function usualPath(path: string, isFile: boolean): string {
  if (path.includes('/') && isSharedFolder(path.slice(0, path.indexOf('/'))))
    return `/${isFile ? posix.dirname(path) : path.replace(/\/$/u, '')}`;
  return isFile ? '' : backupName(posix.basename(path));
}

/** The `only` pattern must also match future backups. It cannot escape `[`, so a wildcard is used instead. */
export const toOnly = (path: string): string =>
  toWritablePattern(withoutDates(path.replace(/\/$/u, '').replace(/[*?[\]]/gu, '?')));

/** The pattern of a dated part also matches other versions, unless one of those is a series of its own. */
export function patternOfPart(name: string, siblings: readonly RestoreTestNode[]): string {
  if (!isDated(name)) return toOnly(name);
  const isDistinct = (pattern: string): boolean =>
    siblings.filter((one) => one.is_superseded !== true && matchesPath(pattern, one.name)).length <= 1;
  return [withoutTags(toOnly(name)), withoutVersions(toOnly(name))].find(isDistinct) ?? toOnly(name);
}

function offerFiles(proof: RestoreTest): Offer[] {
  const { name } = proof.backup;
  const roots = listIn(proof, 'roots');
  const inner = offerInner(proof.tree?.parts ?? [], '', roots, name);
  const folders = roots
    .filter((path) => !proof.tree?.parts.some((part) => part.name === path))
    .map((path): Offer => {
      const isFile = !path.endsWith('/');
      const title = `${isFile ? 'File' : 'Folder'} ${toOnly(path)} from ${name}`;
      const usual_place = usualPath(path, isFile);
      return { title, kind: 'folder', only: toOnly(path), keeps_others: isFile, usual_place, ticked: true };
    });
  const superseded = proof.tree?.parts.filter(({ is_superseded }) => is_superseded === true) ?? [];
  const isOnlyDumps =
    proof.tables.reduce((sum, { part, rows }) => sum + (part === undefined ? rows : 0), 0) <=
    inner.length + superseded.length;
  const ticked = folders.length === 0 && !(isOnlyDumps && inner.some((one) => one.ticked));
  return [
    ...inner,
    ...folders,
    { title: `All files from ${name}`, kind: 'folder', only: '.', usual_place: '', ticked },
  ];
}

/** @param above Pattern of the containing archive, with a trailing slash. */
function offerInner(
  nodes: readonly RestoreTestNode[],
  above: string,
  roots: readonly string[],
  backup: string,
): Offer[] {
  return nodes.flatMap(({ name, title, engine, outcome, parts, is_superseded }): Offer[] => {
    if (engine === undefined || is_superseded === true || !isVerified(outcome) || 'repository' in FORMATS[engine])
      return [];
    const path = `${above}${name}`;
    const only = `${above}${patternOfPart(name, nodes)}`;
    const offer = { title: `${only} from ${backup} (${title})`, only };
    const comesWithFiles = roots.length === 0 || roots.some((root) => root.endsWith('/') && path.startsWith(root));
    const kind = databaseKindOf(engine);
    if (kind !== null && ADDRESSING[kind].by === 'path') {
      const folder = usualPath(path, true);
      const file = `${backupName(posix.basename(name))}.db`;
      const usual_place = folder === '' ? file : posix.join(folder, posix.basename(name));
      return [{ ...offer, kind, usual_place, ticked: !comesWithFiles }];
    }
    const own = backupName(posix.basename(name));
    const usual_place = toDatabaseName(/^(?:db|database|dump|backup|)$/u.test(own) ? backup : own);
    if (kind !== null) return [{ ...offer, kind, usual_place, ticked: !hasSystemDumpName(name) }];
    if (FORMATS[engine].content !== FILES) return [];
    const isCollected =
      !name.includes('/') && nodes.some((one) => one.engine !== undefined && databaseKindOf(one.engine) !== null);
    return [
      ...offerInner(parts, `${only}/`, [], backup),
      { ...offer, kind: 'folder', only: `${offer.only}/*`, usual_place: own, ticked: isCollected || !comesWithFiles },
    ];
  });
}

/** Returns the common prefix, for example "shop" for shop-db and shop-uploads. */
export function proposeSystemName(proofs: readonly RestoreTest[]): string {
  const [first = [], ...others] = proofs.map(({ backup }) => backup.name.split(/(?=[-_. ])/u));
  const differs = first.findIndex((word, index) => others.some((other) => other[index] !== word));
  return (differs > 0 ? first.slice(0, differs) : first).join('');
}
