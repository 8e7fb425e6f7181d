/**
 * Creates and updates action items and debriefs. Every change has an author and a reason, and is journaled before it
 * takes effect.
 */
import { EngineError } from '../../../contract/errors.ts';
import {
  ACTION_ITEM_FIELDS,
  ActionItemPatch,
  HotWash,
  type ActionItemCorrection,
  type ImprovementPlan,
  type ActionItem,
  type NewActionItem,
  type RecordedHotWash,
} from '../../../contract/after-action.ts';
import type { RunView } from '../../../contract/run.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { withParts } from './runbook-parts.ts';
import type { Clock } from '../../base/platform/clock.ts';
import type { Journal, JournalReader, NewEvent } from '../journal/journal.ts';
import { revokedRefusal, type People } from '../people/people.ts';
import { toCanonicalJson } from '../../base/files/canonical-json.ts';
import { toNoteLine } from '../../base/signed-note/note.ts';
import { closestWord } from '../../base/files/lint-finding.ts';
import {
  emptyHistory,
  ITEM_CHANGED,
  ACTION_ITEM_EVENT_TYPES,
  ITEM_RAISED,
  listActionItems,
  reduceActionItems,
  HOT_WASH_RECORDED,
  type ActionItemHistory,
} from './reduce-action-items.ts';
import { readBlobText } from '../journal/blob-text.ts';
import { compareByDueDate } from './compare-by-due-date.ts';
import { maskAllFields } from '../../base/secrets/typed-secrets.ts';

export interface ActionItemsDeps {
  journal: Journal;
  people: People;
  clock: Clock;
  runbooks(): readonly Runbook[];
  /** @throws EngineError `not-found` if the run does not exist */
  run(name: string): RunView;
}

/** Read-only access to the action item history. */
export function readActionItems(journal: Pick<JournalReader, 'events' | 'blobs'>): ActionItemHistory {
  return reduceActionItems(journal.events({ types: ACTION_ITEM_EVENT_TYPES }), (sha256) =>
    readBlobText(journal.blobs, sha256),
  );
}

export function createImprovementPlan(
  recorded: ActionItemHistory,
  runbooks: readonly Runbook[],
  now: number,
): ImprovementPlan {
  return toImprovementPlan(listActionItems(recorded, runbooks, now));
}

export function toImprovementPlan(items: readonly ActionItem[]): ImprovementPlan {
  const findings = [...items].sort(compareByDueDate);
  return {
    findings,
    open: findings.filter(({ closed }) => !closed).length,
    overdue: findings.filter(({ overdue_days }) => overdue_days > 0).length,
  };
}

export function listRunbookActionItems(recorded: ActionItemHistory, runbook: Runbook, now: number): ActionItem[] {
  return listActionItems(recorded, [runbook], now)
    .filter((finding) => finding.runbook === runbook.front.id)
    .sort(compareByDueDate);
}

/** @param wanted an ID or `RUNBOOK/ID` */
export function findActionItem(
  recorded: ActionItemHistory,
  runbooks: readonly Runbook[],
  wanted: string,
  now: number,
): ActionItem {
  const all = listActionItems(recorded, wanted.includes('/') ? withParts(runbooks) : runbooks, now);
  const found = all.filter(({ id, runbook }) => id === wanted || `${runbook}/${id}` === wanted);
  const [only] = found;
  if (only === undefined)
    throw new EngineError('not-found', `Action item ${wanted} was not found.`, {
      hint: suggestion(
        wanted,
        all.map(({ id }) => id),
      ),
    });
  if (found.length > 1)
    throw new EngineError(
      'usage',
      `Action item ${wanted} exists in more than one runbook: ${found.map(({ runbook }) => runbook).join(', ')}.`,
      { hint: `Include the runbook, for example ${only.runbook}/${only.id}.` },
    );
  return only;
}

interface PreparedItem {
  runbook: string;
  id: string;
  event: NewEvent;
}

export class ActionItems {
  readonly #host: ActionItemsDeps;
  #recorded: ActionItemHistory = emptyHistory();
  #readTo = 0;

  constructor(host: ActionItemsDeps) {
    this.#host = host;
  }

