/** Tests that a backup location which gives no listing at the start never leads to a later backup. */
import { readFileSync, renameSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { IncidentStart } from '../../../../electron/contract/incident-start.ts';
import { prepareIncident } from '../../../../electron/engine/features/start-incident/prepare-incident.ts';
import type { RestorePointListings } from '../../../../electron/engine/recovery/point-selection/offer-restore-points.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { createCompany, START, waitFor } from './company.ts';

useCheapScryptStandIn();

/** The backups are from 02:00 on 1, 2 and 3 March. Their share is away during the preview, and back for the run. */
async function startUnlisted(wanted: Partial<IncidentStart>) {
  const { at, addSystem, backUp, open } = createCompany();
  addSystem('shop');
  backUp('shop', 3);
  const opened = await open();
  const request = { ...START, systems: ['shop'], ...wanted };
  const listings: RestorePointListings = new Map();
  renameSync(at('backups'), at('away'));
  const outlook = await prepareIncident(opened.folder, request, listings);
  renameSync(at('away'), at('backups'));
  await opened.conductor.start(request, listings);
  return { ...opened, outlook, at, restored: () => readFileSync(at('live/shop/day.txt'), 'utf8') };
}

it.each<[string, Partial<IncidentStart>, string]>([
  ['the incident start', { outage_at: '2026-03-02T12:00:00Z' }, 'day 2'],
  ['the start of an attack', { outage_at: '2026-03-01T12:00:00Z', is_attack: true }, 'day 1'],
  ['the selected restore point', { restore_point: '2026-03-02T02:00:00Z' }, 'day 2'],
  ['no limit if the latest is asked for', { outage_at: '2026-03-01T12:00:00Z', restore_point: 'latest' }, 'day 3'],
])('applies %s', async (_, wanted, day) => {
  const { recovered, restored } = await startUnlisted(wanted);
  await recovered('shop');
  expect(restored()).toBe(day);
});

it('stops at the restore if all backups turn out to be later', async () => {
  const { runOf, restored, outlook } = await startUnlisted({ outage_at: '2026-02-20T12:00:00Z' });
  expect(outlook.systems[0]?.run?.copies[0]?.problem).toContain('restores no backup from after 2026-02-20');
  const failed = await waitFor(() => runOf('shop').steps.find(({ state }) => state === 'failed'));
  expect(failed.reason).toContain('No restore point was created before 2026-02-20');
  expect(restored).toThrow('ENOENT');
});

it('does not take a later backup from the second location while the first cannot be read', async () => {
  const { at, addSystem, open } = createCompany();
  // This laptop has no such remote.
  addSystem('shop', { backups: { files: { at: 'rclone://nas/shop-*.tar', or_at: { at: at('backups/shop-*.tar') } } } });
  const { conductor, recovered } = await open();
  const request = { ...START, systems: ['shop'] };
  await expect(
    conductor.start({ ...request, outage_at: '2026-02-20T12:00:00Z', proceed_not_ready: undefined }),
  ).rejects.toMatchObject({ code: 'waiting', message: expect.stringContaining('could not be listed') });

  await conductor.start({ ...request, outage_at: '2026-03-01T12:00:00Z' });
  await recovered('shop');
  expect(readFileSync(at('live/shop/day.txt'), 'utf8')).toBe('day 1');
});
