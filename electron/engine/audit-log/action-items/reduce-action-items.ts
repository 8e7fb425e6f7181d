/**
 * Builds action items and debriefs from journal events. Items in older reports, which predate action item events, count
 * as raised by the report.
 */
import { z } from 'zod';
import {
  ActionItemPatch,
  HotWash,
  type ActionItemChange,
  type ActionItemField,
  type ActionItem,
  type RecordedHotWash,
} from '../../../contract/after-action.ts';
import { MAX_LINE_LENGTH, ReportFacts } from '../../../contract/report-facts.ts';
import { withParts } from './runbook-parts.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { EventType } from '../journal/event-types.ts';
import type { JournalEvent } from '../journal/journal.ts';
import { DAY_MS } from '../../../contract/wording.ts';
import { toNoteLine } from '../../base/signed-note/note.ts';
import type { ActionItemStatus } from '../../../contract/vocabulary.ts';
import { WalkedStep } from '../../../contract/run/walk.ts';

export const ITEM_RAISED = 'finding.raised';
export const ITEM_CHANGED = 'finding.changed';
export const HOT_WASH_RECORDED = 'run.hot-wash';
export const ACTION_ITEM_EVENT_TYPES: readonly EventType[] = [
  ITEM_RAISED,
  ITEM_CHANGED,
  HOT_WASH_RECORDED,
  'report.completed',
  'run.created',
  'step.walked',
  'exercise.noted',
  'exercise.corrected',
  'exercise.unmet',
];

const Blob = z.object({ sha256: z.string(), size: z.int() });
/** `set` is a blob with an `ActionItemPatch` as JSON, because its text can exceed the event size limit. */
const Raised = z.object({ id: z.string(), runbook: z.string(), by: z.string(), set: Blob });
const Changed = Raised.extend({ reason: z.string(), without_retest: z.string().nullable() });
const DebriefRecorded = z.object({ by: z.string(), said: Blob });
const Completed = z.object({ by: z.string(), facts: Blob, reason: z.string().nullable() });
const Lesson = z.object({ text: z.string(), by: z.string(), owner: z.string().nullable(), due: z.string().nullable() });
const Gap = z.enum(['objective', 'partly', 'action']).default('objective');
const Unmet = z.object({
  text: z.string(),
  by: z.string(),
  reason: z.string().nullable(),
  gap: Gap,
  owner: z.string().optional(),
  due: z.string().optional(),
});
const GAP_TITLES = { objective: 'Objective not met', partly: 'Objective partly met', action: 'Not done' };
const Created = z.object({ runbook: z.object({ id: z.string() }) });

/**
 * All updates to one action item, in order. `own` is true if the item has its own events and does not appear only in a
 * report.
 */
interface ItemHistory {
  runbook: string;
  id: string;
  run: string | null;
  source: 'raised' | 'report' | 'runbook';
  own: boolean;
  words: { at: string; by: string; reason: string | null; without_retest: string | null; set: ActionItemPatch }[];
}

export interface ActionItemHistory {
  /** Keyed by `RUNBOOK/ID`. */
  said: Map<string, ItemHistory>;
  /** Debriefs, keyed by run ID. */
  washes: Map<string, RecordedHotWash>;
  /** Maps each run ID to its runbook ID. */
  runbooks: Map<string, string>;
  /** Keys of the items that came from tabletop lessons, indexed by run and title. */
  lessons: Map<string, string>;
  /** For each run's tabletop notes, in order: the item ID if the note is a lesson, otherwise null. */
  notes: Map<string, (string | null)[]>;
}

export type ReadText = (sha256: string) => string | null;

export function emptyHistory(): ActionItemHistory {
  return { said: new Map(), washes: new Map(), runbooks: new Map(), lessons: new Map(), notes: new Map() };
}

/**
 * @param readText returns the text of a blob, or null if it is missing. A missing blob leaves its content unknown and
 * is not an error.
 */
export function reduceActionItems(
  events: Iterable<JournalEvent>,
  readText: ReadText,
  recorded = emptyHistory(),
): ActionItemHistory {
  for (const event of events) note(recorded, event, readText);
  return recorded;
}

export function actionItemKey(runbook: string, id: string): string {
  return `${runbook}/${id}`;
}

