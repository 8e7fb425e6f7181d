/** Shows the current step: its description, exact command, output and assertions. */
import { stepStatusLabel } from '../../components/texts.ts';
import { PanelHead, StepHead } from './StepHead.tsx';
import { Pairs } from '../../components/SideSection.tsx';
import { type ReactNode, useEffect, useRef } from 'react';
import type { RunView, StepView } from '../../../../electron/contract/run.ts';
import { NOT_ISOLATED } from '../../../../electron/contract/isolation.ts';
import { formatDuration } from '../../../../electron/contract/wording.ts';
import { Button } from '../../components/Buttons.tsx';
import { StepCommands } from './StepCommands.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { Prose } from '../../components/Prose.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { focusRequiredField, useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { useNow } from '../../use-now.ts';
import { formatUntilDue } from '../../wording.ts';
import { StepQuestion } from './questions/StepQuestion.tsx';
import { Assertions } from './Assertions.tsx';
import type { RunDialog } from './dialogs/RunDialogs.tsx';
import { InterruptedStepNotice } from './InterruptedStepNotice.tsx';
import { StepFailure } from './StepFailure.tsx';
import { FailedChecks } from './rebuild/FailedChecks.tsx';
import { isAtClientResults } from '../../../../electron/contract/failed-checks.ts';
import { LiveOutput } from './LiveOutput.tsx';
import { NoReturnWarning } from './dialogs/NoReturnWarning.tsx';
import { isWorking, watchedStep } from './stages/stage-steps.ts';
import { StagePanel } from './stages/StagePanel.tsx';
import { WatchedStep } from './stages/WatchedStep.tsx';
import { inlineConfirmation } from './next-action.ts';
import { ApprovalQuestion } from './questions/ApprovalQuestion.tsx';
import { NoReturnQuestion } from './questions/NoReturnQuestion.tsx';
import { stepSeconds } from './step-time.ts';
import { STEP, describeStepResult, reasonLine, stateLine } from './texts.ts';
import { usePrintedProgress } from './stages/use-printed-progress.ts';
import type { Result } from '../completion/Completion.tsx';
import { resultOfRun, RunCompletion } from '../completion/RunCompletion.tsx';
import { END } from '../completion/texts.ts';
import type { Judgement } from '../../../../electron/contract/run/conclusion.ts';
import type { RunSession } from './use-run.ts';
import { actionsShown } from '../../../../electron/contract/run/step-commands.ts';
import { WalkQuestion } from './walk/WalkQuestion.tsx';

/**
 * An overdue step, or one without an estimate, is forecast to end now. This allows for the page's clock lagging behind.
 */
const CLOCK_LAG_MS = 2000;

function Time({ run, step }: { run: string; step: StepView }) {
  const [printed] = usePrintedProgress(run, step.state === 'running' && step.rows !== undefined ? [step] : []);
  const now = useNow();
  const spent = stepSeconds(step, now);
  if (spent === null)
    return step.budget_s === null ? null : <div className="end t2">{STEP.budget(formatDuration(step.budget_s))}</div>;
  const over = step.budget_s !== null && spent > step.budget_s;
  const isOnTime = step.forecast !== null && Date.parse(step.forecast.end) > now + CLOCK_LAG_MS;
  // A transfer prints its own estimate, which is measured. The forecast comes from the budget.
  const isTransfer = printed?.isTransfer === true;
  return (
    <div className="end">
      <span className={`semi tn${over ? ' tx c-amber' : ''}`}>{formatDuration(spent)}</span>
      {step.budget_s !== null && <span className="t3"> {STEP.ofBudget(formatDuration(step.budget_s))}</span>}
      {step.state === 'running' && step.forecast !== null && !isTransfer && (isOnTime || over) && (
        <div className="s12 t2">{STEP.forecast(isOnTime, formatUntilDue(step.forecast.end, now))}</div>
      )}
    </div>
  );
}

/** Returns false for a command that never started, so that no empty output pane is shown. */
function hasOutput({ state, missing, exit_codes, output, pid }: StepView): boolean {
  const neverRan = state === 'failed' && missing.length > 0 && exit_codes.length === 0 && (output?.size ?? 0) === 0;
  return !neverRan && (output !== null || pid !== null || state === 'running');
}

function Body({ run, view, step, onDialog }: Pick<CurrentStepProps, 'run' | 'view' | 'onDialog'> & { step: StepView }) {
  const failed = step.state === 'failed';
  const says = hasOutput(step);
  const head = (
    <StepHead step={step} detail={failed ? describeStepResult(step).how : stateLine(step)}>
      <Time run={view.id} step={step} />
    </StepHead>
  );
  if (step.waiting_for === 'walk')
    return (
      <>
        {head}
        <WalkQuestion key={step.id} run={run} view={view} step={step} />
      </>
    );
  const gate = inlineConfirmation(view, step);
  if (gate !== null)
    return (
      <>
        {head}
        {gate === 'approval' && <ApprovalQuestion key={step.id} run={run} view={view} step={step} />}
        {gate === 'no-return' && <NoReturnQuestion key={step.id} run={run} step={step} />}
        {gate === 'destructive' && (
          <>
            <NoReturnWarning step={step} />
            <StepCommands step={step} />
          </>
        )}
      </>
    );
  if (isAtClientResults(view, step) && view.abort_only !== true)
    return (
      <>
        {head}
        <FailedChecks run={run} view={view} />
      </>
    );
  // The generated actions of a rebuild capture dozens of values for each other.
  const showsCaptures = view.rebuild === undefined || (step.verb === undefined && step.rows === undefined);
  const areCommandsLast = failed || (says && actionsShown(step).length > 0);
  // While a step runs, show the command and its output above the description.
  const isProseLast = isWorking(step) && step.tty !== true;
  return (
    <>
      {head}
      {failed ? (
        <StepFailure run={run} view={view} step={step} onDialog={onDialog} />
      ) : (
        !isProseLast && <Prose text={step.prose} />
      )}
      {!failed && step.waiting_for !== 'host-key' && step.reason !== undefined && step.reason !== '' && (
        <Notice tone={step.state === 'unknown' ? 'amber' : 'grey'} shape={stepStatusLabel(step).shape}>
          {reasonLine(step, step.reason)}
        </Notice>
      )}
      <InterruptedStepNotice step={step} />
      {step.point_of_no_return && (step.state === 'pending' || step.state === 'waiting') && (
        <span className="ponr">
          <Glyph shape="ponr" tone="amber" />
          {step.simulated ? STEP.noUndoWhenLive : STEP.noUndo}
        </span>
      )}
      {view.abort_only !== true && (
        <StepQuestion key={`ask ${step.id} ${step.attempts}`} run={run} view={view} step={step} onDialog={onDialog} />
      )}
      {!areCommandsLast && <StepCommands step={step} />}
      {says && (step.kind !== 'check' || step.output !== null) && (
        <LiveOutput key={`output ${step.id} ${step.attempts}`} view={view} step={step} onDialog={onDialog} />
      )}
      {isProseLast && <Prose text={step.prose} />}
      {!failed && <Assertions step={step} />}
      {areCommandsLast && <StepCommands step={step} />}
      {showsCaptures && <Pairs mono className="captures" rows={Object.entries(step.captures)} />}
    </>
  );
}

/** Warns that the run still uses the previous runbook version, so the user knows why an edit has no effect. */
function Edited({ view: { edited }, onChoose }: { view: RunView; onChoose(): void }) {
  const steps = edited === undefined ? 0 : edited.changed.length + edited.added.length + edited.removed.length;
  if (steps === 0) return null;
  return (
    <Notice tone="grey" shape="needs">
      <div className="row">
        <span className="grow">{STEP.edited}</span>
        <Button onPress={onChoose}>{STEP.compareTexts}</Button>
      </div>
    </Notice>
  );
}

/** The notice stays until the operator runs another command, or the run leaves the step. */
function InterruptedCommand({ view: { commands, current, finished_at } }: { view: RunView }) {
  const last = commands.at(-1);
  if (last?.state !== 'unknown' || finished_at !== null || (last.step !== null && last.step !== current)) return null;
  return (
    <Notice tone="amber" shape="unknown">
      {STEP.interruptedCommand} <code className="anywhere">{last.terminal === true ? STEP.terminal : last.text}</code>
    </Notice>
  );
}

/**
 * Scrolls to the top of the step and focuses its first unchecked box, or the step itself so that Enter triggers the
 * primary action.
 */
function prepareForAnswer(place: HTMLElement): void {
  place.querySelector('.scroll')?.scrollTo({ top: 0 });
  if (document.activeElement?.closest('.ask, [role=menu], [role=dialog], [role=alertdialog]') != null) return;
  (place.querySelector<HTMLElement>('.ticks input:not(:checked)') ?? place).focus({ preventScroll: true });
}

interface CurrentStepProps {
  run: RunSession;
  view: RunView;
  step: StepView | null;
  /** Null while the run is unfinished. */
  outcome: Judgement | null;
  result: Result | undefined;
  /** True while a dialog is open. The dialog then displays any engine error itself. */
  covered: boolean;
  heading: ReactNode;
  /** The action bar under the step. */
  children: ReactNode;
  onDialog(dialog: RunDialog): void;
  onSelect(id: string | null): void;
}

export function CurrentStep(props: CurrentStepProps) {
  const { run, view, step, outcome, result, covered, heading, children, onDialog, onSelect } = props;
  const place = useRef<HTMLElement>(null);
  // When a dialog closes, focus the step rather than the button that opened it, so that Enter triggers the primary
  // action.
  useEffect(() => {
    if (!covered) place.current?.focus({ preventScroll: true });
  }, [covered]);
  const asked =
    step === null || step.waiting_for === null
      ? null
      : `${step.id} ${step.attempts} ${step.waiting_for} ${step.approvals.length} ${step.entered?.length ?? 0}`;
  const shown = step?.id;
  useEffect(() => {
    if (covered || place.current === null) return;
    prepareForAnswer(place.current);
    if (asked !== null) focusRequiredField(place.current);
  }, [covered, asked, shown]);
  const watched = watchedStep(view, step);
  const beside = watched !== null && <WatchedStep view={view} step={watched} onDialog={onDialog} />;
  const printing = watched !== null && step?.output === null ? watched : step;
  useShortcuts([
    outcome === null
      ? { key: 'Escape', label: STEP.leaveField, run: () => place.current?.focus({ preventScroll: true }) }
      : { key: 'Escape', label: END.backToSummary, run: () => onSelect(null) },
    printing !== null && { key: 'o', label: STEP.fullOutput, run: () => onDialog({ kind: 'output', of: printing.id }) },
  ]);
  return (
    <main className="now-step" ref={place} tabIndex={-1} data-asked={asked}>
      {heading}
      <div className="scroll" tabIndex={0} role="region" aria-label={STEP.currentStep}>
        {view.abort_only === true && (
          <Notice tone="amber">
            <b className="med">{STEP.abortOnly}</b> {STEP.whyAbortOnly}
          </Notice>
        )}
        {view.resumable === true && view.abort_only !== true && (
          <Notice tone="grey" shape="unknown">
            <b className="med">{STEP.unattended}</b> {STEP.howToContinue(view.state === 'interrupted')}
          </Notice>
        )}
        {view.disk_problem !== undefined && <Notice tone="red">{view.disk_problem}</Notice>}
        <InterruptedCommand view={view} />
        {view.server_isolated === false && view.finished_at !== null && (
          <Notice tone="amber">{NOT_ISOLATED.rehearsal}</Notice>
        )}
        {view.resumable !== true && view.edited !== undefined && (
          <Edited view={view} onChoose={() => run.chooseText()} />
        )}
        {outcome !== null && step === null && (
          <>
            {heading !== undefined && <PanelHead title={outcome.title} detail={outcome.summary} />}
            <RunCompletion view={view} result={result ?? resultOfRun(view, outcome)} onSelect={onSelect} />
          </>
        )}
        {step !== null && (
          <StagePanel view={view} step={step} onSelect={onSelect}>
            <Body run={run} view={view} step={step} onDialog={onDialog} />
          </StagePanel>
        )}
        {watched?.state !== 'running' && beside}
      </div>
      {watched?.state === 'running' && beside}
      {run.error !== null && !covered && (
        <div className="refused">
          <ErrorMessage error={run.error} />
        </div>
      )}
      {children}
    </main>
  );
}
