/** Builds the report's communications section. */
import type { Report, ReportMessage } from '../../../contract/report.ts';
import type { RunView } from '../../../contract/run.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { ReportHistory } from './report-history.ts';
import type { RunFacts } from './run-facts.ts';

/**
 * Lists sent notifications with their due times from the audience's cadence, then missed notifications and failed
 * contact attempts.
 */
export function communications(
  view: RunView,
  runbook: Runbook,
  facts: RunFacts,
  history: ReportHistory,
): Report['communications'] {
  const titleOf = (audience: string): string => runbook.audiences.find(({ id }) => id === audience)?.title ?? audience;
  const sent = facts.messages.map((message): ReportMessage => ({
    ...message,
    audience: titleOf(message.audience),
    due_at: dueBefore(view, message),
  }));
  const due = view.messages
    .filter(({ sent_at }) => sent_at === null)
    .map(({ audience, due_at, channel }) => ({
      audience: titleOf(audience),
      channel,
      due_at,
      sent_at: null,
      text: '',
      reached: '',
    }));
  const tried = facts.tried.map((one) => ({ ...one, audience: titleOf(one.audience) }));
  return {
    messages: [...sent, ...due],
    ...(tried.length === 0 ? {} : { tried }),
    regulator: regulator(runbook, facts, history),
  };
}

/** Converts the delay on the run clock into a wall-clock due time. Returns null if nothing was due. */
function dueBefore({ audiences, messages }: RunView, { audience, sent_at }: ReportMessage): string | null {
  if (sent_at === null) return null;
  const sent = audiences.find(({ id }) => id === audience)?.told.find(({ at }) => at === sent_at);
  if (sent === undefined || sent.late_s === null) return null;
  if (sent.h_ms !== undefined) return new Date(Date.parse(sent_at) - sent.late_s * 1000).toISOString();
  return messages.find((row) => row.audience === audience && row.sent_at === sent_at)?.due_at ?? null;
}

const REGULATOR = /regulat|supervis|authorit|\bdora\b/iu;

function regulator(
  { audiences }: Runbook,
  facts: RunFacts,
  { facts: { regulator: said } }: ReportHistory,
): Report['communications']['regulator'] {
  if (said !== undefined)
    return { authority: said.authority, at: said.at, by: said.by ?? null, reference: said.reference ?? null };
  const groups = audiences.filter(({ id, title, level }) => REGULATOR.test(`${id} ${title ?? ''} ${level ?? ''}`));
  const first = facts.messages.find(
    ({ audience, sent_at }) => sent_at !== null && groups.some(({ id }) => id === audience),
  );
  if (first?.sent_at === undefined || first.sent_at === null) return null;
  return {
    authority: groups.find(({ id }) => id === first.audience)?.title ?? first.audience,
    at: first.sent_at,
    by: null,
    reference: null,
  };
}
