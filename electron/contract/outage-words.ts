/** Builds the incident summary for readers who were not involved. The report and the closing screen both show it. */
import { type ChosenCopy, LATE_COPY } from './copies.ts';
import { type Attempt, metRpo, metRto, type OutageSummary, type OutageSystem } from './outage-summary.ts';
import { describeCreatedRole } from './run/created-roles.ts';
import {
  joinWithAnd,
  formatDuration,
  formatUtcDateTime,
  pluralize,
  SPELLED_OUT,
  systemName,
  toSentence,
} from './wording.ts';

export interface OutageFigure {
  label: string;
  value: string;
  judgement: string;
  met: boolean | null;
}

export interface OutagePage {
  headline: string;
  figures: OutageFigure[];
  sections: { title: string; paragraphs: string[]; isList?: true }[];
}

/** Formats a time, and includes the date if it differs from the date of the incident start. */
export function timeInOutage(instant: string, since: string): string {
  const text = formatUtcDateTime(instant);
  return instant.slice(0, 10) === since.slice(0, 10) ? text.slice(11, 16) : text.slice(0, 16);
}

/**
 * Rounds to minutes for the summary. Durations under two days keep their minutes, because a nightly backup loses about
 * a day.
 */
export function roundedDuration(seconds: number): string {
  if (seconds < 90) return formatDuration(seconds);
  const minutes = Math.round(seconds / 60);
  if (minutes < 24 * 60 || minutes >= 48 * 60) return formatDuration(minutes * 60);
  return `${Math.floor(minutes / 60)} h${minutes % 60 === 0 ? '' : ` ${minutes % 60} min`}`;
}

export function describeOutage(outage: OutageSummary): OutagePage {
  const { systems, closing, since } = outage;
  const kept = closing?.kept ?? [];
  return {
    headline: systems.map(headlineOf).join(' '),
    figures: systems.flatMap((system, index) => figuresOf(system, since, systems.length > 1, index === 0)),
    sections: [
      { title: 'What happened', paragraphs: whatHappened(outage) },
      {
        title: 'Data loss',
        paragraphs: [
          ...systems.map((system) => whatIsLost(system, since, systems.length > 1)),
          ...describeReplaced(outage.replaced),
        ],
      },
      whatIsOpen(outage),
      ...(kept.length === 0 ? [] : [{ title: 'Runbook changes', paragraphs: kept, isList: true as const }]),
    ],
  };
}

function describeReplaced(names: readonly string[] = []): string[] {
  return names.length === 0 ? [] : [`The data that the restore replaced is preserved as ${joinWithAnd(names)}.`];
}

function headlineOf({ system, state, down_s, said }: OutageSystem): string {
  const name = systemName(system);
  const down = `${name} was down for ${roundedDuration(down_s ?? 0)}.`;
  switch (state) {
    case 'back':
      return said === 'yes' ? `${down} Service is restored.` : down;
    case 'partly':
      return `${down} Service is partially restored.`;
    case 'restored':
      return `The recovery of ${name} has finished, but the service is not confirmed to be working.`;
    case 'down':
      return `${name} is still down.`;
  }
}

function figuresOf(one: OutageSystem, since: string, isNamed: boolean, isFirst: boolean): OutageFigure[] {
  const label = (text: string): string =>
    isNamed ? `${systemName(one.system)}: ${text.charAt(0).toLowerCase()}${text.slice(1)}` : text;
  const judge = (met: boolean | null, target: number | null, objective: 'RTO' | 'RPO'): string => {
    const word = isFirst ? SPELLED_OUT[objective] : objective;
    return target === null
      ? `no ${word} set`
      : `${met === null ? 'not evaluated against' : met ? 'within' : 'exceeds'} the ${formatDuration(target)} ${word}`;
  };
  const from = timeInOutage(since, since);
  return [
    {
      label: label(
        one.back_at === null
          ? `Down since ${from} UTC`
          : `Downtime, ${from} to ${timeInOutage(one.back_at, since)} UTC`,
      ),
      value: one.down_s === null ? (one.state === 'restored' ? 'Unknown' : 'Ongoing') : roundedDuration(one.down_s),
      met: metRto(one),
      judgement: judge(metRto(one), one.rto_s, 'RTO'),
    },
    {
      label: label('Data loss'),
      value: one.lost_s === null ? 'Unknown' : roundedDuration(one.lost_s),
      met: metRpo(one),
      judgement: judge(metRpo(one), one.rpo_s, 'RPO'),
    },
  ];
}

