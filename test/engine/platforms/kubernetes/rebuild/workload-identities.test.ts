import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeFinding } from '../../../../../electron/contract/rebuild.ts';
import { Cluster } from '../../../../../electron/engine/platforms/kubernetes/rebuild/cluster.ts';
import { checkIdentities } from '../../../../../electron/engine/platforms/kubernetes/rebuild/workload-identities.ts';
import { compareSnapshots, supersedes } from '../../../../../electron/engine/snapshots/store/changes.ts';
import { describeReading } from '../../../../../electron/engine/snapshots/store/describe-reading.ts';
import { useCheapScryptStandIn } from '../../../../support/scrypt.ts';
import { liveObject, podTemplate, readWith } from '../read/captured-namespace.ts';
import { rebuildOf } from './stand-in-cluster.ts';

useCheapScryptStandIn();

const ROLE = 'arn:aws:iam::111122223333:role/backups';
const ISSUER = 'https://oidc.example.com/id/NEW';
const account = (name: string, annotations: object) => liveObject('ServiceAccount', name, {}, { annotations });
const associated = { serviceAccountName: 'uploads', volumes: [{ name: 'eks-pod-identity-token', projected: {} }] };
const { runtime, reading } = await readWith(
  account('backup', { 'eks.amazonaws.com/role-arn': ROLE }),
  account('mail', { 'azure.workload.identity/client-id': 'made-up-client' }),
  account('plain', { owner: 'kim' }),
  account('search', { 'iam.gke.io/gcp-service-account': 'search@example.iam.gserviceaccount.com' }),
  liveObject('Pod', 'uploads', { spec: podTemplate('uploads', {}, associated).spec }),
);

it("names each role with its subject in the new namespace and the new cluster's issuer", async () => {
  const { context, store } = await rebuildOf();
  writeFileSync(join(store.dataDir, 'answer-openid-configuration'), JSON.stringify({ issuer: ISSUER }));
  const cluster = new Cluster({ ...context, kube: { context: 'dr', namespace: 'shop-2' } });
  const findings = await checkIdentities(cluster, { ...runtime, cluster_id: 'new-cluster' });
  expect(findings.map(({ outcome }) => outcome)).toEqual(['warn', 'warn', 'warn', 'warn']);
  expect(findings.map(describeFinding)).toEqual([
    expect.stringMatching(`${ROLE}.*${ISSUER}.*system:serviceaccount:shop-2:backup`),
    expect.stringMatching(`made-up-client.*${ISSUER}.*shop-2:mail`),
    expect.stringMatching(/search@example.*\[shop-2\/search\]/u),
    expect.stringMatching(/uploads.*Pod Identity/u),
  ]);
});

it("still warns without an issuer, but not in production's own namespace", async () => {
  const cluster = new Cluster((await rebuildOf()).context);
  expect((await checkIdentities(cluster, runtime))[0]?.fix).toContain('The issuer could not be read');
  expect(await checkIdentities(cluster, { ...runtime, cluster_id: 'new-cluster' })).toEqual([]);
});

it('replaces the snapshot of an earlier release without drift', async () => {
  const state = await describeReading((await rebuildOf()).store.dataDir, reading);
  const earlier = { ...state, runtime: { ...runtime, workload_identities: undefined } };
  expect([compareSnapshots(earlier, state), supersedes(state, earlier)]).toEqual([[], true]);
});
