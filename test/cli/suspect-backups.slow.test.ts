/** Two systems share a host. One shows ransomware, so the later backups of both are suspect. */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { SystemRow } from '../../electron/contract/home.ts';
import { NightlyResult } from '../../electron/contract/nightly.ts';
import { proposeRestorePoint, selectRestorePoint } from '../../electron/contract/restore-timeline.ts';
import { DAY_MS, iso } from '../../electron/contract/wording.ts';
import { testOfferedRestorePoint } from '../../electron/engine/features/test-and-restore/test-offered-restore-point.ts';
import { prepareIncident } from '../../electron/engine/features/start-incident/prepare-incident.ts';
import { recordStart } from '../../electron/engine/features/start-incident/record-start.ts';
import { findIncident } from '../../electron/engine/recovery/incident/incidents.ts';
import { START } from '../engine/features/start-incident/company.ts';
import { formatMessage } from '../../electron/engine/features/nightly/format-result.ts';
import { readRestoreTimeline } from '../../electron/engine/features/start-incident/restore-timeline.ts';
import { commandFolder, errorOf } from '../support/command-folder.ts';
import { KIM } from '../support/dated-copies.ts';
import { restoreIn } from '../support/restore.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { pack } from '../support/second-laptop.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { openFolder } from '../support/till.ts';
import { sampleShop, sampleShopFiles } from '../engine/rebuild/sample-shop.ts';
import { storeSnapshot } from '../support/snapshots.ts';

useCheapScryptStandIn();

const DAY = iso(Date.now() - DAY_MS).slice(0, 10);
const at = (time: string): string => `${DAY}T${time}:00.000Z`;
const fileOf = (name: string, time: string): string => `${name}-${DAY}T${time.replace(':', '')}Z.tar`;
const BACKUPS = { shop: ['uploads', 'orders'], wiki: ['pages'] };

async function prepareAttack() {
  const cli = commandFolder({ PASS: KIM.passphrase });
  onTestFinished(() => cli.remove());
  const path = (name: string): string => join(cli.folder, name);
  const backUp = (times: Record<string, string>, isEncrypted = false): void => {
    for (const [name, time] of Object.entries(times)) {
      for (const folder of [`source/${name}`, `nas/${name}`]) mkdirSync(path(folder), { recursive: true });
      cli.write(`source/${name}/time.txt`, time);
      for (let file = 0; file < 20; file++) cli.write(`source/${name}/${file}.txt`, `line ${file}\n`.repeat(100));
      if (isEncrypted && name === 'uploads')
        for (let file = 0; file < 20; file++) writeFileSync(path(`source/${name}/${file}.txt`), randomBytes(800));
      const archive = path(`nas/${name}/${fileOf(name, time)}`);
      execFileSync('tar', ['-cf', archive, '-C', path(`source/${name}`), '.']);
      utimesSync(archive, new Date(at(time)), new Date(at(time)));
    }
  };
  await cli.run('people', 'enroll', KIM.name, '--role', 'operator', '--passphrase-env', 'PASS');
  for (const [system, names] of Object.entries(BACKUPS)) {
    const each = (of: (name: string) => object) => Object.fromEntries(names.map((name) => [name, of(name)]));
    const steps = names.map((name) => ({ id: name, kind: 'restore', backup: name, on: name, replace: false }));
    const fields = {
      system,
      title: system,
      targets: { rto: '2h', rpo: '3d' },
      backups: each((name) => ({ at: path(`nas/${name}/${name}-*.tar`), holds: ['time.txt'] })),
      places: { server: 'laptop', ...each((name) => ({ folder: path(`live-${name}`), on: 'server' })) },
    };
    const id = `${system}-restore`;
    writeSystem(path(system), fields, { [id]: runbookText(id, steps, { system }) });
    const added = await cli.run('runbook', 'add', path(system), '--link', '--sign', '--by', KIM.name);
    expect(added.status, added.stdout + added.stderr).toBe(0);
  }
  const night = async () =>
    NightlyResult.parse(JSON.parse((await cli.run('prove', '--all', '--older-every', '0', '--json')).stdout));
  backUp({ orders: '00:58', uploads: '01:00', pages: '01:03' });
  backUp({ orders: '01:58', uploads: '02:00', pages: '02:03' });
  expect((await night()).summary).toBe('3 of 3 backups verified.');
  backUp({ orders: '03:58', uploads: '04:00', pages: '04:03' }, true);
  await night();
  backUp({ orders: '05:28', uploads: '05:30', pages: '05:33' }, true);
  const status = async () =>
    z.object({ systems: z.tuple([SystemRow, SystemRow]) }).parse(JSON.parse((await cli.run('status', '--json')).stdout))
      .systems;
  return { cli, backUp, night, status, lastNight: await night() };
}

