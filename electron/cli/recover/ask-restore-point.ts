/** Prompts for one restore point for all backups of all systems. */
import {
  type RestorePointSlot,
  describeRestorePointStatus,
  isLateBackup,
  secondsLostWith,
  warnOfNewerMatch,
  whyLossUnknown,
  judgeRestorePoint,
} from '../../contract/restore-points.ts';
import { joinLines } from '../../contract/escape-invisible.ts';
import { LATEST, type SystemOutlook } from '../../contract/incident-start.ts';
import {
  listRestorePoints,
  proposeRestorePoint,
  type RestoreSelection,
  type RestoreTimeline,
  selectRestorePoint,
  snapToRestorePoint,
  findCompletePoint,
  POINT_STATUS_LABELS,
  PointStatus,
  type RestorePoint,
} from '../../contract/restore-timeline.ts';
import { formatOnBothClocks } from '../../contract/laptop-time.ts';
import { parsePastTime } from '../../contract/typed-time.ts';
import { formatDataLoss, formatUtcDateTime, iso, systemName } from '../../contract/wording.ts';
import { describeFailedTests } from '../../contract/timeline/test-points.ts';
import { listOverrides, testCopy, testPoint } from './find-default-point.ts';
import { chooseRestorePoint } from '../run-in-terminal/choose-restore-point.ts';
import type { StartDraft } from './start-draft.ts';
import { describeSuspicion } from '../../contract/suspicion.ts';
import { nameSubjects } from '../../contract/findings.ts';

const LATEST_SHOWN = 4;
const AROUND_PROPOSED = 2;
const NOT_THE_LATEST =
  'There are later backups. To select another restore point, start again with --restore-point TIME.';

/** @param wantsLatest The operator has asked for the latest backups. In the request, they may only be the default. */
export async function askRestorePoint(draft: StartDraft, wantsLatest: boolean): Promise<void> {
  const timeline = await draft.timeline();
  const isGiven = wantsLatest || (await hasRestorePoint(draft));
  // The restore points of a single series are its backups, which are listed by name.
  const hasChoice =
    draft.request.restore_point === undefined ||
    timeline.systems.flatMap(({ tracks }) => tracks).length > 1 ||
    timeline.signs.length > 0;
  const isOverridden = listOverrides(draft, timeline).length > 0;
  if (!isGiven && (draft.isSeveral || (hasChoice && !isOverridden))) await chooseTime(draft, timeline);
  await printRestorePoint(draft, { withSigns: isGiven });
  for (const system of (await draft.outlook()).systems)
    for (const { name } of system.run?.copies ?? []) await askBackup(draft, system, name, wantsLatest);
}

/** Systems that are added to an incident get its restore point. */
async function hasRestorePoint(draft: StartDraft): Promise<boolean> {
  const { restore_point: given } = draft.request;
  if (given !== undefined) return given !== LATEST;
  return (await draft.plan()).inherited_point !== null;
}

/** The data loss and the warnings only describe what the restore point selects. */
function warnOfOverrides(draft: StartDraft, timeline: RestoreTimeline, { systems }: RestoreSelection): string[] {
  return listOverrides(draft, timeline).flatMap(({ system, name }) => {
    const value = draft.paramsOf(system)[name] ?? '';
    const isSame = systems.some((one) => one.system === system && one.params[name] === value);
    return isSame ? [] : [`Warning: ${draft.about(system, `${name}=${value} overrides this restore point.`)}`];
  });
}

export async function printRestorePoint(draft: StartDraft, { withSigns }: { withSigns: boolean }): Promise<void> {
  const timeline = await draft.timeline();
  if (draft.request.restore_point === LATEST) return printLatestFindings(draft, timeline);
  const { restore_point: at, is_attack } = await draft.outlook();
  const selection = at === null ? null : selectRestorePoint(timeline, at, draft.incidentStart(), is_attack);
  const lines =
    selection === null
      ? []
      : [
          ...describeFailedTests(timeline, at).slice(0, LATEST_SHOWN),
          ...describeSelection(selection),
          ...offerCompletePoint(timeline, selection.at),
          ...warnOfOverrides(draft, timeline, selection),
        ];
  for (const line of [...(withSigns ? describeSigns(timeline) : []), ...lines]) draft.questions.say(joinLines(line));
}

