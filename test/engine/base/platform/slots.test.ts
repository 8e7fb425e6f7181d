import { setImmediate as settle } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { Slots } from '../../../../electron/engine/base/platform/slots.ts';

it('hands a released slot to the first waiter that was not cancelled, and only once', async () => {
  const slots = new Slots(1);
  const { signal } = new AbortController();
  const release = await slots.take(signal);
  const cancelled = new AbortController();
  const withoutSlot = slots.take(cancelled.signal);
  const admitted: string[] = [];
  for (const name of ['first', 'second']) void slots.take(signal).then(() => admitted.push(name));
  cancelled.abort();
  (await withoutSlot)();
  await settle();
  expect(admitted).toEqual([]);
  release();
  release();
  await settle();
  expect(admitted).toEqual(['first']);
});
