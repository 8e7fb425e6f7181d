/** Builds the incident summary for readers who were not involved. The report and the closing dialog both show it. */
import { describeTimeline, type TimelineEntry } from './incident-timeline.ts';
import { type ChosenRestorePoint, describeLateBackup } from './restore-points.ts';
import {
  areNewerBackupsSuspect,
  hasSuspectBackup,
  listOpenItems,
  mergeNotes,
  nameSystems,
} from './incident-open-items.ts';
import {
  type Attempt,
  confirmedStateOf,
  hasData,
  type IncidentFacts,
  listLastAttempts,
  lossOf,
  metRpo,
  metRto,
  type IncidentSummary,
  type IncidentSystem,
} from './incident-summary.ts';
import {
  formatDataLoss,
  capitalize,
  joinWithAnd,
  formatDuration,
  formatMeasured,
  formatUtcDateTime,
  pluralize,
  SPELLED_OUT,
  systemName,
  toSentence,
} from './wording.ts';
import { judgeIncident, listIncidentWarnings } from './incident-outcome.ts';
import { isWithinAsStated } from './run/stated-loss.ts';
import type { Judgement } from './run/conclusion.ts';
import { describeHealth } from './health-results.ts';
import { toHealthList } from './health-table.ts';
import { timeInIncident } from './incident-times.ts';
import { describeUnrestored, NOT_RESTORED } from './recovery-time.ts';

export interface IncidentFigure {
  label: string;
  value: string;
  judgement: string;
  met: boolean | null;
}

export interface IncidentSystemRow {
  name: string;
  status: string;
  isBack: boolean;
  downtime: IncidentFigure;
  loss: IncidentFigure;
  /** The time of the restored data. */
  restoredTo: string;
}

export const INCIDENT_COLUMNS = ['System', 'Status', 'Downtime', 'RTO', 'Restored to', 'Data loss', 'RPO'];

export interface IncidentPage {
  headline: string;
  /** Null in the reports of earlier releases, which did not record it. */
  outcome: Judgement | null;
  warnings: string[];
  /** The downtime and the data loss of the whole incident. */
  figures: IncidentFigure[];
  /** Empty if the incident has only one system. */
  systems: IncidentSystemRow[];
  sections: { title: string; paragraphs: string[]; isList?: true; timeline?: TimelineEntry[] }[];
}

/** The summary lists this many entries of a kind. The annex has all of them. */
const MAX_COUNT = { signs: 2, attempts: 3, replaced: 3, kept: 3, warnings: 5, open: 10 };

function withRest(texts: readonly string[], most: number, one: string, many: string): string[] {
  if (texts.length <= most) return [...texts];
  return [...texts.slice(0, most), `The annex lists ${pluralize(texts.length - most, `more ${one}`, `more ${many}`)}.`];
}

export function describeIncidentPage(outage: IncidentSummary): IncidentPage {
  const { systems, closing, since } = outage;
  const only = systems.length === 1 ? systems[0] : undefined;
  const timeline = describeTimeline(outage);
  const kept = withRest(closing?.kept ?? [], MAX_COUNT.kept, 'change', 'changes');
  return {
    headline: headlineOf(outage),
    outcome: systems.every(({ assessment }) => assessment !== undefined) ? judgeIncident(outage) : null,
    warnings: withRest(listIncidentWarnings(outage), MAX_COUNT.warnings, 'warning', 'warnings'),
    figures: only === undefined ? totalsOf(outage) : figuresOf(only, since),
    systems: only === undefined ? systems.map((system) => rowOf(system, outage)) : [],
    sections: [
      { title: 'What happened', paragraphs: whatHappened(outage) },
      { title: 'Timeline', paragraphs: timeline.map(({ time, text }) => `${time}: ${text}`), isList: true, timeline },
      {
        title: 'Data loss',
        paragraphs: [
          ...(only === undefined ? describeLosses(outage) : [whatIsLost(only, outage)]),
          ...describeReplaced(outage.replaced),
        ],
      },
      whatIsOpen(outage),
      ...(kept.length === 0 ? [] : [{ title: 'Runbook changes', paragraphs: kept, isList: true as const }]),
    ],
  };
}

