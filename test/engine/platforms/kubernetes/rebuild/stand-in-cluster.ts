/** The context of a task, with a stand-in for kubectl that prints the objects that a test gives it. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { KubernetesNamespace } from '../../../../../electron/contract/snapshot.ts';
import { systemClock } from '../../../../../electron/engine/base/platform/clock.ts';
import type { KubernetesObject } from '../../../../../electron/engine/snapshots/store/kubernetes-files.ts';
import { SnapshotStore } from '../../../../../electron/engine/snapshots/store/store.ts';
import { SAMPLE_KEY, storeSnapshot } from '../../../../support/snapshots.ts';
import { sampleKubernetesReading } from '../../../../support/kubernetes-snapshots.ts';
import { sampleRebuildContext, standInHost } from '../../../../support/rebuild-context.ts';

const KUBECTL_STAND_IN = `#!/bin/sh
for last; do :; done
case $last in *metadata.uid*) echo new-cluster ;; *) cat "\${0%/*}/answer-\${last##*/}" || cat "\${0%/*}/answer" ;; esac 2>/dev/null`;

/** Each pause takes a minute on its clock, and no real time. */
export async function rebuildOf(objects: KubernetesObject[] = [], runtime: Partial<KubernetesNamespace> = {}) {
  const home = mkdtempSync(join(tmpdir(), 'cluster-tasks-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const store = new SnapshotStore(home);
  const snapshot = await storeSnapshot(home, await sampleKubernetesReading({ objects, runtime }));
  const opened = await store.open(snapshot, SAMPLE_KEY);
  const answerWith = (items: object[], name = ''): void =>
    writeFileSync(join(home, name === '' ? 'answer' : `answer-${name}`), JSON.stringify({ items }));
  writeFileSync(join(home, 'kubectl'), KUBECTL_STAND_IN, { mode: 0o755 });
  answerWith([]);
  const state = { minutes: 0, applied: '', onPause: (): void => undefined };
  const sleep = async (): Promise<void> => {
    state.minutes += 1;
    state.onPause();
  };
  const context = sampleRebuildContext({
    kube: { context: 'dr', namespace: 'shop' },
    store,
    settings: { kubernetes: 'shop', on: 'cluster' },
    snapshot: () => snapshot,
    open: async () => opened,
    env: { PATH: `${home}:/usr/bin:/bin` },
    clock: { ...systemClock(), uptime: () => state.minutes * 60_000, sleep },
    host: standInHost((input) => {
      state.applied = input;
      return '';
    }),
  });
  return { context, answerWith, state, store, snapshot };
}