function note(recorded: ActionItemHistory, event: JournalEvent, readText: ReadText): void {
  const { type, data, run, wall } = event;
  // Skip an unreadable run here, so it does not block the others. The error is reported when that run is opened.
  const created = type === 'run.created' ? Created.safeParse(data).data : undefined;
  if (created !== undefined && run !== null) recorded.runbooks.set(run, created.runbook.id);
  if (type === HOT_WASH_RECORDED && run !== null) {
    const { by, said } = DebriefRecorded.parse(data);
    recorded.washes.set(run, {
      said: HotWash.parse(JSON.parse(readText(said.sha256) ?? '{}')),
      by,
      at: wall,
      earlier: (recorded.washes.get(run)?.earlier ?? -1) + 1,
    });
  }
  if (type === 'report.completed') fromReport(recorded, event, readText);
  if (type === 'step.walked') fromWalkedStep(recorded, event);
  if (type.startsWith('exercise.')) fromExercise(recorded, event);
  if (type !== ITEM_RAISED && type !== ITEM_CHANGED) return;
  const { id, runbook, by, set } = Raised.parse(data);
  const more = type === ITEM_CHANGED ? Changed.parse(data) : { reason: null, without_retest: null };
  const patch = ActionItemPatch.parse(JSON.parse(readText(set.sha256) ?? '{}'));
  add(
    recorded,
    { runbook, id, run, source: type === ITEM_RAISED ? 'raised' : 'runbook', own: true },
    { at: wall, by, reason: more.reason, without_retest: more.without_retest, set: patch },
  );
}

function add(
  recorded: ActionItemHistory,
  whose: Omit<ItemHistory, 'words'>,
  words: ItemHistory['words'][number],
): void {
  const key = actionItemKey(whose.runbook, whose.id);
  const before = recorded.said.get(key);
  if (before === undefined) {
    const lesson = takeLesson(recorded, whose.run, words.set.title);
    const set = { ...lesson?.words[0]?.set, ...words.set };
    recorded.said.set(key, { ...whose, own: whose.own || lesson !== undefined, words: [{ ...words, set }] });
  } else {
    before.words.push(words);
    before.own ||= whose.own;
  }
}

function lessonKey(run: string | null, title: string): string {
  return `${run ?? ''} ${title.toLowerCase().replace(/\s+/gu, ' ').replace(/\.$/u, '')}`;
}

/**
 * An item that repeats a lesson from the same run replaces it to avoid a duplicate, unless the lesson has been edited.
 */
function takeLesson({ lessons, said }: ActionItemHistory, run: string | null, title = ''): ItemHistory | undefined {
  const key = lessons.get(lessonKey(run, title));
  const lesson = key === undefined ? undefined : said.get(key);
  if (key === undefined || lesson?.words.length !== 1) return undefined;
  said.delete(key);
  return lesson;
}

const Walked = WalkedStep.extend({ owner: z.string().nullable() });

function fromWalkedStep(recorded: ActionItemHistory, { data, run, seq, wall }: JournalEvent): void {
  const walked = Walked.safeParse(data).data;
  const runbook = run === null ? undefined : recorded.runbooks.get(run);
  if (walked?.is_action_item !== true || runbook === undefined) return;
  const owner = toItemLine(walked.owner ?? '') || null;
  const set = { title: toItemLine(walked.note ?? ''), owner, status: 'open' } as const;
  add(
    recorded,
    { runbook, id: `note-${seq}`, run, source: 'raised', own: true },
    { at: wall, by: walked.by, reason: null, without_retest: null, set },
  );
}

type ItemOrigin = Pick<ItemHistory, 'runbook' | 'id' | 'run'>;

/** A tabletop exercise raises items without `finding.raised`. The sequence number of its event provides a stable ID. */
function fromExercise(recorded: ActionItemHistory, event: JournalEvent): void {
  const { type, data, run, seq } = event;
  const runbook = run === null ? undefined : recorded.runbooks.get(run);
  if (run === null || runbook === undefined) return;
  if (type === 'exercise.unmet') return fromUnmetObjective(recorded, { runbook, id: `unmet-${seq}`, run }, event);
  const notes = recorded.notes.get(run) ?? [];
  recorded.notes.set(run, notes);
  if (type === 'exercise.noted') notes.push(data['kind'] === 'lesson' ? `lesson-${seq}` : null);
  const index = type === 'exercise.noted' ? notes.length - 1 : data['note'];
  const id = typeof index === 'number' ? (notes[index] ?? null) : null;
  if (id !== null) fromLesson(recorded, { runbook, id, run }, event);
}

