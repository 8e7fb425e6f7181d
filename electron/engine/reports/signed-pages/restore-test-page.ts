/** Lays out the one-page test report for a restore test: what was restored, when, the counts and the duration. */
import type { Element } from 'hast';
import { h } from 'hastscript';
import { type RestoreTest, groupTables, findLatestEntry } from '../../../contract/restore-test.ts';
import { NOT_ISOLATED } from '../../../contract/isolation.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { optionalSeconds } from '../../../contract/scalars.ts';
import {
  VERIFICATION_LEVEL_NAMES,
  formatBytes,
  formatDuration,
  formatUtcDateTime,
  pluralize,
  formatElapsed,
} from '../../../contract/wording.ts';
import { statusMark, type StatusMark } from '../../base/document/block.ts';
import { renderPairs, renderStatus, renderTable } from '../../base/document/render-part.ts';
import { sheetHeader } from '../../base/document/sheet.ts';
import type { Paper } from '../../base/document/paper.ts';
import { isRestoredLevel } from '../../backups/core/levels.ts';
import { section, SIGN_MANUALLY } from './paper.ts';
import { describeNodeOutcome, flattenTree, partDisplayName } from '../../../contract/restore-test-tree.ts';
import { formatCompared } from '../../../contract/comparison.ts';
import { describeRead, factsOf, findOldestPart } from '../../../contract/backup-facts.ts';
import { describeLeftOut } from '../../../contract/comparison.ts';
import { describeRecovery } from '../../databases/postgres/replay/recovery-target.ts';
import { formatCount } from '../../comparison/previous/change.ts';
import { RESULT_WORDS } from '../../../contract/results.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { readComparedPoints, withComparedLoss } from '../../recovery/point-selection/point-findings.ts';

/** Maximum rows for checks and tables combined, so that the report fits on one page. */
const MAX_ROWS = 10;
const MAX_CHECKS = 8;
const MAX_PARTS = 4;
const MAX_COMPARED = 3;
const CSS = `
.results{margin-top:.9rem} .results .value{font-variant-numeric:normal} .sheet dl{grid-template-columns:6.5rem 1fr} dd{white-space:pre-line}
.counts{table-layout:fixed} .counts td{white-space:nowrap;overflow:hidden;text-overflow:ellipsis} .counts td:first-child{font-weight:550}
.counts :is(td,th):nth-child(2){text-align:right;width:25%} .counts :is(td,th):nth-child(3){padding-left:1rem;width:19%}
.target{height:14px;margin:.5rem 0 .3rem;border:1px solid var(--t1);background:repeating-linear-gradient(-45deg,var(--line) 0 1px,#fff 1px 5px)}
.target i{display:block;height:100%;min-width:2px;background:var(--t1)}
`;
/** A compact layout that makes room for two long tables, an auditor's selection or a failure reason. */
const DENSE_CSS =
  '@media print{.sheet{font-size:10.5px;line-height:1.3} h1{font-size:19px} h2{font-size:12px;margin:.45rem 0 .15rem;padding-bottom:2px} .sheet td,.sheet th{padding-top:1px;padding-bottom:1px;font-size:inherit} .results{margin-top:.5rem}}';

interface PageSources {
  library: { runbooks(): Runbook[] };
  journal: JournalReader;
}

export function restoreTestPaper({ library, journal }: PageSources, tested: RestoreTest): Paper {
  const proof = withComparedLoss(readComparedPoints(journal), tested);
  const runbook =
    proof.runbook === null ? undefined : library.runbooks().find(({ front }) => front.id === proof.runbook);
  const target = optionalSeconds(runbook?.front.targets?.rto);
  const title = headline(proof);
  const when = `${formatUtcDateTime(proof.started_at)} to ${formatUtcDateTime(proof.ended_at)}`;
  const tone = proof.outcome === 'fail' ? 'bad' : 'care';
  const isPlainPass = proof.outcome === 'pass' && isRestoredLevel(proof.level);
  const isUnisolated = factsOf(proof.evidence).server_isolated === false;
  const body = [
    sheetHeader(title, `Tested by ${shorten(proof.by, 60)}, ${when}.`),
    ...(isPlainPass ? [] : [h('p.finding', { class: tone }, shorten(proof.summary, 330))]),
    h('div.results', [timeResult(proof, target), latestResult(proof), checksResult(proof)]),
    ...treeSection(proof),
    ...comparisonSection(proof),
    ...checksSection(proof),
    ...tablesSection(proof),
    ...timeSection(proof, target),
    backupSection(proof),
    ...(isUnisolated ? [h('p', NOT_ISOLATED.restoreTest)] : []),
  ];
  const hasFewRows = proof.checks.length === 0 || proof.checks.length + proof.tables.length < MAX_CHECKS;
  const hasRoom =
    isPlainPass &&
    !isUnisolated &&
    proof.choice.by !== 'auditor' &&
    hasFewRows &&
    treeSection(proof).length + comparisonSection(proof).length === 0;
  return { title, body, css: hasRoom ? CSS : CSS + DENSE_CSS, signers: SIGN_MANUALLY };
}

