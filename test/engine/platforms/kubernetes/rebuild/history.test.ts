import { expect, it } from 'vitest';
import { planHistory } from '../../../../../electron/engine/platforms/kubernetes/rebuild/history.ts';
import { compareSnapshots, supersedes } from '../../../../../electron/engine/snapshots/store/changes.ts';
import { describeReading } from '../../../../../electron/engine/snapshots/store/describe-reading.ts';
import { useCheapScryptStandIn } from '../../../../support/scrypt.ts';
import { liveObject, podTemplate, readWith } from '../read/captured-namespace.ts';
import { rebuildOf } from './stand-in-cluster.ts';

useCheapScryptStandIn();

function job(name: string, type: string, more: object = {}, annotations: object = {}) {
  const spec = { ...more, template: podTemplate(name, {}, { restartPolicy: 'Never' }) };
  const status = { conditions: [{ type, status: 'True' }] };
  return liveObject('Job batch/v1', name, { spec, status }, { annotations, managedFields: [{ operation: 'Apply' }] });
}

it('stores finished Jobs without drift, and does not complete a failed one', async () => {
  const { store } = await rebuildOf();
  const { reading } = await readWith(
    job('done', 'Complete'),
    job('expiring', 'Complete', { ttlSecondsAfterFinished: 60 }),
    job('failed', 'Failed'),
    job('hook', 'Complete', {}, { 'helm.sh/hook': 'pre-upgrade' }),
    job('rebuilt', 'Suspended', { suspend: true }, { 'blackstart/finished': 'true' }),
  );
  expect(reading.values.history).toMatchObject([
    { metadata: { name: 'done' }, spec: { completions: 0 } },
    { metadata: { name: 'failed' }, spec: { suspend: true } },
    { metadata: { name: 'rebuilt' }, spec: { suspend: true } },
  ]);
  const before = await describeReading(store.dataDir, (await readWith()).reading);
  const after = await describeReading(store.dataDir, reading);
  expect([compareSnapshots(before, after), supersedes(after, before)]).toEqual([[], true]);
});

it("suspends a chart's Job if the snapshot is from an earlier release", async () => {
  const { context } = await rebuildOf();
  const opened = await context.open();
  const content = Buffer.from(JSON.stringify(liveObject('Job batch/v1', 'migrate')));
  const files = opened.files.map((file) => (file.path.endsWith('/manifest.yaml') ? { ...file, content } : file));
  expect(await planHistory({ ...context, open: async () => ({ ...opened, files }) })).toMatchObject([
    { metadata: { name: 'migrate', annotations: { 'meta.helm.sh/release-name': 'shop' } }, spec: { suspend: true } },
  ]);
});
