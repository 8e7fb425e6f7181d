/**
 * Manages the main data folder and the demo's, which is opened on first use. The runbook or run determines which one
 * applies.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../contract/errors.ts';
import type { Runbook } from '../../contract/runbook.ts';
import { compareCodeUnits } from '../../contract/compare-code-units.ts';
import type { RunSummary } from '../../contract/run/summary.ts';
import type { DataFolderOptions } from '../data-folder/open/folder-options.ts';
import { openDataFolder, type DataFolder } from '../data-folder/open/open-data-folder.ts';
import { demoDataDir } from '../features/demo/demo-data-dir.ts';
import { findPracticeDataTime, needsPracticeData } from '../features/demo/practice-data.ts';
import { DEMO_ID, isDemoId } from '../../contract/demo.ts';
import { demoFolderOptions, prepareDemo } from '../features/demo/open-demo.ts';
import type { LiveRun } from '../recovery/run/manager/live-run.ts';
import type { LibraryEntry } from '../runbooks/format/library.ts';
import { createCatchUp } from '../features/catch-up/create-catch-up.ts';
import { readFindings } from '../features/status/collect-home.ts';

export class RealAndDemoFolders {
  readonly real: DataFolder;
  readonly #options: DataFolderOptions;
  readonly #opened: (folder: DataFolder) => void;
  /** The number of entries that other processes have appended since the window opened. */
  entriesOfOthers = 0;
  #demo: DataFolder | null = null;
  #openingDemo: Promise<DataFolder> | null = null;

  /**
   * Throws the same errors as `openDataFolder`.
   * @param opened Called with each folder when it is opened.
   */
  constructor(options: DataFolderOptions, opened: (folder: DataFolder) => void) {
    this.#options = options;
    this.#opened = opened;
    this.real = this.#open(options);
  }

  all(): DataFolder[] {
    if (existsSync(join(demoDataDir(this.#options.dataDir), 'journal.sqlite'))) this.openDemoFolder();
    return this.#demo === null ? [this.real] : [this.real, this.#demo];
  }

  /** Creates the demo's folder if it does not exist, but no sample data. */
  openDemoFolder(): DataFolder {
    return (this.#demo ??= this.#open(demoFolderOptions(this.#options)));
  }

  /** Reads the entries that other processes have appended. */
  catchUp(): void {
    for (const { journal } of this.all()) journal.catchUp();
  }

  /** Returns the folder to read from. Falls back to the main folder if the demo has never been opened. */
  ofRunbook(id: string): DataFolder {
    return isDemoId(id) ? (this.all()[1] ?? this.real) : this.real;
  }

  /** Returns the folder to write to. Prepares the demo if needed, exactly once even with concurrent calls. */
  async openForWrite(id: string): Promise<DataFolder> {
    if (id !== DEMO_ID) return isDemoId(id) ? this.openDemoFolder() : this.real;
    const opened = this.all()[1];
    if (opened !== undefined && this.#openingDemo === null && !this.#needsPreparing(opened)) return opened;
    this.#openingDemo ??= this.#prepareDemo().finally(() => (this.#openingDemo = null));
    return this.#openingDemo;
  }

  findRun(run: string): DataFolder | null {
    return this.all().find(({ runs }) => runs.has(run)) ?? null;
  }

  /** @throws EngineError `not-found` */
  ofRun(run: string): DataFolder {
    const found = this.findRun(run);
    if (found === null)
      throw new EngineError('not-found', `Run ${run} not found.`, { hint: 'To list runs, run: blackstart runs' });
    return found;
  }

  /** @throws EngineError `not-found` or `refused` */
  findRunbook(id: string): LibraryEntry & { runbook: Runbook } {
    return (id === DEMO_ID ? this.real : this.ofRunbook(id)).library.find(id);
  }

  listRunbooks(): Runbook[] {
    return this.real.library.runbooks();
  }

  /** Sorted latest first. */
  listRunSummaries(): RunSummary[] {
    return this.all()
      .flatMap(({ runs }) => runs.summaries())
      .sort((a, b) => compareCodeUnits(b.id, a.id));
  }

  /** Sorted latest first. See `RunManager.latestSummaries`. */
  listLatestRunSummaries(): RunSummary[] {
    return this.all()
      .flatMap(({ runs }) => runs.latestSummaries())
      .sort((a, b) => compareCodeUnits(b.id, a.id));
  }

  /** Returns the runs that this process owns. */
  liveRuns(): LiveRun[] {
    return this.all().flatMap(({ runs }) => runs.liveRuns());
  }

  async close(): Promise<void> {
    await this.#openingDemo?.catch(() => undefined);
    await this.#demo?.close();
    await this.real.close();
  }

  #open(options: DataFolderOptions): DataFolder {
    const folder: DataFolder = openDataFolder({ ...options, readFindings, catchUp: createCatchUp(() => folder) });
    folder.journal.subscribeToOthers((events) => (this.entriesOfOthers += events.length));
    this.#opened(folder);
    return folder;
  }

  /** Stale sample data would miss the RPO, but it must not be replaced while a run is using it. */
  #needsPreparing({ dataDir, runs }: DataFolder): boolean {
    const isInUse = runs.liveRuns().length > 0 && findPracticeDataTime(dataDir) !== null;
    return !isInUse && needsPracticeData(dataDir, this.#options.clock.now());
  }

  async #prepareDemo(): Promise<DataFolder> {
    const folder = this.openDemoFolder();
    await folder.exclusively(() => prepareDemo(folder));
    return folder;
  }
}
