import { expect, it } from 'vitest';
import { keepShortFields } from '../../../../electron/engine/checks/readiness/full-evidence.ts';

it('keeps the level of a backup test, however many fields precede it', () => {
  const many = Object.fromEntries(Array.from({ length: 40 }, (_, index) => [`note_${index}`, 'n'.repeat(400)]));
  const kept = keepShortFields({ ...many, restore_sizes: 's'.repeat(9_000), level: 'restored' }, 4_000);
  expect(kept).toMatchObject({ level: 'restored' });
  expect(kept).not.toHaveProperty('restore_sizes');
  expect(JSON.stringify(kept).length).toBeLessThanOrEqual(4_000);
});
