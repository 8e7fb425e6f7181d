/** Builds the audience views of a run: when the next update is due, on which channel, and with what text. */
import type { AudienceView, ChannelView } from '../../../../contract/run.ts';
import type { Audience } from '../../../../contract/runbook.ts';
import { durationSeconds } from '../../../../contract/scalars.ts';
import { iso, formatDuration } from '../../../../contract/wording.ts';
import { audienceDueAt, runClockAt, incidentStartOf } from './cadence.ts';
import type { Forecast } from './forecast.ts';
import { type MessageDraft, draftMessage } from './messages.ts';
import { runbookOf } from './plan.ts';
import type { RunState, StepState } from './state.ts';
import type { ClockReading } from '../../../../contract/run/clock-reading.ts';

export interface AudienceViewSources {
  now: ClockReading;
  forecast: Pick<Forecast, 'finish' | 'restored'>;
  /** Evaluates the audience's condition. Returns null if it cannot be evaluated yet. */
  wanted(audience: Audience): boolean | null;
  /** Substitutes the runbook's variables. */
  fill(text: string): string;
}

export function viewAudiences(run: RunState, sources: AudienceViewSources): AudienceView[] {
  return runbookOf(run.plan, '').audiences.map((audience) => viewAudience(run, audience, sources));
}

function viewAudience(run: RunState, audience: Audience, sources: AudienceViewSources): AudienceView {
  const wanted = audience.when === undefined ? true : sources.wanted(audience);
  const due = wanted === false ? null : audienceDueAt(run, audience);
  const now = runClockAt(run, sources.now);
  return {
    id: audience.id,
    title: audience.title ?? audience.id,
    cadence: describeCadence(audience),
    condition: audience.when ?? null,
    wanted,
    due_at: due === null ? null : iso(due),
    due_in_s: due === null ? null : Math.round((due - now) / 1000),
    told: run.sent
      .filter((one) => one.audience === audience.id)
      .map(({ at, moment, due: was, channel, reached }) => ({
        at: iso(at.wall),
        ...(run.exercise === null ? {} : { h_ms: moment - incidentStartOf(run) }),
        channel,
        reached,
        late_s: was === null ? null : Math.max(0, Math.round((moment - was) / 1000)),
      })),
    channels: viewChannels(run, audience),
    ...draftMessageFor(run, null, audience, sources),
  };
}

/** Returns the message draft for an audience at a given time, with variables substituted. */
export function draftMessageFor(
  runState: RunState,
  step: StepState | null,
  audience: Audience | undefined,
  { now, forecast, fill }: Pick<AudienceViewSources, 'now' | 'forecast' | 'fill'>,
): MessageDraft {
  const moment = runClockAt(runState, now);
  const moved = (at: number | null): number | null => (at === null ? null : at + moment - now.wall);
  const { draft, unknown } = draftMessage({
    runState,
    step,
    audience,
    now: moment,
    forecast: { finish: moved(forecast.finish), restored: moved(forecast.restored) },
  });
  return { draft: fill(draft), unknown };
}

export function describeCadence({ every, within, after }: Pick<Audience, 'every' | 'within' | 'after'>): string {
  const first =
    within !== undefined
      ? `first within ${formatInterval(within)}`
      : after !== undefined
        ? `if the incident lasts longer than ${formatInterval(after)}`
        : null;
  const again =
    every === undefined ? null : every === 'continuous' ? 'as updates are available' : `every ${formatInterval(every)}`;
  if (first !== null && again === null) return within !== undefined ? `once, within ${formatInterval(within)}` : first;
  return [first, again].filter((part) => part !== null).join(', then ') || 'when there is an update';
}

function formatInterval(duration: string): string {
  return formatDuration(durationSeconds(duration));
}

/** Aliases under which a channel may appear in the service status. */
const CHANNEL_ALIASES: Readonly<Record<ChannelView['kind'], readonly string[]>> = {
  phone: ['telephone', 'telephony'],
  email: ['mail', 'e-mail', 'smtp'],
  sms: ['text-messages'],
  chat: ['messenger'],
  'status-page': ['status', 'statuspage'],
};

/**
 * Returns the down service that disables a channel. It matches the channel's kind, or the service name at the start of
 * its address ("Slack #incidents").
 */
function downService(kind: ChannelView['kind'], address: string | null, down: readonly string[]): string | null {
  const service = /^[\p{L}\d-]+(?=\s|$)/u.exec(address ?? '')?.[0].toLowerCase();
  const names: (string | undefined)[] = [kind, ...CHANNEL_ALIASES[kind], service];
  return down.find((name) => names.includes(name.toLowerCase())) ?? null;
}

/**
 * Returns the channels in runbook order. The next channel is the first available one that has not been tried since the
 * last successful contact. If all have been tried, it is the first available one.
 */
export function viewChannels(run: RunState, { id, channels }: Audience): ChannelView[] {
  const since = run.sent.findLast(({ audience }) => audience === id)?.seq ?? 0;
  const tried = run.tried.filter((one) => one.audience === id && one.seq > since);
  const kinds = channels.map((channel) => (typeof channel === 'string' ? channel : channel.kind));
  const rows = channels.map((channel, at): ChannelView => {
    const { kind, address = null } = typeof channel === 'string' ? { kind: channel } : channel;
    const isOneOfSeveral = kinds.indexOf(kind) !== at || kinds.lastIndexOf(kind) !== at;
    const name = isOneOfSeveral && address !== null ? `${kind}, ${address}` : kind;
    return {
      name,
      kind,
      address,
      dead: downService(kind, address, run.dead),
      tried: tried.filter((one) => one.channel === name).map(({ at, whom }) => ({ at: iso(at.wall), whom })),
      next: false,
    };
  });
  const living = rows.filter(({ dead }) => dead === null);
  const next = living.find((row) => row.tried.length === 0) ?? living[0];
  if (next !== undefined) next.next = true;
  return rows;
}

/** Describes, for the audit log, the preferred channels that were skipped because they are down. */
export function skippedChannels(channels: readonly ChannelView[], used: string): string[] {
  const at = channels.findIndex(({ name }) => name === used);
  return channels
    .slice(0, Math.max(0, at))
    .flatMap(({ name, kind, dead }) =>
      dead === null ? [] : [dead === kind ? `${name} is down` : `${name} is down (${dead})`],
    );
}
