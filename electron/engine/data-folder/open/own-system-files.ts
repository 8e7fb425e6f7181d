/** Lists the system files of the user's own systems. */
import { dirname, join } from 'node:path';
import type { Runbook } from '../../../contract/runbook.ts';
import type { SystemFile } from '../../../contract/system.ts';
import { isExample } from '../../runbooks/format/examples.ts';
import { readBesideOnDisk } from '../../runbooks/format/includes.ts';
import { findSystem } from '../../runbooks/system-file/read-system.ts';
import type { RunbookLibrary } from './runbook-library.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';

export interface OwnSystemFile {
  path: string;
  definition: SystemFile;
  /** Its valid runbooks. There is at least one. */
  runbooks: Runbook[];
}

export function listOwnSystemFiles(library: Pick<RunbookLibrary, 'list'>): OwnSystemFile[] {
  const own = library
    .list()
    .flatMap((entry) =>
      entry.runbook?.system === undefined || isExample(entry) ? [] : [{ path: entry.path, runbook: entry.runbook }],
    );
  return [...Map.groupBy(own, ({ runbook }) => runbook.front.system)].flatMap(([id, entries]) => {
    const path = entries[0]?.path ?? '';
    const { system } = findSystem(id, readBesideOnDisk(path));
    if (system === null) return [];
    const runbooks = entries.map(({ runbook }) => runbook);
    return [{ path: join(dirname(path), system.file), definition: system.definition, runbooks }];
  });
}

export const listWholeServers = (files: readonly OwnSystemFile[]): string[] =>
  files.flatMap(({ definition: { system, snapshot } }) => (modelOf(snapshot)?.isWholeServer ? system : []));
