/**
 * Tests that a release's saved systems, share sheets, tabletop exercise and incident still work. They were recorded by
 * `record-company.ts`.
 */
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import { isLongRun } from '../support/property-seed.ts';
import { readRecorded, releasesWith, unpackHome } from './archives.ts';
import {
  backUpDatabases,
  backUpFiles,
  callCompany,
  COMPANY_HOME,
  COMPANY_VIEWS,
  inCompany,
  SAVED_FROM,
  SIGNED_FILES,
} from './company-home.ts';
import { missingIn, readShown, Shipped } from './shipped.ts';
import { whatIsGone } from './what-is-gone.ts';

/** Earlier releases added these to a saved system when they read it. Its files never had them. */
const UNUSED_PARAMETER = / parameter (?:work|keyring)$/u;

const RELEASES = releasesWith('company.json');
const Kept = z.object({
  at: z.iso.datetime(),
  views: z.record(z.string(), z.object({ status: z.int(), said: z.unknown() })),
  saved: z.array(Shipped),
});
const runbookOf = (system: string): string => join('systems', system, `${system}.runbook.md`);
const read = (name: string): string => readFileSync(inCompany(name), 'utf8');

async function good(...argv: string[]): Promise<string> {
  const { status, stdout, stderr } = await callCompany(...argv);
  expect(status, `${argv.join(' ')}\n${stdout}${stderr}`).toBe(0);
  return stdout;
}

/** The recording has no database backups. The status reads none, but gives no data loss for one that is missing. */
function placeDumpStandIn(): void {
  const folder = inCompany('nas/cluster');
  mkdirSync(folder);
  writeFileSync(join(folder, 'cluster-stand-in.sql'), '');
  onTestFinished(() => rmSync(folder, { recursive: true }));
}

it('has a release with saved systems', () => {
  expect(RELEASES).toContain('f909ba3');
});

describe.each(RELEASES)('the company of release %s', (release) => {
  const { at, views, saved } = Kept.parse(readRecorded(release, 'company.json'));

  beforeAll(() => {
    unpackHome(release, 'company', COMPANY_HOME);
    backUpFiles();
  });
  afterAll(() => rmSync(COMPANY_HOME, { recursive: true, force: true }));
  afterEach(() => {
    vi.useRealTimers();
  });

  it.each(Object.entries(COMPANY_VIEWS))('its data folder still has every field and value: %s', async (name, argv) => {
    placeDumpStandIn();
    vi.useFakeTimers({ now: Date.parse(at), toFake: ['Date'] });
    const { status, stdout, stderr } = await callCompany(...argv, '--json');
    expect(status, stderr).toBe(views[name]?.status);
    expect(whatIsGone(views[name]?.said, JSON.parse(stdout))).toEqual([]);
  });

  it.each(SIGNED_FILES)('%s verifies, and an altered copy does not', async (name) => {
    await good('report', 'verify', name);
    writeFileSync(inCompany('altered'), read(name).replace('Kim Lee', 'Kim Loo'));
    expect((await callCompany('report', 'verify', 'altered')).status).toBe(1);
  });

  it.each(Object.keys(SAVED_FROM))('the saved system %s passes the linter and keeps its ids', async (system) => {
    await good('runbook', 'lint', runbookOf(system), '--at', at.slice(0, 10));
    const shown = await good('runbook', 'show', runbookOf(system), '--json');
    const now = readShown(shown);
    const then = saved.find(({ id }) => id === now.id) ?? expect.fail(`${now.id} was not recorded`);
    expect(missingIn(then, now).filter((line) => !UNUSED_PARAMETER.test(line))).toEqual([]);
    expect(now.steps).toEqual(then.steps);
  });

  it.each([
    [1, 2],
    [1, 3],
    [2, 3],
  ])('the share sheets %i and %i rebuild the key', async (...numbers) => {
    const shares = ['--shares', ...numbers.map((x) => `sheets/typed-${x}.txt`)];
    const out = `key-${numbers.join('-')}.txt`;
    await good('keys', 'combine', '--scheme', 'ssss', ...shares, '--output', out, '--i-understand');
    expect(read(out).trim()).toBe(read('identity.txt').trim());
  });

  it('its share sheets decrypt the backups', async () => {
    const shares = ['--shares', 'sheets/typed-1.txt', 'sheets/typed-3.txt'];
    const said = await good('keys', 'verify', '--key', 'bakery', ...shares, '--backups', '--json');
    expect(said).toContain('"level":"L4"');
  });

  it.each([
    ['Søren Strauß', 's-ren-strau'],
    ['Ада Lovelace', 'lovelace'],
  ])('%s is still enrolled as %s', async (name, id) => {
    const again = await callCompany('people', 'enroll', name, '--role', 'operator', '--passphrase-env', 'KIM');
    expect(again).toMatchObject({ status: 4, stderr: expect.stringContaining(id) });
  });

  it('its scenario file and answers record another tabletop', async () => {
    await good('tabletop', 'run', './flood.scenario.md', '--answers', 'table.yaml', '--facilitator', 'Kim Lee');
    const said = await good('runs', '--json');
    expect(said.match(/"mode":"tabletop"/gu)).toHaveLength(2);
  });

  it('its signed system is recovered with its answers file, and the audit log verifies afterwards', async () => {
    const target = inCompany('second-restore');
    await good('ready', 'recipes-restore');
    await good(
      'recover',
      'recipes-restore',
      '--operator',
      'kim-lee',
      '--incident-start',
      new Date().toISOString(),
      '--answers',
      'live.yaml',
      '--param',
      `folder=${target}`,
    );
    expect(globSync('**/*.txt', { cwd: target }).sort()).toEqual(['recipes/rye.txt', 'recipes/spelt.txt']);
    await good('audit-log', 'verify');
  });

  it.runIf(isLongRun)('its saved PostgreSQL systems are rehearsed', { timeout: 300_000 }, async () => {
    backUpDatabases();
    for (const system of ['orders', 'shop', 'cluster', 'ledger'])
      await good('rehearse', runbookOf(system), '--by', 'Kim Lee');
  });
});
