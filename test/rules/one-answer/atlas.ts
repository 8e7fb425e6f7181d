/** The system of the rule "One answer": a site with maps, a database and a health check, all on this machine. */
import { execFileSync } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { MethodName, MethodParams, MethodResult } from '../../../electron/contract/methods.ts';
import type { DataItem } from '../../../electron/contract/snapshot.ts';
import { HOUR_MS, iso } from '../../../electron/contract/wording.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { NOTHING_MEASURED } from '../../../electron/engine/comparison/measurement.ts';
import { type DataFolder, openDataFolder } from '../../../electron/engine/data-folder/open/open-data-folder.ts';
import { recordBaseline } from '../../../electron/engine/features/refresh/record-baseline.ts';
import { openConsoleEngine } from '../../../electron/engine/window-api/page-engine.ts';
import type { CommandResult } from '../../integration/command-line.ts';
import { callEngine } from '../../support/call-engine.ts';
import { commandFolder } from '../../support/command-folder.ts';
import { ENROLL, OPERATOR_ENV } from '../../support/hosts/operator.ts';
import { FILES_KEY, measureFolder, volumeItem } from '../../support/measure-folder.ts';
import { sampleReading, storeSnapshot } from '../../support/snapshots.ts';
import { checkText, runbookText, writeSystem } from '../../support/system-folder.ts';
import { findRunbook } from '../../../electron/engine/runbooks/format/library.ts';

/** The site is saved by `tar -g` with its own checksum list, and the database as a copy. */
const BACKUP_JOB = `
sum_site() { (cd site && find maps tiles -type f | sort | xargs sha256sum >SHA256SUMS); }
save_site() { level=$1; shift; tar -g snar -czf "nas/site-level$level.tar.gz" "$@" -C site .; }
save_places() { cp places.db "nas/places-$1.db"; }
`;

const FIRST_NIGHT = `
mkdir -p site/maps site/tiles nas live
for n in $(seq 20); do seq $n 200 >site/maps/$n.txt; seq $n 300 >site/tiles/$n.txt; done
sqlite3 places.db 'CREATE TABLE places AS SELECT value AS id, value * 1.5 AS height FROM generate_series(1, 200)'
echo 'The atlas is open' | tee page.txt >sandbox-page.txt
sum_site; find site -exec touch -d '3 days ago' {} +
save_site 0; save_places 0; touch -d '20 hours ago' nas/*
`;

/** The nightly refresh must not find this machine's Docker. */
const ENV = { ...OPERATOR_ENV, DOCKER_HOST: 'unix:///nonexistent/docker.sock' };
const NOT_NEEDED = 'It is a static site';
const RESTORES = [
  { id: 'site', kind: 'restore', backup: 'site', on: 'site' },
  { id: 'places', kind: 'restore', backup: 'places', on: 'places' },
];
const READ_PAGE = { run: ['cat', '{{page}}'], expect: { contains: 'open' } };
const HEALTH_CHECK = { id: 'works', kind: 'check', check: 'works', restores_service: true };

export interface AtlasOptions {
  /** Replaces the steps that restore the backups. */
  restores?: readonly object[];
  /** Production has been read, so backups are compared with it. */
  isMeasured?: boolean;
  /** Replaces the health check, which is a command. */
  healthCheck?: object;
}

