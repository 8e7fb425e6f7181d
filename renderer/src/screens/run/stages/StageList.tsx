/** Lists all stages with their status and time, and the steps of the expanded stage. */
import { useEffect, useRef, type ReactNode } from 'react';
import type { RunView, StepView } from '../../../../../electron/contract/run.ts';
import type { RunStage } from '../../../../../electron/contract/run/stages.ts';
import { formatDuration } from '../../../../../electron/contract/wording.ts';
import { Glyph } from '../../../components/Glyph.tsx';
import { StatusIcon } from '../../../components/StatusLabels.tsx';
import { stepStatusLabel } from '../../../components/texts.ts';
import { neighbour, useShortcuts } from '../../../shortcuts/use-shortcuts.tsx';
import { useNow } from '../../../use-now.ts';
import { formatHourMinute } from '../../../wording.ts';
import { formatStepTime, stepSeconds } from '../step-time.ts';
import { STEP } from '../texts.ts';
import { isWorking, leadingStep, stageOfStep, listedStages, summariseStep, visibleRange } from './stage-steps.ts';
import { LINES, lineStatusLabel } from './texts.ts';
import './stages.css';
import { Meter } from '../../../components/Measures.tsx';
import { countRows } from './progress.ts';
import { usePrintedProgress, useTransferForecast } from './use-printed-progress.ts';
import { Button } from '../../../components/Buttons.tsx';
import type { RunDialog } from '../dialogs/RunDialogs.tsx';
import type { RunSession } from '../use-run.ts';

/** Shows the progress of a running step's current attempt. No bar is shown if the progress is unknown. */
function StepProgress({ run, step }: { run: string; step: StepView }) {
  const [printed = null] = usePrintedProgress(run, [step]);
  // A transfer takes nearly all the time of its step, so it says more than the number of finished actions.
  // The actions of a rebuild step are only known as they run.
  const isPrinted = printed?.isTransfer === true || step.verb !== undefined;
  const progress = step.rows === undefined || isPrinted ? printed : countRows(step.rows);
  if (progress === null) return step.budget_s === null ? null : STEP.budget(formatDuration(step.budget_s));
  return (
    <span className={isPrinted ? 'step-progress is-transfer' : 'step-progress'}>
      {progress.words}
      <Meter value={progress.done} target={progress.total} tone="blue" />
    </span>
  );
}

/** Returns how many step rows fit in the smallest window alongside the stages and an incident's system row. */
function rowsBeside(lines: number, { incident }: RunView): number {
  return Math.max(5, Math.floor((incident === undefined ? 18 : 16) - lines * 1.5));
}

type StepsProps = Pick<LineListProps, 'view' | 'step' | 'onSelect'>;

function StepRow({ view, step, isShown, onSelect }: StepsProps & { step: StepView; isShown: boolean }) {
  const now = useNow();
  const spent = isWorking(step) ? stepSeconds(step, now) : null;
  const row = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    if (isShown) row.current?.scrollIntoView({ block: 'nearest' });
  }, [isShown]);
  return (
    <button
      ref={row}
      type="button"
      className="line-step"
      aria-pressed={isShown}
      aria-current={step.id === view.current ? 'step' : undefined}
      onClick={() => onSelect(step.id)}
    >
      <StatusIcon state={stepStatusLabel(step)} />
      <span className="no">{step.number}</span>
      <span>{step.title}</span>
      <span className="result">
        {isWorking(step) ? <StepProgress key={step.attempts} run={view.id} step={step} /> : summariseStep(step)}
      </span>
      <span className="tm">{spent === null ? formatStepTime(step) : formatDuration(spent)}</span>
    </button>
  );
}

