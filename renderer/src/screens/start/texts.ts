/** UI strings for the start screen. */
import type { ReactNode } from 'react';
import {
  type CopySlot,
  type OfferedCopy,
  LATE_COPY,
  secondsLostWith,
  whyLossUnknown,
  STANDING_WORDS,
} from '../../../../electron/contract/copies.ts';
import { roundedDuration } from '../../../../electron/contract/outage-words.ts';
import type { MethodResult, RunbookRow } from '../../../../electron/contract/methods.ts';
import type { ParamQuestion } from '../../../../electron/contract/run-methods.ts';
import type { RunSummary } from '../../../../electron/contract/run/summary.ts';
import { isReadyToRun, type Mode } from '../../../../electron/contract/vocabulary.ts';
import { formatUtcDateTime, pluralize } from '../../../../electron/contract/wording.ts';
import { rich } from '../../rich.ts';
import { timeZoneName } from '../../use-now.ts';
import { formatDayTime, formatLocalTime, formatMinutes, systemName } from '../../wording.ts';
import { isFilledAtStart } from './param-values.ts';

type NamedRunbook = Pick<RunbookRow, 'title' | 'system' | 'example'>;

export const MODES = {
  live: {
    title: 'Start a recovery',
    verb: 'Recover',
    what: 'What is down?',
    detail: 'A live recovery changes your real systems. Nothing runs until you start it.',
    start: 'Start live recovery',
    instead: 'Recover for real instead',
  },
  rehearsal: {
    title: 'Start a rehearsal',
    verb: 'Rehearse',
    what: 'Which recovery?',
    detail: 'A rehearsal runs real programs on temporary copies. Nothing runs until you start it.',
    start: 'Start rehearsal',
    instead: 'Rehearse instead',
  },
  tabletop: {
    title: 'Start a tabletop',
    verb: 'Talk through',
    what: 'Which recovery?',
    detail: 'In a tabletop nothing runs. People say what they would do.',
    start: 'Start tabletop',
  },
};

/** If no restore test has read the latest row, only the backup time is known, so the data loss is a lower bound. */
const atLeast = (copies: readonly (OfferedCopy | null)[]): string =>
  copies.some((copy) => copy?.newest_at == null) ? 'at least ' : '';

/** Headings and labels of the start form. */
export const START = {
  starting: 'Starting',
  title: (mode: Mode, row: NamedRunbook) => `${MODES[mode].verb} ${systemName(row.system)}`,
  /** An estimate is shown only if the runbook is ready. */
  outlook: (
    mode: Mode,
    row: NamedRunbook,
    { expected_s, copies, readiness }: MethodResult<'run.prepare'>,
    since: number,
  ): string => {
    if (mode !== 'live' || expected_s === null || !isReadyToRun(readiness)) return START.title(mode, row);
    const losses = copies.map(({ chosen }) => (chosen === null ? null : secondsLostWith(chosen, since)) ?? Number.NaN);
    const lost = Math.max(...losses);
    const back = `${systemName(row.system)} can be back in about ${roundedDuration(Math.max(60, expected_s))}`;
    return Number.isFinite(lost)
      ? `${back}, with ${atLeast(copies.map(({ chosen }) => chosen))}${roundedDuration(lost)} of data lost`
      : back;
  },
  runbook: (row: NamedRunbook) => `${PICKER.system(row)}: ${row.title}`,
  knownCause: (what: string) => `What happened: ${what}`,
  happened: { label: 'What happened? (optional)', placeholder: 'For example: the disk of the server died' },
  when: 'Since when?',
  copy: 'From which copy?',
  where: 'To where?',
  values: 'With which values?',
  who: 'Who is in charge?',
  change: 'Change',
  changeAnswer: (question: string) => `Change: ${question}`,
  cancel: 'Cancel',
};

