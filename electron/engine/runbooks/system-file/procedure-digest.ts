/** Identifies what a rehearsal tests, so that its result stops counting when that changes. */
import { hash } from 'node:crypto';
import { type SystemFile, usesRootlessDocker } from '../../../contract/system.ts';
import type { WrittenStep } from '../../../contract/written-step.ts';

const FOR_PEOPLE: ReadonlySet<WrittenStep['kind']> = new Set(['manual', 'approve', 'notify']);
const WITHOUT_EFFECT = { title: undefined, budget: undefined };

/** The comparison only reads, and a rehearsal from before it existed must keep counting. */
function affectsResult(step: WrittenStep): boolean {
  return step.kind === 'rebuild' ? step.do !== 'compare' : !FOR_PEOPLE.has(step.kind);
}

/**
 * Leaves out wording, objectives and thresholds. It also leaves out SSH addresses, because a rebuild changes those.
 * @param defaults The default values of the parameters.
 */
export function digestProcedure(
  { works, application, backups = {}, places = {}, snapshot, imports = {} }: SystemFile,
  steps: readonly WrittenStep[],
  defaults: Readonly<Record<string, string>>,
): string {
  const text = JSON.stringify([
    { ...works, within: undefined },
    { ...application, nightly: undefined },
    Object.entries(backups).map(([name, { at, only, database, stanza }]) => [name, at, only, database, stanza]),
    Object.entries(places).filter(([, place]) => typeof place === 'object' && !('ssh' in place)),
    snapshot?.paused,
    ...(snapshot?.not_paused ?? []),
    ...(usesRootlessDocker(snapshot) ? ['rootless'] : []),
    ...Object.entries(imports),
    steps.filter(affectsResult).map((step) => ({ ...step, ...WITHOUT_EFFECT })),
  ]);
  const used = Object.entries(defaults).filter(([name]) => text.includes(`{{${name}}}`));
  return hash('sha256', JSON.stringify([text, used])).slice(0, 16);
}
