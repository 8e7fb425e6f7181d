/** Builds the user-facing result of a restore. */
import { EngineError } from '../../../contract/errors.ts';
import type { BackupRestore } from '../../../contract/restore.ts';
import { countOf, formatBytes, toSentence } from '../../../contract/wording.ts';
import { summarizeTables } from '../../backups/contents/content.ts';
import { isUnusable } from '../../backups/core/fault.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { findRowFault } from '../judge/judge-demands.ts';
import { partOf, type RestoreTarget } from '../plan/opened-path.ts';
import type { LevelFinding } from './stage-backup.ts';
import { programOfTarget, type BackupRestoreRequest, type Staged } from './staged.ts';
import { describeRecovery } from '../../databases/postgres/replay/recovery-target.ts';

export type RestoreResult = Omit<BackupRestore, 'id' | 'name' | 'copy' | 'to' | 'only' | 'commands'>;

export interface Delivery extends Pick<BackupRestore, 'written' | 'notes'> {
  /** Sentences that explain why the restore was incomplete. */
  fault: string | null;
}

export const describeFinding = ({ part, summary }: LevelFinding): string =>
  part === '' ? summary : `In ${part}: ${summary}`;

/** Describes a finding about data that is restored anyway. */
export const describeCaveat = (finding: LevelFinding): string =>
  `${finding.outcome === 'unknown' ? 'Not verified: ' : ''}${describeFinding(finding)}`;

/** Returns undefined unless a restore delivers data that fails its test. */
export const describeLoss = (findings: readonly LevelFinding[]): string | undefined =>
  findings
    .filter(({ outcome }) => outcome === 'fail')
    .map(describeFinding)
    .join(' ') || undefined;

export const NOTHING_WRITTEN = ' Nothing was written.';

export function nothingWritten(outcome: 'fail' | 'unknown', why: string, notes: string[] = []): RestoreResult {
  const summary = `${why}${NOTHING_WRITTEN}`;
  return { outcome, written: 'nothing', summary, parts: [], files: null, tables: [], notes };
}

/** @throws EngineError `not-found` if the backup is intact but does not contain the requested data */
export function explainNothingStaged(
  findings: readonly LevelFinding[],
  { only, target }: BackupRestoreRequest,
): RestoreResult {
  for (const outcome of ['fail', 'unknown'] as const) {
    const found = findings.filter((one) => one.outcome === outcome);
    if (found.length > 0) return nothingWritten(outcome, found.map(describeFinding).join(' '));
  }
  const what =
    target.kind === 'folder'
      ? `no file, folder or table named ${only ?? ''}`
      : `no ${programOfTarget(target)} database${only === null ? '' : ` with the table or path ${only}`}`;
  throw new EngineError('not-found', `The backup contains ${what}.`, {
    hint: 'To list its contents, run: blackstart prove BACKUP',
  });
}

export function concludeRestore(
  staged: readonly Staged[],
  findings: readonly LevelFinding[],
  delivery: Delivery,
  target: RestoreTarget,
  files: BackupRestore['files'],
): RestoreResult {
  if (delivery.written === 'nothing') return nothingWritten('unknown', delivery.fault ?? '', delivery.notes);
  const tables = staged.flatMap((one) => (one.kind === 'database' ? one.tables : []));
  const counted = summarizeTables(tables, { group: 'table', item: 'row' });
  const amount =
    files === null || tables.length > 0
      ? counted.amount
      : `${countOf(files.count, 'file', 'files')} (${formatBytes(files.bytes)})`;
  const warnings = findings.filter(({ outcome }) => outcome === 'warn' || outcome === 'unknown').map(describeCaveat);
  const isOneTable = staged.some((one) => one.kind === 'database' && one.table !== null);
  const empty = findRowFault({}, tables);
  if (empty !== null && isOneTable) warnings.push('The restored table is empty. Check that this is the right backup.');
  const loss = describeLoss(findings) ?? (empty === null || isOneTable ? undefined : toSentence(empty.detail));
  const recovered = staged.flatMap(({ way }) => describeRecovery(way.at(-1)?.evidence ?? {}));
  const done = `Restored ${amount} to ${target.at}.`;
  const state = findings.some(isUnusable) ? 'corrupt' : 'incomplete';
  const sound = warnings.length > 0 ? 'warn' : 'pass';
  return {
    outcome: loss === undefined ? (delivery.fault === null ? sound : 'unknown') : 'fail',
    written: delivery.written,
    summary: `${delivery.fault ?? done}${loss === undefined ? '' : ` However, the backup is ${state}. ${loss}`}`,
    parts: staged.map(({ way }) => partOf(way)).filter((part) => part !== ''),
    files,
    tables: tables.map(({ name, rows }) => ({ name, rows })),
    notes: [...new Set([...warnings, ...delivery.notes, ...recovered, ...staged.flatMap(notesOn)])],
  };
}

function notesOn(staged: Staged): string[] {
  const level = staged.way.at(-1);
  if (level === undefined) return [];
  const format = FORMATS[level.engine];
  const { note } = level.evidence;
  if (staged.kind !== 'database') return [(staged.kind === 'files' ? note : format.noteOnFolder) ?? []].flat();
  const isCopied = staged.owned === undefined && format.content.dialect?.client !== undefined;
  return [
    ...(isCopied && typeof note === 'string' ? [note] : []),
    ...(staged.table === null
      ? []
      : ['The table was restored without its triggers and the tables that it references.']),
    ...(isCopied ? ['Owners and privileges were not restored. Grant your application the privileges it needs.'] : []),
  ];
}
