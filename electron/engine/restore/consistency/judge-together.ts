/**
 * Checks that the parts of a system are consistent with each other, and returns result tree nodes and their effect on
 * the outcome.
 */
import { type RestoreTestNode, type RestoreTestOutcome, WORST_FIRST } from '../../../contract/restore-test-tree.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { Application } from '../../applications/application.ts';
import { APPLICATIONS } from '../../applications/catalogue.ts';
import { atAnyLevel, type Finding, type FoundLayout, comparable } from '../../detection/applications/find-layouts.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { backupFailed } from '../../backups/core/fault.ts';
import type { Inventory, NamedFiles } from './inventory.ts';
import { trySettingsKeys } from './settings-key.ts';
import type { CheckVerdict } from '../../backups/core/outcome.ts';
import { countOf } from '../../../contract/wording.ts';

export interface Judged {
  node: RestoreTestNode;
  /** Findings whose outcome is not `pass`. */
  problems: Finding[];
}

export type JudgingContext = Pick<BackupContext, 'clock' | 'nodePath' | 'signal'>;

const note = (text: string): Finding => ({ outcome: 'pass', text });

/** @param beside the other backups at the same location */
export async function judgeTogether(
  own: Inventory,
  beside: readonly Inventory[],
  context: JudgingContext,
): Promise<Judged[]> {
  const rows = findMissingFiles(own, beside);
  const applications = APPLICATIONS.filter((one) =>
    [...own.layouts, ...own.databases].some(({ application }) => application === one),
  );
  const otherRows = rows.filter((one) => one.rows.known === null);
  const compared = otherRows.filter(({ isCompared }) => isCompared).map(({ finding }) => finding);
  const unseen = otherRows.filter(({ isCompared }) => !isCompared).map(({ finding }) => finding);
  const keys = own.keys.length > 0 ? own.keys : beside.flatMap((one) => one.keys);
  const key = await trySettingsKeys(keys, own.tokens, context);
  return [
    ...applications.map((one) => judgeApplication(one, own, beside, rows)),
    ...(compared.length === 0 ? [] : [toJudged('Rows and files', 'compared', compared)]),
    ...(unseen.length === 0 ? [] : [toJudged('Referenced files', 'not compared', unseen, ['unknown'])]),
    ...(key === null ? [] : [toJudged('Key and database', 'compared', [key])]),
  ];
}

/**
 * Returns the problems that no other backup can resolve. Used for a backup that will be evaluated together with others
 * later.
 */
export function judgeLayouts({ layouts }: Inventory): Judged[] {
  return [...Map.groupBy(layouts, ({ application }) => application.name)]
    .map(([name, all]) => toJudged(name, 'application', findingsOf(all)))
    .filter(({ problems }) => problems.length > 0);
}

function findingsOf(layouts: readonly FoundLayout[]): Finding[] {
  return layouts.flatMap((layout) =>
    layout.findings.map((one) => ({ ...located(one, layout, layouts), isOfLayout: true })),
  );
}

function located(finding: Finding, { root }: FoundLayout, all: readonly FoundLayout[]): Finding {
  if (all.length === 1 || finding.outcome === 'pass') return finding;
  return { ...finding, text: `In ${toDisplayName(root) || './'}: ${finding.text}` };
}

/** A backup that has already failed keeps its original reason. */
export function withProblems(result: CheckVerdict, problems: readonly Finding[]): CheckVerdict {
  if (problems.length === 0 || result.outcome === 'fail') return result;
  const text = [...new Set([...problems.map((one) => one.text), ...problems.flatMap((one) => one.advice ?? [])])].join(
    ' ',
  );
  const failed = problems.find((one) => one.outcome === 'fail');
  if (failed === undefined)
    return {
      ...result,
      outcome: result.outcome === 'pass' ? 'warn' : result.outcome,
      summary: `${result.summary} ${text}`,
    };
  const { reason: _reason, ...evidence } = result.evidence;
  return backupFailed(failed.fault, `The files are readable, but the backup is incomplete. ${text}`, evidence);
}

