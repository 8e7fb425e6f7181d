/** What is being added in the terminal, and the locations that were searched for its backups. */
import type { ServerProposal } from '../../contract/add-server.ts';
import type { AddSettings, SystemProposal } from '../../contract/add-system.ts';
import type { BackupSearch } from '../../engine/features/add-system/found-backups.ts';
import type { ServerAddition } from '../../engine/features/add-system/server-addition.ts';
import type { SystemAddition } from '../../engine/features/add-system/system-addition.ts';
import { sourceOf, type SourceOptions } from '../prove/open-backup.ts';
import type { Session } from '../session.ts';
import type { AddOptions } from './options.ts';

/** Shows a progress line while `work` runs. */
export type WithProgress = <T>(work: (search: BackupSearch) => Promise<T>) => Promise<T>;

export type NightlyOffer = Pick<ServerDraft, 'wantsNightly'>;

export class ServerDraft {
  readonly addition: ServerAddition;
  readonly withProgress: WithProgress;
  readonly locations: string[] = [];
  /** The settings of the object store that were entered at a prompt. */
  readonly store: Pick<SourceOptions, 'endpoint' | 'credentials' | 'ca'> = {};
  /** Whether confirming the proposal also schedules the nightly test. */
  wantsNightly = false;
  readonly #session: Session;
  readonly #options: AddOptions;

  constructor(session: Session, options: AddOptions, addition: ServerAddition, withProgress: WithProgress) {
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

  get proposal(): ServerProposal {
    return this.addition.proposal();
  }

  get selected(): Draft[] {
    return this.proposal.rows.flatMap(({ id, details }) => (details === null ? [] : new Draft(this, id)));
  }

  /** The system that the command names. Its details are shown instead of the table. */
  get named(): Draft | undefined {
    return this.#options.all === true ? undefined : this.selected[0];
  }

  /** The system whose health check needs consent. */
  get doubted(): Draft | undefined {
    return this.selected.find(({ row }) => row === this.addition.doubtedRow);
  }

  /** @param paths If empty, the backups that were tested on this laptop before are used. */
  async search(paths: readonly string[]): Promise<void> {
    const sources = paths.map((path) => sourceOf(this.#session, path, this.options));
    await this.withProgress((search) => this.addition.addBackups(sources, search));
    this.locations.push(...sources.map(({ at }) => at));
  }

  async cover(row: string, item: string, path: string): Promise<void> {
    const source = sourceOf(this.#session, path, this.options);
    await this.withProgress((search) => this.addition.cover(row, item, source, search));
    this.locations.push(source.at);
  }

  select(row: string, isWanted: boolean): Promise<void> {
    return this.withProgress((search) => this.addition.select(row, isWanted, search));
  }
}

/** One selected row. */
export class Draft {
  readonly server: ServerDraft;
  readonly row: string;
  readonly addition: SystemAddition;
  readonly withProgress: WithProgress;

  constructor(server: ServerDraft, row: string) {
    this.server = server;
    this.row = row;
    this.addition = server.addition.additionOf(row);
    this.withProgress = server.withProgress;
  }

  get proposal(): SystemProposal {
    return this.addition.proposal();
  }

  get settings(): AddSettings {
    return this.addition.settings;
  }

  set settings(settings: AddSettings) {
    this.server.addition.edit(this.row, settings);
  }

  cover(item: string, path: string): Promise<void> {
    return this.server.cover(this.row, item, path);
  }
}
