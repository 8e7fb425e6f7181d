import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { giveToLab } from '../lab-account.ts';

/**
 * For rehearsals without a cluster. An unconfigured kubectl may contact localhost:8080, which does not belong to the
 * lab.
 */
export function aimKubectlAt(server: string, home: string): void {
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'none', cluster: { server } }],
    contexts: [{ name: 'none', context: { cluster: 'none' } }],
    'current-context': 'none',
  };
  mkdirSync(join(home, '.kube'), { recursive: true });
  writeFileSync(join(home, '.kube', 'config'), JSON.stringify(config), { mode: 0o600 });
  giveToLab(home);
}