function LineSteps({ view, line, rows, step, onSelect }: StepsProps & { line: RunStage; rows: number }) {
  const { steps } = line;
  const middle = step !== null && steps.includes(step) ? step : leadingStep(line);
  const [from, to] = visibleRange(
    steps.length,
    steps.findIndex((one) => one === middle),
    rows,
  );
  const folded = (next: StepView | undefined, words: string) =>
    next !== undefined && (
      <button type="button" className="line-step folded" onClick={() => onSelect(next.id)}>
        {words}
      </button>
    );
  return (
    <div className="line-steps">
      {folded(steps[from - 1], LINES.earlier(from))}
      {steps.slice(from, to).map((one) => (
        <StepRow key={one.id} view={view} step={one} isShown={one === step} onSelect={onSelect} />
      ))}
      {folded(steps[to], LINES.later(steps.length - to))}
    </div>
  );
}

/** Shows what a collapsed stage is working on. */
function LineWork({ run, line }: { run: string; line: RunStage }) {
  return line.steps.filter(isWorking).map((step) => (
    <div key={`${step.id} ${step.attempts}`} className="line-work">
      <span className="cut">{step.title}</span>
      <StepProgress run={run} step={step} />
    </div>
  ));
}

interface LineHeadProps {
  line: RunStage;
  isOpen: boolean;
  /** Another stage is running too. */
  isParallel: boolean;
  onOpen(): void;
}

function LineHead({ line, isOpen, isParallel, onOpen }: LineHeadProps) {
  const { status, elapsed_s, target_s, forecast_start } = line;
  const target = target_s === null ? '' : formatDuration(target_s);
  const isWordOnly = status === 'done' && line.steps.every((step) => stepStatusLabel(step).shape === 'confirmed');
  const leftOut = line.steps.filter(
    ({ state, simulated, walked }) => (simulated && !walked) || state === 'skipped',
  ).length;
  const label = lineStatusLabel(status);
  const { word, shape, tone } = isWordOnly ? { ...label, word: LINES.confirmed, shape: 'confirmed' as const } : label;
  return (
    <button type="button" className="line-head" aria-expanded={isOpen} onClick={onOpen}>
      <Glyph shape={shape} tone={tone} size={24} />
      <span className="line-title">{line.title}</span>
      <span className={`line-status ${tone === 'grey' ? 't3' : 'tx'}`}>
        {status === 'pending' && forecast_start !== null
          ? LINES.from(formatHourMinute(forecast_start))
          : isParallel && status === 'running'
            ? LINES.inParallel
            : word}
        {status === 'partial' && leftOut > 0 && <span className="block s12 t3">{LINES.stepsLeftOut(leftOut)}</span>}
      </span>
      <span className="tm">
        {elapsed_s !== null && (
          <b className={elapsed_s > (target_s ?? Infinity) ? 'over' : undefined}>{formatDuration(elapsed_s)}</b>
        )}
        <span>{target !== '' && (elapsed_s === null ? LINES.target(target) : ` ${STEP.ofBudget(target)}`)}</span>
      </span>
    </button>
  );
}

