/**
 * Collects what a format reader finds out about a backup, and passes on the restored content. Verdicts are made
 * elsewhere.
 */
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import { sizeBytes } from '../../../contract/scalars.ts';
import type { VerificationLevel } from '../../../contract/vocabulary.ts';
import type { BackupContext, OpenedContent } from './context.ts';
import type { DeferredRead } from './deferred-read.ts';
import type { FoundFault } from './fault.ts';
import type { FileTap } from './file-pass.ts';
import { firstFailed, isAtLeast, levelFailed, type LevelResult, type Levels, levelsBelow } from './levels.ts';
import type { BackupInspection, SentDump } from './inspection.ts';
import type { FetchListed } from './repository-source.ts';
import type { RestoredBackup, RestoredContent } from './restored.ts';
import type { BackupSpec } from './spec.ts';
import type { BackupTime } from '../names/made-at.ts';
import type { BackupInput } from './backup-input.ts';

export interface BackupTiming extends Pick<BackupTime, 'isDay'> {
  /** Creation time of the backup. If the time zone is unknown, it may be as late as `atLatest`. */
  at: number;
  atLatest: number;
  /** Source of the time, such as "its name". Unset if it comes from the backup tool's catalogue. */
  by?: string;
  source?: BackupTime['source'];
  /** True if the file's modification time is misleading. */
  isOtherThanFile?: boolean;
  /** Creation times of all backups in the series, including this one. */
  copies: readonly number[];
  /**
   * Latest point in time known to be recoverable from the WAL archive. `isFinal` is false if later commits may exist.
   */
  recoverable?: { at: number; isFinal: boolean };
}

/** Only valid while `ReadTask.use` is running. */
export interface OpenBackupFile extends Pick<OpenedContent, 'dump' | 'counts'> {
  /** The decrypted backup, or null for a repository. Reading more than the start of a stream fetches it again. */
  input: BackupInput | null;
  /** Null if no restore was requested or this laptop cannot perform it. */
  restored: RestoredContent | null;
  /** Set if the read has only taken samples. */
  deferred?: DeferredRead | undefined;
}

/** A step restores the other files of a snapshot once the operator has accepted the loss of exactly these. */
export interface CorruptFilesPolicy {
  areExpected: boolean;
  report(files: readonly string[]): 'accepted' | 'new';
}

/** @param date returns the creation time that the dump states */
export type SendDump = (input: BackupInput, date: (read: BackupInspection) => number | null) => Promise<SentDump>;

export interface ReadTask {
  spec: BackupSpec;
  context: BackupContext;
  reading: Reading;
  /** Files that `use` will read. A streamed backup extracts them during its first pass. */
  wantedFiles?: ReadonlySet<string | null> | undefined;
  /** A path pattern. If set, a repository may leave out everything else, and verifies only what it extracts. */
  only?: string | undefined;
  /** A restore streams files wherever it can, and keeps few of them on this laptop. */
  isRestore?: boolean;
  /** Set by a restore of files. They are then streamed if the format has a pass, and never extracted instead. */
  tap?: FileTap | undefined;
  /** If set, restic and Borg only list their snapshot, and this gets its files. */
  fetchListed?: FetchListed | undefined;
  /** Set by a restore whose target takes this dump directly. */
  sendDump?: SendDump | undefined;
  corruptFiles?: CorruptFilesPolicy | undefined;
  /** Receives the paths of a repository's snapshot, before a restore reads any of them. */
  onListed?: ((names: Iterable<string>) => void) | undefined;
  /** True if each pass fetches or decrypts the backup again. */
  isCostlyToRead?: boolean | undefined;
  /** Identifies a repository from one test to the next, even if this read uses a mirror. Absent for a nested one. */
  address?: string | undefined;
  /** Called at most once. The reader stops its server and removes its files afterwards. */
  use(copy: OpenBackupFile): Promise<void>;
}

export class Reading {
  /** Subject of the summary, such as "shop.sql.gz" or "The snapshot 2bcca5d7". */
  label = '';
  levels: Levels = {};
  facts: BackupFacts = {};
  timing: BackupTiming | null = null;
  /** Sentences appended to the summary, regardless of the outcome. */
  remarks: string[] = [];
  /** Warnings that a newer backup may be missing. */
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

  /** Adds what another read of the same restore point has found. */
  adopt({ label, levels, facts, timing, remarks }: Reading): void {
    this.label ||= label;
    this.timing = structuredClone(timing) ?? this.timing;
    Object.assign(this.levels, structuredClone(levels));
    this.note(structuredClone(facts));
    this.remarks.push(...remarks);
  }

  /** Records where the backup was restored, and the limits of that test. */
  noteServer({ isIsolated, productionImage, note }: RestoredBackup): void {
    if (isIsolated !== undefined) this.note({ server_isolated: isIsolated });
    if (productionImage !== undefined) this.note({ server_image: productionImage });
    if (note !== undefined) this.note({ note: [this.facts.note ?? [], note].flat().join(' ') });
  }

  /** Reports the current level to the progress display. */
  begin(level: VerificationLevel): void {
    this.#context.tracker?.begin(level);
  }

  /** Records a level's result. Returns false if the level failed. */
  set(level: VerificationLevel, result: LevelResult): boolean {
    const now = this.#context.clock.uptime();
    this.levels[level] = { ...withShownDetail(result, this.#context), ms: Math.round(now - this.#since) };
    this.#since = now;
    return result.ok !== false;
  }

  fail(level: VerificationLevel, by: string, found: FoundFault): void {
    this.set(level, levelFailed(by, found));
  }

  /** Removes this level and all higher ones. */
  withdraw(from: VerificationLevel): void {
    this.levels = levelsBelow(this.levels, from);
  }

  wants(level: VerificationLevel): boolean {
    return isAtLeast(this.#spec.level, level);
  }

  holds(level: VerificationLevel): boolean {
    return this.levels[level]?.ok === true;
  }

  get isBroken(): boolean {
    return firstFailed(this.levels) !== undefined;
  }

  /**
   * @param start uptime when the restore started
   * @param bytes number of bytes written
   */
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

/** Keeps quotes from the backup only if the caller is allowed to see data. */
export function withShownDetail(result: LevelResult, { hidesData }: Pick<BackupContext, 'hidesData'>): LevelResult {
  if (result.ok !== false) return result;
  const { by, fault, detail, detailWithData = detail } = result;
  return { ok: false, by, fault, detail: hidesData === true ? detail : detailWithData };
}

/** With a WAL archive, the restored data is later than the backup. */
export const dataTimeOf = (timing: BackupTiming | null): number | undefined => timing?.recoverable?.at ?? timing?.at;

/** Timing for a backup whose tool records the exact time. */
export const exactTiming = (at: number, copies: readonly number[]): BackupTiming => ({ at, atLatest: at, copies });