/** Returns the figures and the table as lines of text. */
export function describeFigures({ figures, systems }: Pick<IncidentPage, 'figures' | 'systems'>): string[] {
  return [
    ...figures.map(({ label, value, judgement }) => `${label}: ${value}, ${judgement}`),
    ...systems.map(
      ({ name, status, downtime, loss, restoredTo }) =>
        `${name}: ${status}. Downtime: ${downtime.value} (RTO ${downtime.judgement}). Restored to: ${restoredTo}. Data loss: ${loss.value} (RPO ${loss.judgement}).`,
    ),
  ];
}

function describeReplaced(names: readonly string[] = []): string[] {
  if (names.length > MAX_COUNT.replaced)
    return ['The data that the restores replaced is preserved. The annex says where.'];
  return names.length === 0 ? [] : [`The data that the restore replaced is preserved as ${joinWithAnd(names)}.`];
}

function headlineOf({ systems, incident }: IncidentSummary): string {
  const [first] = systems;
  if (first === undefined) return 'This incident has no systems.';
  const text = systems.length === 1 ? headlineOfOne(first) : headlineOfMany(systems);
  if (incident?.is_rehearsal === true) return `In a rehearsal, ${text}`;
  if (incident?.is_attack === true) return `After an attack, ${text}`;
  return text.startsWith(systemName(first.system)) ? text : capitalize(text);
}

function headlineOfOne(one: IncidentSystem): string {
  const { system, down_s, rto_s, said } = one;
  const name = systemName(system);
  const down = `${name} was down for ${formatMeasured(down_s ?? 0, rto_s)}.`;
  switch (confirmedStateOf(one)) {
    case 'back':
      return said === 'yes' ? `${down} Service is restored.` : down;
    case 'partly':
      return `${down} It is partly recovered.`;
    case 'restored':
      return `the recovery of ${name} has finished, but the service is not confirmed to be working.`;
    case 'down':
      return `${name} is still down.`;
  }
}

const STATUS = { back: 'recovered', partly: 'partly recovered', restored: 'not confirmed', down: 'still down' };

const longestDowntime = (systems: readonly IncidentSystem[]): number =>
  Math.max(...systems.map((one) => one.down_s ?? 0));

function headlineOfMany(systems: readonly IncidentSystem[]): string {
  const back = systems.filter((one) => confirmedStateOf(one) === 'back').length;
  if (back === systems.length)
    return `all ${back} systems were recovered in ${formatDuration(longestDowntime(systems))}.`;
  const others = (['down', 'partly', 'restored'] as const).flatMap((state) => {
    const names = systems.filter((one) => confirmedStateOf(one) === state).map(({ system }) => system);
    const status = state === 'restored' ? 'not confirmed to be working' : STATUS[state];
    return names.length === 0 ? [] : `${nameSystems(names)} ${names.length === 1 ? 'is' : 'are'} ${status}.`;
  });
  return [`${back} of ${systems.length} systems ${back === 1 ? 'was' : 'were'} recovered.`, ...others].join(' ');
}

function downtimeLabel(since: string, until: string | null): string {
  const from = timeInIncident(since, since);
  return until === null ? `Down since ${from} UTC` : `Downtime, ${from} to ${timeInIncident(until, since)} UTC`;
}

const NO_DATA: IncidentFigure = { label: 'Data loss', value: 'No data', met: null, judgement: 'not applicable' };

function figuresOf(one: IncidentSystem, since: string): [IncidentFigure, IncidentFigure] {
  const judge = (met: boolean | null, target: number | null, word: string): string =>
    target === null
      ? `no ${word} set`
      : `${met === null ? 'not evaluated against' : met ? 'within' : 'exceeds'} the ${formatDuration(target)} ${word}`;
  const { down_s, rto_s, lost_s, rpo_s, state } = one;
  const ofLoss = isWithinAsStated(lossOf(one))
    ? `${judge(true, rpo_s, SPELLED_OUT.RPO)}, as stated`
    : judge(metRpo(one), rpo_s, SPELLED_OUT.RPO);
  const unmeasured = one.not_restored === undefined ? 'Unknown' : NOT_RESTORED;
  return [
    {
      label: state === 'restored' ? 'Recovery time, not confirmed' : downtimeLabel(since, one.back_at),
      value: down_s === null ? (state === 'restored' ? 'Unknown' : 'Ongoing') : formatMeasured(down_s, rto_s),
      met: metRto(one),
      judgement: judge(metRto(one), rto_s, SPELLED_OUT.RTO),
    },
    one.has_no_data
      ? NO_DATA
      : {
          label: one.loss_stated_by === undefined ? 'Data loss' : `Data loss, stated by ${one.loss_stated_by}`,
          value: lost_s === null ? unmeasured : formatDataLoss(lost_s, rpo_s),
          met: metRpo(one),
          judgement: one.is_unstarted ? 'not evaluated' : ofLoss,
        },
  ];
}

