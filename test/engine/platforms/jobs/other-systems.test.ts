/** The jobs of a host beside a Compose project on the same host. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { HostJob } from '../../../../electron/contract/host-jobs.ts';
import { jobsNaming } from '../../../../electron/engine/platforms/jobs/named-systems.ts';
import { SnapshotCatalog } from '../../../../electron/engine/snapshots/store/catalog.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { type SampleReading, storeSnapshot } from '../../../support/snapshots.ts';
import { sampleShop } from '../../rebuild/sample-shop.ts';
import { findSharedPaths } from '../../../../electron/engine/platforms/jobs/rebuild/rebuild-jobs.ts';

useCheapScryptStandIn();

const shop = await sampleShop();

function withJobs(commands: Record<string, string>): SampleReading {
  const jobs = Object.keys(commands).map((name): HostJob => ({
    name,
    kind: 'crontab',
    file: '/etc/crontab',
    user: 'root',
    schedule: 'daily',
    files: [],
    programs: [],
    mounts: [],
    backup: null,
  }));
  const workloads = Object.entries(commands).map(
    ([name, command]) => [name, { command: Array.of(command), environment: {} }] as const,
  );
  return {
    ...shop,
    deployment: {
      ...shop.deployment,
      runtime: { kind: 'jobs', jobs, accounts: [], groups: [], package_manager: null },
    },
    values: { ...shop.values, workloads: Object.fromEntries(workloads) },
  };
}

it("finds the jobs that name a project's folder or container", () => {
  const reading = withJobs({
    digest: 'cd /srv/shop && ./digest',
    index: 'docker exec shop-web-1 index',
    other: '/srv/shopping/run shop',
  });
  expect(jobsNaming(reading, shop.deployment).map(({ name }) => name)).toEqual(['digest', 'index']);
});

it('leaves a file to the other system of the host that has it', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'jobs-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const jobs = await storeSnapshot(dataDir, withJobs({ digest: 'true' }), { system: 'host-jobs' });
  const shared = (): string[] =>
    ['/srv/shop/.env', '/srv/shop/digest'].filter(findSharedPaths(new SnapshotCatalog(dataDir), jobs));
  expect(shared()).toEqual([]);
  await storeSnapshot(dataDir, shop);
  expect(shared()).toEqual(['/srv/shop/.env']);
});