it('marks the later backups of both systems everywhere, and proposes the last clean job', async () => {
  const { cli, status, lastNight } = await prepareAttack();
  expect(lastNight.summary).toMatch(/^Signs of ransomware.* 2 backups restore, but are suspect\. 0 of 3 backups/u);
  expect(formatMessage(lastNight)).toMatch(/Shop: Not ready.* encrypted.* isolate the server.*\[[\da-f]{8}\]$/mu);

  const [shop, wiki] = await status();
  const suspicion = { system: 'shop', backup: 'uploads', last_clean_at: at('02:00'), first_sign_at: at('04:00') };
  expect(shop).toMatchObject({ verdict: 'not-ready', suspicion, ransomware: { last_clean_at: at('02:00') } });
  expect(wiki).toMatchObject({ verdict: 'at-risk', suspicion, prerequisites: { backups: { state: 'warning' } } });
  expect(Math.abs((Date.now() - Date.parse(at('02:03'))) / 1000 - (wiki.lost_s ?? 0))).toBeLessThan(150);
  expect((await cli.run('status')).stdout).toMatch(/02:00.*first signs.*04:00.*Later backups of Wiki/u);
  expect((await cli.run('status', 'shop')).stdout.match(/isolate the server/gu)).toHaveLength(1);
  expect((await cli.run('status', 'wiki')).stdout).toContain('the same host as Shop');

  expect((await cli.run('prove', 'nas/pages', '--json')).json()).toMatchObject({
    outcome: 'warn',
    proofs: [{ summary: expect.stringContaining('is suspect') }],
  });
  const restored = await restoreIn(cli, 'nas/pages', '--to', 'look');
  expect([restored.outcome, restored.notes[0]]).toEqual(['warn', expect.stringContaining('is suspect')]);

  const kit = await pack(cli, join(cli.folder, 'kit'), '--with-backups', 'wiki', '--vault-passphrase-env', 'PASS');
  expect(kit.systems.find(({ system }) => system === 'wiki')?.backups).toMatchObject([{ copy: null }]);
  expect(kit.gaps[0]?.text).toMatch(/“pages” of wiki was not copied\. Signs of ransomware/u);

  const folder = openFolder(cli);
  const request = { runbooks: ['shop-restore', 'wiki-restore'], mode: 'live' as const, params: {} };
  const older = { id: 'shop-restore', check: 'backup-uploads', copy: fileOf('uploads', '01:00'), by: KIM.name };
  expect((await testOfferedRestorePoint(folder, older)).outcome).toBe('pass');
  const timeline = await readRestoreTimeline(folder, request);
  expect(timeline.signs).toMatchObject([suspicion]);
  expect(timeline.systems.flatMap(({ tracks }) => tracks.map(({ points }) => points.map((one) => one.status)))).toEqual(
    [
      ['verified', 'verified', 'tampered', 'tampered'],
      ['untested', 'verified', 'suspect', 'suspect'],
      ['untested', 'verified', 'suspect', 'suspect'],
    ],
  );
  const selection = selectRestorePoint(timeline, proposeRestorePoint(timeline) ?? '', at('05:40'));
  expect([selection.warnings, selection.systems.flatMap(({ params }) => Object.values(params))]).toEqual([
    [],
    [fileOf('uploads', '02:00'), fileOf('orders', '01:58'), fileOf('pages', '02:03')],
  ]);
  await folder.close();

  await cli.run('prove', '--accept', shop.ransomware?.accept_id ?? '');
  expect((await status()).map((row) => row.suspicion ?? row.ransomware)).toEqual([undefined, undefined]);
});

it('restores a suspect backup only with a reason, records the warning, and trusts backups after a recovery', async () => {
  const { cli, backUp, night, status } = await prepareAttack();
  await cli.run('ready', 'shop-restore');
  expect((await cli.run('ready', 'wiki-restore')).stderr).toContain('Its latest backups are suspect.');
  const recover = (system: string, ...more: string[]) =>
    cli.run('recover', system, '--operator', KIM.name, '--answers', cli.write('none.yaml', '{}'), '--json', ...more);
  const cleanParams = async (system: string): Promise<string[]> => {
    const refused = await recover(system);
    expect([refused.status, errorOf(refused).message]).toEqual([5, expect.stringMatching(/suspect|tampering/u)]);
    return [...(errorOf(refused).hint ?? '').matchAll(/--param (\S+\.tar)/gu)].flatMap(([, param = '']) => [
      '--param',
      param,
    ]);
  };
  expect(await cleanParams('wiki')).toEqual(['--param', expect.stringContaining(fileOf('pages', '02:03'))]);

  const anyway = await recover('wiki', '--proceed-not-ready', 'The pages were checked by hand.');
  expect(anyway.status, anyway.stderr).toBe(0);
  const folder = openFolder(cli);
  expect([...folder.journal.events({ types: ['copy.chosen'] })].map(({ data }) => data['suspect'])).toEqual([
    expect.stringMatching(/is suspect\. Signs of ransomware in backup “uploads” of Shop/u),
  ]);
  await folder.close();

  const clean = await recover('shop', ...(await cleanParams('shop')));
  expect(clean.status, clean.stderr).toBe(0);
  expect(readFileSync(join(cli.folder, 'live-orders/time.txt'), 'utf8')).toBe('01:58');
  const after = await status();
  expect(after.map((row) => row.suspicion ?? row.ransomware)).toEqual([undefined, undefined]);
  expect(after.map(({ prerequisites }) => prerequisites.backups)).toEqual(
    ['failed', 'warning'].map((state) => ({ state, summary: expect.stringContaining('date from the attack') })),
  );

  // These predate the recovery, but the uploads are sound again.
  backUp({ uploads: '08:00', orders: '08:01', pages: '08:03' });
  expect((await night()).summary).toBe('3 of 3 backups verified.');
  expect((await status()).map(({ prerequisites }) => prerequisites.backups.state)).toEqual(['ok', 'ok']);
});

