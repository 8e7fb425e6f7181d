/** What the reader of a format records about one backup, and how it hands over the restored content. It gives no verdict. */
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import { sizeBytes } from '../../../contract/scalars.ts';
import type { ProofLevel } from '../../../contract/vocabulary.ts';
import type { BackupContext } from './context.ts';
import type { FoundFault } from './fault.ts';
import { firstFailed, isAtLeast, levelFailed, type LevelResult, type Levels, levelsBelow } from './ladder.ts';
import type { RestoredContent } from './restored.ts';
import type { BackupSpec } from './spec.ts';

export interface BackupTiming {
  /** When the backup was made. Without a time zone it may be as late as `atLatest`. */
  at: number;
  atLatest: number;
  /** The source of the time, where that is not the backup program's own catalog: "its name". */
  by?: string;
  /** The modification time of the file would mislead. */
  isOtherThanFile?: boolean;
  /** The times of all backups of the series, including this one. */
  copies: readonly number[];
  /** With a WAL archive, the latest moment that is known to be recoverable. `isFinal` is false if later commits may exist. */
  recoverable?: { at: number; isFinal: boolean };
}

/** It is valid only while `ReadTask.use` runs. */
export interface OpenCopy {
  /** The backup itself, decrypted. Null for a repository. */
  path: string | null;
  /** Null if no restore was requested, or this laptop cannot do it. */
  restored: RestoredContent | null;
}

export interface ReadTask {
  spec: BackupSpec;
  context: BackupContext;
  reading: Reading;
  /** Files that `use` will read. A streamed backup writes them in its first pass. */
  wantedFiles?: ReadonlySet<string | null> | undefined;
  /** Called at most once. The reader stops its server and removes its files afterwards. */
  use(copy: OpenCopy): Promise<void>;
}

export class Reading {
  /** The subject of the summary: "shop.sql.gz", "The snapshot 2bcca5d7". */
  label = '';
  levels: Levels = {};
  facts: BackupFacts = {};
  timing: BackupTiming | null = null;
  /** Sentences that follow the summary, whatever the outcome. */
  remarks: string[] = [];
  /** Sentences on signs that a newer backup is missing. */
  seriesWarnings: string[] = [];
  readonly #spec: BackupSpec;
  readonly #context: BackupContext;
  #since: number;

  constructor(spec: BackupSpec, context: BackupContext) {
    this.#spec = spec;
    this.#context = context;
    this.#since = context.clock.uptime();
  }

  note(facts: BackupFacts | undefined): void {
    Object.assign(this.facts, facts);
  }

  /** For the progress display. */
  begin(level: ProofLevel): void {
    this.#context.tracker?.begin(level);
  }

  /** @returns false if the level failed */
  set(level: ProofLevel, result: LevelResult): boolean {
    const now = this.#context.clock.uptime();
    this.levels[level] = { ...withShownDetail(result, this.#context), ms: Math.round(now - this.#since) };
    this.#since = now;
    return result.ok !== false;
  }

  fail(level: ProofLevel, by: string, found: FoundFault): void {
    this.set(level, levelFailed(by, found));
  }

  /** Removes this level and all higher ones. */
  withdraw(from: ProofLevel): void {
    this.levels = levelsBelow(this.levels, from);
  }

  wants(level: ProofLevel): boolean {
    return isAtLeast(this.#spec.level, level);
  }

  holds(level: ProofLevel): boolean {
    return this.levels[level]?.ok === true;
  }

  get isBroken(): boolean {
    return firstFailed(this.levels) !== undefined;
  }

  /** @param start the uptime at which the restore began @param bytes what it wrote */
  noteRestoreRate(start: number, bytes: number): void {
    const took = Math.max(1, Math.round(this.#context.clock.uptime() - start));
    const { size = 0, fetch_ms: fetched = 0 } = this.facts;
    const fullSize = this.#spec.full_size === undefined ? size : sizeBytes(this.#spec.full_size);
    this.note({
      restored_bytes: bytes,
      restore_ms: took,
      restore_rate: Math.round((bytes / took) * 1000),
      full_size: fullSize,
      projected_ms: Math.round(((took + fetched) * fullSize) / Math.max(1, size)),
    });
  }
}

/** The tree keeps a quote from the backup only if the caller may see data. */
export function withShownDetail(result: LevelResult, { hidesData }: Pick<BackupContext, 'hidesData'>): LevelResult {
  if (result.ok !== false) return result;
  const { by, fault, detail, detailWithData = detail } = result;
  return { ok: false, by, fault, detail: hidesData === true ? detail : detailWithData };
}

/** For a backup whose program records the exact time. */
export const exactTiming = (at: number, copies: readonly number[]): BackupTiming => ({ at, atLatest: at, copies });
