/** The attacker may still control an old site, so a recovery after an attack only returns there if it is told to. */
import { EngineError } from '../../../contract/errors.ts';
import type { IncidentRequest } from '../../../contract/incident-start.ts';
import { joinWithAnd } from '../../../contract/wording.ts';
import { defaultsOf } from '../../runbooks/system-file/health-check-address.ts';
import { LAPTOP_SITE, siteOf } from '../../runbooks/system-file/site-of.ts';
import type { IncidentPlan, PlannedSystem } from './plan-incident.ts';

/** A parameter can move a system too. */
function staysOnSite({ site, target, runbook: { system, front }, params }: PlannedSystem): boolean {
  if (site === null || site === LAPTOP_SITE || target !== null) return false;
  return system === undefined || (siteOf(system.definition, { ...defaultsOf(front), ...params }) ?? site) === site;
}

/** Returns the attacked sites that would be restored only because no other target is named. */
export function listAttackedDefaults({ mode, in_place: chosen = [] }: IncidentRequest, plan: IncidentPlan): string[] {
  if (mode !== 'live' || !plan.is_attack) return [];
  const sites = new Set(plan.systems.filter(staysOnSite).flatMap(({ site }) => site ?? []));
  return [...sites].filter((site) => !chosen.includes(site));
}

/** @throws EngineError `waiting` */
export function refuseAttackedDefaults(request: IncidentRequest, plan: IncidentPlan): void {
  const sites = listAttackedDefaults(request, plan);
  if (sites.length === 0) return;
  throw new EngineError(
    'waiting',
    `Nothing was started, because the attacker may still control ${joinWithAnd(sites)}.`,
    {
      reason: 'attacked-target',
      hint: 'Name a new target with --to. To restore onto the old one anyway, add --to in-place.',
    },
  );
}