function headline({ backup, outcome, level, checks, evidence }: RestoreTest): string {
  const subject = `The ${shorten(backup.name, 30)} backup`;
  if (outcome === 'fail' || checks.some(({ ok }) => !ok)) return `${subject} failed its restore test`;
  if (outcome === 'unknown' || !isRestoredLevel(level)) return `${subject} is not verified`;
  if (factsOf(evidence).streamed === true)
    return `${subject} was ${describeRead(factsOf(evidence))}${outcome === 'warn' ? ', with a warning' : ''}`;
  return outcome === 'warn' ? `${subject} was restored, with a warning` : `${subject} can be restored`;
}

function result(label: string, value: string, mark: StatusMark): Element {
  return h('div', [h('div.label', label), h('div.value', value), renderStatus(mark)]);
}

/** Returns times in seconds. `full` includes the download and is extrapolated if only a sample was restored. */
function timesOf({ evidence, level }: RestoreTest): { measured: number; full: number; fullSize: number | null } | null {
  const { restore_ms, fetch_ms = 0, projected_ms, full_size, size } = factsOf(evidence);
  if (!isRestoredLevel(level) || restore_ms === undefined) return null;
  const measured = (restore_ms + fetch_ms) / 1000;
  return full_size === undefined || projected_ms === undefined || full_size <= (size ?? 0)
    ? { measured, full: measured, fullSize: null }
    : { measured, full: projected_ms / 1000, fullSize: full_size };
}

function timeResult(proof: RestoreTest, target: number | null): Element {
  const times = timesOf(proof);
  const label = 'Restore time';
  if (times === null) return result(label, '–', statusMark('quiet', 'Not measured'));
  const value = formatElapsed(times.measured * 1000);
  if (target === null) return result(label, value, statusMark('quiet', 'No RTO set'));
  const named = `the ${formatDuration(target)} RTO${times.fullSize === null ? '' : ' at full size'}`;
  // Restoring the data is only part of a recovery, so it can miss the RTO but never meet it.
  return result(
    label,
    value,
    times.full > target
      ? statusMark('bad', `Exceeds ${named}`)
      : statusMark('quiet', `Data only; RTO ${formatDuration(target)}`),
  );
}

function latestResult(proof: RestoreTest): Element {
  const { copy, tables } = proof;
  const label = 'Latest data timestamp (UTC)';
  const newest = findLatestEntry(proof)?.at;
  if (newest === undefined)
    return result(label, '–', statusMark('quiet', tables.length === 0 ? 'No data examined' : 'None found'));
  const gap = (Date.parse(copy.made_at) - Date.parse(newest)) / 1000;
  const text = `${formatDuration(gap)} ${gap < 0 ? 'after' : 'before'} the backup`;
  return result(label, formatMinute(newest), statusMark('quiet', text));
}

function checksResult(proof: RestoreTest): Element {
  const checks = proof.checks.filter(({ is_sample }) => is_sample !== true);
  if (checks.length === 0) return result('Checks', 'None', statusMark('quiet', 'No queries run'));
  const failed = checks.filter(({ ok }) => !ok).length;
  const mark = failed === 0 ? statusMark('good', 'All passed') : statusMark('bad', `${failed} failed`);
  return result('Checks', `${checks.length - failed} of ${checks.length}`, mark);
}

