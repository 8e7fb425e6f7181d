/** Gives the Helm shop a history, and deploys it again after a rebuild. */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { supportFile } from '../cache.ts';
import { type HelmShop, NAMESPACE } from '../projects/helm-shop.ts';
import type { Cluster } from './cluster.ts';

const podOf = ({ registry }: HelmShop, restartPolicy: string): string =>
  `{ restartPolicy: ${restartPolicy}, imagePullSecrets: [{ name: registry }], containers: [{ name: main, image: '${registry.address}/library/busybox:1', command: ['true'] }] }`;

const jobOf = (shop: HelmShop, name: string, more = ''): string => `---
apiVersion: batch/v1
kind: Job
metadata: { name: ${name} }
spec: { ${more} template: { spec: ${podOf(shop, 'Never')} } }
`;

const inChart = (shop: HelmShop): string => `apiVersion: apps/v1
kind: StatefulSet
metadata: { name: search }
spec:
  replicas: 0
  selector: { matchLabels: { role: search } }
  template: { metadata: { labels: { role: search } }, spec: ${podOf(shop, 'Always')} }
  volumeClaimTemplates:
    - { metadata: { name: index }, spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }
${jobOf(shop, 'migrate')}`;

const outsideChart = (shop: HelmShop): string => jobOf(shop, 'import') + jobOf(shop, 'seed', 'completions: 1,');

/** Adds a second revision, three finished Jobs, and a claim template without a class. */
export async function addHistory(shop: HelmShop): Promise<void> {
  await shop.kubectl(['apply', '--filename=-'], { input: outsideChart(shop) });
  await shop.changeChart(`{ cat >templates/more.yaml <<END\n${inChart(shop)}END\n}`);
  await shop.kubectl(['wait', '--for=condition=Complete', '--timeout=300s', 'job/import', 'job/migrate', 'job/seed']);
}

export async function expectDeploymentsToWork(shop: HelmShop, cluster: Cluster, folder: string): Promise<void> {
  const helm = (...args: string[]) => cluster.helm(['-n', NAMESPACE, ...args]);
  const get = (what: string, path: string) =>
    cluster.kubectl(['-n', NAMESPACE, 'get', what, `--output=jsonpath=${path}`]);
  const readSpecs = () => get('deployments,cronjobs,pvc,ingresses', '{.items[*].spec}');
  const rebuilt = await readSpecs();

  for (const side of ['--server-side=true', '--server-side=false'])
    await cluster.kubectl(['-n', NAMESPACE, 'apply', side, '--filename=-'], { input: outsideChart(shop) });
  const chart = join(folder, 'chart');
  cpSync(supportFile('projects', 'helm-shop'), chart, { recursive: true });
  writeFileSync(join(chart, 'templates', 'more.yaml'), inChart(shop));
  await helm('upgrade', 'shop', chart, '--reuse-values');
  const states = '{range .items[*]}{.metadata.name} {.metadata.generation} {.status.conditions[-1].type},{end}';
  expect.soft(await get('jobs', states)).toBe('import 1 Complete,migrate 1 Complete,seed 1 Suspended,');
  expect.soft(await get('pods', '{.items[*].metadata.labels.job-name}')).toBe('');

  // The chart still names the lost registry, and the rebuilt history does not.
  await helm('rollback', 'shop', '1');
  expect(await get('statefulsets', '{.items[*].metadata.name}')).toBe('');
  expect(await readSpecs()).toBe(rebuilt);
}
