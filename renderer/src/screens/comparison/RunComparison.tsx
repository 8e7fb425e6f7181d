/** The comparison of a run, as it was recorded. Differences are accepted on the system's page. */
import { describeComparisons, listOtherRows } from '../../../../electron/contract/comparison-view.ts';
import { isOpenDifference } from '../../../../electron/contract/production-comparison.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import { Button } from '../../components/Buttons.tsx';
import { useNow } from '../../use-now.ts';
import { Differences, EverythingElse } from './ComparisonTables.tsx';
import { COMPARISON } from './texts.ts';

/** @param name The system's name, if several are shown. */
export function RunComparison({ view, name }: { view: RunView; name?: string | undefined }) {
  const now = useNow();
  const comparison = view.rebuild?.comparison;
  if (comparison === undefined) return null;
  const comparisons = [comparison];
  const [others] = listOtherRows(comparisons);
  const needsReview = view.finished_at !== null && comparison.rows.some(isOpenDifference);
  // In a live recovery, the matching rows would push the DNS records and the remaining work out of sight.
  const isUnfolded = view.mode !== 'live' && name === undefined;
  return (
    <div className="run-comparison">
      <div className="row">
        <div className="grow">
          <h2 className="s16">
            {name !== undefined && `${name}: `}
            {describeComparisons(comparisons)}
          </h2>
          <p className="s13 t2">{COMPARISON.times(comparison, now)}</p>
        </div>
        {needsReview && (
          <Button to={{ screen: 'system', runbook: view.runbook.id, tab: 'comparison' }}>{COMPARISON.review}</Button>
        )}
      </div>
      <Differences comparisons={comparisons} name={name} />
      {isUnfolded && <EverythingElse comparisons={comparisons} />}
      {!isUnfolded && others !== undefined && (
        <details className="folded">
          <summary>{others.title}</summary>
          <EverythingElse comparisons={comparisons} name={name} />
        </details>
      )}
    </div>
  );
}
