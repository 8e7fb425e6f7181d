import { expect, it } from 'vitest';
import { findTargetToChange } from '../../electron/contract/cutover.ts';
import type { HealthRow } from '../../electron/contract/health-results.ts';
import { holdsCutover, listFailedTogether } from '../../electron/contract/failed-checks.ts';
import { describeProduction, nameRow, splitRows, toHealthList } from '../../electron/contract/health-table.ts';
import { describeIncidentPage } from '../../electron/contract/incident-page.ts';
import type { RunView } from '../../electron/contract/run.ts';
import { summariseIncident } from '../../electron/contract/summarise-incident.ts';
import { checkedRun, ofScript, proposed } from '../support/health-rows.ts';

const SCRIPT = [ofScript('Staff sign in'), ofScript('HR is closed', 'failed', { detail: 'read salaries.txt' })];

const tableOf = (...runs: RunView[]) => toHealthList(runs) ?? expect.fail('no table');
const listed = (...runs: RunView[]): string[] => tableOf(...runs).rows.map((row) => `${row.result} ${nameRow(row)}`);

it("has a shared script's rows once, but each server's own checks", () => {
  const runs = ['dc', 'files'].map((system) => checkedRun(system, [proposed('SMB answers'), ...SCRIPT]));
  expect(listed(...runs)).toEqual([
    'failed HR is closed',
    'passed Dc: SMB answers',
    'passed Staff sign in',
    'passed Files: SMB answers',
  ]);
});

it('keeps a failure that another run of the script did not have, and two results with one name', () => {
  const later = [ofScript('HR is closed'), ofScript('Mail'), ofScript('Mail')];
  expect(listed(checkedRun('dc', SCRIPT.slice(1)), checkedRun('files', later))).toEqual([
    'failed Dc: HR is closed',
    'passed Files: HR is closed',
    'passed Files: Mail',
    'passed Files: Mail',
  ]);
});

it('does not count a script as not run if a later system has run it', () => {
  const early = checkedRun('dc', [ofScript('smoke.sh', 'skipped')]);
  expect(tableOf(early, checkedRun('files', SCRIPT)).summary).toMatchObject({ passed: 1, failed: 1, skipped: 0 });
  expect(tableOf(early).summary.skipped).toBe(1);
});

it('folds only the checks that passed everywhere', () => {
  const many = (name: string, result: 'passed' | 'failed') =>
    Array.from({ length: 7 }, (_, index) => ofScript(`${name} ${index}`, result));
  const broken = ofScript('Broken there', 'passed', { production: 'failed' });
  const { shown, rest } = splitRows(
    tableOf(checkedRun('dc', [...many('A', 'passed'), broken, ...many('B', 'failed')])),
  );
  expect(shown.map(({ name }) => name[0]).join('')).toBe('BBBBBBBB');
  expect(rest).toHaveLength(7);
});

it('says that all passed on production only if all ran there', () => {
  const describe = (run: RunView): string => describeProduction(tableOf(run), () => 'today');
  expect(describe(checkedRun('dc', [proposed('A'), proposed('B')]))).toBe('All 2 passed on production today.');
  expect(describe(checkedRun('dc', [proposed('A'), ...SCRIPT]))).toBe(
    '1 passed on production today, and 2 did not run there.',
  );
  expect(describe(checkedRun('dc', SCRIPT))).toBe('None has run on production.');
});

it('decides together only the failed runs that share a script', () => {
  const dc = checkedRun('dc', SCRIPT);
  const all = [
    checkedRun('files', SCRIPT),
    dc,
    checkedRun('ops', SCRIPT.slice(0, 1)),
    checkedRun('wiki', [proposed('SMB answers', 'failed')]),
  ];
  expect(listFailedTogether(dc, all).map(({ system }) => system)).toEqual(['dc', 'files']);
});

it('advises another target only if no check passes on this one', () => {
  const server = {
    name: 'host',
    label: 'Host',
    value: 'new',
    choices: null,
    is_copy: false,
    used_by: [],
    refusal: null,
  };
  const values = [{ ...server, is_server: true as const }];
  const targetOf = (rows: HealthRow[]) => findTargetToChange({ ...checkedRun('dc', rows), values });
  expect(targetOf(SCRIPT)).toBeUndefined();
  expect(targetOf(SCRIPT.slice(1))).toBeDefined();
});

it("counts the checks in an incident's summary, without a script's output", () => {
  const runs = ['dc', 'files'].map((system) => checkedRun(system, SCRIPT));
  const page = JSON.stringify(describeIncidentPage(summariseIncident(runs, null)));
  expect(page).toContain('1 of 2 health checks failed.');
  expect(page).not.toContain('salaries');
});

it.each(['health-check', 'client-checks'] as const)('holds a live cutover at a failed step %s', (verb) => {
  const run = checkedRun('dc', SCRIPT);
  const steps = run.steps.map((step) => ({ ...step, id: verb, verb }));
  expect(holdsCutover({ ...run, steps }, { id: verb })).toBe(true);
  expect(holdsCutover({ ...run, steps, mode: 'rehearsal' }, { id: verb })).toBe(false);
});
