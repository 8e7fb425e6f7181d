/** Writes the system file and the runbooks that `planRebuild` describes, for tests that start from a snapshot. */
import type { Deployment } from '../../electron/contract/snapshot.ts';
import type { SystemFile } from '../../electron/contract/system.ts';
import { formatYaml } from '../../electron/engine/runbooks/authoring/runbook-text.ts';
import { formatStages } from '../../electron/engine/features/system-plan/format-stages.ts';
import { planRebuild, type RebuildRequest } from '../../electron/engine/features/system-plan/plan-rebuild.ts';
import { type PlannedRunbook, SystemPlan } from '../../electron/engine/features/system-plan/system-plan.ts';
import { writePlan } from '../../electron/engine/features/system-plan/write-plan.ts';

/**
 * Returns the contents of the files, keyed by name.
 * @param fields The system file, with the host as its only target.
 */
export function rebuildFiles(
  deployment: Deployment,
  fields: Omit<SystemFile, 'blackstart' | 'title'>,
  restores: RebuildRequest['restores'],
): Record<string, string> {
  const { system, places: existing, snapshot, works } = fields;
  const host = snapshot?.on ?? '';
  const rebuild = planRebuild({ deployment, host, restores, existing, hasHealthCheck: !!works });
  const runbook = (verb: string, body: PlannedRunbook['body']): [string, string] => {
    const plan = new SystemPlan(system, `${system}-${verb}`, { owner: 'platform', now: new Date() });
    const front = { title: `${verb} ${system}`, scenario: 'The host is lost.' };
    plan.runbook = { front: { ...front, pace: 'lines', draft: undefined }, body };
    return [plan.path, writePlan(plan).runbook];
  };
  const places = { ...existing, ...rebuild.places };
  const all = { ...rebuild.secrets, ...fields.secrets };
  const secrets = Object.keys(all).length === 0 ? undefined : all;
  return Object.fromEntries([
    ['system.yaml', `${formatYaml({ blackstart: 1, title: system, ...fields, places, secrets })}\n`],
    runbook('rebuild', [formatStages(rebuild.stages)]),
    runbook('restore', ['## Restore', ...rebuild.inPlace]),
  ]);
}
