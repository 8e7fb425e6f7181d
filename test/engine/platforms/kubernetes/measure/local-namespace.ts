/** A namespace whose kubectl is a script. Its containers are shells on this machine, without root. */
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { KubernetesSettings } from '../../../../../electron/contract/system.ts';
import { Measurement } from '../../../../../electron/engine/comparison/measurement.ts';
import { KUBERNETES_MEASURING } from '../../../../../electron/engine/platforms/kubernetes/measure/measuring.ts';
import { measureSystem } from '../../../../../electron/engine/platforms/measure-system.ts';
import { sampleKubernetesReading } from '../../../../support/kubernetes-snapshots.ts';
import { FILES_KEY } from '../../../../support/measure-folder.ts';
import { sourceFolder } from '../../../../support/source-folder.ts';

const KUBECTL = `#!/bin/sh
cd "\${0%/*}"
case " $* " in
  *' config '*) printf 'prod\\nhttps://127.0.0.1:1\\n' ;;
  *' get '*) cat objects.json ;;
  *=distroless*) echo 'exec: "sh": executable file not found in $PATH' >&2; exit 1 ;;
  *=busybox*) exec setpriv --reuid=1000 --regid=1000 --clear-groups env PATH="$PWD/busybox" sh ;;
  *=gnu*) exec setpriv --reuid=1000 --regid=1000 --clear-groups sh ;;
  *) echo 'Error from server (Forbidden): pods "web" is forbidden' >&2; exit 1 ;;
esac
`;

const { deployment: shop } = await sampleKubernetesReading();
export const DEPLOYMENT = { ...shop, database_servers: [], data: shop.data.filter(({ name }) => name === 'uploads') };
export const SETTINGS: KubernetesSettings = { kubernetes: 'shop', on: 'cluster', exec: true };

interface Mount {
  mountPath: string;
  subPath?: string;
  name?: string;
}

/** @param containers Their names select the shell: busybox, gnu or distroless. Any other is denied. */
export function webPod(containers: Record<string, Mount[]>, status: object = {}, owner = 'web-5d9') {
  const state = { running: { startedAt: '2020-01-01T00:00:00Z' } };
  const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: owner }];
  return {
    kind: 'Pod',
    metadata: { name: `${owner}-x`, labels: { app: 'web' }, ownerReferences },
    spec: {
      restartPolicy: 'Always',
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'uploads' } }],
      containers: Object.entries(containers).map(([name, mounts]) => ({
        name,
        readinessProbe: {},
        volumeMounts: mounts.map((mount) => ({ name: 'data', ...mount })),
      })),
    },
    status: {
      phase: 'Running',
      containerStatuses: Object.keys(containers).map((name) => ({ name, state, ready: true, ...status })),
    },
  };
}

export function localNamespace() {
  const top = realpathSync(mkdtempSync(join(tmpdir(), 'bs-namespace-')));
  onTestFinished(() => rmSync(top, { recursive: true }));
  chmodSync(top, 0o755);
  const run = (script: string): void => void execFileSync('sh', ['-ec', script], { cwd: top });
  run('mkdir busybox; "$(command -v busybox)" --install -s busybox');
  writeFileSync(join(top, 'kubectl'), KUBECTL, { mode: 0o755 });
  const folder = sourceFolder({ PATH: `${top}:/usr/bin:/bin` });
  const definition = { places: { cluster: { kubernetes: 'prod' } } };

  /** @param references Make it a rebuilt namespace. The baseline comes first. */
  async function measure(items: object[], references: Measurement[] = [], settings = SETTINGS): Promise<Measurement> {
    writeFileSync(join(top, 'objects.json'), JSON.stringify({ items }));
    const withReaders = KUBERNETES_MEASURING.production(folder, { settings, definition, baseDir: top }, false);
    if (withReaders === null) throw new Error('a namespace has a production');
    const measured = await measureSystem(withReaders, {
      deployment: DEPLOYMENT,
      settings,
      key: FILES_KEY,
      site: references.length === 0 ? 'production' : 'live',
      references,
      addresses: new Map(),
      now: Date.now(),
      signal: new AbortController().signal,
    });
    return Measurement.parse(measured);
  }
  return { top, run, measure };
}
