/** Turns the selected runbooks and the choice of servers into the runbook and the target of each system. */
import { withoutNamespace } from '../../../../electron/contract/cluster-address.ts';
import type { IncidentOutlook } from '../../../../electron/contract/incident-start.ts';
import type { IncidentMember, IncidentMode, IncidentView } from '../../../../electron/contract/incident-view.ts';
import type { RunbookRow } from '../../../../electron/contract/methods.ts';
import { findRecoveryPair } from './recovery-pair.ts';
import type { StartDraft } from './start-draft.ts';

export interface PlannedSystem {
  system: string;
  runbook: string;
  /** The key of its old site in the request. */
  site: string;
  /** The user can choose between the original server and a new one. */
  hasChoice: boolean;
  isNew: boolean;
  takesAddress: boolean;
  /** The address of its standby. */
  standby?: string;
}

export interface Selection {
  /** Runbook IDs. */
  selected: readonly string[];
  mode: IncidentMode;
  rows: readonly Pick<RunbookRow, 'id' | 'system' | 'error' | 'is_rebuild' | 'parts'>[];
  catalog: Pick<IncidentOutlook, 'choices' | 'alarmed'>;
}

/** Returns the systems in recovery order. A new server is the default for a rebuild and after an attack. */
export function planSystems(
  { selected, mode, rows, catalog }: Selection,
  servers: StartDraft['servers'],
  isAttack: boolean,
): PlannedSystem[] {
  const isLive = mode === 'live';
  const known = selected.map((id) => {
    // An incident can reference a part of a runbook, which has no row of its own.
    const row = rows.find((one) => one.id === id || one.parts?.some((part) => part.id === id) === true);
    const system = row?.system ?? id;
    const place = catalog.choices.findIndex((one) => one.system === system);
    const { site = null, can_move: canMove = false, standby } = catalog.choices[place] ?? {};
    const isRebuild = row?.is_rebuild === true;
    const prefersNew = isRebuild || (canMove && (isAttack || catalog.alarmed.includes(system)));
    return { id, system, place, site: site ?? system, canMove, isRebuild, prefersNew, standby };
  });
  return known
    .toSorted((a, b) => a.place - b.place)
    .map(({ id, system, site, canMove, isRebuild, standby }) => {
      const pair = isLive ? findRecoveryPair(rows, id) : null;
      const hasChoice = pair !== null || (isLive && canMove && !isRebuild);
      const server = servers[site] ?? (known.some((one) => one.site === site && one.prefersNew) ? 'new' : 'original');
      const isNew = hasChoice ? server === 'new' : isLive && isRebuild;
      const runbook = pair?.[server] ?? id;
      return { system, runbook, site, hasChoice, isNew, takesAddress: isNew && canMove, ...(standby && { standby }) };
    });
}

/** A site that an open incident has replaced stays replaced. Otherwise a new attempt would write to the old server. */
export function inheritTargets(
  incidents: readonly { members: readonly Pick<IncidentMember, 'system' | 'site' | 'target'>[] }[],
): Pick<StartDraft, 'servers' | 'addresses'> {
  // The list has the latest incident first, and the last entry of a site wins.
  const moved = incidents
    .toReversed()
    .flatMap(({ members }) => members)
    .flatMap(({ system, site, target }) => (target === undefined ? [] : [{ site: site ?? system, target }]));
  return {
    servers: Object.fromEntries(moved.map(({ site }) => [site, 'new'] as const)),
    addresses: Object.fromEntries(moved.map(({ site, target }) => [site, withoutNamespace(target)] as const)),
  };
}

/** Returns the open incident that lists all of the runbooks. If a recovered system goes down again, that is a new one. */
export function findOpenIncident(
  incidents: readonly IncidentView[],
  systems: readonly PlannedSystem[],
  mode: IncidentMode,
): IncidentView | undefined {
  const lists = ({ members }: IncidentView, { runbook }: PlannedSystem): boolean =>
    members.some((one) => one.runbook === runbook && (mode !== 'live' || one.state !== 'recovered'));
  return incidents.find((one) => one.mode === mode && systems.every((system) => lists(one, system)));
}
