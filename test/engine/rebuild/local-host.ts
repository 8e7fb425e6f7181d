/** Runs the compiled actions of a rebuild on this machine, with a temporary folder as the home of an ordinary account. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { StepAction } from '../../../electron/contract/step.ts';
import { fillArgs } from '../../../electron/engine/databases/load-commands.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { runQuietly } from '../../../electron/engine/base/tool/run-quietly.ts';
import { hostActions } from '../../../electron/engine/runbooks/system-file/rebuild/host-actions.ts';
import type { RebuildSite } from '../../../electron/engine/runbooks/system-file/rebuild/rebuild-target.ts';
import { ResolvedTargets } from '../../../electron/engine/runbooks/system-file/resolved-targets.ts';
import { StepPlacer } from '../../../electron/engine/runbooks/system-file/step-placer.ts';
import type { TaskContext, TaskResult } from '../../../electron/engine/rebuild/task.ts';
import { runTask } from '../../../electron/engine/platforms/tasks.ts';
import { SnapshotStore } from '../../../electron/engine/snapshots/store/store.ts';
import { SITE_HANDOVER, SiteHandover } from '../../../electron/contract/rebuild.ts';
import { SAMPLE_KEY, type SampleReading, storeSnapshot } from '../../support/snapshots.ts';

const system = { blackstart: 1, system: 'shop', title: 'Shop', places: { server: 'laptop' } } as const;
const resolver = new ResolvedTargets(system, 'live', false);

export const LOCAL_SITE: RebuildSite = {
  system,
  placer: new StepPlacer(resolver, 'server', false),
  host: resolver.place('server'),
  databases: [],
  there: (argv) => [...argv],
};

export async function createLocalHost(read: (home: string) => Promise<SampleReading>) {
  const home = mkdtempSync(join(tmpdir(), 'local-host-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  mkdirSync(join(home, 'bin'));
  // As root, the scripts would write to /var/lib.
  writeFileSync(join(home, 'bin', 'id'), '#!/bin/sh\necho 1000\n', { mode: 0o755 });
  const env = { HOME: home, PATH: `${home}/bin:${process.env['PATH'] ?? ''}` };
  const store = new SnapshotStore(home);
  const snapshot = await storeSnapshot(home, await read(home));
  const values: Record<string, string> = {};
  const { signal } = new AbortController();
  const contextOf = ({ run = [], task }: Pick<StepAction, 'run' | 'task'>): TaskContext => ({
    args: task?.args ?? {},
    values,
    defaults: {},
    isLive: true,
    system,
    settings: { compose: 'shop', on: 'server' },
    hosts: null,
    store,
    records: null,
    env,
    runDir: home,
    clock: systemClock(),
    signal,
    print: () => undefined,
    snapshot: () => snapshot,
    open: () => store.open(snapshot, SAMPLE_KEY),
    findRestorePoint: async () => null,
    async run(stdin = { bytes: new Uint8Array() }) {
      const request = { cwd: home, env, signal, stdin, marker: crypto.randomUUID(), timeoutMs: 60_000 };
      const { stdout, stderr, problem } = await runQuietly(fillArgs(run, values), request);
      return { ok: problem === null, isStarted: true, hostKey: undefined, stdout, stderr, error: problem ?? '' };
    },
  });
  /** Stops at the first problem. */
  async function perform(
    actions: Pick<StepAction, 'run' | 'task'>[],
    more: Partial<TaskContext> = {},
  ): Promise<TaskResult['problem']> {
    for (const action of actions) {
      const { problem, captures } = await runTask(action.task?.name ?? '', { ...contextOf(action), ...more });
      Object.assign(values, captures);
      if (problem !== undefined) return problem;
    }
    return undefined;
  }
  async function handOver(): Promise<SiteHandover> {
    await perform([hostActions(LOCAL_SITE).handOver()]);
    return SiteHandover.parse(JSON.parse(values[SITE_HANDOVER] ?? ''));
  }
  return { home, snapshot, values, contextOf, perform, handOver };
}
