/** Lists what is known against a system's health checks, apart from its rehearsals. */
import type { Finding } from '../../../contract/findings.ts';
import {
  isSafeOnProduction,
  listClientChecks,
  type ListedCheck,
  listHealthChecks,
  titleOfCheck,
} from '../../../contract/health-checks.ts';
import { describeUncovered, nameChecks } from '../../../contract/health-results.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import type { SystemFile } from '../../../contract/system.ts';
import { actionFor, createFinding } from '../../findings/create-finding.ts';
import { digestOfCheck } from '../../health/check-digest.ts';
import { listUncovered } from '../../health/uncovered.ts';
import type { SnapshotCatalog } from '../../snapshots/store/catalog.ts';

export function findUncovered(system: string, deployment: Deployment, checks: readonly ListedCheck[]): Finding[] {
  const uncovered = listUncovered(deployment, checks);
  if (uncovered.length === 0) return [];
  const subject = checks.some((check) => 'script' in check) ? 'Unless your script does, no' : 'No';
  const text = `${subject} health check tries these services as a client: ${uncovered.map(describeUncovered).join(', ')}.`;
  return [createFinding(system, { code: 'uncovered-service', level: 'note', subject: 'Health checks', text })];
}

function listFailures(definition: Pick<SystemFile, 'system' | 'works'>, catalog: SnapshotCatalog): Finding[] {
  const { system } = definition;
  const safe = listClientChecks(definition).filter(isSafeOnProduction);
  const health = safe.length === 0 ? null : catalog.productionHealth(system);
  return safe.flatMap((check) => {
    const digest = digestOfCheck(check);
    const failed = health?.results[digest]?.filter(({ result }) => result === 'failed') ?? [];
    if (failed.length === 0) return [];
    const draft = {
      code: 'check-fails-on-production',
      level: 'at-risk',
      subject: titleOfCheck(check),
      text: `The health check ${nameChecks(failed)} fails on production, so it cannot judge a rebuild.`,
      brief: 'A health check fails on production.',
      action: actionFor(system, 'open', 'Correct the health checks of'),
      // The recovery plan prints the evidence, so a script's output must not be in it.
      ...('script' in check ? { is_shared: true as const } : { evidence: failed[0]?.detail ?? '' }),
    } as const;
    return createFinding(system, draft, digest);
  });
}

export function listCheckFindings(
  definition: Pick<SystemFile, 'system' | 'works'>,
  catalog: SnapshotCatalog,
): Finding[] {
  const snapshot = catalog.latest(definition.system);
  if (snapshot === null) return [];
  return [
    ...listFailures(definition, catalog),
    ...findUncovered(definition.system, snapshot, listHealthChecks(definition)),
  ];
}
