/** Builds the incident summary for readers who were not involved. The report and the closing screen both show it. */
import { type ChosenCopy, LATE_COPY } from './copies.ts';
import { type Attempt, metRpo, metRto, type OutageSummary, type OutageSystem } from './outage-summary.ts';
import { describeCreatedRole } from './run/created-roles.ts';
import { joinWithAnd, formatDuration, formatUtcDateTime, pluralize, systemName, toSentence } from './wording.ts';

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
    figures: systems.flatMap((system) => figuresOf(system, since, systems.length > 1)),
    sections: [
      { title: 'What happened', paragraphs: whatHappened(outage) },
      {
        title: 'What is lost',
        paragraphs: [
          ...systems.map((system) => whatIsLost(system, since, systems.length > 1)),
          ...describeReplaced(outage.replaced),
        ],
      },
      whatIsOpen(outage),
      ...(kept.length === 0 ? [] : [{ title: 'What changes for next time', paragraphs: kept, isList: true as const }]),
    ],
  };
}

function describeReplaced(names: readonly string[] = []): string[] {
  return names.length === 0 ? [] : [`What the restore replaced is kept as ${joinWithAnd(names)}.`];
}

function headlineOf({ system, state, down_s, said }: OutageSystem): string {
  const name = systemName(system);
  const down = `${name} was down for ${roundedDuration(down_s ?? 0)}.`;
  switch (state) {
    case 'back':
      return said === 'yes' ? `${down} It works again.` : down;
    case 'partly':
      return `${down} It works only in part.`;
    case 'restored':
      return `The recovery of ${name} has ended. Nobody has said whether it works.`;
    case 'down':
      return `${name} is not back.`;
  }
}

function figuresOf(one: OutageSystem, since: string, isNamed: boolean): OutageFigure[] {
  const label = (text: string): string =>
    isNamed ? `${systemName(one.system)}: ${text.charAt(0).toLowerCase()}${text.slice(1)}` : text;
  const judge = (met: boolean | null, target: number | null, word: string): string =>
    target === null
      ? 'no target is set'
      : `${met === null ? 'not judged against' : met ? 'within' : 'over'} the ${formatDuration(target)} ${word}`;
  const from = timeInOutage(since, since);
  return [
    {
      label: label(
        one.back_at === null ? `Down since ${from} UTC` : `Down, ${from} to ${timeInOutage(one.back_at, since)} UTC`,
      ),
      value: one.down_s === null ? (one.state === 'restored' ? 'Not known' : 'Not over') : roundedDuration(one.down_s),
      met: metRto(one),
      judgement: judge(metRto(one), one.rto_s, 'target'),
    },
    {
      label: label('Data lost'),
      value: one.lost_s === null ? 'Not known' : roundedDuration(one.lost_s),
      met: metRpo(one),
      judgement: judge(metRpo(one), one.rpo_s, 'allowed'),
    },
  ];
}