  /** @param runbooks runbooks that are already loaded; defaults to all available runbooks */
  plan(runbooks = this.#host.runbooks()): ImprovementPlan {
    return createImprovementPlan(this.#readNewEvents(), runbooks, this.#host.clock.now());
  }

  /** Returns a runbook's action items, including closed ones. */
  forRunbook(runbook: Runbook): ActionItem[] {
    return listRunbookActionItems(this.#readNewEvents(), runbook, this.#host.clock.now());
  }

  hotWash(run: string): RecordedHotWash | null {
    return this.#readNewEvents().washes.get(run) ?? null;
  }

  /**
   * Records a debrief. A later debrief corrects an earlier one.
   * @throws EngineError `refused` if the run is in progress or the debrief is empty
   */
  recordHotWash(run: string, by: string, said: HotWash): RecordedHotWash {
    const { journal } = this.#host;
    const view = this.#overRun(run, 'A debrief can only be recorded after the run has finished');
    const words = HotWash.parse(maskAllFields(said));
    if (Object.values(words).every((part) => part === undefined))
      throw new EngineError('refused', 'The debrief is empty.', { hint: 'Answer at least one question.' });
    const who = this.#who(by);
    const { sha256, size } = journal.blobs.put(Buffer.from(toCanonicalJson(words)));
    journal.append({
      type: HOT_WASH_RECORDED,
      run: view.id,
      actor: who.actor,
      data: { by: who.name, said: { sha256, size } },
    });
    return this.hotWash(view.id) ?? { said: words, by: who.name, at: '', earlier: 0 };
  }

  /**
   * @throws EngineError `usage` if neither a runbook nor a run is given, `not-found` if it does not exist, or `refused`
   * if the ID is already in use
   */
  raise(item: NewActionItem): ActionItem {
    const { runbook, id, event } = this.#prepare(item, []);
    this.#host.journal.append(event);
    return this.#find(`${runbook}/${id}`);
  }

  /**
   * Returns the events without appending them, so the caller can commit them together with its own. Throws like
   * `raise`.
   */
  toRaisingEvents(items: readonly NewActionItem[]): NewEvent[] {
    const prepared: PreparedItem[] = [];
    for (const item of items) prepared.push(this.#prepare(item, prepared));
    return prepared.map(({ event }) => event);
  }

  #prepare({ by, runbook: named, run, id, ...said }: NewActionItem, unrecorded: readonly PreparedItem[]): PreparedItem {
    const view = run === undefined ? null : this.#host.run(run);
    const runbook = view?.runbook.id ?? this.#runbook(named).front.id;
    if (named !== undefined && view !== null && named !== view.runbook.id)
      throw new EngineError('refused', `Run ${view.id} belongs to the runbook ${view.runbook.id}, not ${named}.`, {
        hint: 'Specify that runbook, or omit the runbook.',
      });
    const taken = new Set(
      [...this.plan().findings, ...unrecorded].filter((one) => one.runbook === runbook).map((one) => one.id),
    );
    if (id !== undefined && taken.has(id))
      throw new EngineError('refused', `Action item ${id} already exists in ${runbook}.`, {
        hint: 'Edit the existing item, or choose another ID.',
      });
    this.#refuseExercise(runbook, said.retest_drill);
    const made = id ?? freeId(said.title, taken);
    const event = this.#toEvent(
      ITEM_RAISED,
      view?.id ?? null,
      { runbook, id: made },
      by,
      { status: 'open', ...ActionItemPatch.parse(said) },
      {},
    );
    return { runbook, id: made, event };
  }

  /**
   * @throws EngineError `usage` if the name or reason is missing, `not-found` if the item does not exist, or `refused`
   * if the change is empty or invalid
   */
  change({ id, by, reason, set, without_retest }: ActionItemCorrection): ActionItem {
    const finding = this.#find(id);
    if (reason.trim() === '')
      throw new EngineError('usage', 'A reason for the change is required.', {
        hint: 'Provide a reason. It is recorded in the audit log.',
      });
    const patch = ActionItemPatch.parse(set);
    const names = ACTION_ITEM_FIELDS.filter((name) => patch[name] !== undefined && patch[name] !== finding[name]);
    if (names.length === 0)
      throw new EngineError('refused', 'No changes were specified for the action item.', {
        hint: 'Provide at least one new value, such as the status, severity, owner or due date.',
      });
    this.#refuseExercise(finding.runbook, patch.retest_drill);
    const retest =
      patch.retest_run === undefined || patch.retest_run === null
        ? patch.retest_run
        : this.#retest(finding, patch.retest_run);
    const next = { ...patch, ...(retest === undefined ? {} : { retest_run: retest }) };
    refuseUntested(
      {
        status: next.status ?? finding.status,
        severity: next.severity ?? finding.severity,
        retest_run: next.retest_run === undefined ? finding.retest_run : next.retest_run,
      },
      finding,
      without_retest,
    );
    const event = this.#toEvent(ITEM_CHANGED, finding.run, finding, by, next, {
      reason: toNoteLine(reason),
      without_retest: without_retest === undefined || without_retest.trim() === '' ? null : toNoteLine(without_retest),
    });
    this.#host.journal.append(event);
    return this.#find(`${finding.runbook}/${finding.id}`);
  }

  #toEvent(
    type: NewEvent['type'],
    run: string | null,
    { runbook, id }: { runbook: string; id: string },
    by: string,
    set: ActionItemPatch,
    more: Record<string, string | null>,
  ): NewEvent {
    const { journal } = this.#host;
    const who = this.#who(by);
    const { sha256, size } = journal.blobs.put(Buffer.from(toCanonicalJson(maskAllFields(set))));
    return {
      type,
      run,
      actor: who.actor,
      data: { id, runbook, by: who.name, set: { sha256, size }, ...more },
    };
  }

  #readNewEvents(): ActionItemHistory {
    const { journal } = this.#host;
    const { size } = journal.head;
    if (size > this.#readTo)
      reduceActionItems(
        journal.events({ after: this.#readTo, types: ACTION_ITEM_EVENT_TYPES }),
        (sha256) => readBlobText(journal.blobs, sha256),
        this.#recorded,
      );
    this.#readTo = size;
    return this.#recorded;
  }

  #who(by: string): { name: string; actor: string } {
    if (by.trim() === '')
      throw new EngineError('usage', 'Your name is required.', {
        hint: 'Provide your name. It is recorded in the audit log.',
      });
    const id = this.#host.people.idOf(by);
    const person = this.#host.people.find(id);
    const refusal = revokedRefusal(person);
    if (refusal !== null) throw refusal;
    return { name: person?.name ?? toNoteLine(by), actor: `person/${id}` };
  }

  #find(wanted: string): ActionItem {
    return findActionItem(this.#readNewEvents(), this.#host.runbooks(), wanted, this.#host.clock.now());
  }

  #runbook(named: string | undefined): Runbook {
    if (named === undefined)
      throw new EngineError('usage', 'A run or runbook is required for the action item.', {
        hint: 'Add --run RUN or --runbook ID.',
      });
    const all = withParts(this.#host.runbooks());
    const found = all.find(({ front }) => front.id === named);
    if (found === undefined)
      throw new EngineError('not-found', `Runbook ${named} was not found.`, {
        hint: suggestion(
          named,
          all.map(({ front }) => front.id),
        ),
      });
    return found;
  }

  #overRun(name: string, what: string): RunView {
    const view = this.#host.run(name);
    if (view.finished_at === null)
      throw new EngineError('refused', `${what}. The status of ${view.id} is ${view.state}.`, {
        hint: 'Finish the run first. Until then, you can add notes to it.',
      });
    return view;
  }

  /** A planned retest must be an exercise that the runbook defines. */
  #refuseExercise(runbook: string, drill: string | null | undefined): void {
    if (drill === undefined || drill === null) return;
    const drills = (withParts(this.#host.runbooks()).find(({ front }) => front.id === runbook)?.front.drills ?? []).map(
      ({ title }) => title,
    );
    if (!drills.includes(drill))
      throw new EngineError('not-found', `Exercise “${drill}” was not found in ${runbook}.`, {
        hint:
          drills.length === 0
            ? 'This runbook defines no exercises. Omit the exercise.'
            : `Use one of these exercises: ${drills.join(', ')}.`,
      });
  }

  /** A retest must be a successful run other than the one that raised the item. */
  #retest({ run: origin }: ActionItem, name: string): string {
    const view = this.#overRun(name, 'Only a finished run can be used as a retest');
    if (view.id === origin)
      throw new EngineError(
        'refused',
        `The action item was raised in run ${view.id}. Specify a later run that retested it.`,
        { hint: 'To list all runs, run: blackstart runs' },
      );
    if (view.state !== 'succeeded')
      throw new EngineError(
        'refused',
        `Run ${view.id} cannot be used as a retest, because its status is ${view.state}.`,
        {
          hint: 'Specify a run that completed successfully.',
        },
      );
    return view.id;
  }
}

