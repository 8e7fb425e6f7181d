/** Finds the one dump that a step names in a repository's listing. No side effects. */
import type { ListedEntry } from '../../backups/core/repository-source.ts';
import type { RestoredFile } from '../../backups/core/restored-files.ts';
import { isChecksumFile } from '../../backups/core/sums-beside.ts';
import { NOT_LITERAL } from '../../backups/formats/plan-extraction.ts';
import { kindOfEnding } from '../../backups/names/endings.ts';
import { UNNAMED_DUMP } from '../../backups/names/part-names.ts';
import { pathPattern } from '../../backups/names/selection.ts';
import { dateParts } from '../../detection/parts/date-parts.ts';
import { preferDatabase, withoutCopies } from '../../detection/parts/select-parts.ts';
import { parentOf } from '../../backups/streamed/entry-tree.ts';
import { TargetUnable } from '../../backups/target-restore/target-commands.ts';

/** A larger selection is a folder of other files. */
const MAX_CANDIDATES = 1000;
const AS_DUMP = { named: 'dump', sniffed: 'dump', mayBeUnused: false } as const;

export interface DumpSelector {
  only: string | null;
  database: string | undefined;
}

const isNamedAsDump = ({ name }: RestoredFile): boolean => kindOfEnding(name) === 'dump' || UNNAMED_DUMP.test(name);

/** @throws TargetUnable unless the names alone tell which file the step restores */
export function selectDump(entries: Iterable<ListedEntry>, { only, database }: DumpSelector): RestoredFile {
  const list = listCandidates(entries, only);
  const candidates = list.map((file) => ({ ...file, ...AS_DUMP, at: file.name }));
  const latest = dateParts(candidates, { list }).filter(({ rank }) => rank === 0);
  const [dump, other] = preferDatabase(withoutCopies(latest), database);
  if (dump === undefined || other !== undefined || !list.every(isNamedAsDump) || NOT_LITERAL.test(dump.name))
    throw new TargetUnable('the step does not name one dump of the repository');
  const folder = parentOf(dump.name);
  for (const { name } of entries)
    if (name.startsWith(folder) && parentOf(name) === folder && isChecksumFile(name))
      throw new TargetUnable('only this laptop verifies the checksum files next to a dump');
  return { name: dump.name, size: dump.size, mtimeMs: dump.mtimeMs };
}

function listCandidates(entries: Iterable<ListedEntry>, only: string | null): RestoredFile[] {
  const pattern = only === null ? null : pathPattern(only);
  const list: RestoredFile[] = [];
  for (const { name, type, size, mtimeMs = 0 } of entries) {
    if (type !== 'file' || pattern?.test(name) === false) continue;
    if (list.push({ name, size, mtimeMs }) > MAX_CANDIDATES) return [];
  }
  return list.sort((a, b) => (a.name < b.name ? -1 : 1));
}
