/** Turns key verifications into tests. Reading back five share sheets records six verifications, but is one test. */
import {
  describeVerification,
  judgeVerification,
  type VerificationRecord,
  type VerificationRow,
} from '../../../contract/escrow-register.ts';
import { HOUR_MS, pluralize, toSentence } from '../../../contract/wording.ts';
import type { RecordedTest } from '../../../contract/year.ts';
import { NOBODY } from './testers.ts';

export interface KeyVerification extends Pick<
  VerificationRow,
  'id' | 'at' | 'key' | 'version' | 'ok' | 'in_doubt' | 'result'
> {
  /** The operator and those who signed. */
  people: string[];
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
    shares: record?.shares ?? [],
  };
}

/**
 * Verifications of one key version form a session while they are less than an hour apart.
 * @param verifications Sorted oldest first.
 */
export function listKeyTests(verifications: readonly KeyVerification[]): RecordedTest[] {
  const sessions: KeyVerification[][] = [];
  for (const one of verifications) {
    const session = sessions.findLast(([first]) => first?.key === one.key && first.version === one.version);
    if (Date.parse(one.at) - Date.parse(session?.at(-1)?.at ?? '') < HOUR_MS) session?.push(one);
    else sessions.push([one]);
  }
  return sessions.flatMap(ofSession);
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

function ofSession(session: readonly KeyVerification[]): RecordedTest[] {
  const deciding =
    session.find((one, index) => !one.ok && !isResolved(one, session.slice(index + 1))) ??
    session.findLast((one) => one.ok && isOfWholeKey(one)) ??
    session.at(-1);
  if (deciding === undefined) return [];
  const { id, key } = deciding;
  const result = describeVerification(deciding);
  const failed = session.filter((one) => !one.ok).length;
  const counts = `This session had ${pluralize(session.length, 'verification', 'verifications')}${failed === 0 ? '' : `, of which ${failed} failed`}.`;
  return [
    {
      kind: 'key',
      system: key,
      subject: key,
      title: `Verification of key ${key}`,
      at: session.at(-1)?.at ?? deciding.at,
      by: [...new Set(session.flatMap(({ people }) => people))].join(', ') || NOBODY,
      result: judgeVerification(deciding),
      detail: session.length === 1 ? result : `${toSentence(result)} ${counts}`,
      reference: `verification ${id}`,
      not_counted: null,
    },
  ];
}
