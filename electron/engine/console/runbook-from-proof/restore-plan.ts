/** A restore by stock commands, for what the `restore` step cannot do. Texts in a plan are templates, so names from outside are escaped. */
import type { QueryAssertion } from '../../../contract/assertion.ts';
import type { FrontMatter } from '../../../contract/front-matter.ts';
import type { BackupProof } from '../../../contract/prove.ts';
import type { StepOf } from '../../../contract/step.ts';
import { escapeTemplate } from '../../runbooks/authoring/runbook-text.ts';
import type { StockInput } from '../../backup/stock/stock-command.ts';
import type { DumpLayout } from './dump-layout.ts';

export interface RestoreFacts {
  proof: BackupProof;
  layout: DumpLayout;
  /** Where files go, unless a run names another folder. */
  folder: string;
  /** The kept counts of rows that hold now. */
  counts: readonly QueryAssertion[];
  /** The name of the secret that opens the backup. */
  secret: string;
  hasPassphrase: boolean;
}

export type CommandStep = { title: string; prose?: string } & (
  Omit<StepOf<'run'>, 'kind' | 'actions' | 'at'> | Omit<StepOf<'manual'>, 'kind' | 'at'>
);

export interface RestorePlan extends Pick<FrontMatter, 'params' | 'scratch' | 'env_pass'> {
  steps: CommandStep[];
  /** Why no rehearsal can run by itself. */
  cannotRehearse?: string;
}

/** With the way to the plain content of the newest copy. */
export interface BackupInput extends RestorePlan, StockInput {}

/** A backup that is too large for this laptop was not timed, so a slow disk is assumed: 10 MB a second. */
export function budgetOf({ evidence }: BackupProof): string {
  const expectedMs = Number(evidence['projected_ms'] ?? Number(evidence['size'] ?? 0) / 10_000);
  return `${Math.max(5, Math.ceil((2 * expectedMs) / 60_000))}m`;
}

const MOST_COUNTS = 3;

/** @param ask the client's command, to which the query is added */
export function countStep({ counts, proof }: RestoreFacts, ask: readonly string[]): CommandStep {
  const largest: QueryAssertion = { query: proof.tables[0]?.query ?? '' };
  const [first = largest, ...rest] = counts.slice(0, MOST_COUNTS);
  const run = ({ query }: QueryAssertion): string[] => [...ask, escapeTemplate(query)];
  const title = (one: QueryAssertion): string => escapeTemplate(one.title ?? 'Rows came back');
  const expect = ({ number = { min: 1 } }: QueryAssertion) => ({ number });
  return {
    title: 'Count and compare',
    id: 'count',
    run: run(first),
    verify: [
      { title: title(first), ...expect(first) },
      ...rest.map((one) => ({ title: title(one), run: run(one), expect: expect(one) })),
    ],
  };
}
