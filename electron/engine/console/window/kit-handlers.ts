/** IPC handlers for the recovery kit: overview, preview and import. */
import { EngineError } from '../../../contract/errors.ts';
import type { InstalledKit } from '../../../contract/kit.ts';
import { viewKit } from '../data-folder/kit-facts.ts';
import type { DataFolder } from '../data-folder/open-data-folder.ts';
import type { EventPublisher, Handlers } from './serve-page.ts';
import type { RealAndDemoFolders } from './real-and-demo-folders.ts';

type Request = Pick<Parameters<DataFolder['kits']['import']>[0], 'folder' | 'by' | 'older' | 'trust'>;

/** Allows only one import at a time. */
class KitImport {
  readonly #folders: RealAndDemoFolders;
  readonly #say: EventPublisher;
  #now: { stop: AbortController; done: Promise<InstalledKit> } | null = null;

  constructor(folders: RealAndDemoFolders, say: EventPublisher) {
    this.#folders = folders;
    this.#say = say;
  }

  /** Rejects the import while a run is active, because running steps may be reading from the current kit. */
  async import(request: Request): Promise<InstalledKit> {
    const live = this.#folders.liveRuns().map(({ id }) => id);
    if (live.length > 0)
      throw new EngineError(
        'refused',
        `Cannot import a recovery kit while a run is in progress (${live.join(', ')}).`,
        {
          hint: 'Finish the run first, then import the kit.',
        },
      );
    if (this.#now !== null)
      throw new EngineError('refused', 'Another kit import is in progress.', {
        hint: 'Wait for it to finish, or cancel it.',
      });
    const stop = new AbortController();
    const done = this.#folders.real.kits.import({
      ...request,
      signal: stop.signal,
      onProgress: (progress) => this.#say.emit({ event: 'kit.progress', progress }),
    });
    this.#now = { stop, done };
    try {
      return await done;
    } finally {
      this.#now = null;
      this.#say.emit({ event: 'runbooks.changed' });
      this.#say.emit({ event: 'home.changed' });
    }
  }

  stop(): void {
    this.#now?.stop.abort();
  }

  async ended(): Promise<void> {
    await this.#now?.done.catch(() => undefined);
  }
}

/** Returns the handlers and a function that cancels a running import. */
export function kitHandlers(folders: RealAndDemoFolders, say: EventPublisher) {
  const { real } = folders;
  const importing = new KitImport(folders, say);
  return {
    importing,
    handlers: {
      'kit.view': () =>
        viewKit(real.options, real, (runbook) => folders.ofRunbook(runbook.front.id).readiness.view(runbook)),
      'kit.look': async ({ folder, trust }) => real.kits.plan(folder, trust === undefined ? [] : [trust]),
      'kit.import': async ({ folder, by, trust, older }) =>
        importing.import({ folder, by, older, trust: trust === undefined ? [] : [trust] }),
      'kit.sign': async ({ folder, by }) => {
        await real.kits.sign(folder, by);
        say.emit({ event: 'home.changed' });
        return {};
      },
      'kit.cancel': () => {
        importing.stop();
        return {};
      },
    } satisfies Partial<Handlers>,
  };
}
