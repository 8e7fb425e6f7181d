/** Lays out the test report of a backup check from its entry in the audit log. */
import { h } from 'hastscript';
import { describeRead, type BackupFacts, factsOf, type LevelRecord } from '../../../contract/backup-facts.ts';
import { NOT_ISOLATED } from '../../../contract/isolation.ts';
import type { Evidence } from '../../../contract/readiness.ts';
import { VerificationLevel } from '../../../contract/vocabulary.ts';
import {
  capitalize,
  formatBytes,
  formatElapsed,
  formatUtcDateTime,
  VERIFICATION_LEVEL_NAMES,
} from '../../../contract/wording.ts';
import type { RecordedTest } from '../../../contract/annual-summary.ts';
import { statusMark, type StatusMark } from '../../base/document/block.ts';
import type { Paper } from '../../base/document/paper.ts';
import { renderPairs, renderTable } from '../../base/document/render-part.ts';
import { sheetHeader } from '../../base/document/sheet.ts';
import { CheckRecorded } from '../../checks/readiness/recorded-checks.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { section, SIGN_MANUALLY } from '../../reports/signed-pages/paper.ts';
import { readFullEvidence } from '../../checks/readiness/full-evidence.ts';
import { RESULT_WORDS } from '../../../contract/results.ts';

/** Returns null if the stored result is missing or corrupt. */
export function backupCheckPaper(journal: JournalReader, test: RecordedTest, entry: number): Paper | null {
  const [event] = journal.events({ after: entry - 1, until: entry });
  const result = CheckRecorded.safeParse(event?.data).data;
  const facts = result && readFacts(journal, result.evidence);
  if (result === undefined || facts === undefined) return null;
  const { runbook, check } = result;
  // A later comparison may have failed the restore point.
  const outcome = test.result === 'failed' ? 'fail' : result.outcome;
  const title = `A backup of ${test.system} ${describeResult(test, facts)}${outcome === 'warn' ? ', with a warning' : ''}`;
  const levels = (facts.rungs ?? []).map((one) => [nameLevel(one, facts), one.detail, markOf(one)]);
  const source = ['Check', `${check} of runbook ${runbook}; audit log entry ${entry}`] as const;
  const tone = outcome === 'fail' ? 'bad' : 'care';
  const body = [
    sheetHeader(title, `${test.title}. Tested by ${test.by}, ${formatUtcDateTime(test.at)}.`),
    outcome === 'pass' ? h('p', test.detail) : h('p.finding', { class: tone }, test.detail),
    ...(levels.length === 0
      ? []
      : [section('Verification levels', [renderTable(['Level', 'Details', 'Result'], levels)])]),
    section('Tested backup', [renderPairs([...describeBackup(facts), source])]),
    ...(facts.server_isolated === false ? [h('p', NOT_ISOLATED.restoreTest)] : []),
  ];
  return { title, body, css: '', signers: SIGN_MANUALLY };
}

function readFacts(journal: JournalReader, evidence: Evidence): BackupFacts | undefined {
  const full = readFullEvidence(journal, evidence);
  return full === null ? undefined : factsOf(full);
}

function describeResult({ result }: RecordedTest, facts: BackupFacts): string {
  if (result === 'failed') return 'failed its restore test';
  if (result === 'inconclusive') return 'is not verified';
  return facts.streamed === true ? `was ${describeRead(facts)}` : 'was restored';
}

function nameLevel({ level }: LevelRecord, facts: BackupFacts): string {
  if (level === 'restored' && facts.streamed === true) return capitalize(describeRead(facts));
  const known = VerificationLevel.safeParse(level).data;
  return known === undefined ? level : VERIFICATION_LEVEL_NAMES[known];
}

function markOf({ ok }: LevelRecord): StatusMark {
  if (ok === null) return statusMark('care', RESULT_WORDS.inconclusive);
  return ok ? statusMark('good', RESULT_WORDS.passed) : statusMark('bad', RESULT_WORDS.failed);
}

function describeBackup(facts: BackupFacts): (readonly [string, string])[] {
  const { path, snapshot, label, made_at: madeAt, size, sha256, restore_ms: restoreMs } = facts;
  const rows = [
    ['Source', path],
    ['Restore point', snapshot ?? label],
    ['Created', madeAt && formatUtcDateTime(madeAt)],
    ['Size', size === undefined ? undefined : formatBytes(size)],
    ['SHA-256', sha256],
    ['Restore time', restoreMs === undefined ? undefined : `${formatElapsed(restoreMs)} (data only, on this laptop)`],
  ] as const;
  return rows.flatMap(([name, text]) => (text == null ? [] : [[name, text] as const]));
}
