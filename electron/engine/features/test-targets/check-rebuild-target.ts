/** Checks the snapshot and the target of a rebuild before its run starts. Changes nothing. */
import { type RestorePointSlot, timeOfData } from '../../../contract/restore-points.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { RebuildCheck } from '../../../contract/rebuild.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { SNAPSHOT_KEY } from '../../../contract/snapshot.ts';
import { actionsOf } from '../../../contract/step.ts';
import type { SystemFile } from '../../../contract/system.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { runProgram } from '../../backups/core/run-program.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { withToolbox } from '../../checks/readiness/readiness.ts';
import { runWithSecrets } from '../../checks/readiness/run-with-secrets.ts';
import { paramsOfScope, runbookFolder } from '../../recovery/run/manager/start.ts';
import { fillTemplate, escapeTemplate } from '../../base/shell/template.ts';
import { withExposedParams } from '../../recovery/prepare/open-values.ts';
import { toArgv } from '../../base/shell/placed-command.ts';
import { requireSnapshots } from '../../runbooks/system-file/rebuild/compile-rebuild.ts';
import { hostsOf } from '../../runbooks/system-file/rebuild/host-params.ts';
import { inspectServer } from '../../runbooks/system-file/cluster/outside-databases.ts';
import { ResolvedTargets, wrapForTarget } from '../../runbooks/system-file/resolved-targets.ts';
import { defaultsOf } from '../../runbooks/system-file/health-check-address.ts';
import { checkRebuild } from '../../platforms/check-rebuild.ts';
import { failed } from '../../rebuild/findings.ts';
import { findDatabaseHosts } from '../../platforms/kubernetes/rebuild/outside-servers.ts';
import { selectSnapshot } from '../../rebuild/select-snapshot.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { valuesFor, withRunbookSecrets } from '../../data-folder/open/run-readiness-checks.ts';
import { fillCommand, nullIfInconclusive } from './target-access.ts';
import { leadingRestore } from '../../rebuild/leading-restore.ts';
import type { RestorePointListings } from '../../recovery/point-selection/offer-restore-points.ts';
import type { CheckRequest } from '../../rebuild/platform.ts';
import { NO_CLUSTER, KubeTarget } from '../../../contract/engine-work.ts';
import { toCommandResult, Host } from '../../rebuild/host.ts';
import { fillNestedTemplates } from '../../runbooks/format/nested-templates.ts';
import { readValue } from '../../runbooks/system-file/rebuild/rebuild-values.ts';

type Values = Readonly<Record<string, string>>;

/** What the other systems of the incident mean for the check. */
type Neighbours = Pick<CheckRequest, 'provided' | 'hasTenants' | 'otherSystems'>;

interface Planned {
  runbook: Runbook;
  values: Values;
  slots: readonly RestorePointSlot[];
  neighbours: Neighbours;
}

const PATIENCE_MS = 60_000;

/**
 * The run repeats this check, and then also verifies the digest of every layer.
 * @param id A runbook that rebuilds its system.
 */
export async function checkRebuildTarget(
  folder: DataFolder,
  id: string,
  params: Values,
  listings: RestorePointListings = new Map(),
  neighbours: Neighbours = {},
): Promise<RebuildCheck> {
  const runbook = withExposedParams(folder.library.find(id).runbook);
  const values = valuesFor(folder, runbook, paramsOfScope(params, '')).known;
  const { copies: slots } = await folder.runs.prepare({ id, mode: 'live', params }, listings);
  return withRunbookSecrets(
    folder,
    runbook,
    (secrets) =>
      folder.proofs.withContext({ at: '' }, { secrets }, (context) =>
        check(folder, { runbook, values, slots, neighbours }, context).catch(asCheck),
      ),
    values,
  );
}

async function check(
  folder: DataFolder,
  { runbook, values, slots, neighbours }: Planned,
  context: BackupContext,
): Promise<RebuildCheck> {
  const { system, settings } = requireSnapshots(runbook.system?.definition ?? null);
  const store = new SnapshotStore(folder.dataDir);
  // The start form reports a backup that cannot be listed with its restore points.
  const leading = slots.find(({ name }) => leadingRestore(runbook.steps)?.copy === `{{${name}}}`)?.chosen;
  const madeAt = leading == null ? null : timeOfData(leading);
  const snapshot = selectSnapshot(store, system.system, readValue(values, 'snapshot'), madeAt, {
    suspicions: folder.suspicions().get(system.system),
  });
  const key = context.secrets.get(SNAPSHOT_KEY);
  const resolver = new ResolvedTargets(system, 'check');
  const env = withToolbox(toolEnvironment(folder.options.env, runbook.front.env_pass ?? []), folder.dataDir);
  const request = { env, cwd: runbookFolder(runbook), timeoutMs: PATIENCE_MS };
  // A run pins its cluster and captures the hosts of its databases first.
  const known = { ...values, ...pinsOf(system, values, env), ...findDatabaseHosts(snapshot, system, values) };
  const commandOn = (name: string, argv: string[], readsInput = false): string[] =>
    fillCommand(toArgv(wrapForTarget(resolver.place(name), { argv, env: {}, readsInput })), known) ?? [];
  const { kube = NO_CLUSTER } =
    runbook.steps.flatMap(({ block }) => actionsOf(block)).find(({ work }) => work)?.work ?? {};
  const fill = (text: string): string => fillTemplate(text, known, { in: 'text' });
  const defaults = defaultsOf(runbook.front);
  return checkRebuild({
    store,
    snapshot,
    sizes: folder.runs.sizesOf(runbook, slots, snapshot),
    settings,
    system,
    env,
    values: known,
    signal: context.signal,
    isLive: true,
    wasEmpty: false,
    isQuick: true,
    isPreflight: true,
    ...neighbours,
    kube: KubeTarget.parse(fillNestedTemplates(kube, fill)),
    open: key === null ? null : () => store.open(snapshot, key.bytes()),
    host: new Host(async ({ argv, input: stdin = { bytes: new Uint8Array() } }) => {
      const placed = commandOn(settings.on, argv.map(escapeTemplate), true);
      return toCommandResult(await runProgram(context, { ...request, argv: placed, stdin }));
    }),
    async askServer(database) {
      const argv = commandOn(database.place, inspectServer(resolver.place(database.place), database));
      const outcome = await runWithSecrets(context, { ...request, argv }).catch(nullIfInconclusive);
      return outcome && toCommandResult(outcome);
    },
    hosts: hostsOf(system, defaults, values),
    defaults,
    now: context.clock.now(),
    restorePoint: madeAt,
  });
}

function pinsOf({ snapshot, places }: SystemFile, values: Values, env: Values): Values {
  const place = places?.[snapshot?.on ?? ''];
  if (typeof place !== 'object' || !('kubernetes' in place)) return {};
  const fill = (text = ''): string => fillTemplate(text, values, { in: 'text' });
  return {
    [`place.${snapshot?.on}.context`]: fill(place.kubernetes),
    [`place.${snapshot?.on}.kubeconfig`]: fill(place.kubeconfig) || (env['KUBECONFIG'] ?? ''),
  };
}

function asCheck(thrown: unknown): RebuildCheck {
  if (!(thrown instanceof EngineError)) throw thrown;
  const findings = [failed('snapshot', thrown.message, thrown.hint ?? 'Choose another snapshot.')];
  return { snapshot: null, changes: null, findings, is_occupied: true, target_address: null, addresses: {} };
}