it('does not pick a suspect backup for the test of an older one', async () => {
  const { cli } = await prepareAttack();
  for (const time of ['01:03', '02:03']) rmSync(join(cli.folder, 'nas/pages', fileOf('pages', time)));
  const { backups } = NightlyResult.parse((await cli.run('prove', '--all', '--json')).json());
  const older = backups.filter(({ copy }) => copy === 'older');
  expect(older.map(({ check, made_at }) => [check, (made_at ?? '') < at('03:00')])).toEqual([['backup-orders', true]]);
});

it('selects the snapshot from before the attack for a rebuild', async () => {
  const cli = commandFolder();
  onTestFinished(() => cli.remove());
  for (const name of ['shop', 'nas', 'source']) mkdirSync(join(cli.folder, name));
  const reading = await sampleShop();
  const volumes = reading.deployment.data.filter(({ kind }) => kind === 'volume');
  const backups = { volume: { at: join(cli.folder, 'nas/volume-*.tar') } };
  for (const [name, text] of Object.entries(sampleShopFiles(reading.deployment, { backups }, volumes)))
    cli.write(join('shop', name), text);
  await cli.run('runbook', 'add', join(cli.folder, 'shop'), '--link');
  const before = await storeSnapshot(cli.data, reading, { now: Date.parse(at('02:00')) - DAY_MS });
  // By its time alone, this one is the better match for the backup from 02:00.
  const suspect = await storeSnapshot(cli.data, reading, { now: Date.parse(at('04:10')) });
  const folder = openFolder(cli);
  const selectedSnapshot = async (time: string, content: () => string | Buffer) => {
    for (let file = 0; file < 20; file++) writeFileSync(join(cli.folder, `source/${file}.txt`), content());
    const copy = fileOf('volume', time);
    const made = new Date(at(time));
    execFileSync('tar', ['-cf', `nas/${copy}`, '-C', 'source', '.'], { cwd: cli.folder });
    utimesSync(join(cli.folder, 'nas', copy), made, made);
    await testOfferedRestorePoint(folder, { id: 'shop-rebuild', check: 'backup-volume', copy, by: KIM.name });
    const timeline = await readRestoreTimeline(folder, { runbooks: ['shop-rebuild'], mode: 'live', params: {} });
    return selectRestorePoint(timeline, at('02:00'), at('05:40')).systems[0]?.params['snapshot'];
  };
  expect(await selectedSnapshot('02:00', () => 'a line\n'.repeat(100))).toMatch(/T041000Z/u);
  expect(await selectedSnapshot('04:00', () => randomBytes(800))).toBe(before.id);
  expect((await cli.run('system', 'snapshots', 'shop')).stdout).toMatch(/T041000Z.*\n.*This snapshot is suspect/u);
  const start = { systems: ['shop-rebuild'], mode: 'live' as const, params: { shop: { snapshot: 'latest' } } };
  expect((await prepareIncident(folder, start)).systems[0]?.snapshot).toMatchObject({
    is_suspect: true,
    needs_review: false,
  });

  await folder.people.enroll({ name: KIM.name, roles: ['operator'], passphrase: KIM.passphrase });
  const recordedReview = async (snapshot: string) => {
    const params = { shop: { snapshot } };
    const request = { ...START, ...start, operator: KIM.name, passphrase: KIM.passphrase, outage_at: at('05:40') };
    const { attacked_defaults: sites } = await prepareIncident(folder, request);
    await recordStart(folder, { ...request, params, in_place: sites, reviewed: { shop: snapshot } }, { pace: 'step' });
    return findIncident(folder.journal, 'last').plans.get('shop-rebuild')?.reviewed;
  };
  expect([await recordedReview(before.id), await recordedReview(suspect.id)]).toEqual([before.id, undefined]);
});
