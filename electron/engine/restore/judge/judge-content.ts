/**
 * Evaluates the counts and query results of a restored backup: sets the `asserted` level and summarises the content.
 */
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import { pluralize } from '../../../contract/wording.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { ONLY_SYSTEM_DATA } from '../../backups/contents/system-dumps.ts';
import { faultEmpty } from '../../backups/core/fault.ts';
import { levelFailed, levelVerified, type LevelResult } from '../../backups/core/ladder.ts';
import { type CheckVerdict, warn } from '../../backups/core/outcome.ts';
import type { ContentCounts, NodeContent } from '../read/node.ts';
import type { Wording } from './judge-levels.ts';

const ANSWERS_SHOWN = 3;
const DATABASES_SHOWN = 5;

export interface JudgedCounts extends ContentCounts {
  /** True if the dump contains only roles and system databases. Such a dump normally accompanies per-database dumps. */
  isOnlyRoles: boolean;
}

/**
 * A runbook check is decided by its own queries, so an empty backup does not fail it. Returns null if there were no
 * queries.
 */
export function judgeAsserted(content: NodeContent, counts: JudgedCounts, { isCheck }: Wording): LevelResult | null {
  const { answers, cut } = content;
  if (counts.isEmpty && !counts.isOnlyRoles && isCheck !== true)
    return levelFailed(
      'counting',
      faultEmpty(
        `the restore succeeded, but the backup is empty: ${counts.amount}. Check the source and options of the backup job`,
      ),
    );
  const failed = answers.find(({ ok }) => !ok);
  if (failed !== undefined) {
    const { title, found, failure } = failed;
    const detail = `the restore succeeded, but the check "${title}" failed: found ${found}`;
    if (isCheck === true && failure !== undefined) return levelFailed(title, failure);
    return levelFailed(title, { fault: failure?.fault ?? 'wrong-content', detail });
  }
  if (cut !== null) return levelFailed('application layout', cut);
  const asked = answers.filter(({ is_sample: isSample }) => isSample !== true);
  if (asked.length === 0) return null;
  const shown = asked.slice(0, ANSWERS_SHOWN).map(({ title, found }) => `${title}: ${found}`);
  const more = asked.length > ANSWERS_SHOWN ? [`and ${asked.length - ANSWERS_SHOWN} more`] : [];
  const detail = isCheck === true ? [...shown, ...more].join('; ') : 'all checks passed';
  return levelVerified(pluralize(asked.length, 'query', 'queries'), detail);
}

/** Only results before the first failure are included. */
export function factsOfAnswers({ answers }: NodeContent): BackupFacts {
  if (answers.length === 0) return {};
  const failedAt = answers.findIndex(({ ok }) => !ok);
  const passed = failedAt < 0 ? answers : answers.slice(0, failedAt);
  const captures = passed.flatMap(({ capture }) =>
    capture === undefined ? [] : [[capture.name, capture.value] as const],
  );
  return { asserted: passed.length, ...(captures.length === 0 ? {} : { captures: Object.fromEntries(captures) }) };
}

/** Appends the content summary and any skipped queries to the verdict of a restore test. */
export function withCounts(verdict: CheckVerdict, counts: JudgedCounts, leftOut: string[]): CheckVerdict {
  const { amount, isOnlyRoles, databases, roots } = counts;
  const { outcome } = verdict;
  if (outcome === 'unknown') return verdict;
  const summary = [
    verdict.summary,
    ...(outcome === 'fail' ? [] : [`It contains ${amount}.`]),
    ...(isOnlyRoles ? [ONLY_SYSTEM_DATA] : []),
    ...describeDatabases(counts),
  ].join(' ');
  const evidence = {
    ...verdict.evidence,
    ...(databases.length <= 1 ? {} : { databases: databases.map(({ name }) => name) }),
    ...(roots.length === 0 ? {} : { roots }),
  };
  if (outcome === 'fail' || leftOut.length === 0)
    return { outcome: isOnlyRoles && outcome === 'pass' ? 'warn' : outcome, summary, evidence };
  return warn(
    `${summary} This backup predates the runbook and does not contain the data for these checks: "${leftOut.join('", "')}". Confirm that this data was added later.`,
    { ...evidence, checks_left_out: leftOut },
  );
}

function describeDatabases({ databases, isEmpty }: ContentCounts): string[] {
  if (databases.length <= 1 || isEmpty) return [];
  const shown = databases.slice(0, DATABASES_SHOWN).map(({ name, amount }) => `${toDisplayName(name)} has ${amount}`);
  const more = databases.length > DATABASES_SHOWN ? `; and ${databases.length - DATABASES_SHOWN} more` : '';
  return [`The backup has ${databases.length} databases: ${shown.join('; ')}${more}.`];
}
