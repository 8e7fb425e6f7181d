/** Evaluates the nested dumps and archives that a recovery restores. A recent archive can hold an old dump. */
import type { PartRestore } from '../../../contract/check.ts';
import { isVerified } from '../../../contract/nightly.ts';
import { iso } from '../../../contract/wording.ts';
import { FILES } from '../../backups/contents/content.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { ageSeconds } from '../../backups/core/age.ts';
import { backupFailed } from '../../backups/core/fault.ts';
import { unknown, type CheckVerdict, warn } from '../../backups/core/outcome.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { leadsInto, matchesPath } from '../../backups/names/selection.ts';
import { type PartTime, timeOfPart } from '../../detection/parts/date-parts.ts';
import { preferApplication, preferDatabase, selectNamed } from '../../detection/parts/select-parts.ts';
import type { BackupNode, OpenedNode, PartNode } from '../read/node.ts';
import { databaseContentOf } from '../../detection/formats/database-contents.ts';
import { type AgeDemands, findTooOld } from './judge-age.ts';
import { judgeNode } from './judge-node.ts';
import { isEssential } from '../../detection/parts/find-parts.ts';
import { addWarnings, warnOfData } from '../../../contract/backup-facts.ts';

export interface PartDemands extends AgeDemands, Pick<BackupSpec, 'restores' | 'database'> {
  /** The values of `only` in `restores` that match no file or folder at any depth. */
  unmatchedPaths?: readonly string[];
}

interface RestoredPart {
  /** Empty for the backup itself. */
  path: string;
  node: OpenedNode;
  /** Never later than the time of what contains it. */
  time: PartTime;
  /** The path of a later part of its series. */
  successor: string | undefined;
}

type OpenedPart = PartNode & { node: OpenedNode };

export function withRestoredParts(verdict: CheckVerdict, tree: BackupNode, demands: PartDemands): CheckVerdict {
  if (tree.state !== 'opened' || tree.timing === null) return verdict;
  const whole = { path: '', node: tree, time: tree.timing, successor: undefined };
  const parts = (demands.restores ?? []).flatMap((restore) => findRestored(whole, restore, demands.database));
  const unmatched = isVerified(verdict.outcome) ? findUnmatched(verdict, whole, demands) : null;
  if (unmatched !== null) return unmatched;
  if (parts.length === 0) return verdict;
  const facts = parts.map(({ path, time }) => ({
    path,
    made_at: iso(time.at),
    age_s: ageSeconds(time.at, demands.now),
  }));
  const measured = { ...verdict, evidence: { ...verdict.evidence, restored_parts: facts } };
  if (!isVerified(verdict.outcome)) return measured;
  const [problem] = parts.flatMap((part) => findProblem(measured, part, demands) ?? []);
  const warnings = parts.flatMap(({ successor }) => (successor === undefined ? [] : describeSuccessor(successor)));
  const summary = [(problem ?? measured).summary, ...new Set(warnings)].join(' ');
  if (problem !== undefined) return { ...problem, summary };
  return warnings.length === 0 ? measured : warn(summary, addWarnings(measured.evidence, warnings.map(warnOfData)));
}

export function listRestoredPaths(tree: OpenedNode, restore: PartRestore, database: string | undefined): string[] {
  if (tree.timing === null) return [];
  const whole = { path: '', node: tree, time: tree.timing, successor: undefined };
  return findRestored(whole, restore, database).map(({ path }) => path);
}

export function describeSuccessor(path: string): string {
  return `The backup also contains the later ${toDisplayName(path)}, which is not restored. If the fields only and holds name a version or date, replace it with *.`;
}

/** A step whose `only` selects nothing would stop the recovery. */
function findUnmatched(verdict: CheckVerdict, whole: RestoredPart, demands: PartDemands): CheckVerdict | null {
  const { restores = [], unmatchedPaths = [], database } = demands;
  if (whole.node.content === null) return null;
  const verdicts = restores.flatMap((restore) => {
    const { into, only = '' } = restore;
    if (['', '.'].includes(only)) return [];
    const exists = !unmatchedPaths.includes(only);
    if (into === 'folder' ? exists : findRestored(whole, restore, database).length > 0) return [];
    const selects = `${verdict.summary} However, a restore step selects ${toDisplayName(only)}`;
    const closed = listUnopened(whole.node, '').find(
      ({ path, isArchive }) => isArchive || matchesPath(only, path) || leadsInto(only, path),
    );
    if (closed !== undefined)
      return unknown(
        'part-not-opened',
        `${selects}, and ${toDisplayName(closed.path)} was not opened to look for it.`,
        verdict.evidence,
      );
    const problem = exists ? 'has no backup of that kind of database' : 'is not in the backup';
    const summary = `${selects}, which ${problem}. Check the backup job, or correct the step's field only.`;
    return backupFailed('wrong-content', summary, verdict.evidence);
  });
  return verdicts.find(({ outcome }) => outcome === 'fail') ?? verdicts[0] ?? null;
}

/** `isArchive` is true if the part may contain any path. */
function listUnopened({ content }: OpenedNode, above: string): { path: string; isArchive: boolean }[] {
  return (content?.parts ?? []).flatMap(({ found, node, looksLikeDatabase }) => {
    const path = `${above}${found.name}`;
    if (node.state === 'opened' && node.content !== null) return listUnopened(node, `${path}/`);
    return node.state === 'broken' ? [] : { path, isArchive: isEssential(found) && !looksLikeDatabase };
  });
}

function findProblem(
  verdict: CheckVerdict,
  { path, node, time }: RestoredPart,
  demands: PartDemands,
): CheckVerdict | null {
  const label = `${path}, which a recovery restores from this backup,`;
  // Among other files, a corrupt dump only causes a warning.
  const own = judgeNode(node, { isCheck: true });
  if (own.outcome === 'fail')
    return backupFailed(own.evidence.fault ?? 'damaged', `${label} failed. ${own.summary}`, verdict.evidence);
  return findTooOld(verdict, label, { ...time, copies: [] }, demands);
}

function findRestored(outer: RestoredPart, restore: PartRestore, database: string | undefined): RestoredPart[] {
  const { into, only = '' } = restore;
  const above = outer.path === '' ? '' : `${outer.path}/`;
  const all = outer.node.content?.parts ?? [];
  const opened = all.filter((part): part is OpenedPart => part.node.state === 'opened');
  const named = selectNamed(opened, above, ['', '.'].includes(only) ? null : only);
  const enter = ({ found, name, node }: OpenedPart): RestoredPart => {
    const own = timeOfPart(found, node.timing) ?? outer.time;
    const latest = all.find((part) => found.rank > 0 && part.found.name === found.series);
    return {
      path: `${above}${name}`,
      node,
      time: { at: Math.min(own.at, outer.time.at), atLatest: Math.min(own.atLatest, outer.time.atLatest) },
      successor: latest === undefined ? outer.successor : `${above}${latest.name}`,
    };
  };
  const archives = (named ?? opened).filter(({ node }) => FORMATS[node.engine].content === FILES).map(enter);
  if (into === 'folder')
    return archives
      .filter(({ path }) => leadsInto(only, path))
      .flatMap((archive) => [archive, ...findRestored(archive, restore, database)]);
  const dumps = (named ?? []).filter(({ node }) => FORMATS[node.engine].content === databaseContentOf(into));
  if (dumps.length > 0) return preferApplication(preferDatabase(dumps, database)).map(enter);
  return archives.flatMap((archive) => findRestored(archive, restore, database));
}
