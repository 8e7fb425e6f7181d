/** Repeats the comparison of a finished live rebuild, with the baseline and the measured backups of that run. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect } from 'vitest';
import type { RunDocument } from '../../../electron/contract/run.ts';
import { type Clock, systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../../electron/engine/data-folder/open/open-data-folder.ts';
import { measureRebuild, type RebuildRows } from '../../../electron/engine/platforms/measure-rebuild.ts';
import { selectBaseline } from '../../../electron/engine/rebuild/select-baseline.ts';
import { runDirPath } from '../../../electron/engine/recovery/run/manager/read-runs.ts';
import { requireSnapshots } from '../../../electron/engine/runbooks/system-file/rebuild/compile-rebuild.ts';
import { restoresOf } from '../../../electron/engine/runbooks/system-file/snapshot-checks.ts';
import { MeasuredRestore } from '../../../electron/engine/comparison/backups/measured-restore.ts';
import { SnapshotCatalog } from '../../../electron/engine/snapshots/store/catalog.ts';
import { BLACKSTART } from '../../integration/command-line.ts';
import { sourceFolder } from '../source-folder.ts';
import type { HostLab } from './host-lab.ts';
import type { Host } from './host.ts';
import { NO_CLUSTER } from '../../../electron/contract/engine-work.ts';

export type CompareAgain = (clock: Clock) => Promise<RebuildRows>;

export async function comparerOf(lab: HostLab, host: Host, dataDir: string, run: RunDocument): Promise<CompareAgain> {
  const folder = openDataFolder({
    dataDir,
    runbookDirs: [],
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: BLACKSTART,
    env: lab.env,
  });
  const { runbook } = folder.library.find(run.runbook.id);
  await folder.close();
  const { system, settings } = requireSnapshots(runbook.system?.definition ?? null);
  const snapshot = new SnapshotCatalog(dataDir).get(system.system, run.rebuild?.snapshot ?? '');
  const selected = selectBaseline(dataDir, snapshot, Date.now()) ?? expect.fail('no baseline');
  const targets = restoresOf(runbook.steps, system).map(({ into }) => into);
  const restores = globSync(join(runDirPath(dataDir, run.id), 'measured-*')).map((file) =>
    MeasuredRestore.parse(JSON.parse(gunzipSync(readFileSync(file)).toString())),
  );
  expect(restores).toHaveLength(targets.length);
  const comparing = {
    access: { folder: sourceFolder(lab.env), place: { ssh: `root@${host.address}` } },
    restores: () => ({ targets, restores }),
    acceptances: () => new Map(),
  };
  const { signal } = new AbortController();
  const context = {
    snapshot: () => snapshot,
    settings,
    signal,
    isLive: true,
    runDir: runDirPath(dataDir, run.id),
    kube: NO_CLUSTER,
    env: {},
    values: {},
    print: () => undefined,
  };
  return (clock) => measureRebuild({ ...context, clock }, comparing, selected);
}