export function StageList(props: LineListProps) {
  const { view, step, onSelect } = props;
  const now = useNow();
  const lines = listedStages(view, now);
  const expected = listedStages(useTransferForecast(view, now), now);
  const open =
    stageOfStep(lines, step) ??
    stageOfStep(lines, view.steps.find(isWorking) ?? view.steps.find(({ id }) => id === view.current));
  const isParallel = lines.filter(({ status }) => status === 'running').length > 1;
  const openLine = (line: RunStage | undefined): void =>
    onSelect(line === undefined ? null : (leadingStep(line)?.id ?? null));
  const moveLine = (by: 1 | -1) => (): void =>
    openLine(
      neighbour(
        lines.filter(({ steps }) => steps.length > 0),
        (line) => line === open,
        by,
      ),
    );
  const moveStep = (by: 1 | -1) => (): void =>
    onSelect(
      neighbour(
        view.steps.filter(({ off_path }) => off_path !== true),
        (one) => one === step,
        by,
      )?.id ?? null,
    );
  useShortcuts([
    { key: 'ArrowDown', label: LINES.nextLine, run: moveLine(1) },
    { key: 'ArrowUp', label: LINES.previousLine, run: moveLine(-1) },
    { key: 'j', label: LINES.nextStep, run: moveStep(1) },
    { key: 'k', label: LINES.previousStep, run: moveStep(-1) },
  ]);
  return (
    <nav className="line-list" aria-label={LINES.lines}>
      {lines.map((line, index) => (
        <div
          key={line.id}
          className={`line-item c-${lineStatusLabel(line.status).tone}${line === open ? ' is-open' : ''}`}
        >
          <LineHead
            line={expected[index] ?? line}
            isOpen={line === open}
            isParallel={isParallel}
            onOpen={() => openLine(line)}
          />
          {line === open ? (
            <LineSteps {...props} line={line} rows={rowsBeside(lines.length, view)} />
          ) : (
            <LineWork run={view.id} line={line} />
          )}
        </div>
      ))}
      <OutsideStages {...props}>
        {step !== null && stageOfStep(lines, step) === undefined && <StepRow {...props} step={step} isShown />}
      </OutsideStages>
    </nav>
  );
}

interface LineListProps {
  run: RunSession;
  view: RunView;
  step: StepView | null;
  onSelect(id: string | null): void;
  onDialog(dialog: RunDialog): void;
}

/**
 * The footer of the stage list, with important items that belong to no stage.
 * @param children The row of the displayed step, if it belongs to no stage.
 */
function OutsideStages({ run, view, step, onSelect, onDialog, children }: LineListProps & { children: ReactNode }) {
  const open = view.steps.filter(
    ({ waiting_for, state }) => waiting_for !== null || state === 'running' || state === 'deferred',
  );
  const messages = open.filter(({ kind }) => kind === 'notify');
  const others = messages.filter((one) => one !== step);
  const message = messages[messages.findIndex((one) => one === step) + 1] ?? messages[0];
  const cleanup = open.find((one) => one.teardown === true && one !== step);
  const warning = view.lookout.at(-1);
  const canSwitchPace = view.pace !== undefined && view.finished_at === null;
  const paceLabel = LINES.switchPace(view.pace === 'lines');
  const switchPace = (): unknown => run.send({ do: 'pace', pace: view.pace === 'lines' ? 'steps' : 'lines' });
  const showDetails = (): void => onDialog({ kind: 'details' });
  useShortcuts([
    message !== undefined && { key: 'm', label: LINES.openNotification, run: () => onSelect(message.id) },
    canSwitchPace && { key: 'l', label: paceLabel, run: switchPace },
  ]);
  return (
    <div className="outside-lines">
      {children}
      {message !== undefined && others.length > 0 && (
        <button type="button" className="outside is-due" onClick={() => onSelect(message.id)}>
          <Glyph shape="needs" tone="amber" />
          <b className="med">{LINES.notify(others.length)}</b>
          <span className="cut grow">{others.map(({ title }) => title).join(' · ')}</span>
          <kbd>M</kbd>
        </button>
      )}
      {cleanup !== undefined && (
        <button type="button" className="outside" onClick={() => onSelect(cleanup.id)}>
          <StatusIcon state={stepStatusLabel(cleanup)} />
          <b className="med">{LINES.cleanup}</b>
          <span className="cut grow">{cleanup.title}</span>
        </button>
      )}
      {warning !== undefined && (
        <button type="button" className="outside" onClick={showDetails}>
          <Glyph shape="overridden" tone="amber" />
          <b className="med">{LINES.warnings(view.lookout.length)}</b>
          <span className="cut grow">{warning}</span>
        </button>
      )}
      <div className="line-keys">
        <span className="grow">
          <kbd>?</kbd> {LINES.shortcuts}
        </span>
        {canSwitchPace && (
          <Button look="quiet" onPress={switchPace}>
            {paceLabel}
          </Button>
        )}
      </div>
    </div>
  );
}
