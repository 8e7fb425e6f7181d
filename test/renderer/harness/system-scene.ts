/** A system's page after a month of nightly runs, the last of which failed. */
import type { SystemRow } from '../../../electron/contract/home.ts';
import type { BackupHistory, NightState, SystemView } from '../../../electron/contract/system-view.ts';
import { DAY_MS, iso } from '../../../electron/contract/wording.ts';

const GAPS: Readonly<Record<number, NightState>> = { 5: 'untried', 6: 'untried', 12: 'no-copy', 19: 'untried' };

function backup(title: string, size: number, last: NightState): BackupHistory {
  const nights = Array.from({ length: 30 }, (_, night) => {
    const state = night === 29 ? last : (GAPS[night] ?? 'proven');
    const day = iso(Date.now() - (29 - night) * DAY_MS).slice(0, 10);
    const grown = Math.round(size * (state === 'failed' ? 0.64 : 0.9 + night / 290));
    const rows = title === 'database' ? { count: state === 'failed' ? 3860 : 45_410 + 100 * night, item: 'row' } : null;
    const found = night in GAPS ? { size: null, rows: null, proof: null } : { size: grown, rows, proof: `p${night}` };
    return { day, state, summary: '', ...found };
  });
  const made = Date.now() - (last === 'proven' ? 0.2 : 1.2) * DAY_MS;
  return { runbook: 'akko-a', check: title, title, at: `/mnt/nas/${title}`, proven_copy_at: iso(made), nights };
}

export function systemView(row: SystemRow): SystemView {
  const fields = [{ name: 'host', label: 'Host', value: 'standby-2' }];
  const tested = { outcome: 'pass', at: iso(Date.now() - DAY_MS / 6), summary: '' } as const;
  const signature = { state: 'signed' as const, signers: ['Tomas Berg'] };
  return {
    row: { ...row, rpo_s: 86_400 },
    backups: [backup('database', 6.4e9, 'failed'), backup('uploads', 2e9, 'proven'), backup('settings', 4e4, 'proven')],
    places: [{ name: 'db', title: 'standby-2:5432 as deploy', fields, tested }],
    contacts: [],
    keys: [{ title: 'Key to the backups', sources: ['key escrow'], escrow: 'backups' }],
    runbooks: [{ id: 'akko-a', title: 'Rebuild AKKO', steps: 7, path: '/kit/akko.runbook.md', signature }],
    drill_every: '3 months',
    fixed: null,
  };
}
