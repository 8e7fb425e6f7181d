/** A system that is being added in the terminal, and the locations that were searched for its backups. */
import type { AddSettings, SystemProposal } from '../../contract/add-system.ts';
import type { BackupSearch } from '../../engine/features/add-system/found-backups.ts';
import type { SystemAddition } from '../../engine/features/add-system/system-addition.ts';
import { sourceOf, type SourceOptions } from '../prove/open-backup.ts';
import type { Session } from '../session.ts';
import type { AddOptions } from './options.ts';

/** Shows a progress line while `work` runs. */
export type WithProgress = <T>(work: (search: BackupSearch) => Promise<T>) => Promise<T>;

export class Draft {
  readonly addition: SystemAddition;
  readonly withProgress: WithProgress;
  readonly locations: string[] = [];
  /** The settings of the object store that were entered at a prompt. */
  readonly store: Pick<SourceOptions, 'endpoint' | 'credentials' | 'ca'> = {};
  readonly #session: Session;
  readonly #options: AddOptions;

  constructor(session: Session, options: AddOptions, addition: SystemAddition, withProgress: WithProgress) {
    this.#session = session;
    this.#options = options;
    this.addition = addition;
    this.withProgress = withProgress;
  }

  /** The options, with the answers that replace them. */
  get options(): AddOptions {
    return { ...this.#options, ...this.store };
  }

  get givenEndpoint(): string | undefined {
    return this.#options.endpoint;
  }

  get proposal(): SystemProposal {
    return this.addition.proposal();
  }

  get settings(): AddSettings {
    return this.addition.settings;
  }

  set settings(settings: AddSettings) {
    this.addition.settings = settings;
  }

  /** @param paths If empty, the backups that were tested on this laptop before are used. */
  async search(paths: readonly string[]): Promise<void> {
    const sources = paths.map((path) => sourceOf(this.#session, path, this.options));
    await this.withProgress((search) => this.addition.addBackups(sources, search));
    this.locations.push(...sources.map(({ at }) => at));
  }

  async cover(id: string, path: string): Promise<void> {
    const source = sourceOf(this.#session, path, this.options);
    await this.withProgress((search) => this.addition.cover(id, source, search));
    this.locations.push(source.at);
  }
}
