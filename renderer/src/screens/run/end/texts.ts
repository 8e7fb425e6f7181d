/** UI strings for a finished run. Its heading and warnings come from `contract/run/outcome.ts`. */
import { pluralize } from '../../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../../components/texts.ts';

export const SUBSTITUTED: StatusLabel = { word: 'Substitute command', shape: 'sim', tone: 'violet' };

export const END = {
  result: 'Result',
  timeline: 'View timeline',
  recordDebrief: 'Record debrief…',
  steps: 'Steps succeeded',
  stepCount: (done: number, total: number) => `${done} of ${total}`,
  stepsNote: (others: number, retried: number) =>
    others > 0
      ? `${pluralize(others, 'step', 'steps')} deviated from the runbook`
      : retried > 0
        ? `${pluralize(retried, 'step', 'steps')} needed a retry`
        : '',
  summary: 'Summary',
  hint: 'Select a step to see its commands and output. Press Esc to return here.',
  warnings: 'Warnings',
  deviations: 'Steps that deviated from the runbook',
  backToSummary: 'Back to summary',
};
