/** Decides whether a system's recovery time can rest on its standby. No side effects. */
import type { Finding } from '../../../contract/findings.ts';
import { NIGHTLY_RUN_OVERDUE_MS } from '../../../contract/nightly.ts';
import { isComplete, type RecoveryTime } from '../../../contract/recovery-time.ts';
import type { StandbyStatus } from '../../../contract/standby.ts';
import { formatAgo, joinWithAnd } from '../../../contract/wording.ts';
import { actionFor, createFinding } from '../../findings/create-finding.ts';
import type { DatedStandbyEvent } from '../../rebuild/standby-events.ts';

export interface StandbyFacts {
  system: string;
  address: string;
  events: readonly DatedStandbyEvent[];
  isSuspect: boolean;
  /** How long its dependencies take to recover. */
  waitSeconds: number;
  /** That of the last rehearsal. */
  time: RecoveryTime | null;
  now: number;
}

export interface JudgedStandby {
  status: StandbyStatus;
  /** The recovery time to show. */
  time: RecoveryTime | null;
  findings: Finding[];
}

interface Problem {
  state: StandbyStatus['state'];
  text: string;
  evidence?: string;
}

export function judgeStandby(facts: StandbyFacts): JudgedStandby {
  const { system, address, time } = facts;
  const own = facts.events.filter(({ data }) => data.system === system && data.address === address);
  const events = own.slice(own.findLastIndex(({ type }) => type === 'standby.removed') + 1);
  const refreshes = events.filter((event) => event.type === 'standby.refreshed');
  const last = refreshes.at(-1);
  const problem = findProblem(facts, last?.at, events.at(-1));
  const notHeld = last?.data.not_held ?? [];

  // A later refresh only restores the changes, so the longest one stands for an empty server.
  const longest = refreshes.reduce((most, { data }) => Math.max(most, data.seconds + data.restore_seconds), 0);
  const ofEmptyServer = time && {
    ...time,
    seconds: time.scope === 'live' ? time.seconds : Math.max(time.seconds, longest),
  };
  const isUsable = problem === null && notHeld.length === 0 && time !== null && isComplete(time);
  const seconds = isUsable && last !== undefined ? facts.waitSeconds + last.data.seconds : null;
  const status: StandbyStatus = {
    address,
    state: problem?.state ?? 'current',
    refreshed_at: last?.at ?? null,
    data_at: last?.data.data_at ?? null,
    seconds,
    of_empty_server: ofEmptyServer,
  };
  const findings = [problem && toFinding(system, problem), notHeld.length > 0 ? noteNotHeld(system, notHeld) : null];
  return {
    status,
    time: time === null || seconds === null ? ofEmptyServer : asFailover(time, seconds),
    findings: findings.filter((finding) => finding !== null),
  };
}

function findProblem(
  { address, isSuspect, now }: StandbyFacts,
  refreshedAt: string | undefined,
  latest: DatedStandbyEvent | undefined,
): Problem | null {
  const name = `The standby ${address}`;
  const evidence = latest?.type === 'standby.held' ? { evidence: latest.data.reason } : {};
  if (refreshedAt === undefined)
    return { state: 'empty', text: `${name} has not been refreshed from this laptop yet.`, ...evidence };
  const since = formatAgo(refreshedAt, now);
  if (isSuspect)
    return {
      state: 'held',
      text: `${name} keeps the data of its refresh ${since}, because later backups are suspect.`,
    };
  if (latest?.type === 'standby.held')
    return {
      state: 'held',
      text: `${name} keeps the data of its refresh ${since}, because a later one did not pass.`,
      ...evidence,
    };
  if (now - Date.parse(refreshedAt) > NIGHTLY_RUN_OVERDUE_MS)
    return { state: 'stale', text: `${name} was last refreshed ${since}.` };
  return null;
}

function toFinding(system: string, { state, ...words }: Problem): Finding {
  const action = actionFor(system, 'rehearse', 'Refresh the standby of');
  return createFinding(system, { code: 'standby', level: 'at-risk', subject: 'Standby', ...words, action }, state);
}

function noteNotHeld(system: string, names: readonly string[]): Finding {
  const text = `The standby does not keep ${joinWithAnd(names)}, so a failover restores that from its backup.`;
  return createFinding(system, { code: 'standby', level: 'note', subject: 'Standby', text }, 'not held');
}

function asFailover({ transfer: _transfer, sent: _sent, ...time }: RecoveryTime, seconds: number): RecoveryTime {
  return { ...time, seconds, is_failover: true };
}
