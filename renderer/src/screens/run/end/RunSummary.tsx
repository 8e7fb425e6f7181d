/** Shown in place of a step once a run has finished: what went wrong, and what was verified. */
import type { RunView } from '../../../../../electron/contract/run.ts';
import { countedSteps, deviationOf, type RunOutcome } from '../../../../../electron/contract/run/outcome.ts';
import { Notice, StatusWord } from '../../../components/StatusLabels.tsx';
import { stepStatusLabel } from '../../../components/texts.ts';
import { PassedChecks } from '../PassedChecks.tsx';
import { PanelHead } from '../StepHead.tsx';
import { END, SUBSTITUTED } from './texts.ts';
import { RebuildSummary } from '../rebuild/RebuildSummary.tsx';
import { RunComparison } from '../../comparison/RunComparison.tsx';

interface RunSummaryProps {
  view: RunView;
  outcome: RunOutcome;
  /** True if no banner above states the result. */
  statesResult: boolean;
  onSelect(id: string): void;
}

export function RunSummary({ view, outcome: { title, summary, warnings }, statesResult, onSelect }: RunSummaryProps) {
  // After an abort, most steps have not run. The warning gives their number.
  const deviating = countedSteps(view).filter((step) => ![null, 'not-run'].includes(deviationOf(step)));
  return (
    <>
      {statesResult && <PanelHead title={title} detail={summary} />}
      {!statesResult && view.rebuild === undefined && <PanelHead title={END.summary} detail={END.hint} />}
      {warnings.length > 0 && (
        <Notice tone="amber">
          <ul aria-label={END.warnings}>
            {warnings.map((warning) => (
              <li key={warning}>{warning}</li>
            ))}
          </ul>
        </Notice>
      )}
      <RunComparison view={view} />
      {deviating.length > 0 && (
        <section className="line-facts">
          <h2 className="label">{END.deviations}</h2>
          {deviating.map((step) => (
            <p key={step.id} className="row">
              <span className="t3 tn">{step.number}</span>
              <button type="button" className="plain cut" onClick={() => onSelect(step.id)}>
                {step.title}
              </button>
              <span className="grow" />
              <StatusWord state={deviationOf(step) === 'substituted' ? SUBSTITUTED : stepStatusLabel(step)} />
            </p>
          ))}
        </section>
      )}
      {view.rebuild === undefined ? <PassedChecks view={view} limit={Infinity} /> : <RebuildSummary view={view} />}
    </>
  );
}
