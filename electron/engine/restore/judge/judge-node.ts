/** Computes the verdict for one tree node, including the effect of its parts. */
import { isVerified } from '../../../contract/nightly.ts';
import { faultNoData } from '../../backups/contents/content.ts';
import { hasOnlySystemData, ONLY_SYSTEM_DATA } from '../../backups/contents/system-dumps.ts';
import { type Caveats, joinCaveats } from '../../backups/core/caveats.ts';
import { backupFailed } from '../../backups/core/fault.ts';
import {
  findLoss,
  firstFailed,
  levelFailed,
  type LevelResult,
  levelUnverified,
  levelVerified,
} from '../../backups/core/levels.ts';
import { unknown, type CheckVerdict, withBlame, warn } from '../../backups/core/outcome.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import type { BackupNode, NodeContent, OpenedNode, ContentCounts } from '../read/node.ts';
import { type AgeDemands, withAge } from './judge-age.ts';
import { factsWithLevels, judgeLevels, type Wording } from './judge-levels.ts';
import { BY_MAIN_FILES, judgeMainFiles } from './judge-main-files.ts';
import { type JudgedParts, judgeParts, type PartsVerdict } from './judge-parts.ts';
import { type NodeVerdict, withoutContent } from './node-verdict.ts';
import { describeImageUse } from '../../backups/servers/production-image.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import { pluralize } from '../../../contract/wording.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';

const NOT_COUNTED = { tables: [], amount: '', isEmpty: false, databases: [], roots: [], isOnlyRoles: false };

/** @param age age limits, which only apply to the outermost backup */
export function judgeNode(node: BackupNode, wording: Wording = { isPart: true }, age?: AgeDemands): NodeVerdict {
  if (node.state !== 'opened')
    return withoutContent(
      node.state === 'broken'
        ? backupFailed(node.fault, node.message, node.facts)
        : unknown(node.reason, node.message, node.facts),
    );
  const { engine, content, interruption } = node;
  if (interruption !== null)
    return withoutContent({ ...interruption, evidence: { ...factsWithLevels(node), ...interruption.evidence } });
  if (content === null) return withoutContent(withSeries(judgeLevels(node, wording), node, age));
  const format = FORMATS[engine];
  const counts: JudgedCounts =
    'error' in content.counts
      ? NOT_COUNTED
      : {
          ...content.counts,
          isOnlyRoles: format.mayHoldDatabases === true && hasOnlySystemData(content.counts.tables, content.name),
        };
  const parts = judgeParts(content.parts, judgeNode);
  const facts = { ...node.facts, ...parts.facts };
  const verdict = withSeries(judgeRestored({ ...node, content, facts }, counts, parts, wording), node, age);
  const hasOwnRows = !counts.isOnlyRoles && counts.tables.some(({ rows }) => rows > 0);
  return {
    ...(wording.isCheck === true ? verdict : withCounts(verdict, counts, content.leftOut)),
    amount: counts.amount,
    tables: [...counts.tables, ...parts.tables],
    hasRows: format.content.isFiles === true ? parts.hasRows : hasOwnRows,
    checks: content.answers.map(({ failure: _failure, capture: _capture, ...result }) => result),
    parts: parts.listed.map(({ shown }) => shown),
    database: counts.databases[0]?.name,
  };
}

/** If some of the restored files are backups themselves, the data only counts as restored once they are too. */
function judgeRestored(
  node: OpenedNode & { content: NodeContent },
  counts: JudgedCounts,
  parts: JudgedParts,
  wording: Wording,
): CheckVerdict {
  const { content } = node;
  const ofParts = parts.verdict;
  const { unproven, key } = content;
  const climb = { ...node, levels: { ...node.levels }, facts: { ...node.facts } };
  // A known loss stands, whatever this laptop could not test.
  const inconclusive = (reason: string, message: string, facts = {}): CheckVerdict =>
    findLoss(climb.levels) === undefined
      ? withBlame(unknown(reason, message, { ...factsWithLevels(climb), ...facts }))
      : judgeLevels(climb, wording);
  const setRestored = (result: LevelResult): void => {
    climb.levels.restored = { ...result, ms: node.levels.restored?.ms ?? 0 };
  };
  if ('error' in content.counts && wording.isCheck !== true) {
    delete climb.levels.restored;
    return inconclusive(
      'not-counted',
      `The restore succeeded, but the rows could not be counted: ${content.counts.error}.`,
    );
  }
  if (ofParts !== null && ofParts.notRestored > 0) climb.facts.databases_not_restored = ofParts.notRestored;
  if (ofParts !== null && isUnusablePart(ofParts)) {
    setRestored(levelFailed('parts', { fault: ofParts.fault, detail: ofParts.text }));
    return judgeLevels(climb, wording);
  }
  const ofFiles = judgeMainFiles(content.mainFiles, parts.hasRows);
  if (ofFiles.fault !== undefined) {
    setRestored(levelFailed(BY_MAIN_FILES, ofFiles.fault));
    return judgeLevels(climb, wording);
  }
  addNotes(climb.facts, ofFiles.note, parts.facts.server_image);
  if (ofParts?.outcome === 'unknown') {
    const { loss } = joinCaveats([node.levels.restored ?? {}, ofFiles, ...content.gaps]);
    setRestored({ ...levelUnverified('parts', ofParts.text), loss });
    const message = `The files are readable, but the data in them was not restored. ${ofParts.text}`;
    return inconclusive('part-not-opened', message, { reason_of_part: ofParts.reason });
  }
  const { restored } = node.levels;
  if (restored !== undefined)
    setRestored({ ...restored, ...joinCaveats([restored, ofFiles, ...content.gaps, caveatsOfParts(ofParts)]) });
  // After a partial restore on this laptop, a failed query is not evidence of a bad backup.
  if (unproven?.isPartial !== true) {
    const asserted = judgeEmpty(node, counts, wording) ?? judgeAsserted(content, wording);
    if (asserted !== null) climb.levels.asserted = { ...asserted, ms: content.ms };
    if (wording.isCheck === true) Object.assign(climb.facts, factsOfAnswers(content));
    if (key !== null && asserted?.ok !== false) {
      Object.assign(climb.facts, key.facts);
      const secret = key.facts.key_missing;
      if (secret !== undefined && node.wanted === 'key-proven')
        return inconclusive(
          'secret-missing',
          `The secret ${secret} is not available, so the key was not tested against the backup.`,
          { missing_secret: secret },
        );
      climb.levels['key-proven'] = { ...key.result, ms: key.ms };
    }
  }
  climb.wanted = reachableLevel(climb.wanted, content);
  if (unproven === undefined || firstFailed(climb.levels) !== undefined) return judgeLevels(climb, wording);
  return inconclusive(unproven.reason, unproven.message, unproven.facts);
}

