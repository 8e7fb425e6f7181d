/** The runs and facts of an incident in which ransomware hit every system on one server. */
import { type Closing, NOTHING_SAID } from '../../electron/contract/closing.ts';
import type { ChosenRestorePoint } from '../../electron/contract/restore-points.ts';
import type { IncidentFacts } from '../../electron/contract/incident-summary.ts';
import type { RunView } from '../../electron/contract/run.ts';
import { runView, stepView } from './run-view.ts';

export const at = (time: string): string => new Date(`2026-12-28T${time}Z`).toISOString();
const secondsBetween = (from: string, to: string): number => (Date.parse(at(to)) - Date.parse(at(from))) / 1000;
const OUTAGE = '05:40';

interface NightRun extends Partial<RunView> {
  /** The time of the restored backup. */
  from?: string;
  copy?: Partial<ChosenRestorePoint>;
}

export function nightRun(system: string, { from = '02:00', copy = {}, ...view }: NightRun = {}): RunView {
  const name = `${system}-${from.replace(':', '')}.dump`;
  const made_at = at(from);
  const backup = { source: `/backups/${name}`, made_at, size: 4096 };
  return runView({
    id: `run-${system}`,
    system,
    title: `Rebuild ${system}`,
    mode: 'live',
    runbook: { id: `${system}-rebuild`, sha256: 'cd'.repeat(32) },
    outage_at: at(OUTAGE),
    begun_at: at('05:52'),
    restored_at: at('06:49:40'),
    finished_at: at('06:50'),
    rto: { target_s: 4 * 3600, achieved_s: secondsBetween(OUTAGE, '06:49:40'), met: true },
    rpo: { target_s: 24 * 3600, achieved_s: secondsBetween(from, OUTAGE), met: true, newest_at: made_at },
    site: { old: 'srv1.night.example', new: 'srv2.night.example' },
    steps: [stepView({ id: 'works', number: 1, title: 'Run the health check', restores_service: true })],
    copies: [
      {
        ...backup,
        name,
        slot: 'copy_of_database',
        title: 'database',
        standing: 'proven',
        note: '',
        proven_at: at('03:00'),
        newest_at: null,
        newer: 2,
        newer_failed: 0,
        newer_proven: 0,
        ...copy,
      },
    ],
    restored: [{ ...backup, step: 'restore', backup: 'database', copy: name, sha256: null, amount: '', kept: null }],
    notes: [],
    ...view,
  });
}

export function nightFacts(systems: readonly string[], more: Partial<IncidentFacts> = {}): IncidentFacts {
  const item = { owner: 'Nina Vogt', due: null, is_rotation: false };
  return {
    id: '20261228-055000-a1b2',
    title: 'Ransomware',
    is_rehearsal: false,
    outage_at: at(OUTAGE),
    critical: [],
    what: 'Ransomware encrypted srv1, and the server is lost',
    is_attack: true,
    restore_point: at('02:00'),
    closed: { by: 'Nina Vogt', at: at('07:10'), reason: null },
    tampering: {
      first_sign_at: at('04:00'),
      last_clean: at('02:00'),
      signs: [
        'Shop, uploads: 100 % of the sampled files are random bytes (before: 0 %).',
        'Shop, database: products: 50 of 50 old rows changed (usually 2 %).',
      ],
    },
    members: systems.map((system, index) => ({ system, after: systems.slice(0, Math.min(index, 1)), rto_s: 4 * 3600 })),
    action_items: systems.flatMap((system) => [
      { ...item, system, title: `${system}: rotate the secrets: DB_PASSWORD`, is_rotation: true },
      { ...item, system, title: 'Backups of the new site are not running yet' },
    ]),
    rotation: {
      secrets: [
        { kind: 'master-key', name: 'APP_KEY', where: '/srv/shop/.env', systems: ['shop'] },
        {
          kind: 'certificate',
          name: '/etc/tls/all.crt',
          where: 'private key in /etc/tls/all.key',
          systems: ['shop', 'wiki'],
        },
        { kind: 'secret', name: 'DB_PASSWORD', where: '/srv/wiki/.env', systems: ['wiki'] },
      ],
      incomplete: ['login'],
    },
    ...more,
  };
}

export const nightClosing = (works: Closing['works'], more: Partial<Closing> = {}): Closing => ({
  ...NOTHING_SAID,
  works,
  by: 'Nina Vogt',
  at: at('07:10'),
  unattended: false,
  ...more,
});
