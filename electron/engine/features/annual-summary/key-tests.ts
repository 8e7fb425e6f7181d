/** Turns key verifications into tests. Reading back five share sheets records six verifications, but is one test. */
import {
  describeVerification,
  judgeVerification,
  type VerificationRecord,
  type VerificationRow,
} from '../../../contract/key-register.ts';
import { HOUR_MS, pluralize, toSentence } from '../../../contract/wording.ts';
import type { RecordedTest } from '../../../contract/annual-summary.ts';
import { NOBODY } from './testers.ts';

export interface KeyVerification extends Pick<
  VerificationRow,
  'id' | 'at' | 'key' | 'version' | 'ok' | 'in_doubt' | 'is_untested' | 'result'
> {
  /** The operator and those who signed. */
  people: string[];
  isSigned: boolean;
  shares: readonly Pick<VerificationRecord['shares'][number], 'x' | 'result'>[];
}

/** @param record Null if it is missing from the audit log. */
export function toKeyVerification(
  { signatures, ...row }: VerificationRow,
  record: VerificationRecord | null,
  nameOf: (who: string) => string,
): KeyVerification {
  const operator = record?.operator ?? null;
  return {
    ...row,
    people: [...(operator === null ? [] : [nameOf(operator)]), ...signatures.map(({ name }) => name)],
    isSigned: signatures.length > 0,
    shares: record?.shares ?? [],
  };
}

/**
 * Verifications of one key version form a session while they are less than an hour apart. A signed ceremony is
 * always a test of its own, so that no later verification can hide its failure.
 * @param verifications Sorted oldest first.
 */
export function listKeyTests(verifications: readonly KeyVerification[]): RecordedTest[] {
  const sessions: KeyVerification[][] = [];
  for (const one of verifications) {
    const session = sessions.findLast(([first]) => first?.key === one.key && first.version === one.version);
    if (Date.parse(one.at) - Date.parse(session?.at(-1)?.at ?? '') < HOUR_MS) session?.push(one);
    else sessions.push([one]);
  }
  return sessions.flatMap((session) => [
    ...ofSession(session),
    ...session.filter(({ isSigned }) => isSigned).map(ofCeremony),
  ]);
}

const isOfWholeKey = ({ shares }: KeyVerification): boolean => shares.length !== 1;

/** A share that failed must itself match later. The other shares cannot make up for it. */
function isResolved({ shares }: KeyVerification, later: readonly KeyVerification[]): boolean {
  const passed = later.filter(({ ok }) => ok);
  const matched = passed.flatMap((one) => one.shares).filter(({ result }) => result === 'match');
  const faulty = shares.filter(({ x, result }) => x !== null && result !== 'match');
  return faulty.length === 0
    ? passed.some(isOfWholeKey)
    : faulty.every(({ x }) => matched.some((share) => share.x === x));
}

function toTest(one: KeyVerification): RecordedTest {
  return {
    kind: 'key',
    system: one.key,
    subject: one.key,
    title: `Verification of key ${one.key}`,
    at: one.at,
    by: [...new Set(one.people)].join(', ') || NOBODY,
    result: judgeVerification(one),
    detail: describeVerification(one),
    reference: `verification ${one.id}`,
    not_counted: null,
  };
}

function ofCeremony(one: KeyVerification): RecordedTest {
  return { ...toTest(one), title: `Signed ceremony for key ${one.key}`, is_ceremony: true };
}

function ofSession(session: readonly KeyVerification[]): RecordedTest[] {
  const unsigned = session.filter(({ isSigned }) => !isSigned);
  const deciding =
    unsigned.find((one) => !one.ok && !isResolved(one, session.slice(session.indexOf(one) + 1))) ??
    unsigned.findLast((one) => one.ok && isOfWholeKey(one)) ??
    unsigned.at(-1);
  if (deciding === undefined) return [];
  const test = toTest({
    ...deciding,
    at: unsigned.at(-1)?.at ?? deciding.at,
    people: unsigned.flatMap(({ people }) => people),
  });
  if (unsigned.length === 1) return [test];
  const failed = unsigned.filter((one) => !one.ok).length;
  const counts = `This session had ${pluralize(unsigned.length, 'verification', 'verifications')}${failed === 0 ? '' : `, of which ${failed} failed`}.`;
  return [{ ...test, detail: `${toSentence(test.detail)} ${counts}` }];
}
