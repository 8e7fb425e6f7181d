import { expect, it } from 'vitest';
import { mustEnrolFacilitator, shownRoles, signingNeed } from '../../../../renderer/src/screens/audit-log/signing.ts';

const KIM = [{ id: 'kim', name: 'Kim' }];
const role = (name: string, may: typeof KIM, signed: string | null = null) => ({
  role: name,
  title: name,
  may,
  signed,
});

it('an unassigned role is not shown as missing, except for the operator', () => {
  const roles = [role('operator', []), role('witness', []), role('dba', KIM), role('compliance-officer', [], 'Ada')];
  expect(shownRoles({ over: true, roles }).map(({ title }) => title)).toEqual([
    'operator',
    'dba',
    'compliance-officer',
  ]);
});

it.each([
  ['first', true, [role('operator', KIM), role('witness', [])]],
  ['further', true, [role('operator', [], 'Ada'), role('witness', KIM)]],
  ['signer', true, [role('operator', [])]],
  [null, true, [role('operator', [], 'Ada'), role('witness', [])]],
  [null, false, [role('operator', KIM)]],
])('a report waits for: %s', (need, over, roles) => {
  expect(signingNeed({ over, roles })).toBe(need);
});

it.each([
  [true, true, [role('operator', []), role('witness', KIM)]],
  [true, true, [role('operator', []), role('witness', [], 'Ada')]],
  [false, true, [role('operator', KIM)]],
  [false, true, [role('operator', [], 'Ada')]],
  [true, false, [role('operator', [])]],
  [false, false, [role('operator', []), role('witness', KIM)]],
])('the facilitator is asked to enroll: %s', (isAsked, isTabletop, roles) => {
  expect(mustEnrolFacilitator({ over: true, roles }, isTabletop)).toBe(isAsked);
});