function suggestion(typed: string, known: readonly string[]): string {
  const meant = closestWord(typed, known);
  return meant === null
    ? 'To list all action items, run: blackstart action-items list --all'
    : `Did you mean ${meant}?`;
}

/** Closing a severe item without a retest requires a separate reason. */
function refuseUntested(
  next: Pick<ActionItem, 'status' | 'severity' | 'retest_run'>,
  before: ActionItem,
  without: string | undefined,
): void {
  const closes =
    (next.status === 'done' || next.status === 'accepted') && (!before.closed || next.status !== before.status);
  const isSevere =
    next.severity === 'high' ||
    next.severity === 'critical' ||
    before.severity === 'high' ||
    before.severity === 'critical';
  if (!closes || !isSevere || next.retest_run !== null || (without ?? '').trim() !== '') return;
  throw new EngineError(
    'refused',
    `An action item of severity ${next.severity ?? 'high'} requires a retest before it can be closed.`,
    {
      hint: 'Specify the run that retested it, or provide a reason for closing it without a retest. On the command line, use --retest or --without-retest.',
    },
  );
}

/** Derives an ID from the title, such as `the-key-came-late`, and appends a number if it is already in use. */
function freeId(title: string, taken: ReadonlySet<string>): string {
  const words = title
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .replace(/[^a-z0-9]+/gu, '-')
    .replace(/^[^a-z]+|-+$/gu, '')
    .slice(0, 40)
    .replace(/-+$/u, '');
  const base = words === '' || words === 'constructor' || words === 'prototype' ? 'finding' : words;
  for (let number = 1; ; number += 1) {
    const id = number === 1 ? base : `${base}-${number}`;
    if (!taken.has(id)) return id;
  }
}
