/** Runs the commands of a rebuild on this machine, with a temporary folder as the home of an ordinary account. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { runQuietly } from '../../../electron/engine/base/tool/run-quietly.ts';
import { SnapshotStore } from '../../../electron/engine/snapshots/store/store.ts';
import { SITE_HANDOVER, SiteHandover } from '../../../electron/contract/rebuild.ts';
import { SAMPLE_KEY, type SampleReading, storeSnapshot } from '../../support/snapshots.ts';
import { runVerb } from '../../../electron/engine/platforms/run-verb.ts';
import { Host } from '../../../electron/engine/rebuild/host.ts';
import { sampleRebuildContext } from '../../support/rebuild-context.ts';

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
  const host = new Host(async ({ argv, input: stdin = { bytes: new Uint8Array() } }) => {
    const request = { cwd: home, env, signal, stdin, marker: crypto.randomUUID(), timeoutMs: 60_000 };
    const { stdout, stderr, problem } = await runQuietly(argv, request);
    return { ok: problem === null, isStarted: true, stdout, stderr, error: problem ?? '' };
  });
  const context = sampleRebuildContext({
    host,
    values,
    store,
    env,
    system: { system: 'shop', places: { server: 'laptop' } },
    settings: { compose: 'shop', on: 'server' },
    snapshot: () => snapshot,
    open: () => store.open(snapshot, SAMPLE_KEY),
  });
  async function handOver(): Promise<SiteHandover> {
    await runVerb({ do: 'hand-over' }, context);
    return SiteHandover.parse(JSON.parse(values[SITE_HANDOVER] ?? ''));
  }
  return { home, snapshot, values, context, handOver };
}