export const COPIES = {
  legend: ({ title, before }: CopySlot, now: number) =>
    `Copies of ${title}${before === undefined ? '' : ` from before ${formatDayTime(before, now)}`}, in UTC`,
  made: ({ made_at }: OfferedCopy, now: number) => formatDayTime(made_at, now),
  lost: (copy: OfferedCopy, since: number) => {
    const lost = secondsLostWith(copy, since);
    return lost === null ? whyLossUnknown(copy, since).short : `loses ${atLeast([copy])}${roundedDuration(lost)}`;
  },
  late: `${LATE_COPY.warning} ${LATE_COPY.advice}`,
  standing: ({ standing }: OfferedCopy) => STANDING_WORDS[standing],
  older: (count: number) => `Show ${pluralize(count, 'more copy', 'more copies')}`,
  prove: 'Prove it first',
  proveNamed: (name: string) => `Prove it first: ${name}`,
  proving: 'Proving…',
  otherFile: 'Take a copy from somewhere else',
  unlisted: (value: string) => (value === '' ? 'No copy is chosen.' : `The run takes ${value}.`),
};

export const PLACES = {
  testing: 'Testing the places…',
  again: 'Test again',
  outcomes: { pass: 'Good:', warn: 'Note:', fail: 'Failed:', unknown: 'Unknown:' },
};

/** The runbook picker. */
export const PICKER = {
  search: 'Search the runbooks',
  placeholder: 'Type the name of the system, or what happened',
  list: 'Runbooks',
  choose: 'Choose the marked runbook',
  system: ({ system, example }: NamedRunbook) => `${systemName(system)}${example === true ? ' (example)' : ''}`,
  lastRun: (run: RunSummary | undefined) =>
    run?.rto.achieved_s == null
      ? 'not rehearsed'
      : `${run.mode === 'live' ? 'recovered' : 'rehearsed'} in ${formatMinutes(run.rto.achieved_s)}`,
  noMatch: 'No runbook has these words, so all of yours are listed.',
  noOwn: 'None of your systems has a runbook here yet.',
  add: 'Add a runbook…',
  broken: (count: number) => `See ${pluralize(count, 'runbook', 'runbooks')} with errors…`,
  examples: (count: number) => `Examples (${pluralize(count, 'system', 'systems')})`,
  several: 'More than one system is down…',
};

function onBothClocks(at: number, now: number): string {
  const zone = timeZoneName(now);
  return `${formatDayTime(at, now)} UTC${zone === null ? '' : ` · ${formatLocalTime(at, zone)}`}`;
}

/** The incident start field. */
export const OUTAGE = {
  label: (zone: string | null) => `Outage began, ${zone?.split('/').at(-1)?.replaceAll('_', ' ') ?? 'UTC'}`,
  placeholder: 'hh:mm',
  ago: (seconds: number) => `${formatMinutes(seconds)} ago`,
  time: onBothClocks,
  kept: (at: number, now: number) =>
    `${onBothClocks(at, now)}. This attempt is part of the open outage, so its time stays.`,
  understood: (seconds: number) =>
    `That is ${formatMinutes(seconds)} ago. A good guess is enough: you can correct it later.`,
  format: 'Write 01:12, or 2026-09-15 01:12 for another day. A good guess is enough.',
  future: 'This time is in the future. Enter an earlier one.',
  optional: 'Leave it empty to count from the start of the run.',
};

export const CORRECT_OUTAGE = {
  open: 'Correct outage time…',
  dialog: { title: 'Correct the outage time', label: 'Save the new time' },
  introduction: (outage: string | null, isOfIncident: boolean) =>
    `The run counts from ${outage === null ? 'its start' : formatUtcDateTime(outage)}. A new time changes the recovery time and the data loss${isOfIncident ? ' of every run in this incident' : ''}. The record and the report keep both times.`,
  reason: { label: 'How do you know?', hint: 'For example: the first alert in the monitoring.' },
  needReason: 'Enter how you know.',
};

export const OPERATOR = {
  label: 'Operator',
  choose: 'Choose',
  nobody: 'Nobody in particular',
  someoneElse: 'Someone else…',
  noneEnrolled: 'Nobody is enrolled as operator on this laptop.',
  enrolPeople: 'Enrol people…',
  enrolFirst: 'Nobody is enrolled yet. A live recovery needs your name and a passphrase.',
  nameIsOptional: 'Nobody is enrolled yet. You can start without a name.',
  enrolYourself: 'Enrol yourself…',
};

