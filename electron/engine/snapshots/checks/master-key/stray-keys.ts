/** Finds keys that are not among a snapshot's named secrets: in its other settings, and in files among the data. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProbeOf } from '../../../../contract/check.ts';
import { sortList } from '../../../backups/core/sort-list.ts';
import { FILE_PACKING, namesOfFiles } from '../../../backups/core/file-list.ts';
import type { OpenedContent } from '../../../backups/core/context.ts';
import type { RestoredFile } from '../../../backups/core/restored-files.ts';
import { matchesPath } from '../../../backups/names/selection.ts';
import type { ProbeContext } from '../../../checks/readiness/probe.ts';
import { runBackupProbe } from '../../../checks/readiness/run-probe.ts';
import type { OpenedSnapshot } from '../../store/source.ts';

const LARGEST_FILE = 64 * 1024;
const MAX_FILES = 200;
const MAX_CANDIDATES = 200;
/** Random bytes in base64 or hex. */
const KEY = /(?<![\w+/-])(?:base64:)?[\w+/-]{32,128}(?![\w+/-])={0,2}/gu;

function candidatesIn(texts: readonly string[]): string[] {
  const settings = texts.filter((text) => !text.includes('\0') && !text.includes('-----BEGIN'));
  return [...new Set(settings.flatMap((text) => text.match(KEY) ?? []))].slice(0, MAX_CANDIDATES);
}

export function findKeysInConfig({ files, values }: OpenedSnapshot): string[] {
  const settings = Object.values(values.workloads).flatMap(({ command, environment }) => [
    ...command,
    ...Object.values(environment),
  ]);
  const small = files.filter(({ content }) => content.length <= LARGEST_FILE);
  return candidatesIn([...settings, ...small.map(({ content }) => Buffer.from(content).toString())]);
}

export const isSelected = (only: string | undefined, path: string): boolean =>
  only === undefined || only === '.' || matchesPath(only, path);

const depthOf = (path: string): number => path.split('/').length;

/** Opens the backups again, so it is only called for values that nothing in the snapshot decrypts. */
export async function findKeysInData({ restores = [] }: ProbeOf<'snapshot'>, context: ProbeContext): Promise<string[]> {
  const texts: string[] = [];
  for (const { backup } of restores.filter(({ into }) => into.kind === 'volume' || into.kind === 'folder')) {
    const onOpened = async ({ restored, isPart, name: part }: OpenedContent): Promise<void> => {
      if (restored?.files === undefined) return;
      const isCandidate = ({ name, size }: RestoredFile): boolean =>
        size <= LARGEST_FILE && isSelected(backup.only, isPart ? `${part}/${name}` : name);
      const shallowestFirst = sortList(
        restored.files.list.filter(isCandidate),
        FILE_PACKING,
        (a, b) => depthOf(a.name) - depthOf(b.name),
      );
      const names = Iterator.from(namesOfFiles(shallowestFirst)).take(MAX_FILES).toArray();
      const root = await restored.files.onDisk(names);
      texts.push(...names.map((name) => readFileSync(join(root, name), 'utf8')));
    };
    await runBackupProbe(backup, { ...context, hidesData: true, onOpened });
  }
  return candidatesIn(texts);
}
