/** Findings stay open after a recovery, although nothing on the new site shows them. */
import { expect, it } from 'vitest';
import { expectView, oneOfEachCode } from '../../../support/findings.ts';
import { type Finding, findingsFor } from '../../../../electron/contract/findings.ts';
import { confirmItem } from '../../../../electron/engine/features/return-to-normal/confirm-item.ts';
import { readFindings } from '../../../../electron/engine/features/status/collect-home.ts';
import { decideFindings } from '../../../../electron/engine/features/status/decide-findings.ts';
import { createFinding } from '../../../../electron/engine/findings/create-finding.ts';
import { selectKnownFindings, toCarried } from '../../../../electron/engine/recovery/incident/carried-findings.ts';
import { recordNewSite } from '../../../../electron/engine/recovery/incident/new-sites.ts';
import { readNormalList } from '../../../../electron/engine/recovery/incident/normal-list.ts';
import { findingsOfUnrestored } from '../../../../electron/engine/snapshots/store/unrestored-files.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { createCompany, START } from '../../features/start-incident/company.ts';

useCheapScryptStandIn();

async function handOver(found: readonly Finding[]) {
  const { addSystem, cli, open } = createCompany();
  addSystem('shop');
  const { folder } = await open();
  const { id: incident } = folder.incidents.open({ ...START, title: 'Fire', by: 'kim', runbooks: ['shop-restore'] });
  const site = { rebuild: 'run', incident, system: 'shop', address: 'new', has_backups: false };
  const paused = [
    { name: 'prune', release: 'true', backup: { destination: null } },
    { name: 'dump', release: 'true', backup: { destination: null, may_prune: false } },
  ];
  const findings = found.map((finding) => toCarried(finding, 'shop', START.outage_at));
  recordNewSite(folder.journal, site, { dns: [], paused, comparison: null, findings });
  return { cli, folder, incident };
}

it('lists every finding of a recovery', async () => {
  const findings = oneOfEachCode('shop');
  const { cli } = await handOver(findings);
  expectView('return-to-normal', findings, (await cli.run('normal')).stdout);
});

it('keeps what was left behind in the status, and holds a job that prunes until all of it is decided', async () => {
  const folders = [{ path: 'var/mail', files: 90, total: 90 }];
  const lost = { code: 'not-protected', level: 'at-risk', subject: 'exim4', text: '', id: 'service:exim4' } as const;
  const before = [
    createFinding('shop', {
      code: 'prerequisite',
      prerequisite: 'backups',
      level: 'not-ready',
      text: 'The latest is bad.',
    }),
    ...findingsOfUnrestored('shop', { check: 'nas', location: ['/nas'], made_at: 0, folders }),
    ...['old', 'other'].map((server) => createFinding(server, { ...lost, systems: [], server })),
  ];
  const known = selectKnownFindings(before, {
    system: 'shop',
    lostServer: 'old',
    isOccupied: false,
    isOfLatest: false,
  });
  const { folder, incident } = await handOver(known);
  const listOpen = async () =>
    findingsFor('return-to-normal', await readFindings(folder.options)).map(({ subject }) => subject);
  const listHeld = () =>
    readNormalList(folder.journal, incident)?.items.flatMap(({ id, job }) => (job?.hold ? id : []));
  expect(await listOpen()).toEqual(['Unrestored files', 'exim4']);
  await decideFindings(folder, { owner: 'shop', ids: ['service:exim4@old'], by: 'kim', reason: 'It is retired' });
  expect(await listOpen()).toEqual(['Unrestored files']);
  expect(listHeld()).toEqual(['shop/prune']);
  confirmItem(folder, { incident, item: 'differences', by: 'kim', reason: 'The mail was copied' });
  expect(await listOpen()).toEqual([]);
  expect(listHeld()).toEqual([]);
});

it('is at risk until every backup job is released', async () => {
  const { folder, incident } = await handOver([]);
  const findPaused = async () => (await readFindings(folder.options)).filter(({ code }) => code === 'backups-paused');
  const release = (item: string) => confirmItem(folder, { incident, item, by: 'kim', reason: 'It runs again' });
  release('shop/dump');
  expect(await findPaused()).toMatchObject([{ level: 'at-risk', systems: ['shop'] }]);
  release('shop/prune');
  expect(await findPaused()).toEqual([]);
});
