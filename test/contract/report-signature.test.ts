import { expect, it } from 'vitest';
import {
  type ReportVerification,
  summariseVerification,
  UNKNOWN_KEY,
} from '../../electron/contract/report-signature.ts';

const KIM = { name: 'Kim', role: 'operator', at: '2026-03-01T02:00:00.000Z', holds: true, known: false };
const OF_RUN: ReportVerification = {
  ok: true,
  run: 'r1',
  revision: 1,
  sha256: '',
  signatures: [KIM],
  problems: [],
  device: { name: 'device/1', known: false },
};
const OF_TEST: ReportVerification = {
  ...OF_RUN,
  ok: false,
  signatures: [],
  problems: [UNKNOWN_KEY],
  page: { title: 'Shop', at: KIM.at },
};

it.each([OF_RUN, OF_TEST])('gives the same answer for an unknown key, whatever the report: %#', (verification) => {
  expect(summariseVerification(verification)).toEqual({
    tone: 'amber',
    headline: expect.stringContaining('The report is intact, but its signer is NOT verified: '),
    problems: [UNKNOWN_KEY],
  });
  const problems = [{ kind: 'file.changed', message: 'Modified.' }];
  expect(summariseVerification({ ...verification, ok: false, problems })).toMatchObject({ tone: 'red', problems });
});

it('accepts a trusted device key or a trusted signer', () => {
  expect(summariseVerification({ ...OF_RUN, device: { name: 'device/1', known: true } }).tone).toBe('green');
  expect(summariseVerification({ ...OF_RUN, signatures: [{ ...KIM, known: true }] }).tone).toBe('green');
});
