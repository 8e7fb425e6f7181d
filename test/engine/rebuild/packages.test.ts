/** The packages of a live rebuild. The target's answers are scripted, so nothing is installed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';
import { sampleReading } from '../../support/snapshots.ts';
import { createLocalHost } from './local-host.ts';
import { runVerb } from '../../../electron/engine/platforms/run-verb.ts';
import { standInHost, problemOf } from '../../support/rebuild-context.ts';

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
  const { values, context: local } = await createLocalHost(() => sampleReading({ deployment: { runtime } }));
  const settings = { systemd: ['web.service'], on: 'server' };
  let attempts = 0;
  const respond = (script: string): string => {
    if (script.includes('\ninstall_packages telnetd\n')) attempts += 1;
    return `systemd 252\n${attempts < 2 ? 'installable telnetd' : 'package telnetd 1'}\n${EMPTY_HOST}`;
  };
  const context = { ...local, settings, host: standInHost(respond) };
  values['install_packages'] = 'all';

  await runVerb({ do: 'check-target' }, context);
  expect(attempts).toBe(0);
  expect(values['snapshot_changes']).toContain('telnetd');

  const afterReview = (host = context.host) => problemOf(runVerb({ do: 'load-images' }, { ...context, host }));
  expect(await afterReview(standInHost(() => `systemd 252\n${EMPTY_HOST}`))).toContain('Missing packages: telnetd');
  expect(await afterReview()).toContain('Missing packages: telnetd');
  expect(await afterReview()).toBeUndefined();
  expect(attempts).toBe(2);
});
