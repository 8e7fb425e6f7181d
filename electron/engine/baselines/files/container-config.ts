/** Reports the files that were written to a container's /etc after its start. No side effects. */
import { posix } from 'node:path';
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import { type Cells, different, notCompared } from '../rows.ts';
import type { MeasuredLayer } from './measured.ts';

const NAMED = 5;

function cellsOf(service: string, paths: readonly string[], found: string): Cells {
  const more = paths.length > NAMED ? ` and ${paths.length - NAMED} more` : '';
  const production = `Written after the start: ${paths.slice(0, NAMED).join(', ')}${more}`;
  return { part: 'files', item: `Config files in the container ${service}`, production, found };
}

/** A container may regenerate its config while it runs, so a file only differs if the rebuilt one has not written it. */
export function compareConfig(
  { item, service, config = [] }: MeasuredLayer,
  rebuilt: MeasuredLayer | undefined,
): ComparisonRow[] {
  const late = config.filter((file) => file.is_late);
  const sizes = new Map(rebuilt?.config?.map(({ path, size }) => [path, size]));
  const unlike = late.filter(({ path, size }) => sizes.get(path) !== size).map(({ path }) => path);
  const lost = unlike.filter((path) => !sizes.has(path));
  if (rebuilt !== undefined && lost.length > 0) {
    const found = `Missing. Mount these files, or add "${item}${posix.dirname(lost[0] ?? '')}" to Exclusions in the system’s settings`;
    return [different(cellsOf(service, lost, found), { identity: [item, 'config', ...lost], effect: 'at-risk' })];
  }
  if (unlike.length === 0) return [];
  const cells = cellsOf(service, unlike, rebuilt === undefined ? 'Not stored' : 'Written with another size');
  return [notCompared(cells, 'Manual changes to these files are lost in a rebuild. To keep them, mount the files.')];
}