function printLatestFindings(draft: StartDraft, timeline: RestoreTimeline): void {
  const at = listRestorePoints(timeline).at(-1)?.at;
  if (at === undefined || listOverrides(draft, timeline).length > 0) return;
  const warnings = selectRestorePoint(timeline, at, draft.incidentStart())
    .warnings.filter(({ code }) => code === 'incomplete' || code === 'finding' || code === 'untested')
    .map(({ text }) => `Warning: ${text}`);
  for (const line of [...warnings, ...offerCompletePoint(timeline, at)]) draft.questions.say(joinLines(line));
}

/** Does not prompt if the latest restore point is beyond doubt. */
async function chooseTime(draft: StartDraft, timeline: RestoreTimeline, isAfterTest = false): Promise<void> {
  const { questions, request } = draft;
  const proposed = proposeRestorePoint(timeline, await draft.plan());
  if (proposed === null) return;
  const points = listRestorePoints(timeline).toReversed();
  // A WAL archive can stop between two restore points.
  const best = points.findIndex(({ at }) => at === proposed);
  const enter = best < 0 ? formatUtcDateTime(proposed) : best + 1;
  request.restore_point = proposed;
  const { warnings } = selectRestorePoint(timeline, proposed, draft.incidentStart());
  if (points.length === 1 || (best === 0 && warnings.length === 0)) return;
  // The operator confirms a sound proposal together with the start.
  if (draft.isSeveral && warnings.length === 0 && !isAfterTest) {
    for (const line of [...describeSigns(timeline), NOT_THE_LATEST]) questions.say(joinLines(line));
    return;
  }
  const complete = findCompletePoint(timeline, proposed);
  for (const line of ['', ...describeSigns(timeline), 'Select a restore point.']) questions.say(joinLines(line));
  for (const [index, point] of points.entries())
    if (index < LATEST_SHOWN || Math.abs(index - best) <= AROUND_PROPOSED || point.at === complete)
      questions.say(`  ${String(index + 1).padStart(3)}  ${describePoint(point, lastCleanAfterSigns(timeline))}`);
  for (;;) {
    const said = (await questions.line(`Number or time (Enter for ${enter}; p and a number to test one): `)).trim();
    if (said === '') return;
    const [, isTest, number] = /^(p)? *(\d{1,4})$/iu.exec(said) ?? [];
    if (number === undefined) {
      const read = parsePastTime(said, Date.now());
      questions.say(`  ${'at' in read ? formatOnBothClocks(read.at) : `${read.problem}.`}`);
      if ('at' in read) return void (request.restore_point = snapToRestorePoint(timeline, iso(read.at)));
      continue;
    }
    const at = points[Number(number) - 1]?.at;
    if (at === undefined) questions.say(`  "${said}" is neither a time nor a number from 1 to ${points.length}.`);
    else if (isTest === undefined) return void (request.restore_point = at);
    else return chooseTime(draft, await testPoint(draft, () => at), true);
  }
}

const lastCleanAfterSigns = ({ signs, last_clean }: RestoreTimeline): string | null =>
  signs.length === 0 ? null : last_clean;

