/** Generates the start screen's data for a company after an attack, with a backup every six hours. */
import type { HomeView } from '../../../electron/contract/home.ts';
import type { IncidentCheck } from '../../../electron/contract/incident-check.ts';
import type { IncidentOutlook } from '../../../electron/contract/incident-start.ts';
import type { RebuildFinding } from '../../../electron/contract/rebuild.ts';
import type { Person } from '../../../electron/contract/audit-log.ts';
import { createTimeline, type PointStatus, type RestoreTimeline } from '../../../electron/contract/restore-timeline.ts';
import type { Suspicion } from '../../../electron/contract/suspicion.ts';
import { HOUR_MS, iso } from '../../../electron/contract/wording.ts';
import { sampleRow } from '../../support/system-row.ts';

const INTERVAL_MS = 6 * HOUR_MS;
const LATEST = Math.floor((Date.now() - HOUR_MS) / INTERVAL_MS) * INTERVAL_MS;

/** @param age The number of backups that came after it. */
export const backupTime = (age: number): string => iso(LATEST - age * INTERVAL_MS);

const SUSPICION: Suspicion = {
  system: 'shop',
  backup: 'uploads',
  until: null,
  accept_id: null,
  last_clean_at: backupTime(2),
  first_sign_at: backupTime(1),
  text: '71 % of the files were renamed to *.lckd, and 386 folders have the same note.',
};

export const systemNames = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => ['login', 'billing', 'shop'][index] ?? `service-${index + 1}`);

function statusOf(system: string, index: number, age: number): PointStatus {
  if (age < 2) return system === 'shop' ? 'tampered' : 'suspect';
  return index > 2 && age > 2 && (index + age) % 23 === 0 ? 'untested' : 'verified';
}

export function attackTimeline(count: number, days: number): RestoreTimeline {
  const ages = Array.from({ length: days * 4 }, (_, age) => age).toReversed();
  const systems = systemNames(count).map((system, index) => {
    const points = ages.map((age) => ({
      name: `${age}.dump`,
      value: `${age}.dump`,
      size: 1e9,
      note: '',
      status: statusOf(system, index, age),
      made_at: backupTime(age),
      newest_at: backupTime(age),
      proven_at: backupTime(age),
    }));
    const runbook = `${system}-rebuild`;
    const track = { title: 'data', param: 'data', runbook, check: 'data', wal: null, is_leading: true, problem: null };
    return {
      system,
      title: system,
      runbook,
      rpo_s: 86_400,
      tracks: [{ ...track, points }],
      snapshots: [],
      suspicions: [SUSPICION],
    };
  });
  return createTimeline(systems);
}

const siteOf = (index: number): string => `srv${Math.floor(index / 10) + 1}.example.com`;

function outlookOf(names: readonly string[], operators: Person[]): IncidentOutlook {
  const needs: IncidentOutlook['needs'] = ['operator', 'outage'];
  const systems = names.map((system, index): IncidentOutlook['systems'][number] => ({
    system,
    runbook: `${system}-rebuild`,
    title: `Rebuild ${system}`,
    is_rebuild: true,
    site: siteOf(index),
    target: null,
    after: names.slice(0, Math.min(index, 2)),
    assumed_up: [],
    params: {},
    problem: null,
    rto_s: 14_400,
    forecast_at: null,
    is_rehearsed: true,
    is_within_rto: true,
    snapshot: { id: 'snapshot', taken_at: backupTime(2), changes: [], needs_review: false },
    run: {
      questions: [],
      of_places: [],
      of_tests: [],
      copies: [],
      doubt: null,
      outage: null,
      operators,
      needs,
      rebuild: { host: null },
      signature: { state: 'signed', signers: [] },
      readiness: 'READY',
    },
  }));
  const sites = [...Map.groupBy(names, (_, index) => siteOf(index))];
  return {
    systems,
    operators,
    needs,
    alarmed: [...names],
    restore_point: null,
    is_attack: true,
    tampering: null,
    inherited_point: null,
    outage: null,
    transfer: { bytes: 19.7e9, is_lower_bound: false, speed: null, seconds: null, required_bits_per_s: 12e6 },
    estimate_s: 3600,
    finish_at: iso(Date.now() + HOUR_MS),
    is_within_rto: true,
    choices: systems.map(({ system, site }) => ({
      system,
      site,
      can_move: true,
      depends_on: [],
      is_example: false,
      runbooks: [],
    })),
    sites: sites.map(([site, own]) => ({ site, kind: 'server', systems: own, target: null, needs_fence: true })),
  };
}

function checkOf(names: readonly string[]): IncidentCheck {
  const briefs = [
    ['processor', 'amd64'],
    ['disk', '152 GB free, 9 GB needed'],
    ['software', 'Docker 27.3'],
    ['ports', '80, 443 available'],
  ] as const;
  const findings = briefs.map(([about, brief]): RebuildFinding => ({
    about,
    outcome: 'pass',
    text: brief,
    fix: null,
    brief,
  }));
  const targets = [
    { title: 'server', findings: findings.map(({ about, outcome, text }) => ({ about, outcome, words: text })) },
  ];
  const rebuild = { snapshot: null, changes: [], findings, is_occupied: false, target_address: null, addresses: {} };
  return {
    systems: names.map((system) => ({ system, targets, rebuild: { ...rebuild, installable: ['cron', 'restic'] } })),
    conflicts: [],
    host_keys: [],
    old_sites: [],
  };
}

/** For the scenes of an attack, these replace the other recorded answers. */
export function startAnswers(scene: string, home: HomeView, runbook: object, people: Person[]): [string, unknown][] {
  if (!scene.startsWith('attack')) return [['incident.prepare', outlookOf([], people)]];
  const [count, days] = scene === 'attack' ? [3, 3] : [30, 90];
  const names = systemNames(count);
  const rows = names.map((system) =>
    sampleRow(system, { suspicion: SUSPICION, main_runbook: `${system}-rebuild`, runbooks: [`${system}-rebuild`] }),
  );
  const runbooks = names.flatMap((system) =>
    ['rebuild', 'restore'].map((verb) => ({
      ...runbook,
      system,
      id: `${system}-${verb}`,
      is_rebuild: verb === 'rebuild',
    })),
  );
  return [
    ['home.view', { ...home, systems: rows, open_runs: [] }],
    ['runbook.list', { runbooks }],
    ['incident.prepare', outlookOf(names, people.slice(0, 1))],
    ['incident.timeline', attackTimeline(count, days)],
    ['incident.check', checkOf(names)],
  ];
}
