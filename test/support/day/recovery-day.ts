/**
 * Simulates a day with three concurrent live recoveries, in rounds. In each round, every run has a program that floods
 * its output, a program that prints one line, a wait, a note and an ad-hoc command, and the laptop suffers a
 * disruption.
 * The runs have system files and share one incident, which is closed in the evening. A key escrow is started in the
 * morning and left unfinished. The test controls both the clock and when programs exit, so the result does not depend
 * on machine speed.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { EngineError } from '../../../electron/contract/errors.ts';
import type { RecoveryKeyView } from '../../../electron/contract/key-register.ts';
import { viewRecoveryKey } from '../../../electron/engine/keys/register/register.ts';
import type { Report } from '../../../electron/contract/report.ts';
import type { AuditLogVerification } from '../../../electron/contract/audit-log.ts';
import type { RunView, StepView } from '../../../electron/contract/run.ts';
import { readDataFolder, type DataFolderReader } from '../../../electron/engine/data-folder/open/read-data-folder.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { verifyAuditLog } from '../../../electron/engine/audit-log/verify/verify-audit-log.ts';
import type { EngineClient } from '../../../renderer/src/engine-client.ts';
import { wikiRunbook, wikiStep } from '../command-folder.ts';
import { mountSmallDisk, type SmallDisk } from '../small-disk.ts';
import { typedPage } from '../paper-sheets.ts';
import { systemText } from '../system-folder.ts';
import { startLaptop, type Laptop } from './laptop.ts';
import type { Usage } from './messages.ts';

export const SYSTEMS = ['shop', 'mail', 'wiki'];
export const MINUTE = 60_000;
export const SLEEP_MS = 40 * MINUTE;
export const JUMPS_MS = { 'clock-back': -120 * MINUTE, 'clock-forward': 30 * MINUTE };
/** Just small enough for the engine to buffer the entire output, in case the operator wants to keep it. */
export const UNPLANNED_BYTES = 1_000_000;
const OPERATOR = { operator: 'kim-lee', passphrase: 'four quiet words here' };
/** Upper bound on the notes that may still fit in the journal's write-ahead log when the disk is full. */
const MAX_NOTES = 2000;

export type Trouble = 'none' | 'window-closed' | 'sleep' | 'full-disk' | keyof typeof JUMPS_MS;

export interface DayPlan {
  /** One disruption per round. */
  troubles: readonly Trouble[];
  roundMinutes: number;
  floodBytes: number;
  hasLeak: boolean;
  /**
   * Real-time limit. It must be shorter than the test timeout, which would leave the engine running and its disk
   * mounted.
   */
  giveUpMs: number;
}

export interface DayResult {
  /** The engine's resource usage after each round. */
  usage: Usage[];
  /** In the order of `SYSTEMS`. `notes` holds the notes that the engine acknowledged. */
  runs: { report: Report; notes: string[] }[];
  /** Alarms that were sent to windows. */
  alarms: string[];
  record: AuditLogVerification;
  /** System files after the incident was closed, in the order of `SYSTEMS`. */
  systemFiles: string[];
  escrow: RecoveryKeyView | null;
  /** True if a command ran even though it was rejected because the disk was full. */
  hasUnrecordedEffect: boolean;
}

/** The reports and the audit log are read after the engine has been killed. */
export async function simulateDay(plan: DayPlan): Promise<DayResult> {
  const folder = mkdtempSync(join(tmpdir(), 'bs-day-'));
  // The flood output is identical in every round, so it is stored only once, but each round still writes a new copy
  // first.
  const disk = mountSmallDisk(String(2 * SYSTEMS.length * plan.floodBytes + 32 * 2 ** 20));
  const dataDir = join(disk.path, 'data');
  mkdirSync(join(folder, 'runbooks'));
  const systemFile = (system: string): string => join(folder, 'runbooks', `${system}.system.yaml`);
  for (const system of SYSTEMS) {
    writeFileSync(systemFile(system), systemText({ system, values: { word: 'outdated' } }));
    writeFileSync(join(folder, 'runbooks', `${system}.runbook.md`), runbookOf(system, plan, folder));
  }
  const laptop = startLaptop(dataDir, join(folder, 'runbooks'), plan.hasLeak);
  try {
    const day = new Day(
      { plan, laptop, disk, dataDir, folder },
      await Promise.race([laptop.openWindow(), laptop.crashed]),
    );
    const stuck = pause(plan.giveUpMs, null, { ref: false }).then(() => {
      throw new Error(`The day stands still after ${day.usage.length} rounds.`);
    });
    await Promise.race([day.live(), laptop.crashed, stuck]);
    await laptop.kill();
    const runs = withReader(dataDir, ({ reports }) =>
      day.runs.map(({ id, notes }) => ({ report: reports.ofRun(id), notes })),
    );
    return {
      usage: day.usage,
      runs,
      alarms: day.alarms,
      record: await verifyAuditLog(dataDir),
      systemFiles: SYSTEMS.map((system) => readFileSync(systemFile(system), 'utf8')),
      escrow: withReader(dataDir, ({ journal }) => viewRecoveryKey(journal, 'shop', Date.now())),
      hasUnrecordedEffect: existsSync(join(folder, 'unrecorded')),
    };
  } finally {
    await laptop.kill();
    rmSync(folder, { recursive: true });
    disk.unmount();
  }
}

