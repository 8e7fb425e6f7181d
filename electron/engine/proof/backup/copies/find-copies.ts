/** From the files of a place to its backups, each with its copies. Nothing is opened here. */
import { posix } from 'node:path';
import type { BackupEngine } from '../../../../contract/check.ts';
import { isCompanionFile } from '../../../base/files/is-companion-file.ts';
import { dateBackup } from './made-at.ts';
import { hasUnfinishedName } from '../../../base/files/unfinished.ts';
import type { Place, PlacedFile } from '../sources/place.ts';
import {
  distinctPattern,
  escapePattern,
  exactPattern,
  isDated,
  isPattern,
  seriesPattern,
  untaggedPattern,
} from './series.ts';
import { ENGINES, FORMATS } from '../formats.ts';
import { findDatedFolders } from './dated-folders.ts';
import { joinSplitFiles } from './split-file.ts';
import type { Marks } from '../format.ts';
import { UNOPENED_KINDS, type UnopenedKind } from '../unopened-kinds.ts';
import { DAY_MS } from '../../../../contract/wording.ts';

export interface FoundCopy extends PlacedFile {
  name: string;
  madeMs: number;
  /** Of a folder that is one backup as a whole: its kind, and the files that show it. */
  folder?: { engine: BackupEngine | null; unopened?: UnopenedKind; marks: string[] };
}

export interface CopySeries {
  pattern: string;
  newest: FoundCopy;
  /** Newest first. */
  copies: FoundCopy[];
}

type Item = Omit<FoundCopy, 'name' | 'madeMs'>;

const FOLDER_KINDS = [
  ...ENGINES.map((engine) => ({ engine, marks: FORMATS[engine].marks })),
  ...UNOPENED_KINDS.map((unopened) => ({ engine: null, unopened, marks: unopened.marks })),
].flatMap(({ marks, ...kind }) => (marks.folder === undefined ? [] : [{ kind, mark: marks.folder }]));

const marksOf = ({ engine }: { engine: BackupEngine | null }): Marks => (engine === null ? {} : FORMATS[engine].marks);

