/** Real archives are tested and compared with a measured folder, and then offered for a recovery. */
import { expect, it } from 'vitest';
import { expectView, oneOfEachCode } from '../../../support/findings.ts';
import {
  describePoint,
  describeSelection,
  offerCompletePoint,
} from '../../../../electron/cli/recover/ask-restore-point.ts';
import {
  listRestorePoints,
  proposeRestorePoint,
  type RestoreTimeline,
  selectRestorePoint,
} from '../../../../electron/contract/restore-timeline.ts';
import { readRestoreTimeline } from '../../../../electron/engine/features/start-incident/restore-timeline.ts';
import { findFirstNewBackup } from '../../../../electron/engine/features/status/first-new-backup.ts';
import { recordDecision } from '../../../../electron/engine/findings/acceptances.ts';
import { recordNewSite } from '../../../../electron/engine/recovery/incident/new-sites.ts';
import type { CheckedSystem } from '../../../support/checked-system.ts';
import { MeasuredShop } from '../../../support/measured-shop.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';

useCheapScryptStandIn();

const readTimeline = ({ folder, runbook }: CheckedSystem): Promise<RestoreTimeline> =>
  readRestoreTimeline(folder, { runbooks: [runbook.path], mode: 'live', params: {} });

const listRows = (timeline: RestoreTimeline): string[] =>
  listRestorePoints(timeline).map((point) => describePoint(point, null).replace(/^.*UTC +/u, ''));

function describeProposed(timeline: RestoreTimeline): string {
  const at = proposeRestorePoint(timeline) ?? '';
  const selection = selectRestorePoint(timeline, at, new Date().toISOString());
  return [...describeSelection(selection), ...offerCompletePoint(timeline, at)].join('\n');
}

it('marks a backup that lacks a file, also after a rebuild from it, and offers the complete one', async () => {
  const shop = new MeasuredShop();
  const { system } = shop;
  const night = async (script: string): Promise<RestoreTimeline> => {
    shop.run(script);
    shop.record(await shop.measure());
    await shop.check({ site: { at: 'site-*.tar', only: '.' } });
    await system.run(['backup-site']);
    return readTimeline(system);
  };
  shop.run('mkdir deeds; echo plot >deeds/north.txt; for n in $(seq 40); do echo $n >deeds/plot-$n.txt; done');
  await shop.deploy();
  const first = await night('tar -cf "$BACKUPS/site-1.tar" .');
  expect(describeProposed(first)).not.toContain('Warning');
  const asNewBackup = () => findFirstNewBackup(system.folder, [system.runbook], 0);
  expect(asNewBackup().state).toBe('verified');
  const second = await night('sleep 1; tar -cf "$BACKUPS/site-2.tar" --exclude north.txt .');
  const rows = ['Verified', expect.stringMatching(/^Failed: Shop \(incomplete: \w+ \/site\/deeds/u)];
  expect(listRows(second)).toEqual(rows);
  expect(asNewBackup()).toEqual({ state: 'failed', text: expect.stringContaining('deeds') });
  expect(describeProposed(second)).toMatch(/is incomplete\..*deeds/u);
  expect(describeProposed(second)).toContain(`--restore-point ${listRestorePoints(first)[0]?.at}`);

  const site = { rebuild: 'run', incident: 'fire', system: 'shop', address: 'new', has_backups: true };
  recordNewSite(system.folder.journal, site, { dns: [], paused: [], comparison: null });
  const rebuilt = await night('rm deeds/north.txt');
  expect(listRows(rebuilt)).toEqual(rows);
  const difference = listRestorePoints(rebuilt)[1]?.systems[0]?.findings?.[0] ?? expect.fail('no finding');
  recordDecision(system.folder.journal, difference, { by: 'Kim', reason: 'They are on paper' });
  expect(listRows(await readTimeline(system))).toEqual(['Verified', 'Verified']);

  const findings = oneOfEachCode('shop');
  for (const point of first.systems[0]?.tracks[0]?.points ?? []) point.findings = findings;
  expectView('restore-points', findings, describeProposed(first));
});

it.each([
  ['now', ['Failed: Shop (incomplete: Old site.tar)']],
  ['3 days ago', ['Verified']],
])('blames an old part only on a backup that is newer: made %s', async (made, rows) => {
  const shop = new MeasuredShop();
  const { system } = shop;
  shop.run(`mkdir html; echo hello >html/index.html; tar -cf site.tar --mtime '3 days ago' html; touch -d '3 days ago' site.tar
    tar -cf "$BACKUPS/all.tar" site.tar; touch -d '${made}' "$BACKUPS/all.tar"`);
  const backups = { all: { at: `${system.backups}/all.tar`, max_age: '1d' } };
  system.define(
    { backups, places: { site: { folder: '/site', on: 'server' } } },
    { site: { backup: 'all', only: 'site.tar/html' } },
  );
  await system.run(['backup-all']);
  expect(listRows(await readTimeline(system))).toEqual(rows);
});
