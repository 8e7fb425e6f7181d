/** The one view of long work: its stages, with the progress of those that run. */
import { useState } from 'react';
import type { LongTask, TaskStage } from '../../../electron/contract/long-task.ts';
import { PageHead } from '../app/Page.tsx';
import { useCall, useEngineEvents, useQuery } from '../engine-context.ts';
import { useNow } from '../use-now.ts';
import { Button } from './Buttons.tsx';
import { Glyph } from './Glyph.tsx';
import { Meter } from './Measures.tsx';
import { TASK } from './texts.ts';
import './long-task.css';

/** A task with more stages shows only a few unfinished ones, and counts the others. */
const MAX_STAGES = 8;
const FEW_STAGES = 4;

export function useTasks(isWanted = true): LongTask[] {
  const { result } = useQuery('task.list', isWanted ? {} : null);
  const [pushed, setPushed] = useState<{ after: unknown; tasks: LongTask[] } | null>(null);
  useEngineEvents((event) => event.event === 'tasks.changed' && setPushed({ after: result, tasks: event.tasks }));
  return pushed !== null && pushed.after === result ? pushed.tasks : (result?.tasks ?? []);
}

/** Returns the task of that kind that has not ended. */
export function useTask(kind: LongTask['kind']): LongTask | undefined {
  return useTasks().find((task) => task.kind === kind && task.state !== 'ended');
}

export function StageMeter({ stage: { done_bytes: done, total_bytes: total } }: { stage: TaskStage }) {
  return done === null || total === null ? null : <Meter value={Math.min(done, total)} target={total} tone="blue" />;
}

function StageRow({ stage }: { stage: TaskStage }) {
  const { state, title, running_since: since, left_ms: left } = stage;
  const now = useNow();
  const spent = stage.spent_ms + (since === null ? 0 : Math.max(0, now - since));
  const isRunning = state === 'running';
  return (
    <li className={`is-${state}`} aria-current={isRunning ? 'step' : undefined}>
      {/* A finished stage is not green, because what it found may be bad. */}
      <Glyph tone={isRunning ? 'blue' : 'grey'} shape={state === 'done' ? 'confirmed' : undefined} />
      <span className={isRunning ? 'med tx c-blue' : ''}>
        {title}
        <span className="sr">: {TASK.states[state]}</span>
      </span>
      <div>
        <StageMeter stage={stage} />
        <p className="s13 t2 tn cut">{TASK.doing(stage)}</p>
      </div>
      <span className="tn nw">{state === 'pending' ? '' : TASK.time(spent, left)}</span>
    </li>
  );
}

function Stages({ task: { title, stages } }: { task: LongTask }) {
  const open = ['running', 'pending'].flatMap((wanted) => stages.filter(({ state }) => state === wanted));
  const isLong = stages.length > MAX_STAGES;
  return (
    <>
      <ol className="task-stages" aria-label={title}>
        {(isLong ? open.slice(0, FEW_STAGES) : stages).map((stage) => (
          <StageRow key={stage.id} stage={stage} />
        ))}
      </ol>
      {isLong && <p className="task-count s13 t2 tn">{TASK.count(stages.length - open.length, stages.length)}</p>}
      <p className="sr" role="status">
        {open[0]?.title}
      </p>
    </>
  );
}

function CancelButton({ task: { id, state } }: { task: LongTask }) {
  const cancel = useCall('task.cancel', { task: id }, () => {});
  return (
    <Button disabled={state !== 'running'} onPress={cancel.run}>
      {state === 'stopping' ? TASK.stopping : TASK.cancel}
    </Button>
  );
}

/** The content of a page that has nothing else to show meanwhile. */
export function TaskPage({ task }: { task: LongTask }) {
  return (
    <>
      <PageHead title={task.title} detail={TASK.continues}>
        <CancelButton task={task} />
      </PageHead>
      <section className="card task">
        <Stages task={task} />
      </section>
    </>
  );
}

/** The same view inside a page or a dialog. */
export function TaskCard({ task }: { task: LongTask | undefined }) {
  if (task === undefined) return null;
  return (
    <section className="card task is-inline">
      <header>
        <h2 className="grow cut">{task.title}</h2>
        <CancelButton task={task} />
      </header>
      <Stages task={task} />
    </section>
  );
}
