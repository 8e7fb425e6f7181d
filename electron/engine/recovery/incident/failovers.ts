/** Records each live failover, and derives the items of "Return to normal" that lead back to the old primary. */
import { z } from 'zod';
import { describeFailback, describeSeeding, failoverIdOf, PROMOTE_STEP } from '../../../contract/failover.ts';
import { type NormalItem, NormalState } from '../../../contract/return-to-normal.ts';
import { defineEvent } from '../../../contract/run/define-event.ts';
import { systemName } from '../../../contract/wording.ts';
import type { Journal, JournalReader } from '../../audit-log/journal/journal.ts';
import type { ItemResult } from './new-sites.ts';

/** A later snapshot no longer shows that the two servers belong together. */
const PairedServer = z.object({
  system: z.string(),
  id: z.string(),
  data_directory: z.string(),
  version: z.string().nullable(),
  port: z.int(),
});
export type PairedServer = z.infer<typeof PairedServer>;

const FailoverEvent = z.discriminatedUnion('type', [
  /** `address` is the standby's. */
  defineEvent('normal.failover', {
    incident: z.string(),
    primary: PairedServer,
    standby: PairedServer,
    address: z.string(),
  }),
  defineEvent('normal.failback', {
    incident: z.string(),
    item: z.string(),
    state: NormalState,
    text: z.string(),
    is_manual: z.boolean(),
  }),
]);
type FailoverEvent = z.infer<typeof FailoverEvent>;

export type Failover = Extract<FailoverEvent, { type: 'normal.failover' }>['data'] & {
  /** The latest result of each item. */
  results: Map<string, ItemResult>;
};

type Events = Pick<JournalReader, 'events'>;

const TYPES = FailoverEvent.options.map((option) => option.shape.type.value);
const CreatedRun = z.object({ runbook: z.object({ id: z.string() }), incident: z.object({ id: z.string() }) });

export const standbyItem = (system: string): string => `standby:${system}`;
export const failbackItem = (system: string): string => `failback:${system}`;

export function recordFailbackResult(
  journal: Journal,
  { incident, item, by }: { incident: string; item: string; by: string },
  result: ItemResult,
): void {
  const event: FailoverEvent = { type: 'normal.failback', data: { incident, item, ...result } };
  journal.append({ ...event, run: null, actor: `person/${by}` });
}

function hasPromoted(journal: Events, { incident, primary }: Failover): boolean {
  const runs = [...journal.events({ types: ['run.created'] })].flatMap(({ run, data }) => {
    const created = CreatedRun.safeParse(data).data;
    const isOwn = created?.incident.id === incident && created.runbook.id === failoverIdOf(primary.system);
    return isOwn && run !== null ? run : [];
  });
  const ends = runs.flatMap((run) => [
    ...journal.events({ run, types: ['step.result', 'step.done', 'step.overridden'] }),
  ]);
  return ends.some(({ data }) => data['step'] === PROMOTE_STEP && data['ok'] !== false);
}

/** Returns the latest failover of each system, if its standby was promoted. */
export function readFailovers(journal: Events): Failover[] {
  const started: Failover[] = [];
  for (const stored of journal.events({ types: TYPES })) {
    const event = FailoverEvent.parse({ type: stored.type, data: stored.data });
    if (event.type === 'normal.failover') {
      started.push({ ...event.data, results: new Map() });
      continue;
    }
    const { incident, item, ...result } = event.data;
    for (const failover of started) if (failover.incident === incident) failover.results.set(item, result);
  }
  const promoted = started.filter((failover) => hasPromoted(journal, failover));
  return [...new Map(promoted.map((failover) => [failover.primary.system, failover])).values()];
}

/** The last two items appear when Blackstart has switched back. */
export function listFailbackItems({ primary, standby, results }: Failover): NormalItem[] {
  const { system } = primary;
  const old = systemName(system);
  const pair = { primary: system, standby: standby.system };
  const toItem = (id: string, kind: NormalItem['kind'], title: string, detail: string): NormalItem => {
    const { state = 'open', text = detail, is_manual = false } = results.get(id) ?? {};
    return { id, kind, systems: [system], title, detail: text, state, is_manual, pair };
  };
  const failback = toItem(failbackItem(system), 'failback', `Fail back to ${old}`, describeFailback(pair));
  const items = [toItem(standbyItem(system), 'standby', `Seed ${old} as a standby`, describeSeeding(pair)), failback];
  if (failback.state !== 'done' || failback.is_manual) return items;
  const clients = `${systemName(standby.system)} is read-only, so their writes fail until they use ${old} again.`;
  const backup = 'Take a full backup, because its WAL archive lacks the time on the other server.';
  return [
    ...items,
    toItem(`clients:${system}`, 'manual', `Switch the clients back to ${old}`, clients),
    toItem(`full-backup:${system}`, 'manual', `Back up ${old}`, backup),
  ];
}
