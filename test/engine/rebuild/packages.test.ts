/** The package tasks of a live rebuild. The target's answers are scripted, so nothing is installed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { TaskContext } from '../../../electron/engine/rebuild/task.ts';
import { compileRebuild } from '../../../electron/engine/runbooks/system-file/rebuild/compile-rebuild.ts';
import { ResolvedTargets } from '../../../electron/engine/runbooks/system-file/resolved-targets.ts';
import { StepPlacer } from '../../../electron/engine/runbooks/system-file/step-placer.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';
import { sampleReading } from '../../support/snapshots.ts';
import { createLocalHost, LOCAL_SITE } from './local-host.ts';
import { PLATFORM_STEPS } from '../../../electron/engine/platforms/steps.ts';

useCheapScryptStandIn();

const EMPTY_HOST = readFileSync(join(import.meta.dirname, '../platforms/empty-host.txt'), 'utf8');

it('installs a package that no accepted snapshot names only after the review', async () => {
  const lists = {
    units: [],
    accounts: [],
    groups: [],
    packages: [{ name: 'telnetd', version: '1' }],
    other_packages: [],
  };
  const runtime = { kind: 'systemd', version: '252', package_manager: null, ...lists } as const;
  const { values, perform } = await createLocalHost(() => sampleReading({ deployment: { runtime } }));
  const settings = { systemd: ['web.service'], on: 'server' };
  const resolver = new ResolvedTargets({ ...LOCAL_SITE.system, snapshot: settings }, 'live', false);
  const placer = new StepPlacer(resolver, 'server', false);
  let attempts = 0;
  const run: TaskContext['run'] = async (input) => {
    const script = input !== undefined && 'bytes' in input ? Buffer.from(input.bytes).toString() : '';
    if (script.includes('\ninstall_packages telnetd\n')) attempts += 1;
    const stdout = `systemd 252\n${attempts < 2 ? 'installable telnetd' : 'package telnetd 1'}\n${EMPTY_HOST}`;
    return { ok: true, isStarted: true, hostKey: undefined, stdout, stderr: '', error: '' };
  };
  const context = { run, settings, args: { consent: 'all', snapshot: '' } };
  values['install_packages'] = 'all';

  expect(await perform(compileRebuild('check-target', placer, PLATFORM_STEPS), context)).toBeUndefined();
  expect(attempts).toBe(0);
  expect(values['snapshot_changes']).toContain('telnetd');

  const afterReview = compileRebuild('load-images', placer, PLATFORM_STEPS).slice(0, 1);
  const withoutRepository: TaskContext['run'] = async (input) => ({
    ...(await run(input)),
    stdout: `systemd 252\n${EMPTY_HOST}`,
  });
  expect(await perform(afterReview, { ...context, run: withoutRepository })).toContain('Missing packages: telnetd');
  expect(await perform(afterReview, context)).toContain('Missing packages: telnetd');
  expect(await perform(afterReview, context)).toBeUndefined();
  expect(attempts).toBe(2);
});