function checksSection(proof: RestoreTest): Element[] {
  const checks = proof.checks.filter(({ is_sample }) => is_sample !== true);
  if (checks.length === 0) return [];
  const rows = checks
    .toSorted((a, b) => Number(a.ok) - Number(b.ok))
    .slice(0, MAX_CHECKS)
    .map(({ title, found, ok }) => [
      shorten(title, 64),
      /^\d{1,15}$/u.test(found) ? formatCount(Number(found)) : shorten(found, 36),
      ok ? statusMark('good', RESULT_WORDS.passed) : statusMark('bad', RESULT_WORDS.failed),
    ]);
  return [
    section('Check results', [
      renderTable(['Expected', 'Actual', 'Result'], rows, 'counts'),
      ...more(checks.length - rows.length),
    ]),
  ];
}

const NODE_TONES = { pass: 'good', warn: 'care', unknown: 'care', fail: 'bad' } as const;

/** If not all parts fit on the page, those that were not verified take priority. */
function treeSection({ tree }: RestoreTest): Element[] {
  const nodes = tree === undefined ? [] : flattenTree(tree).slice(1);
  if (nodes.length === 0) return [];
  const kept = nodes
    .toSorted((a, b) => Number(a.outcome === 'pass') - Number(b.outcome === 'pass'))
    .slice(0, MAX_PARTS);
  const rows = nodes
    .filter((node) => kept.includes(node))
    .map((node) => [
      `${'› '.repeat(node.depth - 1)}${shorten(partDisplayName(node.name), 40)}`,
      shorten(node.summary, 90),
      statusMark(NODE_TONES[node.outcome], describeNodeOutcome(node)),
    ]);
  return [section('Contents', [renderTable(['Part', 'Details', 'Result'], rows), ...more(nodes.length - rows.length)])];
}

function comparisonSection({ comparison }: RestoreTest): Element[] {
  if (comparison?.before == null) return [];
  const { before, counts, changes, is_accepted: isAccepted } = comparison;
  const rows = counts.slice(0, MAX_COMPARED).map((count) => [shorten(count.title, 48), ...formatCompared(count)]);
  const found =
    changes.length === 0
      ? 'no significant loss'
      : `${pluralize(changes.length, 'change', 'changes')}${isAccepted ? ', accepted' : ''}`;
  const title = `Comparison with the backup of ${formatMinute(before.made_at)} UTC: ${found}`;
  const leftOut = describeLeftOut(comparison.left_out);
  const notes = leftOut === null ? [] : [h('p.quiet', shorten(leftOut, 240))];
  return [section(title, [renderTable(['Item', 'Previous', 'Current', 'Change'], rows), ...notes])];
}

/** Lists the tables of the main content, which is the largest database if there is one. */
function tablesSection(proof: RestoreTest): Element[] {
  const [main] = groupTables(proof);
  if (main === undefined) return [];
  const {
    tables,
    part,
    units: { group, item: unit },
  } = main;
  const taken =
    Math.min(proof.checks.length, MAX_CHECKS) +
    Math.min(proof.tree?.parts.length ?? 0, MAX_PARTS) +
    (proof.comparison === undefined ? 0 : MAX_COMPARED + 1);
  const rows = tables
    .toSorted((a, b) => b.rows - a.rows)
    .slice(0, Math.max(1, MAX_ROWS - taken))
    .map((one) => [
      shorten(partDisplayName(one.name), 48),
      formatCount(one.rows),
      one.newest === null ? '–' : formatMinute(one.newest.at),
    ]);
  const total = tables.reduce((sum, one) => sum + one.rows, 0);
  const empty = tables.filter((one) => one.rows === 0).length;
  const title = `Data${part === null ? '' : ` in ${shorten(part, 30)}`}: ${formatCount(total)} ${unit}${total === 1 ? '' : 's'} in ${pluralize(tables.length, group, `${group}s`)}${empty === 0 ? '' : ` (${empty} empty)`}`;
  return [
    section(unit === 'file' ? `${title}, excluding hidden files` : title, [
      renderTable(['Name', `Number of ${unit}s`, 'Latest timestamp'], rows, 'counts'),
      ...more(tables.length - rows.length),
    ]),
  ];
}

function more(count: number): Element[] {
  return count === 0 ? [] : [h('p.quiet', `${formatCount(count)} more in the audit log.`)];
}