/** The column says which objective it is, so a row gives only the target and the result. */
function rowOf(one: IncidentSystem, { since }: IncidentSummary): IncidentSystemRow {
  const state = confirmedStateOf(one);
  const hasWarnings = (one.assessment?.warnings ?? []).length > 0;
  const status = state === 'back' && hasWarnings ? 'with warnings' : STATUS[state];
  const [downtime, loss] = figuresOf(one, since);
  const judge = (met: boolean | null, target: number | null): string =>
    target === null ? 'not set' : `${formatDuration(target)}${met === null ? '' : met ? ' met' : ' missed'}`;
  return {
    name: systemName(one.system),
    status: one.is_unstarted && one.state === 'down' ? 'not started' : status,
    isBack: state === 'back' && !hasWarnings,
    downtime: { ...downtime, judgement: judge(downtime.met, one.rto_s) },
    loss: one.has_no_data
      ? loss
      : {
          ...loss,
          value: one.loss_stated_by === undefined ? loss.value : `${loss.value}, as stated`,
          judgement: one.is_unstarted ? 'unknown' : judge(loss.met, one.rpo_s),
        },
    restoredTo: one.newest_at === null ? '–' : timeInIncident(one.newest_at, since),
  };
}

/** An objective is met only if every system has met it. */
function judgeAll(results: readonly (boolean | null)[], word: string): Pick<IncidentFigure, 'met' | 'judgement'> {
  const count = (result: boolean | null): number => results.filter((one) => one === result).length;
  if (count(false) > 0) return { met: false, judgement: `${word} missed by ${count(false)} of ${results.length}` };
  if (count(null) === 0) return { met: true, judgement: `${word} met by all` };
  return { met: null, judgement: `${word} not evaluated for ${count(null)} of ${results.length}` };
}

function totalsOf({ systems, since }: IncidentSummary): IncidentFigure[] {
  if (systems.length === 0) return [];
  const isOver = systems.every(({ back_at }) => back_at !== null);
  const last = isOver ? systems.find(({ down_s }) => down_s === longestDowntime(systems)) : undefined;
  const unfinished = systems.some(({ state }) => state === 'down') ? 'Ongoing' : 'Unknown';
  const withData = systems.filter(hasData);
  const losses = withData.flatMap(({ lost_s }) => lost_s ?? []);
  const loss = losses.length === 0 ? 'Unknown' : formatDataLoss(Math.max(...losses));
  const isPartial = losses.length > 0 && losses.length < withData.length;
  const measured = isPartial ? `At least ${loss}` : loss;
  return [
    {
      label: downtimeLabel(since, last?.back_at ?? null),
      value: last === undefined ? unfinished : formatMeasured(longestDowntime(systems), last.rto_s),
      ...judgeAll(systems.map(metRto), SPELLED_OUT.RTO),
    },
    withData.length === 0
      ? NO_DATA
      : {
          label: 'Largest data loss',
          value: systems.some(({ not_restored }) => not_restored !== undefined) ? NOT_RESTORED : measured,
          ...judgeAll(withData.map(metRpo), SPELLED_OUT.RPO),
        },
  ];
}

function whatHappened(outage: IncidentSummary): string[] {
  const { since, what, incident, closing } = outage;
  // An incident that was opened before its runs has only a title. That of an attack is generated, and the signs say more.
  const hasOwnTitle = outage.systems.length > 1 && incident?.tampering == null;
  const description = what || (hasOwnTitle ? (incident?.title ?? '') : '');
  const began = [
    `The incident started on ${formatUtcDateTime(since).slice(0, 16).replace(' ', ' at ')} UTC.`,
    ...(description === '' ? [] : [toSentence(description)]),
    ...(incident === undefined ? [] : describeSigns(incident, since)),
  ];
  return [
    began.join(' '),
    [...(incident === undefined ? [] : describeRestorePoint(incident, outage)), ...describeSites(outage)].join(' '),
    ...describeAttempts(outage),
    [
      ...describeChecks(outage),
      ...describeEnds(outage),
      ...(closing === null || closing.note === '' ? [] : [`“${closing.note}”`]),
    ].join(' '),
  ].filter((text) => text !== '');
}

