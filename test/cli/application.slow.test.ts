// @needs bubblewrap, iproute2, sqlite3
/** Tests that a rehearsal starts the application in isolation. A small stub server acts as the application. */
import { execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { BLACKSTART } from '../integration/command-line.ts';
import {
  folderOfTest,
  listenOnHost,
  processesNaming,
  REHEARSE,
  rehearse,
  WORKS_STEP,
  writeShop,
} from '../support/application/rehearse-application.ts';
import type { CommandFolder } from '../support/command-folder.ts';
import { isLongRun } from '../support/property-seed.ts';

/**
 * The stub tries to connect to the test's listeners and modifies its file. It then serves the file's original content
 * and the connection results.
 */
const STAND_IN = `
const { readFileSync, writeFileSync } = require('fs');
const [file, ...listeners] = process.argv.slice(2);
const page = readFileSync(file, 'utf8');
writeFileSync(file, 'changed');
const tryOne = (at) => new Promise((say) => require('net').connect(Number(at) || at).on('connect', () => say('reached')).on('error', () => say('cut off')));
Promise.all(listeners.map(tryOne)).then((tried) =>
  require('http').createServer(({ headers }, answer) => answer.end([page, ...tried, headers.host].join(', '))).listen(80));
`;
const FILL = { id: 'fill', kind: 'run', run: ['tar', '-xf', '{{archive}}', '--one-top-level={{place.files.path}}'] };
const STEPS = [
  { id: 'stop', kind: 'stop', what: 'shop', on: 'here' },
  FILL,
  { id: 'start', kind: 'start', what: 'shop', on: 'here' },
  WORKS_STEP,
];

/** The live folder is local, so the test can detect any write to it. */
function shop(cli: CommandFolder, works: object, ...listeners: string[]) {
  const live = join(cli.folder, 'live');
  for (const folder of ['live', 'code']) mkdirSync(join(cli.folder, folder), { recursive: true });
  backUp(cli, 'Teapot');
  cli.write('live/page', 'live');
  const run = [process.execPath, cli.write('code/stand-in.cjs', STAND_IN), join(live, 'page'), ...listeners];
  return {
    values: { archive: join(cli.folder, 'files.tar') },
    places: { here: 'laptop', files: { folder: live } },
    works,
    application: { run, port: 80, reads: [join(cli.folder, 'code')] },
  };
}

function backUp(cli: CommandFolder, page: string): void {
  cli.write('live/page', page);
  execFileSync('tar', ['-cf', 'files.tar', '-C', 'live', '.'], { cwd: cli.folder });
}

it('starts the application in isolation on the restored files, and never requests the live address', async () => {
  const cli = folderOfTest();
  const live = await listenOnHost();
  const other = await listenOnHost();
  const path = join(cli.folder, 'code', 'mail.sock');
  const host = `127.0.0.1:${live.port}`;
  const works = { http: `http://${host}/`, contains: `Teapot, cut off, cut off, ${host}`, within: '1m' };
  const system = shop(cli, [works, { http: `http://${host}/orders` }], String(other.port), path);
  const socket = await listenOnHost({ path });
  const { states, results, why } = await rehearse(cli, system, STEPS);
  expect(states, why).toEqual({ stop: 'not proven', fill: 'succeeded', start: 'succeeded', works: 'succeeded' });
  expect(results).toEqual(['passed', 'skipped']);
  expect([live, other, socket].map(({ connections }) => connections)).toEqual([0, 0, 0]);
  expect(readFileSync(join(cli.folder, 'live/page'), 'utf8')).toBe('live');
  expect(processesNaming(cli.folder)).toEqual([]);
  expect(readdirSync(join(cli.data, 'scratch'))).toEqual([]);
});

it('starts nothing and reports the cause if the program or the restored data is missing', async () => {
  const cli = folderOfTest();
  const system = shop(cli, { http: 'http://shop.invalid/' });
  const unfilled = await rehearse(cli, system, STEPS.slice(2));
  expect(unfilled.states).toEqual({ start: 'not proven', works: 'not proven' });
  expect(await unfilled.report()).toContain('An earlier step that restores target files.');
  const lacking = await rehearse(cli, { ...system, application: { run: ['no-such-shop'] } }, STEPS);
  expect(lacking.states).toMatchObject({ fill: 'succeeded', start: 'not proven', works: 'not proven' });
  expect(await lacking.report()).toContain('Program no-such-shop on this laptop.');
});

it('counts a change of the Compose file as a change of the signed runbook', async () => {
  const cli = folderOfTest();
  const folder = writeShop(cli, { works: { http: 'http://shop.invalid/' }, application: { compose: 'compose.yaml' } }, [
    WORKS_STEP,
  ]);
  cli.write('shop/compose.yaml', 'services: { web: { image: shop } }\n');
  await cli.run('runbook', 'add', folder, '--link', '--sign', '--by', 'Kim');
  expect((await cli.run('runbook', 'show', 'whole', '--json')).json()).toHaveProperty('signature.state', 'signed');
  cli.write('shop/compose.yaml', 'services: { web: { image: other } }\n');
  expect((await cli.run('runbook', 'show', 'whole', '--json')).json()).toHaveProperty('signature.state', 'altered');
});

it('starts nothing if the laptop cannot isolate the network', async () => {
  const cli = folderOfTest();
  const system = shop(cli, { http: 'http://shop.invalid/' });
  // The first unshare stub fails. The second reports success without isolating anything.
  for (const script of ['echo not permitted >&2; exit 1', 'while [ "$1" != -- ]; do shift; done; shift; exec "$@"']) {
    execFileSync('chmod', ['+x', cli.write('code/unshare', `#!/bin/sh\n${script}\n`)]);
    const laptop = folderOfTest({ PATH: `${join(cli.folder, 'code')}:${process.env['PATH'] ?? ''}` });
    const { states, report } = await rehearse(laptop, system, STEPS);
    expect(states).toMatchObject({ start: 'not proven', works: 'not proven' });
    expect(await report()).toContain('network namespace');
  }
});

it.runIf(isLongRun)(
  'runs a health check command without a start step, and fails if the application exits',
  async () => {
    const cli = folderOfTest();
    const system = shop(cli, { run: ['curl', '-s', 'http://localhost/'], on: 'here', expect: { contains: 'Teapot' } });
    const good = await rehearse(cli, system, [FILL, WORKS_STEP]);
    expect(good.states, good.why).toEqual({ fill: 'succeeded', works: 'succeeded' });
    const ends = await rehearse(cli, { ...system, application: { run: ['ls', '/no-settings'] } }, STEPS);
    expect(ends.states).toMatchObject({ start: 'failed' });
    expect(ends.printed).toContain('ls exited with status 2');
  },
);

it('stops the application when Blackstart is killed', async () => {
  const cli = folderOfTest();
  const folder = writeShop(cli, shop(cli, { http: 'http://shop.invalid/', contains: 'never' }), STEPS);
  const child = spawn(BLACKSTART, [...REHEARSE, '--runbooks', folder, '--data-dir', cli.data], { stdio: 'ignore' });
  onTestFinished(() => void child.kill('SIGKILL'));
  const scratch = join(cli.data, 'scratch');
  const isUp = (): boolean =>
    existsSync(scratch) && readdirSync(scratch).some((one) => existsSync(join(scratch, one, 'start/up')));
  await expect.poll(isUp, { timeout: 60_000, interval: 300 }).toBe(true);
  child.kill('SIGKILL');
  await expect.poll(() => processesNaming(cli.folder), { timeout: 30_000, interval: 500 }).toEqual([]);
  expect(isUp()).toBe(false);
});

it('starts a signed application in the nightly run, and reports its failed health check', async () => {
  const cli = folderOfTest();
  const places = { here: 'laptop', page: { sqlite: join(cli.folder, 'live/page') } };
  const system = { ...shop(cli, { http: 'http://shop.invalid/', contains: 'Teapot', within: '15s' }), places };
  const dump = (text: string): string => cli.write('page.sql', `CREATE TABLE page AS SELECT '${text}'`);
  const fill = { ...FILL, on: 'page', run: ['sqlite3', '{{place.page.path}}'], stdin: { file: dump('Teapot') } };
  const steps = [
    { id: 'look', kind: 'manual', confirm: 'I looked.' },
    { ...fill, point_of_no_return: true },
    ...STEPS.slice(2),
  ];
  const nightly = { ...system, application: { ...system.application, nightly: true } };
  const folder = writeShop(cli, { ...nightly, targets: { rto: '0s' } }, steps);
  const night = async (outcome: string): Promise<void> => {
    const said = await cli.run('prove', '--all', '--json', '--prometheus', 'night.prom');
    const item: unknown = expect.objectContaining({ check: 'works', outcome });
    expect(said.json(), said.stdout).toHaveProperty('backups', expect.arrayContaining([item]));
    expect(said.status).toBe(outcome === 'pass' ? 0 : 1);
  };
  await cli.run('runbook', 'add', folder, '--link', '--by', 'Kim');
  await night('unknown');
  await cli.run('runbook', 'add', folder, '--link', '--sign', '--by', 'Kim');
  await night('fail'); // It works, but misses its RTO.
  await cli.run('runbook', 'add', writeShop(cli, nightly, steps), '--link', '--sign', '--by', 'Kim');
  await night('pass');
  dump('Kettle');
  await night('fail');
  expect(readFileSync(join(cli.folder, 'night.prom'), 'utf8')).toContain(
    'backup_failed{runbook="whole",check="works",copy="newest"} 1',
  );
  expect((await cli.run('runs', '--json')).json()).toEqual({ runs: [] });
  expect(readdirSync(join(cli.data, 'scratch'))).toEqual([]);
});
