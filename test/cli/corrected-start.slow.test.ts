/** Another attempt of an open incident gives another start time, or states an attack. Backups are from 1 and 2 March. */
import { readFileSync, rmSync } from 'node:fs';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { IncidentView } from '../../electron/contract/incident-view.ts';
import { createCompany } from '../engine/features/start-incident/company.ts';
import { errorOf } from '../support/command-folder.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const REASONS = ['--acknowledge-unsigned', 'A test', '--proceed-not-ready', 'A test'];
const BETWEEN_BACKUPS = '2026-03-01T12:00:00.000Z';

async function prepare(systems: Record<string, object>) {
  const { cli, at, addSystem, open } = createCompany();
  for (const [system, fields] of Object.entries(systems)) addSystem(system, fields);
  await (await open()).close();
  const run = (...args: string[]) => cli.run(...args, '--runbooks', at('books'), '--json');
  const recover = (...args: string[]) => run('recover', ...args, '--operator', 'kim', ...REASONS);
  const incident = async () =>
    z.object({ incident: IncidentView }).parse((await run('incident', 'show')).json()).incident;
  /** An unattended start would close an incident of its own when its run is aborted. */
  async function failOnce(start: string, ...names: string[]): Promise<void> {
    const runbooks = names.map((name) => `${name}-restore`);
    await run('incident', 'open', 'Down', '--incident-start', start, '--by', 'kim', '--runbook', ...runbooks);
    cli.write('shop.fail', '');
    await recover(...names);
    await run('abort', 'last', '--reason', 'A test', '--by', 'kim');
    for (const path of [at('shop.fail'), at('live/shop')]) rmSync(path, { recursive: true });
  }
  const restored = (system: string): string => readFileSync(at('live', system, 'day.txt'), 'utf8');
  return { run, recover, incident, failOnce, restored };
}

it('records them after provisioning has failed', async () => {
  const provision = { script: 'machines.sh', secret: 'machines', sha256: 'a'.repeat(64) };
  const { recover, incident } = await prepare({ shop: { scripts: { provision } } });
  expect(errorOf(await recover('shop', '--provision')).code).toBe('bad');
  const { id, outage_at: was } = await incident();
  await recover('shop', '--provision', '--incident-start', BETWEEN_BACKUPS, '--attack');
  expect(await incident()).toMatchObject({
    id,
    is_attack: true,
    outage_at: BETWEEN_BACKUPS,
    outage_corrections: [{ was, now: BETWEEN_BACKUPS, by: 'kim' }],
  });
});

it('selects the restore point again, also for the systems that wait', async () => {
  const { recover, incident, failOnce, restored } = await prepare({ shop: {}, blog: { depends_on: ['shop'] } });
  await failOnce('1 h ago', 'shop', 'blog');
  for (const news of [['--incident-start', BETWEEN_BACKUPS], ['--attack']])
    expect(errorOf(await recover('shop', ...news)).hint).toContain('blog');
  expect(await incident()).not.toHaveProperty('outage_corrections');
  const again = await recover('shop', 'blog', '--incident-start', BETWEEN_BACKUPS);
  expect([restored('shop'), restored('blog')], again.stderr).toEqual(['day 1', 'day 1']);
  expect(await incident()).toMatchObject({ outage_at: BETWEEN_BACKUPS });
});

it('keeps the start if its text is repeated, and refuses one after the declaration', async () => {
  const { recover, incident, failOnce, restored } = await prepare({ shop: {} });
  await failOnce('1 h ago', 'shop');
  const { outage_at } = await incident();
  expect(errorOf(await recover('shop', '--incident-start', 'now')).code).toBe('refused');
  await recover('shop', '--incident-start', '1 h ago');
  expect([restored('shop'), (await incident()).outage_at]).toEqual(['day 2', outage_at]);
});

it('refuses another start for a first attempt', async () => {
  const { run, recover } = await prepare({ shop: {} });
  await run('incident', 'open', 'Down', '--incident-start', '1 h ago', '--by', 'kim', '--runbook', 'shop-restore');
  expect(errorOf(await recover('shop', '--incident-start', BETWEEN_BACKUPS)).code).toBe('usage');
});
