/** UI strings for the Reports screen. */
import type { ReactNode } from 'react';
import type { IncidentView } from '../../../../electron/contract/incident-view.ts';
import { pluralize } from '../../../../electron/contract/wording.ts';
import type { RunSummary } from '../../../../electron/contract/run/summary.ts';
import { OUTCOME_WORDS, type ExerciseOutcome } from '../../../../electron/contract/tabletop/result.ts';
import { RUN_LABELS, type StatusLabel } from '../../components/texts.ts';
import { rich } from '../../rich.ts';

export const REPORTS = {
  title: 'Reports',
  loading: 'Loading reports…',
  count: (outages: number, runs: number) => {
    if (outages + runs === 0) return 'No reports yet';
    const others = outages === 0 ? pluralize(runs, 'run', 'runs') : pluralize(runs, 'other run', 'other runs');
    const parts = [
      ...(outages === 0 ? [] : [pluralize(outages, 'incident', 'incidents')]),
      ...(runs === 0 ? [] : [others]),
    ];
    return `${parts.join(' and ')} ${outages + runs === 1 ? 'is' : 'are'} recorded`;
  },
  introduction:
    'Each incident has one report that covers all attempts. Each rehearsal and tabletop exercise has its own report.',
  chooseBundle: 'Evidence bundle from another laptop',
  reportToVerify: 'Report to verify',
  importedReadOnly: 'Imported (read-only):',
  imported: (run: string, device: ReactNode, isKnown: boolean) =>
    rich`run ${run} from ${device}${isKnown ? '.' : '. The device is unknown. To trust it, get keys/device.vkey from the sender and copy it to trust/ in your data folder.'}`,
  importEvidenceBundle: 'Import evidence bundle…',
  verifySavedReport: 'Verify saved report…',
};

export const OUTAGES = {
  label: 'Incidents',
  columns: ['Incident', 'Status', 'Started, UTC', 'Recovery time (RTO)', 'Data loss (RPO)', { hidden: 'Actions' }],
  rehearsed: 'Rehearsal',
  attempts: (count: number) => (count === 0 ? 'No attempts' : pluralize(count, 'attempt', 'attempts')),
  attempt: (number: number, title: string, state: string) => `${number}. ${title}: ${state}`,
  reportOf: (title: string, time: string) => `Report for ${title}, ${time}`,
  exportOf: (title: string, time: string) => `Export evidence bundle for ${title}, ${time}`,
};

export const OUTAGE_LABELS: Readonly<Record<IncidentView['state'], StatusLabel>> = {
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

/** A finished tabletop exercise shows its result, because "succeeded" would suggest that it passed. */
export function runLabel({ state, finished_at, tabletop }: RunSummary): StatusLabel {
  return tabletop === undefined || finished_at === null ? RUN_LABELS[state] : OUTCOME_LABELS[tabletop.outcome];
}

export const runTitle = ({ title, tabletop }: RunSummary): string => tabletop?.title ?? title;
