/** UI strings for the Reports screen. */
import type { ReactNode } from 'react';
import type { ExportedPack } from '../../../../electron/contract/audit-pack.ts';
import type { IncidentView } from '../../../../electron/contract/incident-view.ts';
import { formatBytes, pluralize } from '../../../../electron/contract/wording.ts';
import type { RunSummary } from '../../../../electron/contract/run/summary.ts';
import { OUTCOME_WORDS, type ExerciseOutcome } from '../../../../electron/contract/tabletop/result.ts';
import { RESULT_STATUS, RUN_LABELS, type StatusLabel } from '../../components/texts.ts';
import { rich } from '../../rich.ts';

export const REPORTS = {
  title: 'Reports',
  loading: 'Loading reports…',
  introduction: 'A signed report of every incident, exercise, restore test and key ceremony.',
  chooseBundle: 'Evidence bundle from another laptop',
  reportToVerify: 'Report or audit pack to verify',
  importedReadOnly: 'Imported (read-only):',
  imported: (run: string, device: ReactNode, isKnown: boolean) =>
    rich`run ${run} from ${device}${isKnown ? '.' : '. The device is unknown. To trust it, get keys/device.vkey from the sender and copy it to trust/ in your data folder.'}`,
  importEvidenceBundle: 'Import evidence bundle…',
  verifySavedReport: 'Verify saved report…',
};

export const AUDIT_PACK = {
  title: 'Audit pack',
  about:
    'One signed zip for an auditor: the recovery plan, the summary against DORA, NIS2, ISO 27001 and SOC 2, the reports of a period, and open action items.',
  period: 'Period',
  recent: 'Last 12 months',
  custom: 'Custom',
  from: 'Start date',
  to: 'End date',
  export: 'Export audit pack…',
  exporting: 'Exporting…',
  openSummary: 'Open summary',
  saveTitle: 'Save audit pack',
  saved: ({ from, to, files, size }: ExportedPack) =>
    `Saved ${from} to ${to} (${pluralize(files, 'file', 'files')}, ${formatBytes(size)}):`,
  sendSeparately:
    'Give the auditor these two by another channel than the zip, because a forged pack can bring its own:',
  verifier: 'Verifier page',
  fingerprint: 'Device key fingerprint',
  copy: 'Copy',
  copied: 'Copied',
  absent: 'Not in the pack',
  useVerifier: 'Open the sender’s verifier page in a browser, and enter their device key fingerprint there.',
};

export const SUMMARY = {
  title: (from: string, to: string) => `recovery tests from ${from} to ${to}`,
  formats: { html: 'Signed HTML', csv: 'CSV' },
  back: 'Back to reports',
};

export const RESTORE_TESTS = {
  title: 'Restore tests',
  columns: ['Backup', 'Result', 'Details', { numeric: 'Tested, UTC' }, { hidden: 'Actions' }],
  more: 'Show older tests',
  report: 'Report',
  reportOf: (id: string) => `Report for restore test ${id}`,
};

export const KEY_VERIFICATIONS = {
  title: 'Key ceremonies and verifications',
  columns: ['Key', 'Result', 'Details', { numeric: 'Verified, UTC' }, { hidden: 'Actions' }],
  more: 'Show older verifications',
  about: (version: number) => `Version ${version}`,
  record: 'Report',
  recordOf: (key: string, id: string) => `Report for verification ${id} of ${key}`,
};

export const OTHER_RUNS = { title: 'Exercises and other runs', more: 'Show older runs' };

export const INCIDENTS = {
  title: 'Incidents',
  more: 'Show older incidents',
  columns: ['Incident', 'Status', 'Started, UTC', 'Recovery time (RTO)', 'Data loss (RPO)', { hidden: 'Actions' }],
  rehearsed: 'Rehearsal',
  attempts: (runs: readonly { system: string }[]): string => {
    const systems = new Set(runs.map(({ system }) => system)).size;
    if (systems === 0) return 'No attempts';
    if (systems === 1) return pluralize(runs.length, 'attempt', 'attempts');
    const retries = runs.length - systems;
    return `${systems} systems${retries === 0 ? '' : `, ${pluralize(retries, 'retry', 'retries')}`}`;
  },
  attempt: (number: number, title: string, state: string) => `${number}. ${title}: ${state}`,
  reportOf: (title: string, time: string) => `Report for ${title}, ${time}`,
  exportOf: (title: string, time: string) => `Export evidence bundle for ${title}, ${time}`,
};

export const INCIDENT_LABELS: Readonly<Record<IncidentView['state'], StatusLabel>> = {
  open: { word: 'Open', shape: 'needs', tone: 'amber' },
  closed: { word: 'Closed', shape: 'confirmed', tone: 'grey' },
};

export const OUTCOME_LABELS: Readonly<Record<ExerciseOutcome, StatusLabel>> = {
  passed: { word: OUTCOME_WORDS.passed, shape: 'confirmed', tone: 'green' },
  'passed-with-gaps': { word: OUTCOME_WORDS['passed-with-gaps'], shape: 'needs', tone: 'amber' },
  failed: { word: OUTCOME_WORDS.failed, shape: 'failed', tone: 'red' },
  'not-judged': { word: OUTCOME_WORDS['not-judged'], shape: 'unknown', tone: 'amber' },
  held: { word: OUTCOME_WORDS.held, shape: 'unknown', tone: 'grey' },
  stopped: { word: OUTCOME_WORDS.stopped, shape: 'unknown', tone: 'grey' },
  unfinished: { word: OUTCOME_WORDS.unfinished, shape: 'pending', tone: 'grey' },
};

/** A finished run shows its result, because "succeeded" would suggest that it passed. */
export function runLabel({ state, finished_at, tabletop, coverage, result }: RunSummary): StatusLabel {
  if (tabletop !== undefined && finished_at !== null) return OUTCOME_LABELS[tabletop.outcome];
  if (result === undefined) return RUN_LABELS[state];
  const label = RESULT_STATUS[result];
  if (result !== 'passed') return label;
  if (coverage?.scope === 'attended') return { ...label, word: `${label.word}, by people`, shape: 'confirmed' };
  return coverage?.scope === 'data' ? { ...label, word: `${label.word}, data only` } : label;
}

export const runTitle = ({ title, tabletop }: RunSummary): string => tabletop?.title ?? title;
