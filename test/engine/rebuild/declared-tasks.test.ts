import { expect, it } from 'vitest';
import { task } from '../../../electron/engine/runbooks/system-file/rebuild/declared-tasks.ts';
import { sampleReading } from '../../support/snapshots.ts';
import { createLocalHost } from './local-host.ts';

it('stores the arguments in their order, and without defaults', () => {
  const { args } = task('check-target', { registry: 'laptop', addresses: '' }).task;
  expect(JSON.stringify(args)).toBe('{"registry":"laptop","addresses":""}');
});

it('refuses an unknown task, and one that lacks an argument, before its command runs', async () => {
  const { perform } = await createLocalHost(() => sampleReading());
  for (const name of ['compose-down', 'constructor', 'compose-up'])
    await expect(perform([{ task: { name, args: {} } }], { run: () => expect.fail() })).rejects.toMatchObject({
      code: 'refused',
    });
});
