import { describe, expect, it } from 'vitest';
import type { Person } from '../../../../electron/contract/audit-log.ts';
import { eligibleApprovers, missingApprovals } from '../../../../electron/contract/run/approvals.ts';
import { runClocks } from '../../../../renderer/src/screens/run/run-clocks.ts';
import { sortSuspects } from '../../../../renderer/src/screens/run/StepFailure.tsx';
import { describeStepResult } from '../../../../renderer/src/screens/run/texts.ts';
import { runView } from '../../../support/run-view.ts';

const T0 = Date.parse('2026-09-15T01:12:00Z');
const iso = (seconds: number): string => new Date(T0 + seconds * 1000).toISOString();

describe('the clocks of a run', () => {
  const open = runView({
    state: 'running',
    outage_at: iso(0),
    finished_at: null,
    restored_at: null,
    rto: { target_s: 14_400, achieved_s: null, met: null },
    clocks: { tool_s: 100, human_s: 50, blocked_s: 5 },
    spans: [
      { what: 'tool', step: 'a', attempt: 1, from: iso(10), to: null },
      { what: 'human', step: 'b', attempt: 1, from: iso(0), to: iso(10) },
    ],
  });

  it('tick between view updates, each only while its kind of time is running', () => {
    expect(runClocks(open, T0 + 3_600_000, T0 + 3_660_000)).toMatchObject({
      elapsed_s: 3_660,
      left_s: 10_740,
      tool_s: 160,
      human_s: 50,
      blocked_s: 5,
      until: T0 + 14_400_000,
    });
  });

  it('stop once service is restored', () => {
    const back = runClocks({ ...open, restored_at: iso(1_000) }, T0, T0 + 9_000_000);
    expect(back).toMatchObject({ elapsed_s: 1_000, left_s: 13_400 });
  });

  it('count approvals and halts as manual time', () => {
    const halted = { ...open, spans: [{ what: 'halted' as const, step: 'a', attempt: 1, from: iso(10), to: null }] };
    expect(runClocks(halted, T0, T0 + 10_000)).toMatchObject({ human_s: 60, tool_s: 100 });
  });

  it('show no time remaining without a target', () => {
    expect(runClocks({ ...open, rto: { target_s: null, achieved_s: null, met: null } }, T0, T0)).toMatchObject({
      left_s: null,
      until: null,
    });
  });
});

describe('a verdict', () => {
  it('is the engine’s reason where it gives one', () => {
    expect(
      describeStepResult({
        kind: 'run',
        assertions: [
          { ok: false, expected: '3', actual: '0' },
          { ok: true, expected: 'x', actual: 'x' },
        ],
        exit_codes: [0],
        reason: 'Opened 0 of 3 samples',
        attempts: 1,
        missing: [],
      }),
    ).toEqual({
      verdict: 'Opened 0 of 3 samples',
      how: 'The command exited with code 0. One of two assertions failed.',
    });
  });

  it('names the first failed assertion', () => {
    expect(
      describeStepResult({
        kind: 'run',
        assertions: [{ ok: false, title: 'All tenants', expected: '1250', actual: '0' }],
        exit_codes: [1],
        attempts: 2,
        missing: [],
      }),
    ).toEqual({
      verdict: 'All tenants: expected 1250, found 0',
      how: 'The command exited with code 1. The assertion failed. Attempt 2.',
    });
  });

  it('says that nothing ran where nothing did', () => {
    const step = { kind: 'run', assertions: [], exit_codes: [], attempts: 1 };
    expect(describeStepResult({ ...step, missing: [] }).how).toBe('The command did not finish.');
    expect(describeStepResult({ ...step, missing: ['kubectl'] }).how).toBe('The command did not start.');
  });
});

describe('likely causes', () => {
  const suspect = (
    symptom: string,
    ...stances: ('for' | 'against' | 'ruled-out')[]
  ): Parameters<typeof sortSuspects>[0][number] => ({
    symptom,
    see: '',
    cause: '',
    fix: '',
    evidence: stances.map((stance) => ({ stance, text: '' })),
  });
  it('are ranked by evidence, with ruled-out ones last', () => {
    expect(
      sortSuspects([
        suspect('out', 'ruled-out', 'for', 'for', 'for'),
        suspect('plain'),
        suspect('against', 'against'),
        suspect('likely', 'for'),
      ]).map(({ symptom, gone }) => [symptom, gone]),
    ).toEqual([
      ['likely', false],
      ['plain', false],
      ['against', false],
      ['out', true],
    ]);
  });
});

describe('an eligible approver', () => {
  const person = (id: string, ...roles: string[]): Person => ({
    id,
    name: id,
    roles,
    enrolled_at: iso(0),
    revoked_at: null,
    vkey: '',
  });
  const people = [
    person('op', 'operator', 'dba'),
    person('dba', 'dba'),
    person('vp', 'vp'),
    { ...person('gone', 'dba'), revoked_at: iso(1) },
  ];
  const gate = { approvals: [], approvals_needed: { quorum: 2, by: ['dba', 'vp'], not_self: true } };

  it('holds a listed role, is not revoked, and is not the operator where that is excluded', () => {
    expect(eligibleApprovers(people, gate, 'op').map(({ id }) => id)).toEqual(['dba', 'vp']);
    expect(
      eligibleApprovers(people, { ...gate, approvals_needed: { ...gate.approvals_needed, not_self: false } }, 'op').map(
        ({ id }) => id,
      ),
    ).toEqual(['op', 'dba', 'vp']);
  });

  it('is asked once', () => {
    const heard = {
      ...gate,
      approvals: [{ by: 'dba', name: 'dba', role: 'dba', at: iso(0), verdict: 'approved' as const, unattended: false }],
    };
    expect(eligibleApprovers(people, heard, 'op').map(({ id }) => id)).toEqual(['vp']);
  });

  it('may approve after refusing, and earlier approvers are asked again', () => {
    const said = (by: string, verdict: 'approved' | 'refused') =>
      ({ by, name: by, role: by, at: iso(0), verdict, unattended: false }) as const;
    const refused = { ...gate, approvals: [said('dba', 'approved'), said('vp', 'refused')] };
    expect(eligibleApprovers(people, refused, 'op').map(({ id }) => id)).toEqual(['dba', 'vp']);
    expect(missingApprovals(refused)).toBe(2);
  });
});