function fromUnmetObjective(recorded: ActionItemHistory, origin: ItemOrigin, { data, wall }: JournalEvent): void {
  const unmet = Unmet.safeParse(data).data;
  if (unmet === undefined) return;
  const description = toItemLine(unmet.reason ?? '');
  const title = toItemLine(`${GAP_TITLES[unmet.gap]}: ${unmet.text}`);
  const assigned = { owner: toItemLine(unmet.owner ?? '') || null, due: unmet.due ?? null };
  const set = { title, status: 'open', ...assigned, ...(description === '' ? {} : { description }) } as const;
  add(
    recorded,
    { ...origin, source: 'raised', own: true },
    { at: wall, by: unmet.by, reason: null, without_retest: null, set },
  );
}

/**
 * A lesson is an action item while it has an owner. A correction replaces the item, unless the item has been updated
 * since: then it is one more update, so that the history is kept.
 */
function fromLesson(recorded: ActionItemHistory, origin: ItemOrigin, { data, wall }: JournalEvent): void {
  const lesson = Lesson.safeParse(data).data;
  if (lesson === undefined) return;
  const key = actionItemKey(origin.runbook, origin.id);
  const title = toItemLine(lesson.text);
  const owner = toItemLine(lesson.owner ?? '');
  const [first, ...updates] = recorded.said.get(key)?.words ?? [];
  const change = { at: wall, by: lesson.by, reason: null, without_retest: null };
  const set = { title, owner: owner || null, due: lesson.due };
  if (updates.length > 0) return add(recorded, { ...origin, source: 'raised', own: true }, { ...change, set });
  recorded.said.delete(key);
  recorded.lessons.delete(lessonKey(origin.run, first?.set.title ?? ''));
  if (title === '' || owner === '') return;
  const words: ItemHistory['words'] = [{ ...change, set: { ...set, status: 'open' } }];
  recorded.said.set(key, { ...origin, source: 'raised', own: true, words });
  recorded.lessons.set(lessonKey(origin.run, title), key);
}

/** A note can be multi-line and longer than an action item title allows. */
export function toItemLine(text: string): string {
  const line = toNoteLine(text);
  return line.length <= MAX_LINE_LENGTH ? line : `${toNoteLine(line.slice(0, MAX_LINE_LENGTH - 1))}…`;
}

function fromReport(recorded: ActionItemHistory, { data, run, wall }: JournalEvent, readText: ReadText): void {
  const { by, facts, reason } = Completed.parse(data);
  const runbook = run === null ? undefined : recorded.runbooks.get(run);
  if (runbook === undefined) return;
  const { findings = [] } = ReportFacts.parse(JSON.parse(readText(facts.sha256) ?? '{}'));
  for (const { id, retest, status, ...said } of findings) {
    // In reports, the retest was free text, so it is kept verbatim.
    const set: ActionItemPatch = {
      ...said,
      ...(status === undefined ? {} : { status: parseActionItemStatus(status) }),
      ...(retest === undefined ? {} : { retest_drill: retest }),
    };
    add(
      recorded,
      { runbook, id, run, source: 'report', own: false },
      { at: wall, by, reason, without_retest: null, set },
    );
  }
}

/** An action item is overdue from the day after its due date, in UTC. */
function overdueDays(due: string | null, now: number): number {
  return due === null ? 0 : Math.max(0, Math.floor((now - Date.parse(`${due}T00:00:00Z`)) / DAY_MS));
}

/**
 * Returns the current action items of these runbooks, and of runs whose runbook is no longer available.
 * @param now Unix time in milliseconds
 */
