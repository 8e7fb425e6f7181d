/** Lists every warning about a backup. A summary only quotes those of one part, and is truncated. */
import { findLoss, VERIFICATION_LEVELS } from '../../backups/core/levels.ts';
import { isSuperseded } from '../../detection/parts/find-parts.ts';
import { isNotLoadedWarning } from '../read/read-dump.ts';
import type { BackupNode } from '../read/node.ts';
import { judgeMainFiles } from './judge-main-files.ts';
import { judgeNode } from './judge-node.ts';
import { describePart, judgeParts, meaningOf, type JudgedParts } from './judge-parts.ts';
import { type BackupWarning, NOT_LOADED_SUBJECT, warnOfData, warnOfTest } from '../../../contract/backup-facts.ts';
import { truncate } from '../../../contract/wording.ts';

/** They share one entry of the audit log with the other evidence. */
const MAX_BYTES = 3_500;
const MAX_LENGTH = 1_500;

/** An acceptance holds while the text stays the same, so the text leaves out the date in a part's name. */
const DATE = /\d[\d_:T-]{6,}\d/gu;

/** @param more The warnings that belong to no single part. */
export function listWarnings(tree: BackupNode, more: readonly BackupWarning[] = []): BackupWarning[] {
  const all = new Map([...warningsOf(tree), ...more].map((one) => [one.text, one]));
  const kept = [...all.values()].map((one) => ({ ...one, text: truncate(one.text, MAX_LENGTH) }));
  while (Buffer.byteLength(JSON.stringify(kept)) > MAX_BYTES) kept.pop();
  const rest = all.size - kept.length;
  return rest === 0 ? kept : [...kept, warnOfData(`Further warnings: ${rest}. Test the backup to see them.`)];
}

function warningsOf(node: BackupNode): BackupWarning[] {
  if (node.state !== 'opened') return [];
  const { levels, content, seriesWarnings } = node;
  const ofLevels = VERIFICATION_LEVELS.flatMap((level) => {
    const { warning, ok } = levels[level] ?? {};
    if (warning === undefined) return [];
    if (isNotLoadedWarning(warning)) return { ...warnOfTest(warning), subject: NOT_LOADED_SUBJECT };
    // A weak checksum that matches says nothing against the data.
    return level === 'intact' && ok === true ? warnOfTest(warning) : warnOfData(warning);
  });
  const own = [...[findLoss(levels) ?? []].flat().map(warnOfData), ...ofLevels, ...seriesWarnings.map(warnOfTest)];
  if (content === null) return own;
  const { listed, hasRows, verdict } = judgeParts(content.parts, judgeNode);
  const ofParts = listed.filter((part) => meaningOf(part, part.shown, hasRows) !== 'pass').flatMap(warningsOfPart);
  const ofFiles = [...content.gaps, judgeMainFiles(content.mainFiles, hasRows)].flatMap(({ loss, warning }) =>
    [loss ?? [], warning ?? []].flat(),
  );
  const ofLag = verdict?.fault === 'too-old' ? verdict.text : [];
  return [...own, ...[ofFiles, ofLag].flat().map(warnOfData), ...ofParts];
}

function warningsOfPart({ found, node, result, shown }: JudgedParts['listed'][number]): BackupWarning[] {
  const name = shown.name.replace(DATE, '*');
  const isRestored = !isSuperseded(found);
  const inner = result.outcome === 'warn' && isRestored ? warningsOf(node) : [];
  if (inner.length > 0) return inner.map((one) => ({ ...one, text: `In ${name}: ${one.text}` }));
  const text = describePart({ ...shown, name });
  return [result.outcome === 'fail' && isRestored ? warnOfData(text) : warnOfTest(text)];
}