/**
 * @param ofParts outcomes of the related parts, which affect the node's status but are not reported as additional
 * problems
 */
function toJudged(
  name: string,
  title: string,
  findings: readonly Finding[],
  ofParts: RestoreTestOutcome[] = [],
): Judged {
  const sorted = findings.toSorted((a, b) => WORST_FIRST.indexOf(a.outcome) - WORST_FIRST.indexOf(b.outcome));
  const outcome = WORST_FIRST.find((one) => ofParts.includes(one) || sorted[0]?.outcome === one) ?? 'pass';
  return {
    node: { name, title, outcome, summary: [...new Set(sorted.map(({ text }) => text))].join(' '), parts: [] },
    problems: sorted.filter((one) => one.outcome !== 'pass'),
  };
}

function judgeApplication(
  application: Application,
  own: Inventory,
  beside: readonly Inventory[],
  allRows: readonly JudgedRows[],
): Judged {
  const layouts = own.layouts.filter((one) => one.application === application);
  const rows = allRows.filter((one) => one.rows.known?.application === application);
  const unproven = own.unproven.filter(({ at }) => layouts.some(({ root }) => at.startsWith(root)));
  const lacking = layouts.filter((layout) => isDatabaseMissing(layout, own, beside));
  const isDatabaseOnly = layouts.length === 0 && !rows.some(({ isCompared }) => isCompared);
  const findings = [
    ...(unproven.length === 0 ? [] : [note('Some parts of the application were not verified.')]),
    ...findingsOf(layouts),
    ...lacking.map((layout) => located(describeNoDatabase(layout), layout, layouts)),
    ...(isDatabaseOnly && rows.length === 0 ? [note("The application's files were not checked.")] : []),
    ...rows.map(({ finding }) => finding),
    ...describeKey(application, [own, ...beside]),
  ];
  const title = isDatabaseOnly ? 'database only' : lacking.length > 0 ? 'files only' : 'application';
  const said = findings.length > 0 ? findings : [note('Nothing is missing from the expected layout.')];
  return toJudged(
    application.name,
    title,
    said,
    unproven.map(({ outcome }) => outcome),
  );
}

/**
 * Any database in the application's folder is assumed to be its own, regardless of its tables. So is a database that
 * could not be opened.
 */
function isDatabaseMissing({ application, root }: FoundLayout, own: Inventory, beside: readonly Inventory[]): boolean {
  if (application.database === undefined || own.unproven.some(({ isDatabase }) => isDatabase)) return false;
  if (own.databases.some(({ at }) => at.startsWith(root))) return false;
  // A database inside another instance's folder belongs to that instance.
  return ![own, ...beside].some(({ databases, layouts }) =>
    databases.some(
      (one) =>
        one.application === application &&
        !layouts.some(
          (other) =>
            other.application === application && other.withoutDatabase !== undefined && one.at.startsWith(other.root),
        ),
    ),
  );
}

function describeNoDatabase({ application: { name }, withoutDatabase: outcome }: FoundLayout): Finding {
  const text = `The backup contains no ${name} database. If the database is backed up separately, test both backups in one command.`;
  return outcome === 'fail' ? { outcome, fault: 'missing', text } : { outcome: outcome ?? 'pass', text };
}

function describeKey({ key_file: key }: Application, system: readonly Inventory[]): Finding[] {
  if (key === undefined) return [];
  const pattern = atAnyLevel(key.file);
  const hasKey = ({ fileLists }: Inventory): boolean =>
    fileLists.some((list) => list.some(({ name, size }) => size > 0 && pattern.test(name)));
  const holder = system.findIndex(hasKey);
  if (holder < 0) return [note(`The key file ${key.called} is not in this backup. ${key.if_absent}`)];
  return [
    note(`The key file ${key.called} is in ${holder === 0 ? 'this backup' : 'another backup at this location'}.`),
  ];
}

interface JudgedRows {
  rows: NamedFiles;
  finding: Finding;
  isCompared: boolean;
}

