/** Tests the folders that backup jobs leave: `latest` links, rotation folders, and versions in names. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, linkSync, mkdirSync, symlinkSync, utimesSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { RestoreTest } from '../../electron/contract/restore-test.ts';
import { DAY_MS, iso } from '../../electron/contract/wording.ts';
import { splitIntoSeries } from '../../electron/engine/backups/names/successors.ts';
import { RestoreBench } from '../support/restore-step.ts';
import { inAllTiers } from '../../electron/engine/backups/names/rotation.ts';

const MADE = Date.now() - 600_000;
const stamp = (ms: number): string => iso(ms).replace(/[-:]|\.\d+/gu, '');

let bench: RestoreBench;

beforeEach(() => {
  bench = new RestoreBench();
});
afterEach(() => bench.cli.remove());

function pathOf(name: string): string {
  const path = bench.at(`nas/${name}`);
  mkdirSync(dirname(path), { recursive: true });
  return path;
}

function backUp(name: string, madeMs = MADE): string {
  bench.cli.write('hives.txt', name);
  execFileSync('tar', ['-cf', pathOf(name), 'hives.txt'], { cwd: bench.cli.folder });
  utimesSync(pathOf(name), madeMs / 1000, madeMs / 1000);
  return pathOf(name);
}

async function prove(at: string): Promise<RestoreTest[]> {
  const said = await bench.cli.run('prove', at, '--json');
  return z.object({ proofs: z.array(RestoreTest) }).parse(said.json()).proofs;
}

function check(at: string) {
  const system = { backups: { hives: { at: bench.at(at) } }, places: { files: { folder: bench.at('restored') } } };
  bench.write(system, [{ backup: 'hives', on: 'files' }]);
  return bench.check('backup-hives');
}

function copy(from: string, to: string): void {
  copyFileSync(from, to);
  utimesSync(to, MADE / 1000 + 60, MADE / 1000 + 60);
}

describe.each([
  ['symbolic links', symlinkSync],
  ['hard links', linkSync],
  ['copies', copy],
])('with %s', (_, repeat) => {
  it('does not treat `latest` as a separate backup', async () => {
    repeat(backUp(`hives-${stamp(MADE - 5000)}.tar`), pathOf('hives-latest.tar'));
    expect(await prove('nas')).toMatchObject([{ outcome: 'pass' }]);
    for (const at of ['nas/hives-*.tar', 'nas', 'nas/hives-latest.tar'])
      expect(await check(at)).toMatchObject({ outcome: 'pass' });
  });

  it('tests the backup in last/ once, and lists the older ones of the other folders', async () => {
    const name = `last/hives-${stamp(MADE)}.tar`;
    const file = backUp(name);
    backUp('monthly/hives-202001.tar', MADE - 40 * DAY_MS);
    const tiers = {
      daily: stamp(MADE).slice(0, 8),
      weekly: `${stamp(MADE).slice(0, 4)}52`,
      monthly: stamp(MADE).slice(0, 6),
    };
    for (const [tier, date] of Object.entries(tiers)) repeat(file, pathOf(`${tier}/hives-${date}.tar`));
    for (const tier of ['last', ...Object.keys(tiers)]) repeat(file, pathOf(`${tier}/hives-latest.tar`));
    const backup = { pattern: pathOf('last/hives-*.tar') };
    expect(await prove('nas')).toMatchObject([{ outcome: 'pass', backup, copy: { name }, choice: { among: 2 } }]);
    for (const at of ['nas/last/hives-*.tar', 'nas', inAllTiers('nas/last/hives-*.tar')])
      expect(await check(at)).toMatchObject({ outcome: 'pass' });
  });
});

it('still reports a `latest` file and a rotation folder with a later backup of their own', async () => {
  backUp(`last/hives-${stamp(MADE - 3 * DAY_MS)}.tar`, MADE - 3 * DAY_MS);
  backUp('last/hives-latest.tar');
  backUp(`daily/hives-${stamp(MADE)}.tar`);
  expect(await prove('nas')).toHaveLength(3);
  expect(await check('nas/last/hives-*.tar')).toMatchObject({ outcome: 'warn' });
});

it('follows an upgrade on the same day, also if one file is named', async () => {
  backUp(`hives-${stamp(MADE - 60_000)}-v1.9.tar`, MADE - 60_000);
  const at = backUp(`hives-${stamp(MADE)}-v1.10.tar`);
  for (const path of ['nas', at])
    expect(await prove(path)).toMatchObject([{ copy: { at }, backup: { pattern: pathOf('hives-*-*.tar') } }]);
  expect(await check('nas/hives-*-*.tar')).toMatchObject({ outcome: 'pass' });
});

it.each([
  ['a rollback', 1, ['1.2 01', '1.3 02', '1.2 03']],
  ['a release candidate', 1, ['v2.0.0-rc1 01', 'v2.0.0 02']],
  ['two servers', 2, ['pg14.2 01', 'pg16.1 01']],
  ['a second server that was added later', 2, ['pg14.2 01', 'pg14.2 02', 'pg16.1 02', 'pg14.2 03', 'pg16.1 03']],
  ['two hosts', 2, ['10.0.0.1 01', '10.0.0.2 02']],
])('groups the dumps of %s into %i series', (_, count, dumps) => {
  const copies = dumps.map((text) => ({
    name: `db-${text.replace(' ', '-2026-03-')}.sql`,
    madeMs: Number(text.slice(-2)) * DAY_MS,
  }));
  expect(splitIntoSeries(copies)).toHaveLength(count);
});