function describeSigns({ is_attack, tampering, failed_tests: failed }: IncidentFacts, since: string): string[] {
  const attack = is_attack ? ['It was handled as an attack.'] : [];
  const failures =
    failed === undefined ? [] : [`${pluralize(failed.count, 'backup', 'backups')} had failed a restore test.`];
  if (tampering === null && failed !== undefined)
    return [...attack, ...failures, ...failed.latest.slice(0, MAX_COUNT.signs)];
  if (tampering === null)
    return is_attack ? [...attack, 'No restore test had found tampering in the latest backups of these systems.'] : [];
  return [
    ...attack,
    ...failures,
    `The first backup with signs of ransomware is from ${timeInIncident(tampering.first_sign_at, since)}.`,
    ...withRest(tampering.signs.map(toSentence), MAX_COUNT.signs, 'sign', 'signs'),
  ];
}

function describeRestorePoint(
  { restore_point: point, tampering }: IncidentFacts,
  { since, systems }: IncidentSummary,
): string[] {
  if (point === null) return [];
  const selected = `The selected restore point was ${timeInIncident(point, since)}`;
  const later = systems.filter(({ copies }) => copies.some(({ made_at }) => Date.parse(made_at) > Date.parse(point)));
  if (later.length > 0)
    return [`${selected}, but a later backup was used for ${nameSystems(later.map(({ system }) => system))}.`];
  if (tampering === null) return [`${selected}.`];
  const { last_clean } = tampering;
  if (last_clean === null) return [`${selected}. No restore point was known to be clean.`];
  const offset = Date.parse(point) - Date.parse(last_clean);
  const clean = `the last clean one (${timeInIncident(last_clean, since)})`;
  if (offset === 0) return [`${selected}, the last clean one before the tampering.`];
  return [
    offset < 0
      ? `${selected}, earlier than ${clean}.`
      : `${selected}, later than ${clean}, so it may contain the damage.`,
  ];
}

function describeSites({ systems, incident }: IncidentSummary): string[] {
  const placed = systems.flatMap(({ system, site }) => {
    if (site === undefined || (site.old === site.new && incident?.is_attack !== true)) return [];
    return { system, where: describeSite(site) };
  });
  const moves = [...Map.groupBy(placed, ({ where }) => where)].map(
    ([where, same]) =>
      `${nameSystems(same.map(({ system }) => system))} ${same.length === 1 ? 'was' : 'were'} restored ${where}.`,
  );
  return withRest(moves, MAX_COUNT.attempts, 'target', 'targets');
}

/** A target is only called new if the old one is known. */
function describeSite({ old, new: now }: NonNullable<IncidentSystem['site']>): string {
  if (old === null) return `on ${now}`;
  if (old === now) return `in place, on ${now}`;
  return `on the new ${now.startsWith('kubernetes://') ? 'cluster' : 'server'} ${now}, instead of ${old}`;
}

/** With several systems, only the attempts that did not go as planned are described. */
function describeAttempts({ attempts, systems, since }: IncidentSummary): string[] {
  const [first] = attempts;
  const start = ({ operators, begun_at }: Attempt, what: string): string =>
    `${operators[0] ?? 'Blackstart'} started ${what} at ${timeInIncident(begun_at, since)}.`;
  if (first === undefined) return ['No recovery was started.'];
  if (systems.length === 1)
    return attempts.map((attempt, index) =>
      [
        start(attempt, index > 0 ? 'another attempt' : `the recovery of ${systemName(attempt.system)}`),
        ...describeTakeovers([attempt]),
        ...describeInterruptions([attempt]),
        ...describeDeviations(attempt, since),
      ].join(' '),
    );
  const notes = attempts.map((attempt) => {
    // The unfinished steps of a system's last attempt are listed under the open items.
    const isLast = attempts.findLast(({ system }) => system === attempt.system) === attempt;
    const troubles = attempt.troubles.filter(({ end }) => !isLast || end === 'mended' || end === 'by-hand');
    return { system: attempt.system, text: describeDeviations({ ...attempt, troubles }, since).join(' ') };
  });
  const deviations = mergeNotes(
    notes.filter(({ text }) => text !== ''),
    systems,
  );
  return [
    [start(first, 'the recovery'), ...describeTakeovers(attempts), ...describeInterruptions(attempts)].join(' '),
    ...withRest(deviations, MAX_COUNT.attempts, 'deviation', 'deviations'),
  ];
}

