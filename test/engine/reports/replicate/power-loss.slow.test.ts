// @needs strace
/** Simulates a power loss during audit log replication. The bucket keeps whatever it has already received. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { blobReferencesIn } from '../../../../electron/engine/audit-log/journal/blob-text.ts';
import { parseEntry } from '../../../../electron/engine/audit-log/journal/event.ts';
import { blobKey } from '../../../../electron/engine/reports/replicate/layout.ts';
import { diskFolder } from '../../../support/record/disk-folder.ts';
import { afterRestart, traceKeeper, type Image, type PowerCuts } from '../../../support/record/power-cuts.ts';
import { startS3StandIn, type S3StandIn } from '../../../support/s3-stand-in.ts';

const TO = 's3://records/laptops';
const LOCK = { mode: 'COMPLIANCE', until: '2999-01-01T00:00:00Z' };

interface StoredObject {
  key: string;
  body: Buffer;
}

/** Returns the objects in upload order. */
function objectsAtCut({ said }: Image): StoredObject[] {
  return said
    .map((line) => line.split(' '))
    .flatMap(([word, key, body = '']) =>
      word === 'request' && key !== undefined ? [{ key, body: Buffer.from(body, 'base64') }] : [],
    );
}

/**
 * Returns what is missing from the bucket alone: entries covered by a checkpoint, and outputs referenced by an entry.
 */
function findMissing(objects: readonly StoredObject[]): string[] {
  const entries = objects
    .filter(({ key }) => key.includes('/journal/'))
    .flatMap(({ body }) => body.toString().trimEnd().split('\n'))
    .flatMap((line) => parseEntry(Buffer.from(line)) ?? []);
  const signed = Math.max(0, ...objects.map(({ key }) => Number(/\/checkpoints\/(\d+)/u.exec(key)?.[1] ?? 0)));
  return [
    ...(signed > entries.length ? ['entries'] : []),
    ...entries
      .flatMap(({ data }) => [...blobReferencesIn(data)])
      .filter(({ sha256 }) => !objects.some(({ key }) => key.endsWith(blobKey(sha256))))
      .map(() => 'an output'),
  ];
}

describe('a replica in a bucket after a power cut', { timeout: 1_200_000 }, () => {
  let root: string;
  let cuts: PowerCuts;
  let store: S3StandIn;
  beforeAll(async () => {
    root = diskFolder('blackstart-power-');
    const outputs = ['first', 'second'].map((name) => join(root, name));
    for (const file of outputs) writeFileSync(file, `output of ${file}\n`.repeat(50));
    cuts = traceKeeper(root, 'bucket', [TO, ...outputs]);
    store = await startS3StandIn();
  });
  afterAll(async () => {
    await store.stop();
    rmSync(root, { recursive: true });
  });

  const isCompleted = (image: Image): Promise<void> =>
    afterRestart(image, async ({ record }) => {
      const objects = objectsAtCut(image);
      expect(findMissing(objects)).toEqual([]);
      store.versions = objects.map((object, at) => ({ ...object, id: `v${at + 1}`, at, lock: LOCK, marker: false }));
      const done = record.replications().filter(({ state }) => state === 'done').length;
      expect([image.acknowledged, image.acknowledged + 1], 'an acknowledged copy is lost').toContain(done);
      const { problems } = await record.replicate({ to: TO, endpoint: store.endpoint });
      expect(problems, 'the copy is damaged').toEqual([]);
      expect(findMissing(store.versions)).toEqual([]);
    });

  it('is usable and is completed by the next replication, whenever the power was cut', async () => {
    expect(await cuts.findLoss(4, isCompleted)).toBeNull();
  });

  it('control: is ahead of a laptop that does not sync, and lacks an output that was not synced', async () => {
    expect(await cuts.findLossWithoutSyncs(/^data\/(?:journal|checkpoints)/u, isCompleted)).toMatch(
      /The local audit log was (?:rolled back|rewritten)/u,
    );
    expect(await cuts.findLossWithoutSyncs(/^data\/blobs/u, isCompleted)).toMatch(/the copy is damaged/u);
  });

  it('control: is incomplete if an object is uploaded before its dependencies', async () => {
    const loss = await cuts.findLoss(0, async (image) => {
      expect(findMissing(objectsAtCut(image).toReversed().slice(0, 1)), 'the bucket lacks something').toEqual([]);
    });
    expect(loss).toMatch(/the bucket lacks something/u);
  });
});
