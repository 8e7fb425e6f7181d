/** Lint rules for `depends_on` in the system file. */
import { type Dependencies, describeCycle, findCycleThrough } from '../../../../contract/recovery-order.ts';
import type { LintFinding, Runbook } from '../../../../contract/runbook.ts';
import { closestWord, errorAt, warningAt } from '../../../base/files/lint-finding.ts';
import type { RunbookDraft } from '../draft.ts';

/** Has a key for every system, also for one without a system file. */
export function dependenciesOfRunbooks(runbooks: Iterable<Pick<Runbook, 'front' | 'system'>>): Dependencies {
  return new Map(
    [...Map.groupBy(runbooks, ({ front }) => front.system)].map(([name, own]) => [
      name,
      own.find(({ system }) => system !== undefined)?.system?.definition.depends_on ?? [],
    ]),
  );
}

/** @param findOthers Called only if the system has dependencies, because it reads other files. */
export function lintDependencies(draft: RunbookDraft, findOthers: () => Dependencies): LintFinding[] {
  const { front, system } = draft.runbook;
  const needs = system?.definition.depends_on ?? [];
  if (system === undefined || needs.length === 0) return [];
  const graph = new Map([...findOthers(), [front.system, needs]]);
  const at = draft.front(['system']);
  const unknown = needs
    .filter((name) => !graph.has(name))
    .map((name) => {
      const meant = closestWord(name, graph.keys());
      const fix = meant === null ? 'Add that system, or remove the name.' : `Did you mean ${meant}?`;
      return warningAt(at, 'unknown-system', `In ${system.file}: depends_on lists the unknown system ${name}.`, fix);
    });
  const cycle = findCycleThrough(graph, front.system);
  if (cycle === null) return unknown;
  const message = `In ${system.file}: these systems have a circular dependency: ${describeCycle(cycle)}.`;
  return [errorAt(at, 'dependency-cycle', message, 'Remove one of the dependencies from depends_on.'), ...unknown];
}