const isUnusablePart = ({ outcome, fault }: PartsVerdict): boolean => outcome === 'fail' && fault !== 'incomplete';

const caveatsOfParts = (verdict: PartsVerdict | null): Caveats =>
  verdict?.outcome === 'fail' ? { loss: verdict.text } : { warning: verdict?.text };

/** Data without any encrypted value has nothing to test the key on. It has a warning instead. */
const reachableLevel = (wanted: OpenedNode['wanted'], { key, needsNoKey }: NodeContent): OpenedNode['wanted'] =>
  wanted === 'key-proven' && key === null && needsNoKey === true ? 'restored' : wanted;

/** The age is checked last, so that the result still shows how far an old backup was verified. */
function withSeries(verdict: CheckVerdict, node: OpenedNode, age: AgeDemands | undefined): CheckVerdict {
  const aged = age === undefined ? verdict : withAge(verdict, node.label, node.timing, age);
  const warnings = isVerified(aged.outcome) ? node.seriesWarnings : [];
  const summary = [aged.summary, ...node.remarks, ...warnings].join(' ');
  return { ...aged, summary, outcome: warnings.length > 0 ? 'warn' : aged.outcome };
}

/** @param image Production's image, if a part was tested in it. */
function addNotes(facts: OpenedNode['facts'], ofFiles: string | undefined, image: string | undefined): void {
  const ofImage = image === undefined ? undefined : describeImageUse(image);
  const notes = [facts.note, ofFiles, ofImage].filter((note) => note !== undefined);
  if (notes.length > 0) facts.note = notes.join(' ');
}

// Evaluates the counts and query results of a restored backup: sets the `asserted` level and summarises the content.

const ANSWERS_SHOWN = 3;
const DATABASES_SHOWN = 5;

interface JudgedCounts extends ContentCounts {
  /** True if the dump contains only roles and system databases. Such a dump normally accompanies per-database dumps. */
  isOnlyRoles: boolean;
}

/** Returns null unless the backup is empty and must not be. */
function judgeEmpty({ engine }: OpenedNode, counts: JudgedCounts, wording: Wording): LevelResult | null {
  // A system may have an empty folder or cache, and a restore step accepts one.
  const { isFiles = false, isLoose = false } = FORMATS[engine].content;
  const mayBeEmpty = wording.isCheck === true && (isFiles || isLoose || wording.hasDemands === true);
  if (!counts.isEmpty || counts.isOnlyRoles || mayBeEmpty) return null;
  return levelFailed('counting', faultNoData(counts.amount));
}

/** Returns null if there were no queries. */
function judgeAsserted({ answers, cut }: NodeContent, { isCheck }: Wording): LevelResult | null {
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
function factsOfAnswers({ answers }: NodeContent): BackupFacts {
  if (answers.length === 0) return {};
  const failedAt = answers.findIndex(({ ok }) => !ok);
  const passed = failedAt < 0 ? answers : answers.slice(0, failedAt);
  const captures = passed.flatMap(({ capture }) =>
    capture === undefined ? [] : [[capture.name, capture.value] as const],
  );
  return { asserted: passed.length, ...(captures.length === 0 ? {} : { captures: Object.fromEntries(captures) }) };
}

/** Appends the content summary and any skipped queries to the verdict of a restore test. */
function withCounts(verdict: CheckVerdict, counts: JudgedCounts, leftOut: string[]): CheckVerdict {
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