function whatHappened({ since, what, attempts, systems, closing }: OutageSummary): string[] {
  const began = `The outage began on ${formatUtcDateTime(since).slice(0, 16).replace(' ', ' at ')} UTC.`;
  const ends = systems.flatMap(({ system, back_at, back_by, said }) => {
    const name = systemName(system);
    const byStep =
      back_at === null || back_by === null
        ? []
        : [`${name} counted as back at ${timeInOutage(back_at, since)}, with the step “${back_by}”.`];
    if (said === null || closing === null) return byStep;
    return [
      ...byStep,
      `${closing.by} says that ${name} ${{ yes: 'works', partly: 'works only in part', no: 'does not work' }[said]}.`,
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

const TROUBLE_WORDS = {
  mended: 'did not work at first, and then did',
  'by-hand': 'was finished by hand',
  left: 'was left undone',
  failed: 'failed',
};
const FEW = 3;

/** Steps that eventually succeeded are combined into one sentence. */
function describeTroubles(troubles: Attempt['troubles']): string[] {
  const mended = troubles.filter(({ end }) => end === 'mended').map(({ title }) => `“${title}”`);
  return [
    ...(mended.length === 0 ? [] : [`${joinWithAnd(mended)} ${TROUBLE_WORDS.mended}.`]),
    ...troubles.filter(({ end }) => end !== 'mended').map(({ title, end }) => `“${title}” ${TROUBLE_WORDS[end]}.`),
  ];
}

function describeAttempt(attempt: Attempt, since: string, isAgain: boolean): string {
  const { operators, troubles, changed_values: changes, commands, interruptions, aborted, finished_at } = attempt;
  const [first = 'Blackstart', ...later] = operators;
  const terminals = commands.filter(({ terminal }) => terminal === true).length;
  const early = commands.filter(({ open_approvals }) => open_approvals.length > 0).length;
  return [
    `${first} started ${isAgain ? 'again' : `the recovery of ${systemName(attempt.system)}`} at ${timeInOutage(attempt.begun_at, since)}.`,
    ...later.map((name) => `${name} took over.`),
    ...describeTroubles(troubles.slice(0, FEW)),
    troubles.length > FEW && `${pluralize(troubles.length - FEW, 'more step', 'more steps')} did not go as planned.`,
    changes.length > 0 && `${pluralize(changes.length, 'value was', 'values were')} changed during the run.`,
    commands.length > terminals &&
      `${pluralize(commands.length - terminals, 'command was', 'commands were')} run that the runbook does not have.`,
    terminals > 0 && `${pluralize(terminals, 'terminal was', 'terminals were')} opened for work by hand.`,
    early > 0 && `${early} of these ran while an approval was open.`,
    interruptions > 0 && `Blackstart was interrupted ${interruptions === 1 ? 'once' : `${interruptions} times`}.`,
    aborted !== null &&
      `This attempt was stopped${finished_at === null ? '' : ` at ${timeInOutage(finished_at, since)}`}: ${toSentence(aborted)}`,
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
    if (has_late_copy) return 'That is not known.';
    return state === 'down'
      ? 'That is not known until the data is back.'
      : 'That is not known: the runbook does not measure it.';
  }
  if (lost_s === 0) return 'Nothing that was entered before the outage.';
  const from = timeInOutage(newest_at, since);
  return `What was entered between ${from} and ${timeInOutage(since, newest_at)} UTC. ${is_by_copy ? 'This is counted from the time of the copy.' : `The newest entry that came back is from ${from}.`}`;
}

function describeCopy(
  { title, made_at, standing, newer, newer_failed, newer_proven }: ChosenCopy,
  since: string,
  isNamed: boolean,
): string {
  const proof = {
    proven: 'had been proven',
    outdated: 'had been proven long before',
    none: 'had not been proven',
    failed: 'had failed its proof',
  };
  const others =
    newer === 0
      ? ''
      : ` ${newer === 1 ? 'A newer copy' : `${newer} newer copies`} existed, and ${newer === 1 ? 'was' : 'were'} not used.`;
  const why =
    newer_failed > 0
      ? ` ${newer === 1 ? 'It' : `${newer_failed} of them`} had failed a proof.`
      : newer > 0 && newer_proven === 0
        ? ` ${newer === 1 ? 'It was not' : 'None of them was'} proven.`
        : '';
  return `${isNamed ? `Of ${title}, the` : 'The'} copy of ${timeInOutage(made_at, since)} was restored, which ${proof[standing]}.${others}${why}`;
}

function whatIsOpen({ systems, attempts, closing, roles_to_mend = [] }: OutageSummary): OutagePage['sections'][number] {
  const title = 'What is still open';
  const lastOfEach = systems.flatMap(({ system }) => attempts.findLast((one) => one.system === system) ?? []);
  const items = [
    ...systems
      .filter(({ state }) => state !== 'back')
      .map(
        ({ system, state }) => `${state === 'restored' ? 'Check that' : 'See to it that'} ${systemName(system)} works.`,
      ),
    ...lastOfEach.flatMap(({ open_warnings = [] }) => open_warnings),
    ...lastOfEach.flatMap(({ troubles }) =>
      troubles
        .filter(({ end }) => end === 'left' || end === 'failed')
        .map((step) => `Step ${step.number}, “${step.title}”, was not done.`),
    ),
    ...systems
      .filter(({ has_late_copy }) => has_late_copy)
      .map(({ system }) => `Check that the restored data of ${systemName(system)} does not hold the damage.`),
    ...systems
      .filter(({ copies }) => copies.some(({ newer_failed }) => newer_failed > 0))
      .map(({ system }) => `Find out why a newer copy of ${systemName(system)} is broken.`),
    ...systems
      .filter(({ copies }) =>
        copies.some(({ newer, newer_failed, newer_proven }) => newer > 0 && newer_failed + newer_proven === 0),
      )
      .map(
        ({ system }) =>
          `Prove the newer copy of ${systemName(system)}. It may hold lost data, or show that the backup is broken.`,
      ),
    ...(closing?.unkept ?? []).map((words) => `The runbook does not have this correction yet. ${toSentence(words)}`),
    ...roles_to_mend.map(describeCreatedRole),
    ...(closing?.open ?? []).map(({ title: what, owner, due }) => {
      const who = [owner, due === null ? '' : `by ${due}`].filter((part) => part !== '').join(', ');
      return who === '' ? what : `${what} (${who})`;
    }),
  ];
  if (closing === null || closing.unattended)
    items.push(
      closing === null
        ? 'The outage is not closed yet, so this list may be incomplete.'
        : 'No person has said whether anything is open.',
    );
  return items.length === 0
    ? { title, paragraphs: [`${closing?.by ?? ''} has named nothing.`] }
    : { title, paragraphs: items, isList: true };
}