/** A single match may be a coincidence. */
const MIN_FOUND = 2;
/**
 * In a column whose name suggests files, this many matches are not a coincidence. Otherwise a large loss would look
 * better than a small one.
 */
const MIN_OF_NAMED = { count: 3, share: 0.2 };
const NAMES_FILES = /\.\w*(?:file|path)\w*$/iu;

/**
 * Finds rows that refer to files missing from all of the system's backups. Reports counts only.
 * @param beside the other backups at the same location
 */
export function findMissingFiles(own: Inventory, beside: readonly Inventory[]): JudgedRows[] {
  const all = [...own.namedFiles.values()].filter(({ paths }) => paths.length > 0);
  if (all.length === 0) return [];
  const wanted = new Set(all.flatMap(({ paths }) => paths));
  const foundIn = new Map([own, ...beside].map((one) => [one, findEndings(one, wanted)]));
  const judged = all.flatMap((rows) => {
    // A backup with the same table is another instance of the system, so its files do not count here.
    const system = [own, ...beside.filter(({ namedFiles }) => !namedFiles.has(rows.label))];
    const { paths, known } = rows;
    const countIn = (some: readonly Inventory[]): number =>
      paths.filter((path) => some.some((one) => foundIn.get(one)?.has(path))).length;
    const holdsThem = (some: readonly Inventory[]): boolean =>
      (countIn(some) * 2 > paths.length && countIn(some) >= (known === null ? MIN_FOUND : 1)) ||
      (NAMES_FILES.test(rows.label) &&
        countIn(some) >= Math.max(MIN_OF_NAMED.count, MIN_OF_NAMED.share * paths.length)) ||
      some.some(({ layouts }) => layouts.some(({ application }) => application === known?.application));
    const missing = paths.length - countIn(system);
    const mayLieElsewhere = (holdsThem([own]) ? [own] : system).some(({ hasUnlistedFiles }) => hasUnlistedFiles);
    const isCompared = holdsThem(system) && (missing === 0 || !mayLieElsewhere);
    // These files may be in an object store, so report them as not checked rather than as a warning.
    const isWorthNaming = known !== null || (NAMES_FILES.test(rows.label) && paths.length >= MIN_OF_NAMED.count);
    return isCompared || isWorthNaming ? [{ rows, missing, isCompared }] : [];
  });
  // Keep the best column per table, because tables often store both the upload name and the storage name.
  const best = [...Map.groupBy(judged, ({ rows }) => rows.table).values()].flatMap((columns) =>
    columns.toSorted((a, b) => Number(b.isCompared) - Number(a.isCompared) || a.missing - b.missing).slice(0, 1),
  );
  return best.map(({ rows, missing, isCompared }) => ({
    rows,
    isCompared,
    finding: describe(rows, isCompared ? missing : null),
  }));
}

function findEndings({ fileLists }: Inventory, wanted: ReadonlySet<string>): Set<string> {
  const found = new Set<string>();
  for (const list of fileLists)
    for (const { name } of list)
      for (let ending = comparable(name); ; ending = ending.slice(ending.indexOf('/') + 1)) {
        if (wanted.has(ending)) found.add(ending);
        if (!ending.includes('/')) break;
      }
  return found;
}

function describe({ known, label, paths, isPartial }: NamedFiles, missing: number | null): Finding {
  const [one, many] = known?.called ?? [`entry in ${label}`, `entries in ${label}`];
  const all = `${isPartial ? 'the first ' : ''}${countOf(paths.length, one, many)}`;
  if (missing === null) return { outcome: 'pass', text: `The files for ${all} were not found in the opened backups.` };
  if (missing === 0) return { outcome: 'pass', text: `All files are present for ${all}.` };
  const text = `${countOf(missing, `${one} has`, `${many} have`)} a database row but no file (out of ${isPartial ? 'the first ' : ''}${paths.length.toLocaleString('en-US')}).`;
  return { outcome: 'warn', text, advice: 'Make sure that all files are backed up immediately after the database.' };
}
