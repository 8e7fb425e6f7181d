/** What the annual summary is read from, with the user's own runbooks separated from the examples. */
import { join, sep } from 'node:path';
import { DEMO_ID } from '../../../contract/demo.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { Clock } from '../../base/platform/clock.ts';
import { findInstallation } from '../../base/tool/installation.ts';
import { isExample } from '../../runbooks/format/examples.ts';
import { runbooksIn } from '../../runbooks/format/library.ts';
import type { DataFolderOptions } from '../../data-folder/open/folder-options.ts';
import { readDataFolder, type DataFolderReader } from '../../data-folder/open/read-data-folder.ts';
import { testerNames } from './testers.ts';

export interface SummarySources {
  folder: DataFolderReader;
  clock: Clock;
  own: Runbook[];
  /** Examples are also matched by id, because an earlier version may have been installed in a different folder. */
  exampleIds: ReadonlySet<string>;
  nameOf: (who: string) => string;
}

export function readSummarySources(folder: DataFolderReader, clock: Clock): SummarySources {
  const entries = folder.library.list();
  const examples = entries.filter((entry) => isExample(entry) || isOfManual(entry.path));
  const own = entries.filter((entry) => !examples.includes(entry)).flatMap(runbooksIn);
  const exampleIds = new Set([DEMO_ID, ...examples.flatMap(runbooksIn).map(({ front }) => front.id)]);
  return { folder, clock, own, exampleIds, nameOf: testerNames(folder.people()) };
}

/** Opens the data folder for reading while `use` runs. */
export async function withSummarySources<T>(
  options: DataFolderOptions,
  use: (sources: SummarySources) => T | Promise<T>,
): Promise<T> {
  const folder = readDataFolder(options);
  try {
    return await use(readSummarySources(folder, options.clock));
  } finally {
    folder.close();
  }
}

export function isOfManual(path: unknown): boolean {
  return typeof path === 'string' && path.startsWith(join(findInstallation().runbooks, '..', 'docs', 'examples', sep));
}
