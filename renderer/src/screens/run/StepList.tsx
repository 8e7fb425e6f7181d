import { formatDuration } from '../../../../electron/contract/wording.ts';
import { useEffect, useRef } from 'react';
import type { RunView, StepView } from '../../../../electron/contract/run.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { Meter } from '../../components/Measures.tsx';
import { StatusIcon } from '../../components/StatusLabels.tsx';
import { stepStatusLabel } from '../../components/texts.ts';
import { useNow } from '../../use-now.ts';
import { type PhaseRow, phaseRows, stepSeconds, formatStepTime } from './step-list.ts';
import { STEP_LIST } from './texts.ts';
import { waitingLabel } from './waiting-label.ts';

/** Shows the current step's elapsed time against its planned time, or what the step is waiting for. */
function StepSubtitle({ step }: { step: StepView }) {
  const now = useNow();
  const spent = stepSeconds(step, now);
  const budget = step.budget_s === null ? '' : STEP_LIST.ofBudget(formatDuration(step.budget_s));
  if (step.state === 'running' && spent !== null)
    return (
      <span className="under">
        {step.budget_s !== null && <Meter value={spent} target={step.budget_s} tone="blue" />}
        <span className="tm">
          <b>{formatDuration(spent)}</b>
          {budget}
        </span>
      </span>
    );
  if (step.state === 'failed') return <span className="under">{STEP_LIST.failed(step.attempts, spent, budget)}</span>;
  const waits = waitingLabel(step);
  return waits === null ? null : <span className="under">{waits}</span>;
}

/** For these states, the list shows the status instead of the duration. */
const STATES_SHOWN_AS_LABEL: readonly StepView['state'][] = [
  'failed',
  'skipped',
  'not_executed',
  'overridden',
  'waiting',
  'deferred',
];

interface StepListProps {
  view: RunView;
  selected: string | null;
  onSelect(id: string): void;
}

function Row({ step, view, selected: selectedId, onSelect }: StepListProps & { step: StepView }) {
  const selected = step.id === selectedId;
  const state = stepStatusLabel(step);
  const row = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    if (!selected) return undefined;
    const show = (): void => row.current?.scrollIntoView({ block: 'nearest' });
    show();
    window.addEventListener('resize', show);
    return () => window.removeEventListener('resize', show);
  }, [selected]);
  const gate = step.point_of_no_return && step.state === 'pending';
  return (
    <button
      ref={row}
      type="button"
      className={`step${selected ? ` cur c-${state.tone}` : ''}`}
      aria-current={step.id === view.current ? 'step' : undefined}
      aria-pressed={selected}
      onClick={() => onSelect(step.id)}
    >
      <StatusIcon state={state} />
      <span className="no">{step.number}</span>
      <span>{step.title}</span>
      {selected ? (
        <span />
      ) : (
        <span className="tm">
          {gate && <span className="over block">{STEP_LIST.noUndo}</span>}
          {STATES_SHOWN_AS_LABEL.includes(step.state) ? state.word : formatStepTime(step)}
        </span>
      )}
      {selected && <StepSubtitle step={step} />}
    </button>
  );
}

function Phase({ phase, view, selected, onSelect }: StepListProps & { phase: PhaseRow }) {
  const [first] = phase.steps;
  if (phase.folded && first !== undefined) {
    return (
      <button type="button" className="phase" onClick={() => onSelect(first.id)}>
        <Glyph shape={phase.measured ? 'sensed' : 'confirmed'} tone="green" size={12} />
        <span className="sr">{STEP_LIST.done} </span>
        {phase.title}
        <span className="end">{STEP_LIST.phase(phase.done, phase.steps.length, formatDuration(phase.seconds))}</span>
      </button>
    );
  }
  return (
    <>
      <div className="phase">{phase.title}</div>
      {phase.steps.map((step) => (
        <Row key={step.id} step={step} view={view} selected={selected} onSelect={onSelect} />
      ))}
    </>
  );
}

export function StepList({ view, selected, onSelect }: StepListProps) {
  return (
    <nav className="steps" aria-label={STEP_LIST.steps}>
      {phaseRows(view, selected).map((phase) => (
        <Phase key={phase.id} phase={phase} view={view} selected={selected} onSelect={onSelect} />
      ))}
    </nav>
  );
}