function whatHappened({ since, what, attempts, systems, closing }: OutageSummary): string[] {
  const began = `The incident started on ${formatUtcDateTime(since).slice(0, 16).replace(' ', ' at ')} UTC.`;
  const ends = systems.flatMap(({ system, back_at, back_by, said }) => {
    const name = systemName(system);
    const byStep =
      back_at === null || back_by === null
        ? []
        : [`${name} was marked as restored at ${timeInOutage(back_at, since)} by the step “${back_by}”.`];
    if (said === null || closing === null) return byStep;
    return [
      ...byStep,
      `${closing.by} reported that ${name} ${{ yes: 'is working', partly: 'is partially working', no: 'is not working' }[said]}.`,
    ];
  });
  const note = closing === null || closing.note === '' ? [] : [`“${closing.note}”`];
  return [
    what === '' ? began : `${began} ${toSentence(what)}`,
    ...attempts.map((attempt, index) =>
      describeAttempt(
        attempt,
        since,
        attempts.slice(0, index).some(({ system }) => system === attempt.system),
      ),
    ),
    [...ends, ...note].join(' '),
  ].filter((text) => text !== '');
}

const STEP_PROBLEM_LABELS = {
  mended: 'failed at first, then succeeded',
  'by-hand': 'was completed manually',
  left: 'was not completed',
  failed: 'failed',
};
const MAX_LISTED_PROBLEMS = 3;

/** Steps that eventually succeeded are combined into one sentence. */
function describeTroubles(troubles: Attempt['troubles']): string[] {
  const mended = troubles.filter(({ end }) => end === 'mended').map(({ title }) => `“${title}”`);
  return [
    ...(mended.length === 0 ? [] : [`${joinWithAnd(mended)} ${STEP_PROBLEM_LABELS.mended}.`]),
    ...troubles
      .filter(({ end }) => end !== 'mended')
      .map(({ title, end }) => `“${title}” ${STEP_PROBLEM_LABELS[end]}.`),
  ];
}

function describeAttempt(attempt: Attempt, since: string, isAgain: boolean): string {
  const { operators, troubles, changed_values: changes, commands, interruptions, aborted, finished_at } = attempt;
  const [first = 'Blackstart', ...later] = operators;
  const terminals = commands.filter(({ terminal }) => terminal === true).length;
  const early = commands.filter(({ open_approvals }) => open_approvals.length > 0).length;
  return [
    `${first} started ${isAgain ? 'another attempt' : `the recovery of ${systemName(attempt.system)}`} at ${timeInOutage(attempt.begun_at, since)}.`,
    ...later.map((name) => `${name} took over.`),
    ...describeTroubles(troubles.slice(0, MAX_LISTED_PROBLEMS)),
    troubles.length > MAX_LISTED_PROBLEMS &&
      `${pluralize(troubles.length - MAX_LISTED_PROBLEMS, 'more step', 'more steps')} did not go as planned.`,
    changes.length > 0 && `${pluralize(changes.length, 'parameter was', 'parameters were')} changed during the run.`,
    commands.length > terminals &&
      `${pluralize(commands.length - terminals, 'ad-hoc command was', 'ad-hoc commands were')} run.`,
    terminals > 0 && `${pluralize(terminals, 'terminal was', 'terminals were')} opened for manual work.`,
    early > 0 && `${early} of these ran while an approval was pending.`,
    interruptions > 0 && `Blackstart was interrupted ${interruptions === 1 ? 'once' : `${interruptions} times`}.`,
    aborted !== null &&
      `This attempt was aborted${finished_at === null ? '' : ` at ${timeInOutage(finished_at, since)}`}: ${toSentence(aborted)}`,
  ]
    .filter((sentence) => sentence !== false)
    .join(' ');
}

function whatIsLost(one: OutageSystem, since: string, isNamed: boolean): string {
  const { system, copies, has_late_copy } = one;
  return [
    `${isNamed ? `${systemName(system)}: ` : ''}${describeLoss(one, since)}`,
    ...(has_late_copy ? [LATE_COPY.warning] : []),
    ...copies.map((copy) => describeCopy(copy, since, copies.length > 1)),
  ].join(' ');
}

