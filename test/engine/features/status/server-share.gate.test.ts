// @needs age
/** Tests the verdict of a container whose server has no backup of /srv/scans. Only that check runs; the other results are given. */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { createNeed, type Need } from '../../../../electron/contract/links.ts';
import type { CheckResult, ReadinessReport } from '../../../../electron/contract/readiness.ts';
import type { Runbook } from '../../../../electron/contract/runbook.ts';
import { readinessStateOf } from '../../../../electron/engine/checks/readiness/build-readiness-report.ts';
import { readSystems } from '../../../../electron/engine/data-folder/open/systems-reader.ts';
import { readLinkedFacts } from '../../../../electron/engine/features/status/linked-facts.ts';
import { readLaptopFacts } from '../../../../electron/engine/features/status/read-laptop-facts.ts';
import { systemRow } from '../../../../electron/engine/features/status/system-row.ts';
import { toMark } from '../../../../electron/engine/recovery/point-selection/test-results.ts';
import { addSampleProject, addSampleServer } from '../../../support/sample-server.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { bareLaptop } from '../../../support/second-laptop.ts';
import { REBUILT } from '../../../support/system-row.ts';
import { openFolder } from '../../../support/till.ts';

useCheapScryptStandIn();

const needOf = (kind: Need['kind'], unit: string): Need =>
  createNeed({ kind, name: unit, at: { unit }, found_by: 'setting' });
const NEEDS = {
  proxied: needOf('proxy', 'nginx.service'),
  wiki: needOf('database', 'mariadb.service'),
  other: needOf('service', 'nginx.service'),
};
const laptop = bareLaptop();

beforeAll(async () => {
  await addSampleServer(laptop);
  for (const [system, need] of Object.entries(NEEDS)) await addSampleProject(laptop, system, 'office.invalid', [need]);
  await laptop.run('ready', 'office-rebuild', '--only', 'snapshot-backups');
}, 120_000);
afterAll(() => laptop.remove());

/** Returns the verdicts of the server and its three clients. */
function judge({ failed = 'nothing', unrehearsed = '' }): string[] {
  const reader = readSystems(openFolder(laptop).options);
  onTestFinished(() => reader.close());
  const at = new Date().toISOString();
  const withResult = (check: CheckResult): CheckResult => {
    if (check.checked_at !== null) return check;
    const outcome = check.kind === 'backup' && check.id.includes(failed) ? 'fail' : 'pass';
    const evidence = { level: 'restored', path: check.id, made_at: at, is_not_needed: check.id === 'snapshot-backups' };
    return { ...check, outcome, checked_at: at, expired: false, evidence };
  };
  const readinessOf = (runbook: Runbook): ReadinessReport => {
    const report = reader.readiness(runbook);
    const checks = report.checks.map(withResult);
    return { ...report, checks, state: readinessStateOf(checks) };
  };
  const systems = ['office', ...Object.keys(NEEDS)];
  const runbooks = systems.map((system) => reader.library.find(`${system}-rebuild`).runbook);
  const marks = runbooks
    .flatMap((runbook) => readinessOf(runbook).checks.filter(({ kind }) => kind === 'backup'))
    .map(({ id, evidence, outcome }) => ({
      ...toMark(evidence, { at, outcome: outcome === 'pass' ? outcome : 'fail', summary: '', check: id }),
      runbook: 'office-rebuild',
    }));
  const facts: Parameters<typeof systemRow>[1] = {
    ...readLaptopFacts(reader.journal, laptop.data, []),
    missingBackups: () => [],
    nightlyRehearsals: (system) =>
      system === unrehearsed ? [] : [{ system, at, outcome: 'pass', coverage: REBUILT, seconds: 60 }],
    linked: readLinkedFacts(laptop.data, runbooks, runbooks, { invalid: [], readinessOf }),
    runbooks,
    marks,
    readiness: new Map(),
    runs: [],
    drills: [],
    now: Date.now(),
  };
  return systems.map((system) => systemRow(system, facts).verdict);
}

it.each([
  ['a folder without a backup', {}, 'ready', 'ready'],
  ['a failed backup of a folder', { failed: 'home' }, 'ready', 'ready'],
  ['a failed backup of the database', { failed: 'wiki' }, 'ready', 'not-ready'],
  ['a missing rehearsal behind that gap', { unrehearsed: 'office' }, 'not-rehearsed', 'not-rehearsed'],
])('counts %s only for the clients that it concerns', (_, given, ofProxied, ofWiki) => {
  expect(judge(given)).toEqual(['not-ready', ofProxied, ofWiki, 'not-ready']);
});
