/** What a failed backup suffers from, in one word for machines: it says which of a check's suspects comes first. */
import { BackupEvidence, type BackupFault, type ProbeResult } from '../../../../contract/readiness.ts';

/** A restored copy without a row, or without the table that is asked for. */
const NOTHING = /found (?:0|"0?"|nothing)$|does not exist|doesn't exist|no such table/u;

/** A failed finding gets `evidence.fault`; every other is as it was. */
export function withFaultKind(finding: ProbeResult): ProbeResult {
  if (finding.outcome !== 'fail') return finding;
  return { ...finding, evidence: { ...finding.evidence, fault: faultOf(finding) } };
}

/** By the proof level that failed and by the words of its detail, which all engines share. */
function faultOf({ summary, evidence }: ProbeResult): BackupFault {
  const { rungs = [], level } = BackupEvidence.parse(evidence);
  const failed = rungs.find(({ ok }) => ok === false);
  const words = failed?.detail ?? summary;
  if (failed?.level === 'key-proven') return 'wrong-key';
  if (failed?.level === 'asserted') return NOTHING.test(failed.detail) ? 'empty' : 'wrong-content';
  if (failed === undefined && /archive \(\w+\)/u.test(summary)) return 'archived';
  if (/tried with the secret|password in the secret/u.test(words)) return 'wrong-key';
  if (/cut off|ends in the middle|ends inside/u.test(words)) return 'cut-off';
  if (/\bempty\b|\b0 bytes\b|contains no \w+/u.test(words) && !/config is empty/u.test(words)) return 'empty';
  if (failed !== undefined || /\bdamaged\b/u.test(words)) return 'damaged';
  if (/delete marker|was deleted/u.test(words)) return 'deleted';
  if (level === null || level === undefined) return 'missing';
  return rungs.some(({ level: reached }) => reached === level) &&
    /not (?:listed|intact|restored|asserted|key-proven):/u.test(summary)
    ? 'damaged'
    : 'too-old';
}
