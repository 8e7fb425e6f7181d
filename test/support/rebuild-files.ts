/** Writes the system file and the runbooks that `planRebuild` describes, for tests that start from a snapshot. */
import type { Deployment } from '../../electron/contract/snapshot.ts';
import type { SystemFile } from '../../electron/contract/system.ts';
import { formatBlock, formatFrontMatter, formatYaml } from '../../electron/engine/runbooks/authoring/runbook-text.ts';
import { type PlannedStage, planRebuild, type RebuildRequest } from '../../electron/engine/system/plan/plan-rebuild.ts';

function formatRunbook(system: string, verb: string, stages: readonly PlannedStage[]): string {
  const front = { id: `${system}-${verb}`, title: `${verb} ${system}`, system, scenario: 'The host is lost.' };
  const parts = stages.flatMap(({ title: stage, steps }) => [
    `## ${stage}`,
    ...steps.flatMap(({ title, prose: _, ...step }) => [`### ${title}`, formatBlock('step', step)]),
  ]);
  const head = formatFrontMatter({ ...front, pace: 'lines', draft: undefined }, { owner: 'platform', now: new Date() });
  return `${[head, ...parts].join('\n\n')}\n`;
}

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
  const { places, stages, inPlace } = planRebuild({ deployment, host, restores, existing, hasHealthCheck: !!works });
  return {
    'system.yaml': `${formatYaml({ blackstart: 1, title: system, ...fields, places: { ...existing, ...places } })}\n`,
    [`${system}-rebuild.runbook.md`]: formatRunbook(system, 'rebuild', stages),
    [`${system}-restore.runbook.md`]: formatRunbook(system, 'restore', [{ title: 'Restore', steps: inPlace }]),
  };
}
