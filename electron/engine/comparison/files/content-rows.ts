/** Turns the findings about one volume or folder into rows. */
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import type { ComparisonRow } from '../../../contract/production-comparison.ts';
import { countOf } from '../../../contract/wording.ts';
import { foldersAround } from '../../backups/streamed/entry-tree.ts';
import { type Cells, different, expected, matching, notCompared } from '../rows.ts';
import type { Doubt, Explanation, Fate, Finding } from './findings.ts';
import { describeAmount, listSome, nameOfItem, titleOfItem } from './labels.ts';
import type { MeasuredTree } from './measured.ts';
import { below, endingOf, isCacheOrLog, isDatabaseFile, lineageOf } from './paths.ts';

const EXPLANATIONS: readonly (readonly [Explanation, string, string])[] = [
  ['newer', 'is newer', 'are newer'],
  ['changed', 'has changed', 'have changed'],
  ['moved', 'was moved', 'were moved'],
  ['cleaned', 'was cleaned up', 'were cleaned up'],
  ['unneeded', 'is not needed from this backup', 'are not needed from this backup'],
];

const DOUBTS: readonly (readonly [Doubt, string])[] = [
  ['concurrent', 'The backup may already have been running when they were written. The next backup must have them.'],
  ['maybe-deleted', 'They may have been deleted or changed after production was measured. Refresh the system.'],
  [
    'undated',
    'Their times do not show whether they were added, moved or changed after the backup. The next backup must have them.',
  ],
  ['replaced', 'They are gone, and the application has written similar files in their place.'],
  ['removed', 'They were restored, and a service has removed them since it started.'],
  ['unsampled', 'A baseline has no room for this many files, so a sample was compared.'],
  ['unread', 'Their sizes match, but their content could not be compared.'],
];

const MAX_LOSS_ROWS = 20;
/** The number of files in a row for which an exclude pattern is looked up. */
const MAX_SEARCHED = 50;
/** From this many files on, an ending that is absent everywhere is taken for a rule of the backup job. */
const PATTERN_FILES = 3;

/** What one row is about. A folder or an ending keeps its identity while it grows. */
interface Scope {
  kind: 'folder' | 'ending' | 'files' | 'links' | 'content';
  name: string;
}

const totalOf = (findings: readonly Finding[]): { files: number; bytes: number } => ({
  files: findings.reduce((sum, { files }) => sum + files, 0),
  bytes: findings.reduce((sum, { bytes }) => sum + bytes, 0),
});

const namesOf = (findings: readonly Finding[]): string[] =>
  [...new Set(findings.map(({ file, folder }) => file?.path ?? below(folder, '…')))].sort();

const pathOf = ({ file, folder }: Finding): string => file?.path ?? `${folder}/`;

/** Returns where a backup job excludes a path of the volume or folder. */
type FindExclusion = (path: string) => string | undefined;

export function contentRows(
  reference: MeasuredTree,
  found: MeasuredTree,
  findings: readonly Finding[],
  findExclusion: FindExclusion,
): ComparisonRow[] {
  // If the backup has nothing else, the logs are the volume's data.
  const mayLackCaches = found.backup !== undefined && found.files > 0;
  const isCache = (one: Finding): boolean => mayLackCaches && one.fate === 'missing' && isCacheOrLog(pathOf(one));
  const caches = findings.filter(isCache);
  const excused = findings.map((one): Finding => (isCache(one) ? { ...one, fate: 'unneeded' } : one));
  const rows = judgeFindings(reference, found, excused, findExclusion);
  if (caches.length === 0) return rows;
  const cells: Cells = {
    part: 'files',
    item: `Caches and logs in ${nameOfItem(reference.item)}`,
    production: describeAmount(totalOf(caches)),
    found: `Not in the backup (${listSome(namesOf(caches))})`,
  };
  return [
    ...rows,
    { ...expected(cells, 'a recovery does not need them'), raises: { code: 'excluded', level: 'note' } },
  ];
}

function judgeFindings(
  reference: MeasuredTree,
  found: MeasuredTree,
  findings: readonly Finding[],
  findExclusion: FindExclusion,
): ComparisonRow[] {
  const byFate = Map.groupBy(findings, ({ fate }) => fate);
  const withFate = (fate: Fate): Finding[] => byFate.get(fate) ?? [];
  const cells: Cells = {
    part: 'files',
    item: titleOfItem(reference.item),
    production: describeAmount(reference),
    found: describeAmount(found),
  };
  const losses = groupLosses(findings).map(([scope, lost]) => lossRow(found, scope, lost, findExclusion));
  const doubts = DOUBTS.flatMap(([fate, reason]) => {
    const open = withFate(fate);
    if (open.length === 0) return [];
    const count = countOf(totalOf(open).files, 'file', 'files');
    return `${count} (${listSome(namesOf(open))}): ${reason}`;
  });
  if (reference.incomplete !== undefined) doubts.unshift(reference.incomplete);
  if (doubts.length > 0) return [...losses, notCompared(cells, doubts.join(' '))];
  if (losses.length > 0) return losses;
  const reasons = EXPLANATIONS.flatMap(([fate, singular, plural]) => {
    const { files } = totalOf(withFate(fate));
    return files === 0 ? [] : countOf(files, singular, plural);
  });
  const surplus = found.files - reference.files;
  if (reasons.length === 0 && surplus > 0) reasons.push(countOf(surplus, 'is additional', 'are additional'));
  return [reasons.length === 0 ? matching(cells) : expected(cells, reasons.join(', '))];
}

