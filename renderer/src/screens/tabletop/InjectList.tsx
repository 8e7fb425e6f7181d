/** The facilitator's outline of the exercise: the story, stages and steps, injects and the debrief. */
import { BookOpen, ClipboardCheck } from 'lucide-react';
import { useEffect, useRef, type ReactNode } from 'react';
import { formatExerciseTime } from '../../../../electron/contract/tabletop/plan.ts';
import type { ExerciseView, InjectView } from '../../../../electron/contract/tabletop/view.ts';
import type { RunView, StepView } from '../../../../electron/contract/run.ts';
import { StatusIcon } from '../../components/StatusLabels.tsx';
import { stepStatusLabel, type StatusLabel } from '../../components/texts.ts';
import { DEBRIEF_ROW, type ListSelection, STORY_ROW } from './selection.ts';
import { type Stage, stagesOf } from './stages.ts';
import { DEBRIEF, INJECT_LIST, PANEL, SHORTCUTS, describeInjectEffect } from './texts.ts';
import { manualInjects, injectsByNumberKey, timedInjects } from './use-exercise.ts';

const ICON = { size: 16, strokeWidth: 1.75, 'aria-hidden': true } as const;

interface Selecting {
  selected: ListSelection;
  onSelect(row: ListSelection): void;
}

type RowProps = Selecting & ListSelection & { past: boolean; children: ReactNode };

function Row({ kind, id, past, selected, onSelect, children }: RowProps) {
  const current = selected.kind === kind && selected.id === id;
  const row = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    if (current) row.current?.scrollIntoView({ block: 'nearest' });
  }, [current]);
  return (
    <li>
      <button
        ref={row}
        type="button"
        className={`row-of${current ? ' cur' : past ? ' past' : ''}`}
        aria-pressed={current}
        onClick={() => onSelect({ kind, id })}
      >
        {children}
      </button>
    </li>
  );
}

function injectLabel({ state, expectations }: InjectView): StatusLabel {
  if (state !== 'fired') return state === 'withdrawn' ? INJECT_LIST.withdrawn : INJECT_LIST.planned;
  const isScored = expectations.length > 0 && expectations.every(({ verdict }) => verdict !== null);
  return isScored ? INJECT_LIST.scored : INJECT_LIST.fired;
}

function when({ fired, due_ms }: InjectView): string {
  const at = fired?.h_ms ?? due_ms;
  return at === null ? '' : formatExerciseTime(at, 'never');
}

function InjectRow({ inject, letter, ...list }: Selecting & { inject: InjectView; letter?: string | undefined }) {
  const effect = describeInjectEffect(inject);
  return (
    <Row {...list} kind="inject" id={inject.id} past={inject.state !== 'to-come'}>
      <StatusIcon state={injectLabel(inject)} />
      <span>{inject.title}</span>
      <span className="end">
        {letter !== undefined ? <kbd title={SHORTCUTS.fire(inject.title)}>{letter}</kbd> : when(inject)}
      </span>
      {effect !== '' && <span className="s12">{effect}</span>}
    </Row>
  );
}

function StepRow({ step, current, ...list }: Selecting & { step: StepView; current: boolean }) {
  return (
    <Row {...list} kind="step" id={step.id} past={step.state === 'succeeded' || step.state === 'skipped'}>
      <StatusIcon state={stepStatusLabel(step)} />
      <span className={current ? 'med' : ''}>
        {step.number} {step.title}
      </span>
      <span className="end">{current ? INJECT_LIST.currentStep : ''}</span>
    </Row>
  );
}

/** Collapses a stage to one row, unless it contains the current or selected step. */
function StageRows({ stage, current, ...list }: Selecting & { stage: Stage; current: string | null }) {
  const { number, title, taken, notTaken } = stage;
  const all = [...taken, ...notTaken];
  const looked = list.selected.kind === 'step' ? list.selected.id : current;
  const isOpen = all.some(({ id }) => id === looked);
  const entry = all.find(({ id }) => id === current) ?? all[0];
  const rows = (steps: readonly StepView[]) => (
    <ul>
      {steps.map((step) => (
        <StepRow key={step.id} step={step} current={step.id === current} {...list} />
      ))}
    </ul>
  );
  return (
    <li className="stage">
      <button
        type="button"
        className={`row-of${entry?.id === current ? '' : ' past'}`}
        aria-expanded={isOpen}
        onClick={() => entry !== undefined && list.onSelect({ kind: 'step', id: entry.id })}
      >
        <b className="semi">{number}</b>
        <b className="semi">{title}</b>
        <span className="end">{INJECT_LIST.stageState(stage)}</span>
      </button>
      {isOpen && rows(taken)}
      {isOpen && notTaken.length > 0 && (
        <details className="folded">
          <summary>{INJECT_LIST.notTaken(notTaken.length)}</summary>
          {rows(notTaken)}
        </details>
      )}
    </li>
  );
}

export function InjectList({ view, exercise, ...list }: Selecting & { view: RunView; exercise: ExerciseView }) {
  const timed = timedInjects(exercise);
  const hand = manualInjects(exercise);
  const keys = injectsByNumberKey(exercise);
  const all = exercise.injects.filter(({ state }) => state !== 'withdrawn');
  const fired = all.filter(({ state }) => state === 'fired').length;
  const stages = stagesOf(view);
  return (
    <nav className="inj" aria-label={INJECT_LIST.injectsAndSteps}>
      <ul className="gap-top">
        <Row {...list} {...STORY_ROW} past={false}>
          <BookOpen {...ICON} />
          <b className="semi">{PANEL.story}</b>
        </Row>
      </ul>
      {stages.length > 0 && (
        <>
          <h2>{INJECT_LIST.stages}</h2>
          <ul>
            {stages.map((stage) => (
              <StageRows
                key={stage.id}
                stage={stage}
                current={exercise.ended === null ? view.current : null}
                {...list}
              />
            ))}
          </ul>
        </>
      )}
      <h2>
        {INJECT_LIST.injects}
        <span className="end">{INJECT_LIST.firedCount(fired, all.length)}</span>
      </h2>
      <p className="none">{INJECT_LIST.explanation}</p>
      <ul>
        {[...timed, ...hand].map((inject) => (
          <InjectRow
            key={inject.id}
            inject={inject}
            letter={keys.find((one) => one.inject === inject)?.key}
            {...list}
          />
        ))}
        {exercise.injects.length === 0 && (
          <li className="none">{exercise.ended === null ? INJECT_LIST.empty : INJECT_LIST.none}</li>
        )}
        <Row {...list} {...DEBRIEF_ROW} past={false}>
          <ClipboardCheck {...ICON} />
          <b className="semi">{DEBRIEF.title}</b>
        </Row>
      </ul>
    </nav>
  );
}