/** Prompts for a backup that the restore point does not settle, or that a newer file of another series may replace. */
async function askBackup(
  draft: StartDraft,
  outlook: SystemOutlook | undefined,
  name: string,
  wantsLatest = false,
): Promise<void> {
  const { questions } = draft;
  const slot = outlook?.run?.copies.find((one) => one.name === name);
  if (outlook === undefined || slot === undefined) return;
  const { system } = outlook;
  if (slot.problem !== null) questions.say(draft.about(system, `Restore points for ${slot.title}: ${slot.problem}`));
  if (slot.chosen === null || name in draft.paramsOf(system)) return;
  const warning = warnOfNewerMatch(slot, slot.chosen);
  if (warning === null && isSettled(outlook, slot)) return;
  if (warning !== null) questions.say(joinLines(draft.about(system, warning)));
  const outage = Date.parse(draft.incidentStart());
  const isSound =
    judgeRestorePoint(slot.chosen) === 'verified' &&
    slot.chosen.standing === 'proven' &&
    !isLateBackup(slot.chosen, outage);
  const copy =
    ((isSound || wantsLatest) && warning === null) || slot.copies.length === 1
      ? slot.chosen
      : await chooseRestorePoint(questions, slot, outage, (one) =>
          testCopy(draft, {
            id: slot.called ?? outlook.runbook,
            check: slot.check,
            copy: one.name,
            location: one.location,
          }),
        );
  if (copy === null) return askBackup(draft, await draft.outlookOf(system), name);
  draft.setParams(system, { [name]: copy.value });
  const lost = secondsLostWith(copy, outage);
  const loss = lost === null ? whyLossUnknown(copy, outage).warning : `Estimated data loss: ${formatDataLoss(lost)}.`;
  questions.say(
    draft.about(system, `Restore point for ${slot.title}: ${copy.name}. ${describeRestorePointStatus(copy)}. ${loss}`),
  );
}

const isSettled = ({ params }: SystemOutlook, { name }: RestorePointSlot): boolean => name in params;

// Describes the restore point timeline and a selection from it.

const MAX_NAMES = 4;

function describeSigns({ signs }: RestoreTimeline): string[] {
  if (signs.length === 0) return [];
  return [
    ...signs.map((sign) => `${describeSuspicion(sign)} ${sign.text}`),
    'This is based on a comparison with earlier backups. A clean result does not rule out malware.',
  ];
}

type Row = RestorePoint['systems'][number];

const ROW_LABELS = { ...POINT_STATUS_LABELS, incomplete: POINT_STATUS_LABELS.failed, verified: 'With warnings' };

function nameRow({ system, status, findings }: Row): string {
  if (findings === undefined) return systemName(system);
  return `${systemName(system)} (${status === 'incomplete' ? 'incomplete: ' : ''}${nameSubjects(findings)})`;
}

/** Names only the systems that are in doubt, so that a row stays short with many systems. */
export function describePoint({ at, status, systems }: RestorePoint, lastClean: string | null): string {
  const doubted = PointStatus.options.flatMap((one) =>
    systems
      .filter((row) => row.status === one && (one !== 'verified' || row.findings !== undefined))
      .map((row) => ({ label: ROW_LABELS[one], name: nameRow(row) })),
  );
  const doubts = [...Map.groupBy(doubted, ({ label }) => label)].map(([label, rows]) => {
    const names = rows.slice(0, MAX_NAMES).map(({ name }) => name);
    const more = rows.length > MAX_NAMES ? ` and ${rows.length - MAX_NAMES} more` : '';
    return `${label}: ${names.join(', ')}${more}`;
  });
  const needsNames = systems.length > 1 || systems[0]?.findings !== undefined;
  const result = needsNames && doubts.length > 0 ? doubts.join('. ') : POINT_STATUS_LABELS[status];
  return `${formatUtcDateTime(at)}  ${result}${at === lastClean ? ' (last clean)' : ''}`;
}

export function offerCompletePoint(timeline: RestoreTimeline, at: string): string[] {
  const complete = findCompletePoint(timeline, at);
  if (complete === null) return [];
  return [
    `The latest restore point with no known gap is ${formatUtcDateTime(complete)}. To use it, start with --restore-point ${complete}`,
  ];
}

export function describeSelection({ at, lost_s, meets_rpo, systems, warnings }: RestoreSelection): string[] {
  const rpo = meets_rpo === null ? '' : meets_rpo ? ', within the RPO' : ', more than the RPO allows';
  const loss = lost_s === null ? 'The data loss is unknown.' : `Estimated data loss: ${formatDataLoss(lost_s)}${rpo}.`;
  const elsewhere = systems.flatMap(({ system, backups }) =>
    backups.flatMap(({ title, point: { location } }) =>
      location === undefined ? [] : `Backup “${title}” of ${systemName(system)} is restored from ${location}.`,
    ),
  );
  return [
    `Restore point: ${formatUtcDateTime(at)}. ${loss}`,
    ...elsewhere,
    ...warnings.map(({ text }) => `Warning: ${text}`),
  ];
}
