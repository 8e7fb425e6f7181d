/** The settings of a system that is being added in the terminal, and the backups that were searched for it. */
import { type AddSettings, type SystemProposal, withCover, withNewProposal } from '../../contract/add-system.ts';
import { EngineError } from '../../contract/errors.ts';
import type { BackupSearch } from '../../engine/console/tasks/add-system/found-backups.ts';
import type { SystemAddition } from '../../engine/console/tasks/add-system/system-addition.ts';
import { sourceOf } from '../prove/open-backup.ts';
import type { Session } from '../session.ts';
import type { AddOptions } from './options.ts';

/** Shows a progress line while `work` runs. */
export type WithProgress = <T>(work: (search: BackupSearch) => Promise<T>) => Promise<T>;

export class Draft {
  readonly addition: SystemAddition;
  readonly withProgress: WithProgress;
  readonly locations: string[] = [];
  proposal: SystemProposal;
  settings: AddSettings;
  readonly #session: Session;
  readonly #options: AddOptions;

  constructor(session: Session, options: AddOptions, addition: SystemAddition, withProgress: WithProgress) {
    this.#session = session;
    this.#options = options;
    this.addition = addition;
    this.withProgress = withProgress;
    this.proposal = addition.proposal();
    this.settings = this.proposal.settings;
  }

  /** @param paths If empty, the backups that were tested on this laptop before are used. */
  async search(paths: readonly string[]): Promise<string[]> {
    const sources = paths.map((path) => sourceOf(this.#session, path, this.#options));
    const found = await this.withProgress((search) => this.addition.addBackups(sources, search));
    this.locations.push(...sources.map(({ at }) => at));
    const before = this.proposal.settings;
    this.proposal = this.addition.proposal();
    this.settings = withNewProposal(this.settings, before, this.proposal.settings);
    return found;
  }

  /** @throws EngineError `refused` if no verified backup at the path can hold the item. */
  async cover(id: string, path: string): Promise<void> {
    const found = await this.search([path]);
    const choice = this.proposal.data.find((item) => item.id === id)?.choices.find(({ backup }) => found.includes(backup));
    if (choice !== undefined) return void (this.settings = withCover(this.settings, id, { choice: choice.id }));
    const failed = this.proposal.backups.find(({ source, problem }) => problem !== null && found.includes(source.at));
    throw new EngineError('refused', `No verified backup at ${path} contains the data of ${id}.`, {
      hint: failed?.problem ?? 'Check the path, and what the backup job includes.',
    });
  }
}
