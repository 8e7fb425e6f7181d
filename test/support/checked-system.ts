/** A system with snapshots in a real data folder, for tests of its checks. */
import { mkdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { CheckResult, ReadinessReport } from '../../electron/contract/readiness.ts';
import type { Runbook } from '../../electron/contract/runbook.ts';
import { SNAPSHOT_KEY, type Snapshot } from '../../electron/contract/snapshot.ts';
import { HOUR_MS } from '../../electron/contract/wording.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { createSecretStore } from '../../electron/engine/base/secrets/secret-store.ts';
import type { DataFolder } from '../../electron/engine/data-folder/open/open-data-folder.ts';
import { type CheckRequest, runReadinessChecks } from '../../electron/engine/data-folder/open/run-readiness-checks.ts';
import { SnapshotStore } from '../../electron/engine/snapshots/store/store.ts';
import { commandFolder } from './command-folder.ts';
import { SAMPLE_KEY, type SampleReading, storeSnapshot } from './snapshots.ts';
import { runbookText, writeSystem } from './system-folder.ts';
import { openFolder } from './till.ts';
import { findRunbook } from '../../electron/engine/runbooks/format/library.ts';

export const hoursAgo = (hours: number): number => Math.floor((Date.now() - hours * HOUR_MS) / 1000) * 1000;

type Request = CheckRequest & { key?: string | null; known?: Record<string, string> };

export class CheckedSystem {
  readonly #cli = commandFolder();
  readonly folder: DataFolder;
  readonly store = new SnapshotStore(this.#cli.data);
  readonly backups = join(this.#cli.folder, 'backups');
  /** Moves the clock of the checks forward. */
  aheadMs = 0;

  constructor() {
    onTestFinished(() => this.#cli.remove());
    mkdirSync(this.backups);
    const clock = systemClock();
    this.folder = openFolder(this.#cli, {
      ...clock,
      now: () => Date.now() + this.aheadMs,
      uptime: () => clock.uptime() + this.aheadMs,
    });
  }

  /**
   * @param restores the backup to restore into each target
   * @param more the end of the runbook
   */
  define(
    fields: { places?: object; snapshot?: object } & Record<string, unknown>,
    restores: Record<string, string | { backup: string; only?: string; database?: string }> = {},
    more = '',
  ): void {
    const steps = Object.entries(restores).map(([on, backup]) => ({
      id: `restore-${on}`,
      kind: 'restore',
      on,
      ...(typeof backup === 'string' ? { backup } : backup),
    }));
    const system = {
      ...fields,
      places: { server: { ssh: 'root@shop.invalid' }, ...fields.places },
      snapshot: { compose: 'shop', on: 'server', ...fields.snapshot },
    };
    const manual = { id: 'announce', kind: 'manual', budget: '1m', confirm: 'Users have been told.' };
    writeSystem(join(this.#cli.folder, 'shop'), system, { shop: runbookText('shop', [...steps, manual], {}, more) });
  }

  get runbook(): Runbook {
    return findRunbook(join(this.#cli.folder, 'shop', 'shop.runbook.md'), []).runbook;
  }

  snapshot(reading: SampleReading, now = Date.now()): Promise<Snapshot> {
    return storeSnapshot(this.#cli.data, reading, { now });
  }

  /** @param write creates the file */
  backUp(name: string, madeAt: number, write: (path: string) => void): void {
    const path = join(this.backups, name);
    write(path);
    utimesSync(path, new Date(madeAt), new Date(madeAt));
  }

  /** @param request.key null if the snapshot key is locked */
  run(only: readonly string[], { key = SAMPLE_KEY, known = {}, ...request }: Request = {}): Promise<ReadinessReport> {
    const secrets = createSecretStore();
    if (key !== null) secrets.put(SNAPSHOT_KEY, Buffer.from(key), 'a test');
    for (const [name, value] of Object.entries(known)) secrets.put(name, Buffer.from(value), 'a test');
    return runReadinessChecks(this.folder, this.runbook, { ...request, only, secrets });
  }

  async check(prerequisite: string, request?: Request): Promise<CheckResult> {
    await this.run([`snapshot-${prerequisite}`], request);
    return this.shown(prerequisite);
  }

  /** Returns the JSON of `system list`. */
  async status(): Promise<string> {
    const { stdout, stderr } = await this.#cli.run(
      'system',
      'list',
      '--runbooks',
      join(this.#cli.folder, 'shop'),
      '--json',
    );
    if (stdout === '') throw new Error(stderr);
    return stdout;
  }

  /** Returns what the readiness screen shows, without running the check. */
  shown(prerequisite: string): CheckResult {
    const result = this.folder.readiness.view(this.runbook).checks.find(({ id }) => id === `snapshot-${prerequisite}`);
    if (result === undefined) throw new Error(`The runbook has no check for ${prerequisite}.`);
    return result;
  }
}