export class Atlas {
  readonly cli = commandFolder(ENV);
  #measured: { snapshot: string; item: DataItem } | null = null;
  readonly #options = {
    dataDir: this.cli.data,
    runbookDirs: [],
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: 'blackstart',
    env: { PATH: process.env['PATH'] ?? '', ...ENV },
  };

  at(...names: string[]): string {
    return join(this.cli.folder, ...names);
  }

  shell(script: string): string {
    return execFileSync('bash', ['-ec', BACKUP_JOB + script], { cwd: this.cli.folder, encoding: 'utf8' });
  }

  async mustRun(...argv: string[]): Promise<CommandResult> {
    const result = await this.cli.run(...argv);
    expect(result.status, `${argv.join(' ')}\n${result.stdout}${result.stderr}`).toBe(0);
    return result;
  }

  /** Starts the window's engine for one call, as if the operator opened the window after a command. */
  async askWindow<M extends MethodName>(method: M, params: MethodParams<M>): Promise<MethodResult<M>> {
    const engine = openConsoleEngine(this.#options);
    return callEngine(engine, method, params).finally(() => engine.close());
  }

  async record(write: (folder: DataFolder) => unknown): Promise<void> {
    const folder = openDataFolder(this.#options);
    write(folder);
    await folder.close();
  }

  /** Adds the system, tests the sound backups of its first night, and keeps that state for `reset`. */
  async add({ restores = RESTORES, isMeasured = false, healthCheck = READ_PAGE }: AtlasOptions): Promise<void> {
    this.shell(FIRST_NIGHT);
    const fields = {
      system: 'atlas',
      title: 'Atlas',
      targets: { rto: '2h', rpo: '24h' },
      not_needed: { keys: NOT_NEEDED, tls: NOT_NEEDED, images: NOT_NEEDED, config: NOT_NEEDED },
      backups: { site: { at: this.at('nas/site-*.tar.gz') }, places: { at: this.at('nas/places-*.db') } },
      places: {
        server: 'laptop',
        site: { folder: this.at('live/site'), on: 'server' },
        places: { sqlite: this.at('live/places.db') },
      },
      ...(isMeasured && { snapshot: { compose: 'atlas', on: 'server' } }),
      values: { page: this.at('page.txt') },
      works: { ...healthCheck, once: true },
      rehearsal: { works: 'same', values: { page: this.at('sandbox-page.txt') } },
    };
    const runbook = runbookText('atlas', [...restores, HEALTH_CHECK], { system: 'atlas' });
    writeSystem(this.at('files'), fields, { atlas: runbook });
    if (isMeasured) this.#requireComparison();
    await this.mustRun(...ENROLL);
    await this.mustRun('runbook', 'add', 'files', '--link', '--sign', '--by', 'Kim');
    if (isMeasured) await this.#storeSnapshot();
    await this.#measureProduction(Date.now() - 21 * HOUR_MS);
    await this.#measureProduction(Date.now() - 19 * HOUR_MS);
    await this.mustRun('ready', 'atlas');
    this.shell('mkdir first-night; cp -a data nas site places.db snar *page.txt first-night');
  }

  reset(): void {
    this.shell('rm -rf data nas site live/* restored; cp -a first-night/. .');
  }

  /** Runs the backup job, and then measures production as a nightly run does. */
  async passNight(script: string, { isSettled = true } = {}): Promise<void> {
    this.shell(script);
    // A backup that is seconds old would count as still being written.
    if (isSettled) this.shell(`find nas -type f -mmin -60 -exec touch -d '10 minutes ago' {} +`);
    await this.#measureProduction();
  }

  /** A server's rebuild requires this check, but the atlas has no rebuild. */
  #requireComparison(): void {
    const path = this.at('files/atlas.runbook.md');
    const derived = findRunbook(path, []).runbook.checks.find(({ id }) => id === 'snapshot-backups');
    appendFileSync(path, checkText({ ...derived?.block, id: 'snapshot-backups', severity: 'blocker' }));
  }

  async #storeSnapshot(): Promise<void> {
    const path = this.at('live/site');
    const item: DataItem = { ...volumeItem(path, path), id: `folder:${path}`, kind: 'folder' };
    const reading = await sampleReading({ deployment: { data: [item] } });
    const { id } = await storeSnapshot(this.cli.data, reading, { system: 'atlas', now: Date.now() - 22 * HOUR_MS });
    this.#measured = { snapshot: id, item };
  }

  async #measureProduction(at = Date.now()): Promise<void> {
    if (this.#measured === null) return;
    const { snapshot, item } = this.#measured;
    const measurement = { ...NOTHING_MEASURED, files: await measureFolder(this.at('site'), { item, now: at }) };
    const baseline = { system: 'atlas', snapshot, measured_at: iso(at), key: FILES_KEY, measurement };
    await this.record((folder) => recordBaseline(folder, baseline));
  }
}
