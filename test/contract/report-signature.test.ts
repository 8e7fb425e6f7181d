import { expect, it } from 'vitest';
import {
  NO_PERSONAL_SIGNATURE,
  type ReportVerification,
  summariseVerification,
  UNKNOWN_KEY,
} from '../../electron/contract/report-signature.ts';
import { generateSigner } from '../support/generate-signer.ts';
import { FILE_CHANGED, withSignerProblem } from '../../electron/engine/reports/signed-pages/signed-page.ts';
import { fingerprintOf } from '../../electron/verifier/fingerprint.ts';
import { OTHER_KEY, type Trust } from '../../electron/verifier/verdict.ts';

const keyOf = (name: string): string => generateSigner(name).vkey;
const KIM = { name: 'Kim', role: 'operator', at: '2026-03-01T02:00:00.000Z', holds: true, known: false };
const OF_RUN: ReportVerification = {
  ok: false,
  run: 'r1',
  revision: 1,
  sha256: '',
  signatures: [KIM],
  problems: [UNKNOWN_KEY],
  device: { name: 'device/1', known: false },
};
const OF_TEST: ReportVerification = {
  ...OF_RUN,
  signatures: [],
  page: { title: 'Shop', at: KIM.at },
};

it.each([OF_RUN, OF_TEST])('gives the same answer for an unknown key, whatever the report: %#', (verification) => {
  expect(summariseVerification(verification)).toEqual({
    tone: 'amber',
    headline: expect.stringContaining('The report is intact, but its signer is NOT verified: '),
  });
  const problems = [{ kind: 'file.changed', message: 'Modified.' }];
  expect(summariseVerification({ ...verification, problems }).tone).toBe('red');
});

const DEVICE = keyOf('device/1');
const PERSON = keyOf('person/kim');
const STRANGER = keyOf('device/1');

it.each<[Trust, ReportVerification['problems'], string[]]>([
  [{ trusted: [DEVICE] }, [], []],
  [{ trusted: [PERSON] }, [], []],
  [{ trusted: [], expected: [fingerprintOf(PERSON)] }, [], []],
  [{ trusted: [STRANGER] }, [], [UNKNOWN_KEY.kind]],
  [{ trusted: [] }, [NO_PERSONAL_SIGNATURE], [UNKNOWN_KEY.kind, NO_PERSONAL_SIGNATURE.kind]],
  [{ trusted: [] }, [FILE_CHANGED], [FILE_CHANGED.kind]],
  [{ trusted: [DEVICE], expected: [fingerprintOf(STRANGER)] }, [], [OTHER_KEY.kind]],
])('needs one known signer, and a given fingerprint excludes all others: %#', (trust, found, kinds) => {
  expect(withSignerProblem(found, [DEVICE, PERSON], trust).map(({ kind }) => kind)).toEqual(kinds);
});
