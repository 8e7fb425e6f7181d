/**
 * Decides what a rebuild inherits from the open incidents on its new cluster. Systems share the registry and the
 * kubeconfig, but never a namespace.
 */
import { parseClusterAddress, withoutNamespace } from '../../../contract/cluster-address.ts';
import { EngineError, nullIfRefused } from '../../../contract/errors.ts';
import { CLUSTER_PARAMS } from '../../../contract/rebuild.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { isRebuild } from '../../../contract/step.ts';
import { joinWithAnd, systemName } from '../../../contract/wording.ts';
import { paramsOfNextAttempt } from '../../recovery/incident/next-starts.ts';
import { type IncidentRecord, type PlanRecord, readIncidents } from '../../recovery/incident/read-incidents.ts';
import { withExposedParams } from '../../recovery/prepare/open-values.ts';
import { siteParamsOf } from '../../runbooks/system-file/rebuild/host-params.ts';
import { defaultsOf } from '../../runbooks/system-file/health-check-address.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { type SelectedSystem, siteKeyOf } from './select-systems.ts';

type Values = Record<string, string>;

export interface MemberPlan {
  incident: IncidentRecord;
  system: string;
  plan: PlanRecord;
}

/** Returns the plans of live incidents, in the order in which their systems joined. */
export function listLivePlans(incidents: readonly IncidentRecord[]): MemberPlan[] {
  return incidents
    .filter(({ mode }) => mode === 'live')
    .flatMap((incident) =>
      incident.members.flatMap(({ system, runbook }) => {
        const plan = incident.plans.get(runbook.id);
        return plan === undefined ? [] : [{ incident, system, plan }];
      }),
    );
}

/** Returns the names of the address parameters and the namespace in the system file, if it rebuilds a namespace. */
function clusterOf(runbook: Runbook) {
  if (!isRebuild(runbook)) return null;
  const exposed = withExposedParams(runbook);
  const { cluster: names } = siteParamsOf(exposed);
  return names === undefined ? null : { names, ownNamespace: defaultsOf(exposed.front)[names.namespace] };
}

const clusterOfPlan = ({ library }: DataFolder, { path, runbook }: PlanRecord) =>
  nullIfRefused(() => clusterOf(library.find(path ?? runbook).runbook));

/** Returns the names of the parameters that describe the new cluster. */
export function listClusterParams(runbook: Runbook): string[] {
  const names = clusterOf(runbook)?.names;
  return names === undefined ? [] : [...Object.values(names), ...Object.keys(CLUSTER_PARAMS)];
}

export function namespaceOfRun(runbook: Runbook, params: Readonly<Values>): string | undefined {
  const cluster = clusterOf(runbook);
  return cluster === null ? undefined : (params[cluster.names.namespace] ?? cluster.ownNamespace);
}

/** @throws EngineError `usage` if one address would merge the namespaces of several systems */
export function refuseSharedNamespace(own: SelectedSystem, selected: readonly SelectedSystem[]): void {
  const { target } = own;
  if (target === null || withoutNamespace(target) === target) return;
  const sharing = selected.filter((one) => siteKeyOf(one) === siteKeyOf(own));
  if (new Set(sharing.flatMap(({ runbook }) => clusterOf(runbook)?.ownNamespace ?? [])).size < 2) return;
  const names = joinWithAnd(sharing.map(({ system }) => systemName(system)));
  throw new EngineError('usage', `The target ${target} would put ${names} into one namespace.`, {
    hint: `Use ${withoutNamespace(target)}, so that each system keeps its own.`,
  });
}

/** A system that is started again also keeps the namespace of its last attempt on that cluster. */
export function inheritClusterParams(folder: DataFolder, { system, runbook, site, target }: SelectedSystem): Values {
  const context = parseClusterAddress(target ?? '')?.context;
  const own = context === undefined ? undefined : clusterOf(runbook)?.names;
  if (own === undefined) return {};
  const open = readIncidents(folder.journal).filter(({ closed }) => closed === null);
  const plans = listLivePlans(open).filter(({ plan }) => plan.site === site);
  const states = folder.runs.incidentStates();
  const inherited: Values = {};
  // The system's own plans come last, so that their values win.
  for (const one of plans.toSorted((a, b) => Number(a.system === system) - Number(b.system === system))) {
    const names = clusterOfPlan(folder, one.plan)?.names;
    const params = paramsOfNextAttempt(one.incident, one.plan, states);
    if (names === undefined || params[names.context] !== context) continue;
    const inherit = (name: string, value = ''): void => {
      if (value !== '') inherited[name] = value;
    };
    inherit('registry', params['registry']);
    inherit(own.kubeconfig, params[names.kubeconfig]);
    if (one.system === system) inherit(own.namespace, params[names.namespace]);
  }
  return inherited;
}
