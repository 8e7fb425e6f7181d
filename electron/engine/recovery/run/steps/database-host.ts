/** Decides whether a restore step of a rebuild may replace the whole data directory of its PostgreSQL server. */
import { hash } from 'node:crypto';
import type { DatabaseServer, Snapshot } from '../../../../contract/snapshot.ts';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import { stageRequestOf } from '../../../../contract/step.ts';
import type { DatabaseHost } from '../../../databases/postgres/host-restore/host-commands.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { engineOfUnit } from '../../../databases/registry.ts';
import { modelOf } from '../../../runbooks/system-file/platforms/models.ts';
import { findServer, isOn } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { isSameHost } from '../../../snapshots/links/provides.ts';
import { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import { physicalFactsOf } from '../rules/physical-restore.ts';
import { runbookOf } from '../state/plan.ts';
import type { StepState } from '../state/state.ts';
import type { RunContext } from './run-context.ts';
import { targetPolicyOf } from './target-policy.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

/**
 * Returns undefined unless the step restores into the packaged PostgreSQL server of a rebuilt whole server. A single
 * service only owns some databases, and its target has its own build of PostgreSQL, locales and backup programs.
 */
export function findDatabaseHost(
  context: RunContext,
  step: StepState,
  request: StageRequest,
): DatabaseHost | undefined {
  const { runState, dataDir } = context;
  const { scope, path } = step.plan;
  const system = runbookOf(runState.plan, scope).system?.definition;
  if (system === undefined || request.into !== 'postgres' || request.was_occupied === undefined) return undefined;
  const catalog = new SnapshotCatalog(dataDir);
  const id = readValue(context.templateVariables(scope).values, 'snapshot_id');
  const snapshot = attempt(() => catalog.get(system.system, id));
  const policy = targetPolicyOf(context, step, request);
  if (snapshot === null || policy === undefined) return undefined;
  const serverOf = ({ plan }: StepState): DatabaseServer | undefined =>
    findServer(snapshot, system, plan.block.at?.name ?? '');
  const server = serverOf(step);
  if (server === undefined || modelOf(snapshot).isWholeServer !== true || engineOfUnit(server.id) === undefined)
    return undefined;
  const others = runState.order.filter(
    (one) =>
      one.plan.scope === scope && one.plan.path !== path && stageRequestOf(one.plan.block) && serverOf(one) === server,
  );
  const hasOtherBackup = others.some(({ plan }) => sourceOf(stageRequestOf(plan.block)) !== sourceOf(request));
  return {
    policy,
    name: hash('sha256', JSON.stringify([context.id, scope, server.id])).slice(0, 12),
    unit: server.id,
    port: server.port,
    otherOwner: hasOtherBackup
      ? 'the databases of the server have different backups'
      : findOtherUser(catalog, snapshot, server),
    earlierFacts: others.map(physicalFactsOf).find((facts) => facts !== undefined),
  };
}

/** Each database has its own entry in the system file, also if one backup holds them all. */
function sourceOf(request: StageRequest | undefined): string {
  const { at, stanza, wal, endpoint } = request?.backup ?? {};
  return JSON.stringify([at, stanza, wal, endpoint]);
}

/** That system restores its own databases, perhaps to another time. */
function findOtherUser(catalog: SnapshotCatalog, own: Snapshot, server: DatabaseServer): string | null {
  const user = catalog
    .systems()
    .flatMap((system) => (system === own.system ? [] : (attempt(() => catalog.latest(system)) ?? [])))
    .find(({ host, data }) => isSameHost(host, own.host) && data.some((item) => isOn(item, server.id)));
  return user === undefined ? null : `the system ${user.system} has databases on the same server`;
}