function runbookOf(system: string, { troubles, roundMinutes, floodBytes }: DayPlan, folder: string): string {
  const steps = troubles.map((_, round) => {
    // Also exit if the folder is gone, so that a failed test leaves no process behind.
    const gate = `until test -e ${folder}/go-${round} || ! test -d ${folder}; do sleep 0.05; done`;
    const isLast = round === troubles.length - 1;
    return [
      wikiStep(`flood-${round}`, `kind: run\nrun: [sh, -c, '${gate}; yes ${system} | head -c ${floodBytes}']`),
      wikiStep(`line-${round}`, `kind: run\nrun: [echo, '{{word}} ${round}']`),
      wikiStep(`wait-${round}`, `kind: wait\nfor: ${roundMinutes - 2}m\nrestores_service: ${isLast}`),
    ].join('');
  });
  return wikiRunbook(`## Work\n${steps.join('')}`)
    .replace('id: wiki-restore', `id: ${system}`)
    .replace('system: wiki', `system: ${system}`);
}

function withReader<T>(dataDir: string, read: (folder: DataFolderReader) => T): T {
  const options = { dataDir, runbookDirs: [], clock: systemClock(), nodePath: process.execPath, launcher: '', env: {} };
  const folder = readDataFolder(options);
  try {
    return read(folder);
  } finally {
    folder.close();
  }
}

interface DayPlace {
  plan: DayPlan;
  laptop: Laptop;
  disk: SmallDisk;
  dataDir: string;
  folder: string;
}

class Day {
  readonly runs: { id: string; notes: string[] }[] = [];
  readonly usage: Usage[] = [];
  readonly alarms: string[] = [];
  readonly #place: DayPlace;
  #window: EngineClient;

  constructor(place: DayPlace, window: EngineClient) {
    this.#place = place;
    this.#window = this.#listenTo(window);
  }

