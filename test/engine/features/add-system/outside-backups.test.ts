/** Backups that Velero or a provider restores, as far as they need no cluster. */
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { expect, it } from 'vitest';
import type { OutsideSettings } from '../../../../electron/contract/outside-server.ts';
import { VELERO_CRD } from '../../../../electron/contract/velero.ts';
import { planRebuild } from '../../../../electron/engine/features/system-plan/plan-rebuild.ts';
import { findSandboxObstacle } from '../../../../electron/engine/runbooks/system-file/cluster/sandbox-cluster.ts';
import { judgeWithProviderSnapshots } from '../../../../electron/engine/snapshots/checks/judge-provider-snapshots.ts';
import { withVeleroNeed } from '../../../../electron/engine/snapshots/links/cluster-links.ts';
import { linkSystems } from '../../../../electron/engine/snapshots/links/link-systems.ts';
import {
  liveDeployment,
  liveObject,
  readCaptured,
  readWith,
  variables,
} from '../../platforms/kubernetes/read/captured-namespace.ts';

const HOST = 'db.example.com';

async function withServer(host: string) {
  const items = [liveDeployment('web', variables({ DATABASE_URL: `postgres://app:made-up@${host}/shop` }))];
  return (await readCaptured({ items })).reading.deployment;
}

it.each<[string, OutsideSettings, object]>([
  [HOST, {}, { 'db-server': { ssh: `root@${HOST}` } }],
  [HOST, { database_logins: { [HOST]: 'dbadmin' } }, { db: { host: HOST, user: 'dbadmin' } }],
  [HOST, { database_logins: { [HOST]: `ssh://ops@${HOST}` } }, { 'db-server': { ssh: `ops@${HOST}` } }],
  ['shop.db.ondigitalocean.com', {}, { db: { user: 'doadmin' } }],
])('logs in to %s with the settings %j', async (host, outside, places) => {
  const restores = [{ item: `database:${host}/shop`, backup: 'db' }];
  const deployment = await withServer(host);
  expect(planRebuild({ deployment, host: 'cluster', restores, outside, hasHealthCheck: true }).places).toMatchObject(
    places,
  );
});

it("never verifies a provider's snapshot, and examines the server after a manual step", async () => {
  const deployment = await withServer(HOST);
  const judge = (host: string) =>
    judgeWithProviderSnapshots(
      deployment,
      { system: 'shop', provider_snapshots: [host] },
      { dataDir: '', clock: systemClock() },
    );
  expect([judge(HOST).outcome, judge('other').outcome]).toEqual(['unknown', 'fail']);
  const outside = { provider_snapshots: { [HOST]: 'rds:shop-*' } };
  const { places, stages } = planRebuild({ deployment, host: 'cluster', restores: [], outside, hasHealthCheck: true });
  expect(places).toMatchObject({ db: { host: HOST, user: 'app' } });
  expect(stages.flatMap(({ steps }) => steps)).toContainEqual({
    do: 'verify-data',
    needs: expect.arrayContaining(['provider-snapshot']),
  });
  expect(findSandboxObstacle({ places, snapshot: { kubernetes: 'shop', on: 'cluster', ...outside } })).toContain(HOST);
});

it("depends on Velero's namespace, whose snapshot has no work items", async () => {
  const kinds = ['BackupStorageLocation', 'DeleteBackupRequest', 'BackupRepository'];
  const { reading, runtime, ids } = await readWith(
    ...kinds.map((kind) => liveObject(`${kind} velero.io/v1`, 'default')),
  );
  expect(ids.filter((id) => id.includes('velero'))).toEqual(['backupstoragelocation.velero.io/default']);
  const cluster_wide = { objects: [], provides: [VELERO_CRD], references: [], controllers: [], resources: [] };
  const deployment = { ...reading.deployment, files: reading.files };
  const velero = { system: 'velero', deployment: { ...deployment, runtime: { ...runtime, cluster_wide } } };
  const dependenciesOf = (isUsed: boolean) =>
    linkSystems([{ system: 'shop', deployment: withVeleroNeed(deployment, isUsed) }, velero]).get('shop')?.depends_on;
  expect([dependenciesOf(false), dependenciesOf(true)]).toEqual([[], ['velero']]);
});
