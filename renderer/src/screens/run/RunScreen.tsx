/** The run screen: the current step, the RTO and RPO clocks, and the operator's next action. */
import { useState } from 'react';
import { CircleDashed, House, Layers, Unplug, Users, Zap } from 'lucide-react';
import type { ScreenProps } from '../../app/route.ts';
import { listShortcuts, neighbour, useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { useNavigation } from '../../app/navigation.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import { useWindowLayout } from '../../app/use-window-layout.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { lastingChanges } from '../../../../electron/contract/keep-offers.ts';
import type { RunView, StepView } from '../../../../electron/contract/run.ts';
import { judgeRun, servicesStillDown } from '../../../../electron/contract/run/outcome.ts';
import { ActionBar, PrimaryAction } from './ActionBar.tsx';
import { takesNoCommands } from './allowed-actions.ts';
import { Reminder } from './comms/Reminder.tsx';
import { RunResult } from './end/RunResult.tsx';
import { RunClocksPanel } from './RunClocksPanel.tsx';
import { CurrentStep } from './CurrentStep.tsx';
import { ResumeDialog } from './dialogs/ResumeDialog.tsx';
import { useRunDialog } from './dialogs/RunDialogs.tsx';
import { nextAction } from './next-action.ts';
import { SidePanel } from './SidePanel.tsx';
import { StepList } from './StepList.tsx';
import { TabletopScreen } from '../tabletop/TabletopScreen.tsx';
import { useRunTools } from './unplanned/use-run-tools.ts';
import { StepFormContext, useStepFormSlot } from './step-form.ts';
import { DETAILS, RUN } from './texts.ts';
import { type RunSession, useRun } from './use-run.ts';
import { LineList } from './lines/LineList.tsx';
import { recallValues } from '../start/param-values.ts';
import './run.css';
import { BarLink, TopBar } from '../../app/TopBar.tsx';
import { MODE_LABELS } from '../../wording.ts';

const ICON = { size: 14, strokeWidth: 2, 'aria-hidden': true } as const;

function RunBar({ view }: { view: RunView }) {
  const { incident } = view;
  const down = servicesStillDown(view);
  const ModeIcon = { live: Zap, rehearsal: CircleDashed, tabletop: Users }[view.mode];
  return (
    <TopBar>
      <span className="mode">
        <ModeIcon {...ICON} />
        {MODE_LABELS[view.mode]}
      </span>
      <b className="semi cut title">{view.title}</b>
      <span className="run-record cut s12 t3">{RUN.id(<span className="mono s12">{view.id}</span>)}</span>
      {down.length > 0 && (
        <span className="offline">
          <Unplug {...ICON} />
          {RUN.down(down.join(', '))}
        </span>
      )}
      {incident !== undefined && (
        <BarLink to={{ screen: 'incident', id: incident.id }} icon={Layers}>
          {RUN.incident}
        </BarLink>
      )}
      <BarLink to={{ screen: 'home' }} icon={House}>
        {RUN.home}
      </BarLink>
    </TopBar>
  );
}

export function RunScreen({ route: { run: id } }: ScreenProps<'run'>) {
  const run = useRun(id);
  const { view, onResumed } = run;
  if (view !== null) {
    return (
      <>
        {view.exercise !== undefined && view.state !== 'interrupted' ? (
          <TabletopScreen run={run} view={view} exercise={view.exercise} />
        ) : (
          <OpenRun run={run} view={view} />
        )}
        {onResumed !== null && <ResumeDialog run={run} view={view} onClose={onResumed} />}
      </>
    );
  }
  return (
    <Page>
      <PageHead title={RUN.title} detail={run.error === null ? RUN.loading : undefined}>
        <PrimaryButton id="home" label={RUN.home} to={{ screen: 'home' }} />
      </PageHead>
      <ErrorMessage error={run.error} />
    </Page>
  );
}

function OpenRun({ run, view }: { run: RunSession; view: RunView }) {
  useWindowLayout('run', view.mode);
  const { go, start } = useNavigation();
  const [step, look] = useSelectedStep(view);
  const selected = step?.id ?? null;
  const hasLines = view.pace !== undefined;
  const dialog = useRunDialog(run, view, selected, look);
  const tools = useRunTools(view, dialog.show);
  const outcome = judgeRun(view);
  const showDetails = (): void => dialog.show({ kind: 'details' });
  const answers = useStepFormSlot();
  const action = nextAction(view, step);
  const { incident } = view;
  useShortcuts([
    ...(hasLines
      ? []
      : listShortcuts('step', (by) => look(neighbour(view.steps, ({ id }) => id === selected, by)?.id ?? null))),
    { key: 'v', label: DETAILS.shortcut, run: showDetails },
    incident !== undefined && {
      key: 'i',
      ctrl: true,
      label: RUN.goToIncident,
      run: () => go({ screen: 'incident', id: incident.id }),
    },
  ]);
  const startAgain = (): void => {
    const changed = lastingChanges(view).map(({ name, now }) => [name, now] as const);
    recallValues(view.runbook.id, view.mode, Object.fromEntries(changed));
    start({ runbook: view.runbook.id, mode: view.mode });
  };
  const press = (): unknown => {
    switch (action.kind) {
      case 'command':
        return run.send(action.command);
      case 'dialog':
        return dialog.show({ kind: action.dialog });
      case 'change':
        return dialog.show({ kind: 'change', name: action.name });
      case 'resume':
        return run.resume();
      case 'answer':
        return answers.submit();
      case 'look':
        return look(action.step);
      case 'report':
        return go({ screen: 'report', run: view.id });
      case 'close':
        return go({ screen: 'closing', id: action.outage });
      case 'again':
        return startAgain();
      case 'none':
        return undefined;
    }
  };
  const current = { run, view, step, onDialog: dialog.show };
  return (
    <StepFormContext value={answers}>
      <RunBar view={view} />
      {outcome === null ? (
        <RunClocksPanel view={view} received={run.received}>
          <div className="clocks-end">
            <Reminder view={view} received={run.received} onDialog={takesNoCommands(view) ? null : dialog.show} />
            <Button look="quiet" letter="V" onPress={showDetails}>
              {DETAILS.open}
            </Button>
          </div>
        </RunClocksPanel>
      ) : (
        <RunResult
          view={view}
          received={run.received}
          outcome={outcome}
          offersReport={action.kind !== 'report'}
          onDetails={showDetails}
        >
          <PrimaryAction run={run} action={action} answer={null} onPress={press} />
        </RunResult>
      )}
      {hasLines ? (
        <LineList {...current} onSelect={look} />
      ) : (
        <StepList view={view} selected={selected} onSelect={look} />
      )}
      <CurrentStep {...current} outcome={outcome} onSelect={look} covered={dialog.isOpen || run.onResumed !== null}>
        {outcome === null && (
          <ActionBar {...current} action={action} answer={answers.current} tools={tools} onPress={press} />
        )}
      </CurrentStep>
      {!hasLines && (
        <SidePanel
          view={view}
          received={run.received}
          step={step}
          onSelect={look}
          onTell={(audience) => dialog.show({ kind: 'tell', audience })}
        />
      )}
      {dialog.drawn}
    </StepFormContext>
  );
}

function isQuestion(step: StepView | undefined): boolean {
  return step?.state === 'waiting' && step.waiting_for !== 'start' && step.waiting_for !== 'third-party';
}

/**
 * Returns the displayed step: the current one, or one that the user selected, until the run advances. Stages advance
 * automatically, so a prompt stays selected until it is answered or left. Otherwise, typed input and Enter could go to
 * a different step.
 */
function useSelectedStep(view: RunView): [StepView | null, (id: string | null) => void] {
  const [looked, setLooked] = useState<{ step: string; from: string | null; isHeld: boolean } | null>(null);
  const find = (id: string | null | undefined): StepView | undefined => view.steps.find((step) => step.id === id);
  const before = find(looked?.step);
  const stays = looked !== null && (looked.isHeld ? isQuestion(before) : looked.from === view.current);
  const last = view.pace === undefined && view.finished_at === null ? view.steps.at(-1) : undefined;
  const step = (stays ? before : undefined) ?? (view.finished_at === null ? find(view.current) : undefined) ?? last;
  if (step !== undefined && view.pace !== undefined && isQuestion(step)) {
    if (looked?.step !== step.id || !looked.isHeld) setLooked({ step: step.id, from: view.current, isHeld: true });
  } else if (looked !== null && !stays) setLooked(null);
  const select = (id: string | null): void => {
    setLooked(id === null ? null : { step: id, from: view.current, isHeld: false });
  };
  return [step ?? null, select];
}
