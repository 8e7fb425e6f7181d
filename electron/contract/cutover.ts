/** The systems of one server or cluster share their cutover. Each run still records its own confirmation. */
import type { SiteHandover } from './rebuild.ts';
import type { RunView } from './run.ts';
import { joinWithAnd, systemName } from './wording.ts';
import type { ValueView } from './run/unplanned.ts';
import { mergeRecords } from './handover-lists.ts';

export const CUTOVER_STEP = 'cutover';

/** A cutover with a checklist or evidence of its own is confirmed by itself. */
export function isAtCutover({ mode, rebuild, steps }: RunView): boolean {
  const [step, ...others] = steps.filter(({ waiting_for }) => waiting_for !== null);
  if (mode !== 'live' || rebuild === undefined || step?.id !== CUTOVER_STEP || others.length > 0) return false;
  const { asks, waiting_for } = step;
  return (
    waiting_for === 'confirmation' && asks?.kind === 'manual' && asks.checklist.length === 0 && asks.evidence === null
  );
}

function isSiteDown(view: RunView): boolean {
  const isUnfit = view.steps.some(({ state, captures }) => state === 'failed' && captures['jobs_only_warning']);
  // A site that passes some checks works in part.
  const { passed = 0, failed = 0 } = view.coverage?.health ?? {};
  return isUnfit || view.coverage?.lacks_server === true || (failed > 0 && passed === 0);
}

/**
 * Returns the parameter with the server's address if nothing works there. Changing it is then the default action.
 * @param runs All runs that share the server's cutover.
 */
export function findTargetToChange(view: RunView, runs: readonly RunView[] = [view]): ValueView | undefined {
  return runs.every(isSiteDown) ? view.values.find(({ is_server }) => is_server) : undefined;
}

/** A proxy and its applications name the same records. */
export function mergeHandovers(runs: readonly RunView[]): SiteHandover {
  const all = runs.flatMap(({ rebuild }) => rebuild?.handover ?? []);
  return {
    dns: mergeRecords(all.flatMap(({ dns }) => dns)),
    served_dns: mergeRecords(all.flatMap(({ served_dns = [] }) => served_dns)),
    dns_commands: all.flatMap(({ dns_commands = [] }) => dns_commands),
    dns_script: all.find(({ dns_script }) => dns_script !== undefined)?.dns_script,
    databases: all.flatMap(({ databases = [] }) => databases),
    old_addresses: Object.fromEntries(all.flatMap(({ old_addresses = {} }) => Object.entries(old_addresses))),
    unsearched: [...new Set(all.flatMap(({ unsearched = [] }) => unsearched))],
    elsewhere: [...new Set(all.flatMap(({ elsewhere = [] }) => elsewhere))],
    paused: all.flatMap(({ paused }) => paused),
    action_items: [...new Set(all.flatMap(({ action_items }) => action_items))],
  };
}

export const announceTunnels = (paused: SiteHandover['paused']): string[] =>
  paused.flatMap(({ name, effect }) =>
    effect === 'tunnel' ? `The tunnel ${name} starts when you confirm the cutover. Test its address afterwards.` : [],
  );

/** Says what the confirmation starts, and what it does not. */
export function describeEffects({ paused, dns_script: script }: SiteHandover): string[] {
  const jobs = paused.flatMap(({ name, effect }) => (effect === 'tunnel' || effect === 'login' ? [] : name));
  return [
    ...(script === undefined ? [] : [`The script ${script} switches the DNS records when you confirm the cutover.`]),
    ...announceTunnels(paused),
    ...(jobs.length === 0 ? [] : [`Paused until the return to normal: ${joinWithAnd([...new Set(jobs)])}.`]),
  ];
}

const nameAll = (systems: readonly string[]): string => joinWithAnd(systems.map(systemName));

export const CUTOVER_TEXTS = {
  title: (systems: readonly string[]) => `Cutover of ${nameAll(systems)}`,
  held: (unfinished: readonly string[]) => `The cutover waits for ${nameAll(unfinished)}.`,
  leftOut: (unfinished: readonly string[]) =>
    `Not ready yet: ${nameAll(unfinished)}. Keep their DNS records, also a shared one, until their own cutover.`,
  down: 'The new site does not work. Change the target before you switch users to it.',
  statement(runs: readonly RunView[]): string {
    const systems = runs.flatMap(({ system, coverage }) => (coverage?.lacks_server === true ? [] : system));
    const { dns_script: script } = mergeHandovers(runs);
    if (script !== undefined) return `Confirm to switch DNS with ${script}. The clock stops when it has finished.`;
    const effect = systems.length === 0 ? '' : ` That stops the clock for ${nameAll(systems)}.`;
    return `Confirm when users reach the new site.${effect}`;
  },
};