  async live(): Promise<void> {
    await this.#window.call('people.enroll', { name: 'Kim Lee', roles: ['operator'], passphrase: OPERATOR.passphrase });
    const sheet = await this.#beginEscrow();
    for (const id of SYSTEMS) {
      const despite = { acknowledge_unsigned: 'It is ours', proceed_not_ready: 'No time' };
      const request = { systems: [id], mode: 'live' as const, ...OPERATOR, ...despite };
      const { members } = await this.#window.call('incident.start', request);
      const run = members.find(({ runbook }) => runbook === id)?.run?.id ?? '';
      this.runs.push({ id: run, notes: [] });
      await this.#window.call('run.command', {
        run,
        command: { do: 'change', name: 'word', value: id, reason: 'It has moved', step: null, repeat: [] },
      });
    }
    for (const [round, trouble] of this.#place.plan.troubles.entries()) await this.#liveRound(round, trouble);
    await this.#until(({ state }) => state === 'succeeded');
    await this.#window.call('sheets.read', { key: 'shop', sheet: { label: 'typed', bytes: Buffer.from(sheet) } });
    await this.#closeOutage();
  }

  /** @returns the first share sheet as a user would type it */
  async #beginEscrow(): Promise<string> {
    const window = this.#window;
    await window.call('sheets.choose-key', {
      key: 'shop',
      as: 'new',
      from: { generate: 'age' },
      backups: null,
      is_unused: true,
    });
    await window.call('sheets.split', {
      threshold: 2,
      people: ['Ada Sample', 'Ben Sample'],
      organisation: null,
      by: 'Kim Lee',
    });
    await window.call('sheets.pages', {});
    const { html } = await window.call('sheets.pages', { only: 1 });
    await window.call('sheets.enroll', {});
    return typedPage(1, html);
  }

  async #closeOutage(): Promise<void> {
    const { id } = await this.#window.call('incident.view', { id: 'last' });
    const answers = { works: {}, works_at: null, note: '', what: 'The power failed', open: [] };
    await this.#window.call('incident.close', {
      id,
      by: 'Kim Lee',
      answers,
      keep: SYSTEMS.map((system) => `${system}/word`),
    });
  }

  async #runUnplanned(run: string, text: string): Promise<void> {
    await this.#window.call('run.command', { run, command: { do: 'command', target: 'laptop', text, step: null } });
  }

  /** Simulates two minutes of running programs, followed by the wait. */
  async #liveRound(round: number, trouble: Trouble): Promise<void> {
    const { laptop, plan } = this.#place;
    const flood = `flood-${round}`;
    const line = `line-${round}`;
    const wait = `wait-${round}`;
    await this.#start(flood);
    // The PID is recorded shortly after the program starts, and that delay also runs on the injected clock.
    let passed = 0;
    await this.#untilStep(
      flood,
      ({ pid }) => pid !== null,
      async () => {
        await laptop.order({ do: 'pass', ms: 20 });
        passed += 20;
      },
    );
    await laptop.order({ do: 'pass', ms: MINUTE - passed });
    await this.#floodThrough(round, trouble);
    await this.#start(line);
    await this.#untilStep(wait, ({ state }) => state === 'running');
    for (const run of this.runs) await this.#note(run, `Round ${round} is done`);
    for (const { id } of this.runs) await this.#runUnplanned(id, `yes ${round} | head -c ${UNPLANNED_BYTES}`);
    await this.#until(({ commands }) => commands.every(({ state }) => state !== 'running'));
    this.usage.push(await laptop.measure());
    await laptop.order({ do: 'pass', ms: (plan.roundMinutes - 2) * MINUTE });
  }

  /** Takes one simulated minute, plus any time spent suspended. */
  async #floodThrough(round: number, trouble: Trouble): Promise<void> {
    const { laptop, folder, dataDir } = this.#place;
    const letFlood = (): void => writeFileSync(join(folder, `go-${round}`), '');
    const hasFlooded = (view: RunView): boolean => stepOf(view, `flood-${round}`).state === 'succeeded';
    if (trouble === 'full-disk') return this.#floodFullDisk(letFlood, hasFlooded);
    if (trouble === 'sleep') await laptop.order({ do: 'suspend', ms: SLEEP_MS });
    if (trouble === 'clock-back' || trouble === 'clock-forward')
      await laptop.order({ do: 'jump', ms: JUMPS_MS[trouble] });
    if (trouble === 'window-closed') await laptop.order({ do: 'close-window' });
    await laptop.order({ do: 'pass', ms: MINUTE });
    letFlood();
    if (trouble === 'window-closed') {
      while (!withReader(dataDir, ({ runs }) => this.runs.every(({ id }) => hasFlooded(runs.view(id)))))
        await pause(200);
      this.#window = this.#listenTo(await laptop.openWindow());
    }
    await this.#until(hasFlooded);
  }

  async #floodFullDisk(letFlood: () => void, hasFlooded: (view: RunView) => boolean): Promise<void> {
    const { laptop, disk, folder } = this.#place;
    disk.fill();
    letFlood();
    await this.#until((view) => view.disk_problem !== undefined || hasFlooded(view));
    for (const run of this.runs) await this.#noteUntilRefused(run);
    for (const { id } of this.runs)
      await this.#runUnplanned(id, `touch ${folder}/unrecorded`).catch((thrown: unknown) => {
        if (!isDiskError(thrown)) throw thrown;
      });
    await laptop.order({ do: 'pass', ms: MINUTE / 2 });
    disk.empty();
    await laptop.order({ do: 'pass', ms: MINUTE / 2 });
    await this.#until(hasFlooded);
  }

  async #noteUntilRefused(run: Day['runs'][number]): Promise<void> {
    for (let count = 0; count < MAX_NOTES; count += 1) {
      try {
        await this.#note(run, `The disk is full, note ${count}`);
      } catch (thrown) {
        if (isDiskError(thrown)) return;
        throw thrown;
      }
    }
    throw new Error('The full disk refused no note.');
  }

  async #note({ id, notes }: Day['runs'][number], text: string): Promise<void> {
    await this.#window.call('run.command', { run: id, command: { do: 'note', step: null, text } });
    notes.push(text);
  }

  async #start(step: string): Promise<void> {
    await this.#untilStep(step, ({ state }) => state === 'waiting');
    await Promise.all(
      this.runs.map(({ id }) => this.#window.call('run.command', { run: id, command: { do: 'start', step } })),
    );
  }

  #untilStep(step: string, holds: (step: StepView) => boolean, meanwhile?: () => Promise<void>): Promise<void> {
    return this.#until((view) => holds(stepOf(view, step)), meanwhile);
  }

  /**
   * Waits until the condition holds for every run. Throws if a step fails, because the condition would then never hold.
   */
  async #until(holds: (view: RunView) => boolean, meanwhile?: () => Promise<void>): Promise<void> {
    for (const { id } of this.runs)
      for (let wait = 10; ; wait = Math.min(2 * wait, 500)) {
        await meanwhile?.();
        const view = await this.#window.call('run.view', { run: id });
        if (holds(view)) break;
        const failed = view.steps.find(({ state }) => state === 'failed');
        if (failed !== undefined) throw new Error(`Step ${failed.id} failed: ${failed.reason ?? ''}`);
        await pause(wait);
      }
  }

  #listenTo(window: EngineClient): EngineClient {
    window.onEvent((event) => {
      if (event.event === 'notice' && event.level === 'alarm') this.alarms.push(event.text);
    });
    return window;
  }
}

const isDiskError = (thrown: unknown): boolean => thrown instanceof EngineError && thrown.code === 'disk';

function stepOf({ steps }: RunView, id: string): StepView {
  const step = steps.find((one) => one.id === id);
  if (step === undefined) throw new Error(`The run has no step ${id}.`);
  return step;
}
