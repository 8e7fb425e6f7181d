/** Derives a backup's outcome and summary from its verification levels. */
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { VerificationLevel } from '../../../contract/vocabulary.ts';
import { toSentence } from '../../../contract/wording.ts';
import { backupFailed, describeFault } from '../../backups/core/fault.ts';
import {
  findLoss,
  firstFailed,
  isAtLeast,
  levelFailed,
  type Levels,
  VERIFICATION_LEVELS,
} from '../../backups/core/levels.ts';
import { pass, type CheckVerdict, warn } from '../../backups/core/outcome.ts';
import type { OpenedNode } from '../read/node.ts';

export interface Wording {
  /** A part's name is shown next to its summary, so failure messages omit it. */
  isPart?: boolean | undefined;
  /** A runbook check shows only its summary, so the summary must list any unverified levels. */
  isCheck?: boolean | undefined;
  /** The check says what the database must contain, which may be nothing. */
  hasDemands?: boolean | undefined;
}

type LevelResults = Pick<OpenedNode, 'label' | 'wanted' | 'levels' | 'facts'>;

/** Each phrase completes the sentence "The backup is …". */
const describeLevels = (done: string): Readonly<Record<VerificationLevel, string>> => ({
  seen: 'present',
  listed: 'a readable archive',
  intact: 'intact',
  restored: done,
  asserted: `${done}, and its content is as expected`,
  'key-proven': `${done}, its content is as expected, and the key decrypts it`,
});

/** Returns the highest verified level that has no failed level below it. */
function highestLevel(levels: Levels): VerificationLevel | null {
  const failed = VERIFICATION_LEVELS.findIndex((level) => levels[level]?.ok === false);
  return (
    VERIFICATION_LEVELS.slice(0, failed < 0 ? undefined : failed).findLast((one) => levels[one]?.ok === true) ?? null
  );
}

export function factsWithLevels({ wanted, levels, facts }: LevelResults): BackupFacts {
  const rungs = VERIFICATION_LEVELS.flatMap((level) => {
    const result = levels[level];
    if (result === undefined) return [];
    return [{ level, ok: result.ok, by: result.by, detail: result.detail.slice(0, 300), ms: result.ms }];
  });
  return { ...facts, level: highestLevel(levels), wanted, rungs };
}

/** Passes, possibly with a warning, if the requested level was reached and no level failed or has found a loss. */
export function judgeLevels(climb: LevelResults, wording: Wording): CheckVerdict {
  const { label, wanted, levels, facts } = climb;
  const evidence = factsWithLevels(climb);
  const failed = firstFailed(levels);
  if (failed !== undefined)
    return backupFailed(failed.fault, describeFault(wording.isPart === true ? null : label, failed.detail), evidence);
  const loss = findLoss(levels);
  if (loss !== undefined) return judgeLoss(climb, loss, wording);
  const level = highestLevel(levels);
  const readable = facts.all_read_since === undefined ? 'fully readable' : 'readable';
  const done = facts.streamed === true ? `${readable} (not extracted)` : 'restorable';
  const texts = describeLevels(facts.not_loaded === true ? 'fully readable' : done);
  // The laptop's disk is no fault of the backup. The unverified level has a warning.
  const isExcused = facts.not_loaded === true && levels.restored?.ok === null;
  if (level === null || !isAtLeast(level, isExcused ? 'listed' : wanted))
    return backupFailed(
      level === null ? 'missing' : 'unproven',
      `${label} is ${level === null ? 'missing' : texts[level]}. The required level "${wanted}" was not reached: ${toSentence(levels[wanted]?.detail ?? 'the test ended before that level')}`,
      evidence,
    );
  const warnings = VERIFICATION_LEVELS.flatMap((one) => levels[one]?.warning ?? []).map(toSentence);
  const sentences = [
    `${label} is ${texts[level]}${describeUnverified(levels, wording)}.`,
    ...warnings,
    facts.note ?? [],
  ];
  return (warnings.length === 0 ? pass : warn)(sentences.flat().join(' '), evidence);
}

/** The content level must not show as passed while data is missing. */
function judgeLoss(climb: LevelResults, loss: string, { isPart }: Wording): CheckVerdict {
  const failed = levelFailed('completeness', { fault: 'incomplete', detail: loss });
  const levels = { ...climb.levels, asserted: { ...failed, ms: climb.levels.asserted?.ms ?? 0 } };
  const warnings = VERIFICATION_LEVELS.flatMap((one) => climb.levels[one]?.warning ?? []);
  const summary = [describeFault(isPart === true ? null : climb.label, loss), ...warnings.map(toSentence)].join(' ');
  return backupFailed('incomplete', summary, factsWithLevels({ ...climb, levels }));
}

function describeUnverified(levels: Levels, { isCheck }: Wording): string {
  const missing = VERIFICATION_LEVELS.filter((one) => levels[one]?.ok === null);
  // Few backups have a checksum, and a restore test lists its levels anyway.
  const isUsual = isCheck !== true && missing.every((one) => one === 'intact' || levels[one]?.warning !== undefined);
  return missing.length === 0 || isUsual ? '' : `; unverified levels: ${missing.join(', ')}`;
}
