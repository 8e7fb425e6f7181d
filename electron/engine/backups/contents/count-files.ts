/** Counts restored files by top-level folder. */
import type { CountedTable } from '../../../contract/prove.ts';
import { type RestoredFile, commonFolder } from '../core/restored-files.ts';
import { toDisplayName } from './count-tables.ts';
import { escapePattern } from '../names/series.ts';

/** Above this count, folders are probably per customer or per upload rather than components of the system. */
const MAX_FOLDERS = 40;

export interface CountedFiles {
  folders: CountedTable[];
  count: number;
  bytes: number;
}

export function countFiles(files: readonly RestoredFile[], now: number): CountedFiles {
  const common = commonFolder(files);
  const topOf = ({ name }: { name: string }): string => /^[^/]+\//u.exec(name.slice(common.length))?.[0] ?? '';
  const isWhole = new Set(files.map(topOf)).size > MAX_FOLDERS;
  const folders = [...Map.groupBy(files, (file) => (isWhole ? '' : topOf(file)))].map(([top, all]): CountedTable => {
    const path = `${common}${top}`;
    const pattern = `${escapePattern(path)}${top === '' && !isWhole ? '*' : '**'}`;
    // Skip hidden files to match the query, whose glob does not include them.
    const found = all.filter(({ name }) => !/(?:^|\/)\./u.test(name.slice(path.length)));
    const newestMs = found.reduce((latest, { mtimeMs }) => Math.max(latest, mtimeMs), 0);
    return {
      name: toDisplayName(path.slice(0, -1)) || '.',
      rows: found.length,
      query: `count ${pattern}`,
      newest:
        newestMs === 0 || newestMs > now
          ? null
          : { at: new Date(newestMs).toISOString(), column: 'modified', query: `newest ${pattern}` },
    };
  });
  return {
    folders: folders.filter(({ rows }) => rows > 0),
    count: files.length,
    bytes: files.reduce((sum, { size }) => sum + size, 0),
  };
}
