/** Tracks the window's long work: its stages, its progress and its cancellation. */
import type { LongTask, TaskStage } from '../../contract/long-task.ts';
import type { Clock } from '../base/platform/clock.ts';
import type { EventPublisher, Handlers } from './serve-page.ts';

const PUBLISH_INTERVAL_MS = 250;

type Progress = Partial<Pick<TaskStage, 'doing' | 'done_bytes' | 'total_bytes' | 'left_ms'>>;

export interface TaskRequest extends Pick<LongTask, 'kind' | 'title'> {
  subject?: string;
  /** The stages that are expected. Others are added when they begin. */
  stages: readonly (string | Pick<TaskStage, 'id' | 'title'>)[];
  /** Whether the task stays listed after its end, until it is dismissed. */
  hasResult?: boolean;
}

const IDLE = { doing: '', done_bytes: null, total_bytes: null, left_ms: null } as const;

function createStage(stage: TaskRequest['stages'][number]): TaskStage {
  const names = typeof stage === 'string' ? { id: stage, title: stage } : stage;
  return { ...names, ...IDLE, state: 'pending', spent_ms: 0, running_since: null };
}

export class Task {
  readonly view: LongTask;
  readonly #stop = new AbortController();
  readonly #clock: Pick<Clock, 'now'>;
  readonly #onChange: () => void;

  constructor(view: LongTask, clock: Pick<Clock, 'now'>, onChange: () => void) {
    this.view = view;
    this.#clock = clock;
    this.#onChange = onChange;
  }

  get signal(): AbortSignal {
    return this.#stop.signal;
  }

  /** Reports on a series of stages. Entering a stage ends the previous one, and drops those that were passed over. */
  report({ stage, ...progress }: Progress & { stage?: string | undefined }): void {
    const { stages } = this.view;
    const current = stages.find(({ state }) => state === 'running');
    const id = stage ?? current?.id ?? stages[0]?.id ?? this.view.title;
    if (current?.id !== id) {
      if (current !== undefined) this.finish(current.id);
      const index = stages.findIndex((one) => one.id === id);
      const begun = stages.filter(({ state }) => state !== 'pending');
      const ahead = stages.filter(({ state }, at) => state === 'pending' && at >= index);
      this.view.stages = [...begun, ...(index < 0 ? [createStage(id)] : []), ...ahead];
    }
    this.update(id, progress);
  }

  /** Reports on a stage that runs beside others. */
  update(id: string, { doing = '', done_bytes = null, total_bytes = null, left_ms = null }: Progress): void {
    const stage = this.view.stages.find((one) => one.id === id);
    if (stage === undefined) return;
    stage.running_since ??= this.#clock.now();
    Object.assign(stage, { state: 'running', doing, done_bytes, total_bytes, left_ms });
    this.#onChange();
  }

  finish(id: string): void {
    const stage = this.view.stages.find((one) => one.id === id);
    if (stage === undefined) return;
    const now = this.#clock.now();
    stage.spent_ms += now - (stage.running_since ?? now);
    Object.assign(stage, IDLE, { state: 'done', running_since: null });
    this.#onChange();
  }

  cancel(): void {
    if (this.view.state !== 'running') return;
    this.view.state = 'stopping';
    this.#stop.abort(new DOMException('cancelled', 'AbortError'));
    this.#onChange();
  }
}

export class LongTasks {
  readonly #clock: Pick<Clock, 'now'>;
  readonly #publisher: Pick<EventPublisher, 'emit'>;
  /** Each task with a promise of its end, which never rejects. */
  readonly #tasks = new Map<Task, Promise<unknown>>();
  #count = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(clock: Pick<Clock, 'now'>, publisher: Pick<EventPublisher, 'emit'>) {
    this.#clock = clock;
    this.#publisher = publisher;
  }

  readonly handlers = {
    'task.list': () => ({ tasks: this.#list() }),
    'task.cancel': ({ task: id }) => {
      for (const task of this.#tasks.keys()) if (task.view.id === id) task.cancel();
      return {};
    },
    'task.dismiss': ({ kind }) => {
      this.dismiss(kind);
      return {};
    },
  } satisfies Partial<Handlers>;

  run<T>({ kind, title, subject = '', stages, hasResult }: TaskRequest, work: (task: Task) => Promise<T>): Promise<T> {
    this.#count += 1;
    const view: LongTask = { id: this.#count, kind, title, subject, state: 'running', stages: stages.map(createStage) };
    const task = new Task(view, this.#clock, () => this.#publishSoon());
    this.dismiss(kind);
    const result = work(task).finally(() => {
      view.state = 'ended';
      if (hasResult !== true || task.signal.aborted) this.#tasks.delete(task);
      this.#publish();
    });
    this.#tasks.set(
      task,
      result.catch(() => undefined),
    );
    this.#publish();
    return result;
  }

  /** Returns the task of that kind that has not ended. */
  find(kind: LongTask['kind'], subject = ''): Task | undefined {
    return [...this.#tasks.keys()].find(
      ({ view }) => view.kind === kind && view.subject === subject && view.state !== 'ended',
    );
  }

  dismiss(kind: LongTask['kind']): void {
    for (const task of this.#tasks.keys())
      if (task.view.kind === kind && task.view.state === 'ended') this.#tasks.delete(task);
    this.#publishSoon();
  }

  /** Resolves when the tasks of these kinds have ended, by default all. */
  async wait(kinds?: readonly LongTask['kind'][]): Promise<void> {
    for (const [{ view }, ended] of this.#tasks) if (kinds?.includes(view.kind) !== false) await ended;
  }

  /** Resolves after they have removed their temporary data. */
  async cancel(kinds?: readonly LongTask['kind'][]): Promise<void> {
    for (const task of this.#tasks.keys()) if (kinds?.includes(task.view.kind) !== false) task.cancel();
    await this.wait(kinds);
  }

  #list(): LongTask[] {
    return [...this.#tasks.keys()].map(({ view }) => structuredClone(view));
  }

  #publishSoon(): void {
    this.#timer ??= setTimeout(() => this.#publish(), PUBLISH_INTERVAL_MS).unref();
  }

  #publish(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#publisher.emit({ event: 'tasks.changed', tasks: this.#list() });
  }
}