function timeSection(proof: RestoreTest, target: number | null): Element[] {
  const times = timesOf(proof);
  if (factsOf(proof.evidence).streamed === true)
    return [
      section('Recovery time', [
        h(
          'p',
          `The files were ${describeRead(factsOf(proof.evidence))}, but not extracted. Restore time was not measured.`,
        ),
      ]),
    ];
  if (times === null) return [];
  const projected =
    times.fullSize === null
      ? ''
      : ` At that rate, restoring the full ${formatBytes(times.fullSize)} would take ${formatElapsed(times.full * 1000)}.`;
  const measured = `The restore took ${formatElapsed(times.measured * 1000)} on this laptop.${projected}`;
  if (target === null)
    return [section('Recovery time', [h('p', `${measured} Server, network and manual work were not measured.`)])];
  const left = formatDuration(target - times.full);
  const rest =
    times.full > target
      ? `That exceeds the RTO by ${left}.`
      : `That leaves ${left} for server, network and manual work, which were not measured.`;
  const bar = h('div.target', [h('i', { style: `width:${Math.min(100, (100 * times.full) / target).toFixed(1)}%` })]);
  return [section(`RTO (recovery time objective): ${formatDuration(target)}`, [bar, h('p', `${measured} ${rest}`)])];
}

function backupSection({ id, backup, copy, choice, evidence, level, runbook, checks }: RestoreTest): Element {
  const picked = checks
    .filter(({ is_sample }) => is_sample === true)
    .map(({ title, found }) => `${title} (${shorten(found, 60)})`);
  const { sha256, streamed } = factsOf(evidence);
  const named = level === null ? 'none' : VERIFICATION_LEVEL_NAMES[level].toLowerCase();
  const reached = level === 'restored' && streamed === true ? describeRead(factsOf(evidence)) : named;
  const format = [
    backup.engine ?? 'not recognised',
    ...(backup.version === null ? [] : [`version ${backup.version}`]),
    ...backup.layers,
  ];
  const part = findOldestPart(evidence);
  const rows: [string, string | undefined][] = [
    [
      'Restore point',
      `${shorten(copy.name, 80)}, ${formatBytes(copy.size)}, created ${formatUtcDateTime(copy.made_at)}`,
    ],
    ['Restored part', part && `${shorten(part.path, 80)}, created ${formatUtcDateTime(part.made_at)}`],
    [
      'Point in time',
      choice.time && (describeRecovery(factsOf(evidence)).join(' ') || `Requested: ${formatUtcDateTime(choice.time)}`),
    ],
    ['Source', shorten(backup.source.at, 90)],
    ['SHA-256', typeof sha256 === 'string' ? sha256 : undefined],
    ['Format', format.join(', ')],
    ['Selection', describeChoice(choice)],
    ['Auditor’s words', choice.words === undefined ? undefined : `“${choice.words}”`],
    ['Sampled rows', picked.length === 0 ? undefined : picked.join('\n')],
    ['Restore test', `${id}; level reached: ${reached}${runbook === null ? '' : `; checks from runbook ${runbook}`}`],
  ];
  return section('Tested backup', [
    renderPairs(rows.flatMap(([label, text]) => (text === undefined ? [] : [[label, text] as const]))),
  ]);
}

function describeChoice({ by, among, draw }: RestoreTest['choice']): string {
  const copies = pluralize(among, 'restore point', 'restore points');
  switch (by) {
    case 'newest':
      return among === 1 ? 'Only restore point available' : `Latest of ${copies}`;
    case 'person':
      return `Selected by the tester from ${copies}`;
    case 'chance':
      return `Selected at random from ${copies}`;
    case 'search':
      return `Selected from ${copies} by the search for the first bad backup`;
    case 'auditor':
      return `Drawn at random from ${copies}, using the words that the auditor provided before the restore as the seed.${draw === undefined ? '' : ` This is draw ${draw.attempt} for this backup on this laptop. It selected number ${draw.position}, counting from the oldest. To verify: take the first 12 hex digits of the SHA-256 of the words, modulo ${among}, plus 1.`}`;
  }
}

/** Truncates in the middle, because backup names and paths differ at their ends. */
function shorten(text: string, most: number): string {
  return text.length <= most ? text : `${text.slice(0, most / 2)}…${text.slice(1 - most / 2)}`;
}

const formatMinute = (instant: string): string => formatUtcDateTime(instant).slice(0, 16);
