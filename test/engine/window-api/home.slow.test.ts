/** Tests Home and the examples setting, with one user runbook alongside the built-in ones. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { MethodName, MethodParams } from '../../../electron/contract/methods.ts';
import { openConsoleEngine, type ConsoleEngine } from '../../../electron/engine/window-api/page-engine.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { findInstallation } from '../../../electron/engine/base/tool/installation.ts';
import { callEngine } from '../../support/call-engine.ts';
import { commandFolder, wikiRunbook, wikiStep, type CommandFolder } from '../../support/command-folder.ts';
import { useCheapScryptStandIn } from '../../support/scrypt.ts';

useCheapScryptStandIn();

let here: CommandFolder;
let engine: ConsoleEngine;
beforeEach(() => {
  here = commandFolder();
  here.write('wiki.runbook.md', wikiRunbook(`## Restore\n${wikiStep('look', 'kind: manual\nconfirm: It is back.')}`));
  const { node, launcher, runbooks } = findInstallation();
  engine = openConsoleEngine({
    dataDir: here.data,
    clock: systemClock(),
    nodePath: node,
    launcher,
    env: {},
    runbookDirs: [runbooks, here.folder],
  });
});
afterEach(async () => {
  await engine.close();
  here.remove();
});

const call = <M extends MethodName>(method: M, params: MethodParams<M>) => callEngine(engine, method, params);

async function placesWithExamples(): Promise<string[]> {
  const { examples, ...home } = await call('home.view', {});
  const places = {
    home: [home, examples.systems],
    drills: await call('drill.calendar', {}),
    items: await call('finding.plan', {}),
    contacts: await call('contacts.view', {}),
    outage: await call('outage.view', {}),
    choosers: (await call('runbook.list', {})).runbooks.filter(({ hidden }) => hidden !== true),
    'service-status show': (await here.run('service-status', 'show', '--json')).stdout,
    'exercises due': (await here.run('exercises', 'due')).stdout,
    'action-items list': (await here.run('action-items', 'list', '--json')).stdout,
    'kit status': (await here.run('kit', 'status', '--json')).stdout,
    'runbook list': (await here.run('runbook', 'list')).stdout,
  };
  return Object.entries(places).flatMap(([place, said]) =>
    /akko|ampora|kravn|kredete|veza|first-drill/iu.test(JSON.stringify(said)) ? [place] : [],
  );
}

it('counts the examples only while they are shown', async () => {
  expect(await placesWithExamples()).toEqual(['runbook list']);
  await here.run('examples', 'show');
  expect((await here.run('examples', 'status', '--json')).json()).toEqual({ hidden: false });
  expect(await placesWithExamples()).toHaveLength(11);
  await here.run('examples', 'hide');
  expect(await placesWithExamples()).toEqual(['runbook list']);
  const { run } = await call('run.start', { id: 'first-drill', mode: 'tabletop', params: {} });
  expect((await call('home.view', {})).open_runs.map(({ id }) => id)).toEqual([run]);
});

it('distinguishes user systems from examples, and open action items from known gaps', async () => {
  await here.run('examples', 'show');
  await call('finding.raise', { runbook: 'wiki-restore', title: 'The key came late', severity: 'low', by: 'Kim Lee' });
  const { systems, findings } = await call('home.view', {});
  expect(systems.map(({ system }) => system)).toEqual(['wiki']);
  expect(findings.filter(({ due }) => due === null).map(({ title }) => title)).toEqual(['The key came late']);
});

it('lists the runbooks of a hidden example in title order, and does not list the demo as a system', async () => {
  const five = ['akko', 'ampora', 'kravn', 'kredete', 'veza'];
  await here.run('examples', 'show');
  const shown = await call('home.view', {});
  expect(shown.examples.systems.map(({ system }) => system).sort()).toEqual(five);
  expect(shown.demo.run).toBeNull();
  await here.run('examples', 'hide');
  const { all } = (await call('home.view', {})).examples;
  expect(all.map(({ system }) => system)).toEqual(five);
  const { runbooks } = await call('system.view', { system: 'akko' });
  expect(runbooks.map(({ title }) => title.slice(0, 7))).toEqual(['Drill 1', 'Drill 2', 'Drill 3', 'Verific']);
  const ids = runbooks.map(({ id }) => id);
  expect(all[0]?.runbooks).toEqual(ids);
  const listed = (await call('runbook.list', {})).runbooks.filter(({ system }) => system === 'akko');
  expect(listed.map(({ id }) => id)).toEqual(ids);
  await expect(call('system.view', { system: 'nowhere' })).rejects.toMatchObject({ code: 'not-found' });
});

it('counts a runbook that belongs to no system because it has errors', async () => {
  expect((await call('home.view', {})).invalid_runbooks).toBe(0);
  here.write('broken.runbook.md', 'No front matter.');
  expect((await call('home.view', {})).invalid_runbooks).toBe(1);
});

it('names a linked runbook that is gone, and does not count it as having errors', async () => {
  const elsewhere = commandFolder();
  const path = elsewhere.write(
    'blog.runbook.md',
    readFileSync(join(here.folder, 'wiki.runbook.md'), 'utf8').replaceAll('wiki', 'blog'),
  );
  await here.run('runbook', 'add', path, '--link');
  elsewhere.remove();
  rmSync(join(here.folder, 'wiki.runbook.md'));
  await expect
    .poll(() => call('home.view', {}))
    .toMatchObject({ headline: 'Your systems cannot be loaded', missing_paths: [{ path }], invalid_runbooks: 0 });
});

it('updates when a person is enrolled', async () => {
  const events: string[] = [];
  engine.subscribe(({ event }) => events.push(event));
  await call('people.enroll', { name: 'Kim Lee', roles: ['operator'], passphrase: 'four words of a kind' });
  expect(events).toContain('home.changed');
});

it('keeps the measured recovery when a tabletop follows', async () => {
  const recover = async (mode: 'rehearsal' | 'tabletop'): Promise<string> => {
    const { run } = await call('run.start', { id: 'wiki-restore', mode, params: {} });
    await call('run.command', { run, command: { do: mode === 'tabletop' ? 'start' : 'confirm', step: 'look' } });
    await expect.poll(async () => (await call('run.view', { run })).state).toBe('succeeded');
    return run;
  };
  const measured = await recover('rehearsal');
  await recover('tabletop');
  expect((await call('home.view', {})).systems[0]?.last_drill?.run).toBe(measured);
});
