/** The facilitator's screen: the inject or the step that the table is at, what comes next, what it was worth. */
import { House, Monitor, Presentation } from 'lucide-react';
import { useState } from 'react';
import type { RunView } from '../../../../electron/contract/run.ts';
import type { ExerciseView } from '../../../../electron/contract/tabletop/view.ts';
import { useNavigation } from '../../app/navigation.ts';
import { useWindowLayout } from '../../app/use-window-layout.ts';
import { useEngine } from '../../engine-context.ts';
import type { RunSession } from '../run/use-run.ts';
import { ExerciseClocks } from './ExerciseClocks.tsx';
import { ExerciseTimeline } from './ExerciseTimeline.tsx';
import { FacilitatorBar } from './FacilitatorBar.tsx';
import { InjectList, selectableRows, type ListSelection } from './InjectList.tsx';
import { InjectPanel } from './InjectPanel.tsx';
import { StepPanel } from './StepPanel.tsx';
import { TabletopSidePanel } from './TabletopSidePanel.tsx';
import { TabletopDialogs, type TabletopDialog } from './dialogs/TabletopDialogs.tsx';
import { useTabletopShortcuts } from './use-tabletop-shortcuts.ts';
import { createTabletopSession, newestInject, useParticipantsRun, type TabletopSession } from './use-exercise.ts';
import './tabletop.css';
import '../start/start.css';
import { BarLink, TopBar } from '../../app/TopBar.tsx';
import { escapeInvisible } from '../../escape-invisible.ts';
import { EXERCISE_BAR, EMERGENCY } from './texts.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { Glyph } from '../../components/Glyph.tsx';

const ICON = { size: 14, strokeWidth: 2, 'aria-hidden': true } as const;

function ExerciseBar({ table, wall }: { table: TabletopSession; wall: string | null }) {
  const { view, exercise } = table;
  const newest = newestInject(exercise);
  const shown = exercise.ended === null ? EXERCISE_BAR.shown(newest?.fired?.order) : EXERCISE_BAR.theEnd;
  return (
    <TopBar>
      <span className="mode">
        <Presentation {...ICON} />
        {EXERCISE_BAR.mode(exercise.ended)}
      </span>
      <b className="semi cut title">{escapeInvisible(view.title)}</b>
      <span className="t3 cut">{escapeInvisible(exercise.plan.title)}</span>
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

/** What the table is at: the newest inject until it is judged, else the step. */
function currentSelection(view: RunView, exercise: ExerciseView): ListSelection | null {
  const newest = newestInject(exercise);
  if (newest !== undefined && (view.current === null || newest.expectations.some(({ verdict }) => verdict === null)))
    return { kind: 'inject', id: newest.id };
  const step = view.current ?? view.steps.at(-1)?.id;
  return step === undefined ? null : { kind: 'step', id: step };
}

export function TabletopScreen({ run, view, exercise }: { run: RunSession; view: RunView; exercise: ExerciseView }) {
  useWindowLayout('tt', exercise.ended === null ? 'tabletop' : null);
  const { go } = useNavigation();
  const { dialogs } = useEngine();
  const wall = useParticipantsRun();
  const table = createTabletopSession(run, view, exercise);
  const [looked, setLooked] = useState<{ at: ListSelection | null; from: string } | null>(null);
  const [dialog, setDialog] = useState<TabletopDialog | null>(null);
  const newest = newestInject(exercise);
  // What is shown stays until something new has come or the table has moved on; judging the last answer is neither.
  const from = `${newest?.id ?? ''} ${view.current ?? ''}`;
  const selected = looked?.from === from ? looked.at : currentSelection(view, exercise);
  if (looked?.from !== from) setLooked({ at: selected, from });
  const look = (at: ListSelection): void => setLooked({ at, from });
  const open = (next: TabletopDialog | null): void => {
    run.clear();
    setDialog(next);
  };
  const showReport = (): void => go({ screen: 'report', run: view.id });
  const showWall = (): void => {
    void dialogs.openParticipants({ run: view.id });
  };
  useTabletopShortcuts({
    table,
    selected,
    rows: selectableRows(view, exercise),
    look,
    open,
    showWall,
  });
  const inject = selected?.kind === 'inject' ? exercise.injects.find(({ id }) => id === selected.id) : undefined;
  const step = selected?.kind === 'step' ? (view.steps.find(({ id }) => id === selected.id) ?? null) : null;
  const bar = { table, inject: inject ?? null, onDialog: open, onWall: showWall, onReport: showReport };
  return (
    <>
      <ExerciseBar table={table} wall={wall} />
      <ExerciseClocks table={table} />
      <InjectList view={view} exercise={exercise} selected={selected} onSelect={look} />
      {exercise.ended?.why === 'real-emergency' ? (
        <RealEmergencyNotice table={table} ended={exercise.ended} onReport={showReport} />
      ) : inject !== undefined ? (
        <InjectPanel table={table} inject={inject} covered={dialog !== null}>
          <FacilitatorBar {...bar} />
        </InjectPanel>
      ) : (
        <StepPanel bar={bar} step={step} covered={dialog !== null} />
      )}
      <TabletopSidePanel table={table} onTell={(audience) => open({ kind: 'tell', audience })} />
      <ExerciseTimeline table={table} />
      {dialog !== null && <TabletopDialogs table={table} dialog={dialog} onClose={() => open(null)} />}
    </>
  );
}

/** The exercise was stopped by something real: the screen says so, and the real recovery is one press away. */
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
          onPress={() => start({ runbook: table.view.runbook.id, mode: 'live' })}
        />
        <Button onPress={onReport}>{EMERGENCY.openReport}</Button>
      </div>
    </main>
  );
}
