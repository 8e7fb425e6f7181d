/** The server system of the host that `sampleReading` describes. It has no layers. */
import type { Deployment, WholeServer, Workload } from '../../electron/contract/snapshot.ts';
import type { ConfigFile } from '../../electron/engine/snapshots/store/source.ts';
import { type SampleReading, sampleReading } from './snapshots.ts';

const RUNTIME: WholeServer = {
  kind: 'server',
  release: 'debian 12 amd64',
  version: '252',
  packages: [{ name: 'curl', version: '7' }],
  units: [],
  jobs: [],
  accounts: [],
  groups: [],
  programs: [],
  firewalls: [],
  cron_files: [],
  network_mounts: [],
};

const unit = (name: string, role: Workload['role']): Workload => ({
  name,
  role,
  is_running: true,
  image: null,
  user: '',
  ports: [],
  mounts: [],
  privileges: [],
});

export function serverReading(more: Partial<Deployment> = {}, files: ConfigFile[] = []): Promise<SampleReading> {
  const workloads = [unit('nginx.service', 'proxy'), unit('php8.2-fpm.service', 'application')];
  return sampleReading({ images: {}, files, deployment: { runtime: RUNTIME, workloads, ...more } });
}