const VALUE_KINDS: Readonly<Record<string, string>> = {
  datetime: 'a time, UTC',
  duration: 'for example 1h30m',
  int: 'a whole number',
  host: 'a host name or address',
  url: 'an address',
  file: 'a file',
  directory: 'a folder',
};
const values = (count: number): string => pluralize(count, 'value', 'values');

/** The runbook's parameters. */
export const VALUES = {
  all: 'Values',
  open: (empty: number, filled: number) =>
    empty === 0
      ? `${values(filled)} to check`
      : `${values(empty)} to fill in${filled === 0 ? '' : `, ${filled} to check`}`,
  folded: (kept: number, changed: number) =>
    `${values(kept)} already set${changed === 0 ? '' : `, ${changed} changed`}`,
  changeable: 'Change only what is different today',
  fixed: (question: ParamQuestion, mode: Mode) =>
    `${question.prompt}: ${isFilledAtStart(question) ? 'made at the start' : (question.value ?? '')} (fixed in a ${mode})`,
  label: ({ prompt, required, value, problem }: ParamQuestion) =>
    `${prompt}${required || problem !== null || (value ?? '') !== '' ? '' : ' (optional)'}`,
  hint: ({ name, type }: ParamQuestion, isChanged: boolean) =>
    [isChanged && 'changed by you', VALUE_KINDS[type], `called “${name}” in the runbook`].filter(Boolean).join('; '),
  filledAtStart: 'Filled in when the run starts',
  choose: 'Choose',
  chooseFile: 'Choose…',
  chooseNamed: (prompt: string) => `Choose ${prompt}`,
  confirm: 'I have checked these values.',
};

export const FIRST_DRILL = {
  title: 'Starting the First drill',
  failed: 'The First drill did not start',
  detail: 'A small invented service is gone, and you bring it back. Nothing real is touched.',
  preparing: 'Creating the service, its backup and its keys. This takes a few seconds.',
  again: 'Try again',
};

/** Adding a run to an open incident. */
export const JOIN = {
  label: (incident: ReactNode, outage: string) =>
    rich`Add this run to the incident ${incident}. Recovery time counts from the outage at ${outage} UTC.`,
  notBack: (system: string, others: string, count: number) =>
    `${system} depends on ${others}, which ${count === 1 ? 'is' : 'are'} not back.`,
  reason: 'Why start now, and not wait?',
  by: 'Who decided this?',
  needReason: (systems: string) => `Enter why you do not wait for ${systems}.`,
  needName: 'Enter who decided this.',
};

/** Pre-start warnings. */
export const WARNINGS = {
  withoutIsolation: 'Rehearse without isolation',
  runbook: 'This recovery:',
  noAnswer: 'A place does not answer',
  notEmpty: 'A place is not empty',
  signedBy: (signers: readonly string[]) => `Signed by ${signers.join(', ')}`,
  whyUnsigned: 'No trusted person has signed this runbook. Why start anyway?',
  whyNotReady: 'This recovery is not proven to work. Why start anyway?',
  whyTooFew: 'Too few people are enrolled. Why start anyway?',
  recorded: 'Recorded with your name',
  tooFewPeople: (role: string, wanted: number, enrolled: number) =>
    `The runbook needs ${pluralize(wanted, 'person', 'people')} with the role ${role}. Enrolled on this laptop: ${enrolled}.`,
};

/** Validation messages of the start form. */
export const MISSING = {
  outage: 'Enter when the outage began.',
  value: (prompt: string) => `Fill in: ${prompt}`,
  validValue: (prompt: string, problem: string) => `${prompt}: ${problem}`,
  values: 'Confirm the values.',
  isolation: 'Confirm the rehearsal without isolation.',
  unsigned: 'Enter why you start without a trusted signature.',
  notReady: 'Enter why you start although the runbook is not ready.',
  enrolment: 'Enrol yourself first.',
  operator: 'Choose your name.',
  passphrase: 'Enter your passphrase.',
};
