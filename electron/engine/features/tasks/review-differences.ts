/** Reads the comparisons of a stored system, and records a person's decision about their differences. */
import { listComparisons, listDifferences, type ListedDifference } from '../../../contract/comparison-view.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { DifferenceDecision } from '../../../contract/system-view.ts';
import { acceptDifference, withdrawAcceptance } from '../../baselines/acceptances.ts';
import type { DataFolderOptions } from '../../data-folder/open/folder-options.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readSystems } from '../../data-folder/open/systems-reader.ts';
import { loadHome } from '../status/collect-home.ts';
import { findSystem, listSystems, validRunbooksOf } from '../../data-folder/open/find-system.ts';

/** @throws EngineError `not-found` if the system has no valid runbook */
export async function readComparedSystem(options: DataFolderOptions, system: string) {
  const reader = readSystems(options);
  try {
    const named = findSystem(listSystems(reader.library.list()), system);
    const runbooks = named === undefined ? [] : validRunbooksOf(named);
    const [row] = (await loadHome(reader, options.clock.now(), runbooks)).systems;
    if (row === undefined)
      throw new EngineError('not-found', `System ${system} has no valid runbook.`, {
        hint: 'To check your files, run: blackstart runbook lint',
      });
    return { row, comparisons: row.loadComparisons() };
  } finally {
    reader.close();
  }
}

/**
 * Records nothing unless every id is valid.
 * @throws EngineError `not-found` if a difference is gone or has changed, or `refused` if it has no acceptance to withdraw
 */
export async function decideDifferences(
  { journal, options }: DataFolder,
  decision: DifferenceDecision,
): Promise<ListedDifference[]> {
  const { system, ids, reason, by } = decision;
  const { comparisons } = await readComparedSystem(options, system);
  const current = listDifferences(listComparisons(comparisons));
  const hint = `To list the current differences, run: blackstart system comparison ${system}`;
  const rows = [...new Set(ids)].map((id) => {
    const row = current.find(({ difference }) => difference.id === id);
    if (row === undefined)
      throw new EngineError('not-found', `System ${system} has no difference with the ID ${id}.`, { hint });
    if (reason === null && row.difference.accepted === undefined)
      throw new EngineError('refused', `Difference ${id} has not been accepted.`, { hint });
    return row;
  });
  for (const row of rows) {
    if (reason === null) withdrawAcceptance(journal, { system, row, by });
    else acceptDifference(journal, { system, row, by, reason });
  }
  return rows;
}