export function listActionItems(recorded: ActionItemHistory, runbooks: readonly Runbook[], now: number): ActionItem[] {
  const all = withParts(runbooks);
  const known = new Map(
    all.flatMap(({ front, findings }) =>
      findings.map((gap) => [actionItemKey(front.id, gap.id), { runbook: front.id, gap }] as const),
    ),
  );
  // A known issue inherited by a partial runbook is listed once, unless it was updated under that runbook's ID.
  const ofFiles = runbooks
    .flatMap(({ front, findings, parts = [] }) => [{ id: front.id, findings }, ...parts])
    .flatMap((owner) => (owner.findings ?? []).map(({ id }) => actionItemKey(owner.id, id)));
  const keys = [...new Set([...ofFiles, ...recorded.said.keys()])];
  return keys.flatMap((key) => {
    const said = recorded.said.get(key);
    const gap = known.get(key);
    const isRemovedGap =
      said?.own === true &&
      said.words.every(({ set }) => set.title === undefined) &&
      all.some(({ front }) => front.id === said.runbook);
    const finding =
      gap === undefined
        ? currentItem(said, isRemovedGap ? { title: `${said.id} (no longer in the runbook)` } : {}, now)
        : currentItem(knownIssueHistory(gap.runbook, gap.gap.id, said), fromRunbook(gap.gap), now);
    return finding === null ? [] : [finding];
  });
}

/**
 * Returns the history of a known issue from the runbook. Its source remains the runbook, unless an item with that ID
 * was raised earlier.
 */
function knownIssueHistory(runbook: string, id: string, said: ItemHistory | undefined): ItemHistory {
  if (said === undefined) return { runbook, id, run: null, source: 'runbook', own: false, words: [] };
  return said.source === 'raised' ? said : { ...said, source: 'runbook' };
}

/**
 * Returns the items that a report adds to the runbook and the facts: the run's action items, and any known issues that
 * have updates.
 */
export function listRunActionItems(
  recorded: ActionItemHistory,
  runbook: Runbook,
  run: string,
  now: number,
): ActionItem[] {
  return listActionItems(recorded, [runbook], now).filter((finding) => {
    const said = recorded.said.get(actionItemKey(finding.runbook, finding.id));
    return (
      finding.runbook === runbook.front.id &&
      said?.own === true &&
      (finding.run === run || finding.source === 'runbook')
    );
  });
}

function fromRunbook({ title, text, severity, owner, due, status }: Runbook['findings'][number]): ActionItemPatch {
  return {
    title,
    status: parseActionItemStatus(status),
    ...(text === undefined ? {} : { description: text }),
    ...(severity === undefined ? {} : { severity }),
    ...(owner === undefined ? {} : { owner }),
    ...(due === undefined ? {} : { due }),
  };
}

/** Returns null if the item has no title left, which happens for a known issue of a removed runbook. */
function currentItem(said: ItemHistory | undefined, base: ActionItemPatch, now: number): ActionItem | null {
  if (said === undefined) return null;
  const { words, own: _own, ...whose } = said;
  let state: ActionItemPatch = base;
  const history: ActionItemChange[] = [];
  for (const { set, ...word } of words) {
    history.push({ ...word, fields: changedFields(state, set) });
    state = { ...state, ...set };
  }
  const { title, status = 'open', due = null } = state;
  if (title === undefined) return null;
  const closed = status === 'done' || status === 'accepted';
  const first = whose.source === 'runbook' ? undefined : words[0];
  return {
    ...whose,
    title,
    status,
    severity: state.severity ?? null,
    description: state.description ?? null,
    root_cause: state.root_cause ?? null,
    action: state.action ?? null,
    owner: state.owner ?? null,
    due,
    retest_drill: state.retest_drill ?? null,
    retest_run: state.retest_run ?? null,
    closed,
    overdue_days: closed ? 0 : overdueDays(due, now),
    raised_by: first?.by ?? null,
    raised_at: first?.at ?? null,
    history,
  };
}

function changedFields(before: ActionItemPatch, set: ActionItemPatch): ActionItemChange['fields'] {
  const names = Object.keys(set).filter((name): name is ActionItemField => name in ActionItemPatch.shape);
  return names
    .filter((name) => (set[name] ?? null) !== (before[name] ?? null))
    .map((field) => ({ field, was: before[field] ?? null, now: set[field] ?? null }));
}

/** Parses a free-text status from a runbook or report. Unrecognised text counts as `open`. */
function parseActionItemStatus(text: string | undefined): ActionItemStatus {
  const words = (text ?? '').trim().toLowerCase();
  if (/^(?:closed|done|fixed|resolved|verified)$/u.test(words)) return 'done';
  if (/^(?:risk )?accepted$/u.test(words)) return 'accepted';
  return /^(?:in[ -]?work|in[ -]?progress|started|doing)$/u.test(words) ? 'in-work' : 'open';
}
