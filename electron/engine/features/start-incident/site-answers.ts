/** Pure rules for the questions of a rebuild that are answered once: at the start, or in the first run that asks. */
import type { IncidentEvent } from '../../recovery/incident/incident-schema.ts';
import type { RunEvent } from '../../../contract/run/events.ts';
import type { RunState, StepState } from '../../recovery/run/state/state.ts';
import { isRebuild } from '../../../contract/step.ts';
import type { IncidentRecord } from '../../recovery/incident/read-incidents.ts';
import type { ResolvedCommand } from '../../recovery/run/rules/resolved-command.ts';
import { siteKeyOf } from './select-systems.ts';

/** A command for a run, in the name of the person who gave the answer. */
export interface RepeatedAnswer {
  command: ResolvedCommand;
  by: string;
  unattended?: boolean;
}

const FENCE = 'fence';
const REVIEW = 'review';

const isOldSiteCheck = (step: StepState | undefined): boolean => step?.plan.block.at?.verb === 'check-old-site';

function findSite({ plans }: IncidentRecord, { created, plan }: RunState): string | null {
  const planned = plans.get(created.runbook.id);
  return planned === undefined || !isRebuild(plan) ? null : siteKeyOf({ site: planned.site, system: created.system });
}

/** Returns the event that makes an answer in one run count for all systems of its old site. */
export function shareSiteAnswer(incident: IncidentRecord, run: RunState, { type, data }: RunEvent): IncidentEvent[] {
  const site = findSite(incident, run);
  if (site === null) return [];
  const of = { incident: incident.id, site };
  if (type === 'step.confirmed' && data.step === FENCE && !incident.fenced.has(site))
    return [{ type: 'incident.fenced', data: { ...of, by: data.by } }];
  if (type === 'step.overridden' && isOldSiteCheck(run.steps.get(data.step)) && !incident.acceptedOldSites.has(site))
    return [{ type: 'incident.old-site-accepted', data: { ...of, by: data.by, reason: data.reason } }];
  return [];
}

export function findSiteAnswer(incident: IncidentRecord, run: RunState, step: StepState): RepeatedAnswer | null {
  const site = findSite(incident, run);
  if (site === null) return null;
  const { path } = step.plan;
  const accepted = incident.acceptedOldSites.get(site);
  if (accepted !== undefined && isOldSiteCheck(step) && step.state === 'failed' && !step.stopped)
    return { by: accepted.by, command: { do: 'override', step: path, reason: accepted.reason } };
  if (step.waitingFor !== 'confirmation') return null;
  const confirm = (by: string, note: string): RepeatedAnswer => ({
    by,
    command: { do: 'confirm', step: path, note, evidence: [] },
  });
  const fenced = incident.fenced.get(site);
  if (path === FENCE && fenced !== undefined) return confirm(fenced.by, `Confirmed once for all systems of ${site}.`);
  const { reviewed, by = '' } = incident.plans.get(run.created.runbook.id) ?? {};
  // The operator may have selected another snapshot since the review.
  const isReviewed = reviewed !== undefined && run.order.some(({ captures }) => captures['snapshot_id'] === reviewed);
  return path === REVIEW && isReviewed ? confirm(by, `Snapshot ${reviewed} was reviewed at the start.`) : null;
}
