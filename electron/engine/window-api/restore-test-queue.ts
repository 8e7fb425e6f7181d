/** Runs one restore at a time for the window, and keeps its result until a screen has shown it. */
import { EngineError, toEnvelope } from '../../contract/errors.ts';
import type { RestoreTestActivity } from '../../contract/restore-test-methods.ts';
import { LEVEL_TASKS, type RestoreTestProgress, type RecognisedBackup } from '../../contract/restore-test.ts';
import { capitalize } from '../../contract/wording.ts';
import type { BackupOpener } from './backup-opener.ts';
import type { LongTasks, Task } from './long-tasks.ts';
import type { EventPublisher } from './serve-page.ts';

export interface RestoreTestTask {
  backup: RecognisedBackup;
  passphrase: Uint8Array | undefined;
  signal: AbortSignal;
  onProgress(progress: RestoreTestProgress): void;
  /** Begins a stage of a search. */
  onStage(stage: string): void;
}

type About = Pick<RestoreTestActivity, 'task' | 'name' | 'source' | 'proof'>;

function describeProgress({ doing, tables }: RestoreTestProgress): string {
  const done = tables.filter(({ is_done }) => is_done).length;
  return capitalize(doing) + (tables.length === 0 ? '' : `, ${done} of ${tables.length} tables`);
}

export class RestoreTestWorker {
  readonly #opener: BackupOpener;
  readonly #tasks: LongTasks;
  readonly #publisher: EventPublisher;
  #activity: RestoreTestActivity | null = null;

  constructor(opener: BackupOpener, tasks: LongTasks, publisher: EventPublisher) {
    this.#opener = opener;
    this.#tasks = tasks;
    this.#publisher = publisher;
  }

  get activity(): RestoreTestActivity | null {
    return this.#activity;
  }

  /** @param work Resolves to the id of the restore test to show. */
  start(about: About, work: (task: RestoreTestTask) => Promise<string>): void {
    if (this.#activity?.state === 'running')
      throw new EngineError('refused', `${this.#activity.name} is still being restored.`, {
        hint: 'Wait for the restore to finish, or cancel it.',
      });
    const running: RestoreTestActivity = { ...about, state: 'running', was_stopped: false, error: null };
    this.#activity = running;
    const isSearch = about.task === 'search';
    const title = `${isSearch ? 'Searching older restore points of' : 'Testing'} ${about.name}`;
    const stages = isSearch ? [] : [LEVEL_TASKS.seen, LEVEL_TASKS.intact, LEVEL_TASKS.restored];
    void this.#tasks.run({ kind: 'restore', title, stages, hasResult: true }, async (task) => {
      const outcome = await this.#restore(about, task, work);
      this.#activity = { ...running, ...outcome, state: 'ended', was_stopped: task.signal.aborted };
      this.#publisher.emitWithHomeChange({ event: 'prove.changed' });
    });
  }

  dismiss(): void {
    if (this.#activity?.state === 'ended') this.#activity = null;
    this.#tasks.dismiss('restore');
  }

  async #restore(
    about: About,
    task: Task,
    work: (task: RestoreTestTask) => Promise<string>,
  ): Promise<Partial<RestoreTestActivity>> {
    const { signal } = task;
    const isSearch = about.task === 'search';
    const onStage = (stage: string): void => task.report({ stage });
    const onProgress = (progress: RestoreTestProgress): void =>
      task.report({
        ...progress,
        stage: isSearch ? undefined : LEVEL_TASKS[progress.level],
        doing: describeProgress(progress),
      });
    onStage(LEVEL_TASKS.seen);
    try {
      const restore = (opened: Pick<RestoreTestTask, 'backup' | 'passphrase'>) =>
        work({ ...opened, signal, onProgress, onStage });
      return { proof: await this.#opener.withBackup(about.source, signal, restore) };
    } catch (thrown) {
      return { error: signal.aborted ? null : toEnvelope(thrown) };
    }
  }
}