function groupLosses(findings: readonly Finding[]): [Scope, Finding[]][] {
  const lost = findings.filter(({ fate }) => fate === 'missing' || fate === 'altered');
  if (lost.length === 0) return [];
  const present = findings.filter(({ isPresent }) => isPresent);
  const filled = foldersAround([present.map(({ folder }) => `${folder}/`)]);
  const endingIn = ({ file }: Finding): string => endingOf(file?.path ?? '');
  const heldEndings = new Set(['', ...present.map(endingIn)]);
  const byEnding = Map.groupBy(lost, endingIn);
  const patterns = new Set(
    lost
      .filter(({ folder, file }) => filled.has(folder) && !isDatabaseFile(file?.path ?? ''))
      .map(endingIn)
      .filter((ending) => !heldEndings.has(ending) && (byEnding.get(ending)?.length ?? 0) >= PATTERN_FILES),
  );

  const scopeOf = (finding: Finding): Scope => {
    if (finding.fate === 'altered') return { kind: 'content', name: '' };
    if (patterns.has(endingIn(finding))) return { kind: 'ending', name: endingIn(finding) };
    const top = ['', ...lineageOf(finding.folder)].find((folder) => !filled.has(folder));
    if (top !== undefined) return { kind: 'folder', name: top };
    return finding.file?.type === 'link' ? { kind: 'links', name: '' } : { kind: 'files', name: finding.folder };
  };

  const scopes = new Map<string, [Scope, Finding[]]>();
  for (const finding of lost) {
    const scope = scopeOf(finding);
    const key = `${scope.kind} ${scope.name}`;
    const group = scopes.get(key) ?? [scope, []];
    group[1].push(finding);
    scopes.set(key, group);
  }
  const depthOf = ({ name }: Scope): number => lineageOf(name).length;
  const sorted = [...scopes.values()].sort(([a], [b]) => depthOf(a) - depthOf(b) || compareCodeUnits(a.name, b.name));
  const rest = sorted.splice(MAX_LOSS_ROWS).flatMap(([, group]) => group);
  if (rest.length > 0) sorted.push([{ kind: 'files', name: '' }, rest]);
  return sorted;
}

function titleOf(item: string, { kind, name }: Scope, lost: readonly Finding[]): string {
  const top = nameOfItem(item);
  if (kind === 'folder') return name === '' ? titleOfItem(item) : `Folder ${top}/${name}`;
  if (kind === 'ending') return `Files *${name} in ${top}`;
  if (kind === 'links') return `Symbolic links in ${top}`;
  const only = lost.length === 1 ? lost[0]?.file : undefined;
  if (only !== undefined) return `${isDatabaseFile(only.path) ? 'Database file' : 'File'} ${top}/${only.path}`;
  return name === '' ? `Files in ${top}` : `Files in ${top}/${name}`;
}

function lossRow(
  { item, backup }: MeasuredTree,
  scope: Scope,
  lost: readonly Finding[],
  findExclusion: FindExclusion,
): ComparisonRow {
  const isBackup = backup !== undefined;
  const names = namesOf(lost);
  const total = totalOf(lost);
  const title = titleOf(item, scope, lost);
  const absence = isBackup ? 'Missing: not in the backup' : 'Missing: in the backup, but not on the rebuilt system';
  const alteration = isBackup ? 'Other content in the backup' : 'Other content than the backup';
  const problem = scope.kind === 'content' ? alteration : absence;
  const isSelfExplanatory = scope.kind === 'folder' ? total.files > 1 : title.endsWith(`/${names.join()}`);
  const named = isSelfExplanatory ? problem : `${problem} (${listSome(names)})`;
  const searched = scope.kind === 'content' ? [] : lost.slice(0, MAX_SEARCHED);
  const rules = [...new Set(searched.flatMap((one) => findExclusion(pathOf(one)) ?? []))];
  const found = rules.length === 0 ? named : `${named}; a backup job excludes ${listSome(rules)}`;
  const members = scope.kind === 'folder' || scope.kind === 'ending' ? [] : [String(total.files), ...names];
  return different(
    { part: 'files', item: title, production: describeAmount(total), found },
    {
      identity: [item, isBackup ? 'backup' : 'restore', scope.kind, scope.name, ...members],
      effect: scope.kind === 'links' ? 'at-risk' : 'not-ready',
      data_item: isBackup ? item : undefined,
    },
  );
}