function describeLoss({ lost_s, newest_at, is_by_copy, has_late_copy, state }: OutageSystem, since: string): string {
  if (lost_s === null || newest_at === null) {
    if (has_late_copy) return 'The data loss is unknown.';
    return state === 'down'
      ? 'The data loss is unknown until the data is restored.'
      : 'The data loss is unknown because the runbook does not measure it.';
  }
  if (lost_s === 0) return 'No data written before the incident was lost.';
  const from = timeInOutage(newest_at, since);
  return `Data written between ${from} and ${timeInOutage(since, newest_at)} UTC was lost. ${is_by_copy ? 'This is based on the backup time.' : `The latest restored entry is from ${from}.`}`;
}

function describeCopy(
  { title, made_at, standing, newer, newer_failed, newer_proven }: ChosenCopy,
  since: string,
  isNamed: boolean,
): string {
  const proof = {
    proven: 'had been verified',
    outdated: 'had been verified, but the result was outdated',
    none: 'had not been verified',
    failed: 'had failed its restore test',
  };
  const others =
    newer === 0
      ? ''
      : ` ${newer === 1 ? 'A newer backup' : `${newer} newer backups`} existed but ${newer === 1 ? 'was' : 'were'} not used.`;
  const why =
    newer_failed > 0
      ? ` ${newer === 1 ? 'It' : `${newer_failed} of them`} had failed a restore test.`
      : newer > 0 && newer_proven === 0
        ? ` ${newer === 1 ? 'It had not' : 'None of them had'} been verified.`
        : '';
  return `${isNamed ? `For ${title}, the` : 'The'} backup from ${timeInOutage(made_at, since)} was restored. It ${proof[standing]}.${others}${why}`;
}

function whatIsOpen({
  systems,
  attempts,
  closing,
  roles_to_mend = [],
  action_items = [],
}: OutageSummary): OutagePage['sections'][number] {
  const title = 'Open items';
  const lastOfEach = systems.flatMap(({ system }) => attempts.findLast((one) => one.system === system) ?? []);
  const items = [
    ...systems
      .filter(({ state }) => state !== 'back')
      .map(
        ({ system, state }) =>
          `${state === 'restored' ? 'Confirm that' : 'Ensure that'} ${systemName(system)} is working.`,
      ),
    ...lastOfEach.flatMap(({ open_warnings = [] }) => open_warnings),
    ...lastOfEach.flatMap(({ troubles }) =>
      troubles
        .filter(({ end }) => end === 'left' || end === 'failed')
        .map((step) => `Step ${step.number}, “${step.title}”, was not completed.`),
    ),
    ...systems
      .filter(({ has_late_copy }) => has_late_copy)
      .map(({ system }) => `Check that the restored ${systemName(system)} data does not contain the damage.`),
    ...systems
      .filter(({ copies }) => copies.some(({ newer_failed }) => newer_failed > 0))
      .map(({ system }) => `Investigate why a newer backup of ${systemName(system)} failed its restore test.`),
    ...systems
      .filter(({ copies }) =>
        copies.some(({ newer, newer_failed, newer_proven }) => newer > 0 && newer_failed + newer_proven === 0),
      )
      .map(
        ({ system }) =>
          `Test the newer backup of ${systemName(system)}. It may contain the lost data or reveal a problem with the backups.`,
      ),
    ...(closing?.unkept ?? []).map(
      (words) => `This correction has not been saved to the runbook yet. ${toSentence(words)}`,
    ),
    ...roles_to_mend.map(describeCreatedRole),
    ...action_items.filter((item) => closing?.open.some((one) => one.title === item) !== true).map(toSentence),
    ...(closing?.open ?? []).map(({ title: what, owner, due }) => {
      const who = [owner, due === null ? '' : `due ${due}`].filter((part) => part !== '').join(', ');
      return who === '' ? what : `${what} (${who})`;
    }),
  ];
  if (closing === null || closing.unattended)
    items.push(
      closing === null
        ? 'The incident is not closed yet, so this list may be incomplete.'
        : 'The incident was closed unattended, so open items were not reviewed.',
    );
  return items.length === 0
    ? { title, paragraphs: [`${closing?.by ?? ''} reported no open items.`] }
    : { title, paragraphs: items, isList: true };
}
