/** Matches a backup fault to a runbook's symptoms. Symptoms are free text, so the match uses keywords. */
import type { BackupFault } from '../../../contract/readiness.ts';

const FAULT_KEYWORDS: Readonly<Record<BackupFault, RegExp>> = {
  missing: /missing|no[ -](?:backup|dump|copy|copies)|not there|nowhere|never (?:ran|taken)|job|schedul/iu,
  deleted: /delet|remov|wiped|ransom|purg/iu,
  empty: /empty|hollow|no (?:row|table|data|object|file|document)|0 bytes|zero|nothing/iu,
  'cut-off': /trunc|cut|torn|incomplete|partial|interrupt|unfinished/iu,
  damaged: /damag|corrupt|broken|flip|bit|changed|tamper|checksum|sums?\b/iu,
  'wrong-key': /key|passw|passphrase|rotat|cipher|decrypt|gibberish|seal/iu,
  incomplete: /incomplete|partial|missing|lost|fewer|checksum/iu,
  'wrong-content': /content|rows?\b|wrong (?:database|dump|system)|lost|fewer|other (?:database|system)/iu,
  archived: /archiv|glacier|cold|\btiers?\b|lifecycle/iu,
  ransomware: /ransom|encrypt|attack/iu,
  'too-old': /\bold|late|stale|age|stopped|behind|outdated/iu,
  unproven: /checksum|sums?\b|unproven|not proven/iu,
};
/** A match in the id is the strongest signal, followed by the cause and then the observed symptom. */
const WEIGHT = { id: 4, cause: 2, see: 1 } as const;

/** Returns a relevance score, which is 0 if the symptom does not match the fault. */
export function symptomRelevance(
  { id, cause, see }: { id: string; cause: string; see: string },
  fault: BackupFault,
): number {
  const spoken = FAULT_KEYWORDS[fault];
  return (
    (spoken.test(id) ? WEIGHT.id : 0) + (spoken.test(cause) ? WEIGHT.cause : 0) + (spoken.test(see) ? WEIGHT.see : 0)
  );
}
