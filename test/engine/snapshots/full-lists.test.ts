import { expect, it } from 'vitest';
import { SNAPSHOT_LIMITS } from '../../../electron/contract/snapshot.ts';
import { findFullLists } from '../../../electron/engine/snapshots/store/describe-reading.ts';
import { sampleReading } from '../../support/snapshots.ts';

it('reports a list that has reached its limit, and no other', async () => {
  const names = Array.from({ length: SNAPSHOT_LIMITS.secrets }, (_, index) => `TOKEN_${index}`);
  const secrets = Object.fromEntries(names.map((name) => [name, `value-of-${name}`]));
  expect(findFullLists(await sampleReading())).toEqual([]);
  expect(findFullLists(await sampleReading({ secrets }))).toEqual([
    { prerequisite: 'config', severity: 'unknown', text: expect.stringContaining('first 2000 secrets') },
  ]);
});
