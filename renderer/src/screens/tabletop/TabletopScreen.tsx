/** The facilitator's screen. It shows the current story, inject, step or debrief, what comes next, and the score. */
import { House, Monitor, Presentation } from 'lucide-react';
import { useState, useEffect } from 'react';
import type { RunView } from '../../../../electron/contract/run.ts';
import type { ExerciseView } from '../../../../electron/contract/tabletop/view.ts';
import { useNavigation } from '../../app/navigation.ts';
import { useWindowLayout } from '../../app/use-window-layout.ts';
import { useEngine } from '../../engine-context.ts';
import type { RunSession } from '../run/use-run.ts';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { BarLink, TopBar } from '../../app/TopBar.tsx';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { maskContacts } from '../../../../electron/contract/tabletop/mask-contacts.ts';
import { ExerciseClocks } from './ExerciseClocks.tsx';
import { FacilitatorBar } from './FacilitatorBar.tsx';
import { DebriefPanel } from './DebriefPanel.tsx';
import { InjectList } from './InjectList.tsx';
import { type ListSelection, selectionAt, tablePosition, selectableRows } from './selection.ts';
import { InjectPanel, FacilitatorNote, Sentences } from './InjectPanel.tsx';
import { NoteField } from './NoteField.tsx';
import { useNoteEditor } from './use-note-editor.ts';
import { StepPanel } from './StepPanel.tsx';
import { TabletopSidePanel } from './TabletopSidePanel.tsx';
import { TabletopDialogs, type TabletopDialog } from './dialogs/TabletopDialogs.tsx';
import {
  createTabletopSession,
  latestInject,
  useParticipantsRun,
  type TabletopSession,
  injectsByNumberKey,
} from './use-exercise.ts';
import { EXERCISE_BAR, EMERGENCY, PANEL, ACTIONS, SHORTCUTS } from './texts.ts';
import './tabletop.css';
import '../start/start.css';
import type { ExpectationVerdict } from '../../../../electron/contract/tabletop/plan.ts';
import type { Shortcut } from '../../shortcuts/shortcut-manager.ts';
import { listShortcuts, neighbour, useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { type FacilitatorContext, facilitatorActions, selectedInject } from './facilitator-actions.ts';

const ICON = { size: 14, strokeWidth: 2, 'aria-hidden': true } as const;

function ExerciseBar({ table, wall }: { table: TabletopSession; wall: string | null }) {
  const { view, exercise } = table;
  const newest = latestInject(exercise);
  const shown =
    exercise.ended === null ? EXERCISE_BAR.shown(exercise.in_debrief, newest?.fired?.order) : EXERCISE_BAR.theEnd;
  return (
    <TopBar>
      <span className="mode">
        <Presentation {...ICON} />
        {EXERCISE_BAR.mode(exercise.ended)}
      </span>
      <b className="semi cut title">{exercise.plan.title}</b>
      {view.steps.length > 0 && !exercise.plan.title.includes(view.title) && (
        <span className="t3 cut">{view.title}</span>
      )}
      <span className="grow" />
      <span className="t2 row nw">
        <Monitor {...ICON} />
        {EXERCISE_BAR.participantsSee(wall === view.id, shown)}
      </span>
      <BarLink to={{ screen: 'home' }} icon={House}>
        {EXERCISE_BAR.home}
      </BarLink>
    </TopBar>
  );
}

/** Keeps the selection until a new inject fires or the exercise advances. */
function useSelection(view: RunView, exercise: ExerciseView): [ListSelection, (at: ListSelection) => void] {
  const position = tablePosition(view, exercise);
  const [looked, setLooked] = useState({ at: selectionAt(position, null), position });
  const hasMoved = JSON.stringify(looked.position) !== JSON.stringify(position);
  const selected = hasMoved ? selectionAt(position, looked.position) : looked.at;
  if (hasMoved) setLooked({ at: selected, position });
  return [selected, (at) => setLooked({ at, position })];
}

export function TabletopScreen({ run, view, exercise }: { run: RunSession; view: RunView; exercise: ExerciseView }) {
  useWindowLayout('tt', exercise.ended === null ? 'tabletop' : null);
  const { go } = useNavigation();
  const { dialogs } = useEngine();
  const wall = useParticipantsRun();
  const table = createTabletopSession(run, view, exercise);
  const [selected, look] = useSelection(view, exercise);
  const editor = useNoteEditor(table, selected);
  const [dialog, setDialog] = useState<TabletopDialog | null>(null);
  const open = (next: TabletopDialog | null): void => {
    run.clear();
    setDialog(next);
  };
  const showReport = (): void => go({ screen: 'report', run: view.id });
  const showWall = (): void => {
    void dialogs.openParticipants({ run: view.id });
  };
  const inject = selected.kind === 'inject' ? exercise.injects.find(({ id }) => id === selected.id) : undefined;
  const step = selected.kind === 'step' ? view.steps.find(({ id }) => id === selected.id) : undefined;
  const bar = {
    table,
    selected,
    onSelect: look,
    onDialog: open,
    editor,
    onWall: showWall,
    onReport: showReport,
  };
  useTabletopShortcuts(bar);
  return (
    <>
      <ExerciseBar table={table} wall={wall} />
      <ExerciseClocks table={table} />
      <InjectList view={view} exercise={exercise} selected={selected} onSelect={look} />
      {exercise.ended?.why === 'real-emergency' ? (
        <RealEmergencyNotice table={table} ended={exercise.ended} onReport={showReport} />
      ) : (
        <main className="now-step" tabIndex={-1}>
          {step !== undefined ? (
            <StepPanel bar={bar} step={step} covered={dialog !== null} />
          ) : (
            <>
              <div
                key={`${selected.kind} ${selected.id}`}
                className="scroll"
                tabIndex={0}
                role="region"
                aria-label={PANEL.region(selected.kind)}
              >
                {run.error !== null && dialog === null && <ErrorMessage error={run.error} />}
                {inject !== undefined ? (
                  <InjectPanel table={table} editor={editor} inject={inject} />
                ) : selected.kind === 'debrief' ? (
                  <DebriefPanel table={table} editor={editor} />
                ) : (
                  <StoryPanel exercise={exercise} />
                )}
              </div>
              <FacilitatorBar {...bar} />
            </>
          )}
          {/* The field is outside the panels, so that it keeps the focus when the clock announces an inject. */}
          {exercise.ended === null && view.finished_at === null && <NoteField table={table} editor={editor} />}
        </main>
      )}
      <TabletopSidePanel table={table} editor={editor} onTell={(audience) => open({ kind: 'tell', audience })} />
      {dialog !== null && <TabletopDialogs table={table} dialog={dialog} onClose={() => open(null)} />}
    </>
  );
}

/** Shown when a real emergency stopped the exercise. It offers to start a live recovery. */
function RealEmergencyNotice({
  table,
  ended,
  onReport,
}: {
  table: TabletopSession;
  ended: NonNullable<TabletopSession['exercise']['ended']>;
  onReport(): void;
}) {
  const { start } = useNavigation();
  return (
    <main className="now-step" tabIndex={-1}>
      <div className="scroll" tabIndex={0} role="alert">
        <div className="stopped c-red">
          <Glyph tone="red" size={24} />
          <div>
            <h1>{EMERGENCY.title}</h1>
            <p>{EMERGENCY.stopped(ended)}</p>
          </div>
        </div>
      </div>
      <div className="actions">
        <PrimaryButton
          id={`live ${table.view.id}`}
          label={EMERGENCY.startRecovery}
          onPress={() => start({ runbook: table.view.steps.length > 0 ? table.view.runbook.id : null, mode: 'live' })}
        />
        <Button onPress={onReport}>{EMERGENCY.openReport}</Button>
      </div>
    </main>
  );
}

/** Shows the opening story to read aloud, and the facilitator's notes. */
function StoryPanel({ exercise: { plan, scenario, injects } }: { exercise: ExerciseView }) {
  return (
    <>
      <h1>{PANEL.story}</h1>
      <div className="say">
        <span className="label">{PANEL.readAloud}</span>
        {scenario}
      </div>
      {injects.some(({ state, due_ms }) => state === 'to-come' && due_ms !== null) && (
        <p className="s13 t2">{PANEL.timedInjects}</p>
      )}
      <Sentences title={PANEL.objectives} items={plan.objectives.map(({ text }) => maskContacts(text))} />
      <Sentences title={PANEL.rules} items={plan.rules.map(maskContacts)} />
      {plan.end.when !== '' && <p className="s13 t2">{PANEL.endsWhen(plan.end.when)}</p>}
      <FacilitatorNote note={plan.note === undefined ? null : maskContacts(plan.note)} />
    </>
  );
}

function move({ table, selected, onSelect }: FacilitatorContext, by: 1 | -1): void {
  const rows = selectableRows(table.view, table.exercise);
  const next = neighbour(rows, ({ kind, id }) => kind === selected.kind && id === selected.id, by);
  if (next !== undefined) onSelect(next);
}

/** Scores the first unscored expected action of the selected inject. */
function judge(context: FacilitatorContext, verdict: ExpectationVerdict): void {
  const inject = selectedInject(context);
  const expectation = inject?.expectations.findIndex((row) => row.verdict === null) ?? -1;
  if (inject !== undefined && expectation >= 0)
    void context.table.act({ act: 'score', inject: inject.id, expectation, verdict });
}

function injectShortcuts(context: FacilitatorContext): Shortcut[] {
  const { table } = context;
  return [
    ...injectsByNumberKey(table.exercise).map(({ key, inject }): Shortcut => ({
      key,
      label: SHORTCUTS.fire(inject.title),
      run: () => table.act({ act: 'fire', inject: inject.id }),
    })),
    { key: 'm', label: SHORTCUTS.markMet, run: () => judge(context, 'met') },
    { key: 'y', label: SHORTCUTS.markPartly, run: () => judge(context, 'partly') },
    { key: 'x', label: SHORTCUTS.markMissed, run: () => judge(context, 'missed') },
  ];
}

function actionShortcuts(context: FacilitatorContext): Shortcut[] {
  return facilitatorActions(context).flatMap(({ letter, label, run }) =>
    letter === undefined ? [] : [{ key: letter.slice(-1).toLowerCase(), ctrl: letter.startsWith('Ctrl'), label, run }],
  );
}

/**
 * Blurs a clicked button. Otherwise it would keep the focus, and the next Enter would undo a score or fire another
 * inject.
 */
function releaseClickedButton({ detail }: MouseEvent): void {
  const focused = document.activeElement;
  if (detail > 0 && focused instanceof HTMLButtonElement && focused.matches('.inj *, .now-step *')) focused.blur();
}

/** Keyboard shortcuts for the facilitator's screen. */
function useTabletopShortcuts(context: FacilitatorContext): void {
  useEffect(() => {
    document.addEventListener('click', releaseClickedButton, true);
    return () => document.removeEventListener('click', releaseClickedButton, true);
  }, []);
  const { exercise, view } = context.table;
  const isOver = exercise.ended !== null || view.finished_at !== null;
  useShortcuts([
    ...listShortcuts('row', (by) => move(context, by)),
    ...(isOver ? [{ key: 'w', label: ACTIONS.participantsWindow, run: context.onWall }] : actionShortcuts(context)),
    ...(isOver || exercise.clock.state === 'planned' ? [] : injectShortcuts(context)),
  ]);
}