function describeTakeovers(attempts: readonly Attempt[]): string[] {
  const [, ...later] = new Set(attempts.flatMap(({ operators }) => operators));
  return later.length === 0 ? [] : [`${joinWithAnd(later)} took over.`];
}

/** One crash interrupts all runs that are in progress. */
function describeInterruptions(attempts: readonly Attempt[]): string[] {
  const count = Math.max(...attempts.map(({ interruptions }) => interruptions));
  return count === 0 ? [] : [`Blackstart was interrupted ${count === 1 ? 'once' : `${count} times`}.`];
}

/** The summary is passed on, so the details, which can quote a script, stay in the annex. */
function describeChecks({ attempts }: IncidentSummary): string[] {
  const table = toHealthList(listLastAttempts(attempts));
  return table === null ? [] : [describeHealth(table.summary)];
}

const ANSWERS = [
  ['yes', 'working'],
  ['partly', 'partly recovered'],
  ['no', 'not working'],
] as const;

function describeEnds({ systems, closing, since }: IncidentSummary): string[] {
  const byStep = systems.flatMap(({ system, back_at, back_by }) =>
    systems.length > 1 || back_at === null || back_by === null
      ? []
      : `${systemName(system)} was marked as restored at ${timeInIncident(back_at, since)} by the step “${back_by}”.`,
  );
  const answers = ANSWERS.flatMap(([answer, words]) => {
    const names = systems.filter(({ said }) => said === answer).map(({ system }) => system);
    return names.length === 0 || closing === null
      ? []
      : `${closing.by} reported that ${nameSystems(names)} ${names.length === 1 ? 'is' : 'are'} ${words}.`;
  });
  return [...byStep, ...answers];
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

function describeDeviations(attempt: Attempt, since: string): string[] {
  const { troubles, changed_values: changes, commands, aborted, finished_at } = attempt;
  const terminals = commands.filter(({ terminal }) => terminal === true).length;
  const early = commands.filter(({ open_approvals }) => open_approvals.length > 0).length;
  return [
    ...describeTroubles(troubles.slice(0, MAX_LISTED_PROBLEMS)),
    troubles.length > MAX_LISTED_PROBLEMS &&
      `${pluralize(troubles.length - MAX_LISTED_PROBLEMS, 'more step', 'more steps')} did not go as planned.`,
    changes.length > 0 && `${pluralize(changes.length, 'parameter was', 'parameters were')} changed during the run.`,
    commands.length > terminals &&
      `${pluralize(commands.length - terminals, 'ad-hoc command was', 'ad-hoc commands were')} run.`,
    terminals > 0 && `${pluralize(terminals, 'terminal was', 'terminals were')} opened for manual work.`,
    early > 0 && `${early} of these ran while an approval was pending.`,
    aborted !== null &&
      `This attempt was aborted${finished_at === null ? '' : ` at ${timeInIncident(finished_at, since)}`}: ${toSentence(aborted)}`,
  ].filter((sentence) => sentence !== false);
}

const SUSPECT_BACKUP = 'A restored backup is suspect and may contain the attacker’s changes.';
const NEWER_SUSPECT = 'Newer backups were not used, because they may contain the attacker’s changes.';

function listWarnings(one: IncidentSystem, outage: IncidentSummary): string[] {
  return [
    ...(one.has_late_copy ? [describeLateBackup(one.has_future_copy).warning] : []),
    ...(hasSuspectBackup(one) ? [SUSPECT_BACKUP] : []),
    ...(areNewerBackupsSuspect(outage, one) && one.copies.some(({ newer }) => newer > 0) ? [NEWER_SUSPECT] : []),
  ];
}

function whatIsLost(one: IncidentSystem, outage: IncidentSummary): string {
  const { copies } = one;
  const isSuspect = areNewerBackupsSuspect(outage, one);
  return [
    describeLoss(one, outage.since),
    ...copies.map((copy) =>
      describeCopy(isSuspect ? { ...copy, newer: 0, newer_failed: 0 } : copy, outage.since, copies.length > 1),
    ),
    ...listWarnings(one, outage),
  ].join(' ');
}

/** Adds the seconds if both ends of the loss are in the same minute, as they often are with a WAL archive. */
function timeOfLoss(end: string, otherEnd: string): string {
  const minute = timeInIncident(end, otherEnd);
  return minute === timeInIncident(otherEnd, end) ? formatUtcDateTime(end).slice(11, 19) : minute;
}

/** The table has each system's figures, so the text adds only their meaning and the exceptions. */
function describeLosses(outage: IncidentSummary): string[] {
  const { systems, since } = outage;
  const isLost = ({ lost_s, newest_at, loss_stated_by }: IncidentSystem): boolean =>
    (lost_s ?? 0) > 0 && newest_at !== null && loss_stated_by === undefined;
  const lost = systems.filter(isLost);
  const [from, ...others] = new Set(lost.map(({ newest_at }) => timeOfLoss(newest_at ?? since, since)));
  const start = others.length === 0 ? from : 'the time under “Restored to”';
  const loss = `Data written between ${start ?? ''} and ${timeOfLoss(since, lost[0]?.newest_at ?? since)} UTC was lost.`;
  const notes = systems.flatMap((one) =>
    [
      isLost(one) ? loss : describeLoss(one, since),
      ...new Set(
        one.copies
          .filter(({ standing }) => standing !== 'proven')
          .map(({ standing }) => `A restored backup ${TEST_RESULTS[standing]}.`),
      ),
      ...listWarnings(one, outage),
    ].map((text) => ({ system: one.system, text })),
  );
  const merged = [...Map.groupBy(notes, ({ text }) => text)].map(([text, same]) => ({
    text,
    names: same.map(({ system }) => system),
  }));
  // Sentences about the same systems share a paragraph.
  return [...Map.groupBy(merged, ({ names }) => names.join()).values()].map(
    (same) => `${nameSystems(same[0]?.names ?? [])}: ${same.map(({ text }) => text).join(' ')}`,
  );
}

function describeLoss(
  { lost_s, newest_at, is_by_copy, has_late_copy, has_no_data, not_restored, state, loss_stated_by }: IncidentSystem,
  since: string,
): string {
  if (not_restored !== undefined) return describeUnrestored(not_restored);
  if (has_no_data) return 'There was no data to restore.';
  if (lost_s === null || newest_at === null) {
    if (has_late_copy) return 'The data loss is unknown.';
    return state === 'down'
      ? 'The data loss is unknown until the data is restored.'
      : 'The data loss is unknown because the runbook does not measure it.';
  }
  if (loss_stated_by !== undefined)
    return `${loss_stated_by} stated that the data was restored as of ${timeInIncident(newest_at, since)} UTC. This was not measured.`;
  if (lost_s === 0) return 'No data written before the incident was lost.';
  const from = timeOfLoss(newest_at, since);
  return `Data written between ${from} and ${timeOfLoss(since, newest_at)} UTC was lost. ${is_by_copy ? 'This is based on the backup time.' : `The latest restored entry is from ${from}.`}`;
}

const TEST_RESULTS = {
  proven: 'had been verified',
  outdated: 'had been verified, but the result was outdated',
  none: 'had not been tested before the restore',
  failed: 'had failed its restore test',
};

function describeCopy(
  { title, made_at, standing, newer, newer_failed, newer_proven }: ChosenRestorePoint,
  since: string,
  isNamed: boolean,
): string {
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
  return `${isNamed ? `For ${title}, the` : 'The'} backup from ${timeInIncident(made_at, since)} was restored. It ${TEST_RESULTS[standing]}.${others}${why}`;
}

function whatIsOpen(outage: IncidentSummary): IncidentPage['sections'][number] {
  const { closing, incident } = outage;
  const title = 'Open items';
  const items = withRest(listOpenItems(outage), MAX_COUNT.open, 'open item', 'open items');
  if (closing === null && incident?.closed == null)
    items.push('The incident is not closed yet, so this list may grow.');
  if (closing?.unattended === true) items.push('The incident was closed unattended, so open items were not reviewed.');
  return items.length === 0 ? { title, paragraphs: ['Nothing is open.'] } : { title, paragraphs: items, isList: true };
}
