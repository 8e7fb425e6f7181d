/**
 * Checks that the parts of a system are consistent with each other, and returns result tree nodes and their effect on
 * the outcome.
 */
import { type RestoreTestNode, type RestoreTestOutcome, WORST_FIRST } from '../../../contract/restore-test-tree.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { Application } from '../../applications/application.ts';
import { APPLICATIONS } from '../../applications/catalogue.ts';
import { atAnyLevel, type Finding, type FoundLayout } from '../../detection/applications/find-layouts.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { backupFailed } from '../../backups/core/fault.ts';
import type { Inventory } from './inventory.ts';
import { findMissingFiles, type JudgedRows } from './missing-files.ts';
import { trySettingsKeys } from './settings-key.ts';
import type { CheckVerdict } from '../../backups/core/outcome.ts';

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
