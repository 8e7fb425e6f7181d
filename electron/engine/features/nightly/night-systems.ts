/** Adds the verdict of each system to the nightly result. */
import type { NightlyResult, NightlySystem } from '../../../contract/nightly.ts';
import { WORST_FIRST } from '../../../contract/proof-tree.ts';
import { joinWithAnd, systemName } from '../../../contract/wording.ts';
import { loadHome } from '../status/collect-home.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readSystems } from '../../data-folder/open/systems-reader.ts';
import { alarmOf } from './alarm.ts';

export type SnapshotWork = Pick<NightlySystem, 'refresh' | 'rehearsal' | 'problems'>;

/** @param work Keyed by system. */
export async function readNightlySystems(
  { options }: DataFolder,
  work: ReadonlyMap<string, SnapshotWork>,
): Promise<NightlySystem[]> {
  const reader = readSystems(options);
  try {
    const { systems } = await loadHome(reader, options.clock.now());
    return systems.map(({ system, verdict, because, prerequisites, disk_space, loadComparisons }) => ({
      system,
      verdict,
      because,
      prerequisites,
      ...(disk_space && { disk_space }),
      comparisons: loadComparisons(),
      ...(work.get(system) ?? { refresh: null, rehearsal: null, problems: [] }),
    }));
  } finally {
    reader.close();
  }
}

export function withSystems(result: NightlyResult, systems: NightlySystem[]): NightlyResult {
  const outcomes = [result.outcome, ...systems.map(alarmOf)];
  const broken = systems.filter((one) => alarmOf(one) === 'fail').map(({ system }) => systemName(system));
  const alarm = broken.length === 0 ? '' : ` ${joinWithAnd(broken)} ${broken.length === 1 ? 'is' : 'are'} not ready.`;
  const outcome = WORST_FIRST.find((one) => outcomes.includes(one)) ?? result.outcome;
  return { ...result, outcome, summary: `${result.summary}${alarm}`, systems };
}
