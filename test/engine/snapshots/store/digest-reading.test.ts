import { hash, scryptSync } from 'node:crypto';
import { expect, it } from 'vitest';
import { digestReading } from '../../../../electron/engine/snapshots/store/digest-reading.ts';
import { sampleFile, sampleReading } from '../../../support/snapshots.ts';

it('derives hints with scrypt, and reuses them only while nothing has changed', async () => {
  const salt = Buffer.alloc(32, 1);
  const text = 'database_password = hunter2';
  const reading = (content: string) => sampleReading({ secrets: {}, files: [sampleFile('/app.conf', content)] });
  const first = await digestReading(await reading(text), salt, null);
  expect(first.files[0]?.hint).toBe(
    scryptSync(hash('sha256', text, 'buffer'), salt, 2, { N: 2 ** 14 }).toString('hex'),
  );
  const marked = { ...first, files: first.files.map((file) => ({ ...file, hint: 'abcd' })) };
  expect(await digestReading(await reading(text), salt, marked)).toEqual(marked);
  expect((await digestReading(await reading(`${text}!`), salt, marked)).files[0]?.hint).not.toBe('abcd');
});