/** The backup with the newest copy first. */
export async function findSeries(address: string, place: Place): Promise<CopySeries[]> {
  const at = address.replace(/\/+$/u, '');
  const listed = joinFolders(await place.list(address), at);
  const items = place.isLocal ? joinDatedFolders(listed, at) : listed;
  const named = items.find((item) => item.at === at);
  if (named !== undefined) return [await namedAlone(named, place)];
  const isFolder = items.every((item) => item.at.startsWith(`${at}/`));
  const base = isFolder ? at : posix.dirname(at.replace(/[*?[{].*$/su, '*'));
  const copies = items
    .filter((item) => !isCompanionFile(item.at) && !hasUnfinishedName(item.at))
    .map((item) => dated(item, base))
    .toSorted((a, b) => b.madeMs - a.madeMs || b.mtimeMs - a.mtimeMs || (a.name < b.name ? 1 : -1));
  const given = !isFolder && isPattern(at) ? at.slice(base.length + 1) : null;
  // who writes backup-*.sql says that backup-17.sql and backup-18.sql are copies
  const keyOf = ({ name }: FoundCopy): string =>
    given !== null && !given.startsWith('*') && !isDated(name) ? '' : seriesPattern(name);
  const groups = joinSuccessors(Map.groupBy(copies, keyOf));
  const samples = [...groups.values()].flatMap(([newest]) => newest?.name ?? []);
  const patternOf = ({ name }: FoundCopy): string => {
    if (given === null)
      return isDated(name) ? `${escapePattern(base)}/${distinctPattern(name, samples)}` : `${base}/${name}`;
    return groups.size === 1 ? at : `${base}/${exactPattern(name)}`;
  };
  return [...groups]
    .toSorted(([a], [b]) => Number(b === given) - Number(a === given))
    .flatMap(([, all]) => (all[0] === undefined ? [] : [{ pattern: patternOf(all[0]), newest: all[0], copies: all }]));
}

/** After an upgrade, copies have another version in their names. Names that recur side by side are different backups. */
function joinSuccessors(groups: Map<string, FoundCopy[]>): Map<string, FoundCopy[]> {
  const joined = new Map(groups);
  const dayOf = (copy: FoundCopy | undefined): number => Math.floor((copy?.madeMs ?? 0) / DAY_MS);
  for (const alike of Map.groupBy(groups, ([, [newest]]) => untaggedPattern(newest?.name ?? '')).values()) {
    const [first, ...rest] = alike;
    const isSuccession = rest.every(([, older], index) => dayOf(older[0]) < dayOf(alike[index]?.[1].at(-1)));
    if (first === undefined || !isSuccession) continue;
    joined.set(
      first[0],
      alike.flatMap(([, copies]) => copies),
    );
    for (const [key] of rest) joined.delete(key);
  }
  return joined;
}

function joinDatedFolders(items: readonly Item[], at: string): Item[] {
  const folders = findDatedFolders(at, items);
  return [
    ...items.filter((item) => !folders.some((folder) => item.at.startsWith(`${folder.at}/`))),
    ...folders.map((folder): Item => ({ ...folder, folder: { engine: 'folder', marks: [] } })),
  ];
}

/** Only this copy is meant, but its pattern finds tomorrow's too. */
async function namedAlone(item: Item, place: Place): Promise<CopySeries> {
  const parent = posix.dirname(item.at);
  const base = seriesPattern(posix.basename(parent)) === '*' ? posix.dirname(parent) : parent;
  const newest = dated(item, base);
  if (!isDated(newest.name)) return { pattern: item.at, newest, copies: [newest] };
  const names = (await place.neighbours(item.at)).map((path) => path.slice(base.length + 1));
  const others = new Map(names.map((name) => [seriesPattern(name), name]));
  others.delete(seriesPattern(newest.name));
  return {
    pattern: `${escapePattern(base)}/${distinctPattern(newest.name, [...others.values()])}`,
    newest,
    copies: [newest],
  };
}

function dated(item: Item, base: string): FoundCopy {
  const name = item.at.slice(base.length).replace(/^\//u, '');
  return { ...item, name, madeMs: dateBackup({ name: name.replaceAll('/', '-'), fileMs: item.mtimeMs }).at };
}

/** The files of a folder that is one backup become one item, and so do the pieces of a split file. @param at what was named */
export function joinFolders(all: readonly PlacedFile[], at: string, { isInsideBackup = false } = {}): Item[] {
  const files = joinSplitFiles(all);
  const folders = new Map<string, Required<Item>>();
  for (const file of files) {
    const { kind, mark } = FOLDER_KINDS.find((one) => one.mark.test(file.at)) ?? {};
    if (kind === undefined || mark === undefined) continue;
    const found = file.at.replace(mark, '');
    // one database of a mongodump can be named alone
    const root = posix.dirname(file.at) === at && marksOf(kind).members !== undefined ? at : found;
    // a backup of mariabackup also has the files of a data folder, and the kind that can be opened counts
    if (kind.engine !== null && folders.get(root)?.folder.engine === null) folders.delete(root);
    const item = folders.get(root) ?? { at: root, size: 0, mtimeMs: 0, folder: { ...kind, marks: [] } };
    item.folder.marks.push(file.at);
    folders.set(root, item);
  }
  for (const [root, { folder }] of isInsideBackup ? folders : []) {
    const { sureMember } = marksOf(folder);
    const isSure = (file: PlacedFile): boolean => file.at.startsWith(`${root}/`) && sureMember?.test(file.at) !== false;
    if (!`${root}/`.startsWith(`${at}/`) || !files.some(isSure)) folders.delete(root);
  }
  const owners = [...folders.values()].filter(({ folder }) => marksOf(folder).ownsInnerFolders === true);
  for (const root of folders.keys()) if (owners.some((owner) => root.startsWith(`${owner.at}/`))) folders.delete(root);
  if (folders.size === 0) return [...files];
  const loose = files.filter((file) => {
    const around = [...file.at.matchAll(/\//gu)]
      .flatMap(({ index }) => folders.get(file.at.slice(0, index)) ?? [])
      .at(-1);
    if (around === undefined || marksOf(around.folder).members?.test(file.at) === false) return true;
    around.size += file.size;
    around.mtimeMs = Math.max(around.mtimeMs, file.mtimeMs);
    return false;
  });
  return [...loose, ...folders.values()];
}
