/** Shows a failed step: the error, stated once, followed by what to do about it. */
import type { RunView, StepView } from '../../../../electron/contract/run.ts';
import { suspectValues } from '../../../../electron/contract/run/sort-values.ts';
import { holdsCutover } from '../../../../electron/contract/failed-checks.ts';
import { HEALTH_TEXTS } from '../../../../electron/contract/health-table.ts';
import { Prose } from '../../components/Prose.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { Assertions } from './Assertions.tsx';
import { FAILURE, STANCE, describeMissingPrograms, describeStepResult, FALLBACK } from './texts.ts';
import type { RunSession } from './use-run.ts';
import { Button } from '../../components/Buttons.tsx';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import type { RunDialog } from './dialogs/RunDialogs.tsx';
import { HealthResults } from '../health/HealthResults.tsx';
import { JumpedSteps } from './JumpedSteps.tsx';
import { FailedStepParams } from './unplanned/FailedStepParams.tsx';
import { splitStatement } from '../../../../electron/contract/run/confirm-statement.ts';
import { DnsCorrection } from './rebuild/DnsCorrection.tsx';
import { topicOfStep } from '../../../../electron/contract/troubleshooting.ts';
import { Troubleshooting } from '../../components/Troubleshooting.tsx';

function SuspectRow({ suspect, rank, error }: { suspect: RankedSuspect; rank: number; error: string }) {
  const evidence = suspect.evidence.filter(({ text }) => !error.includes(text));
  return (
    <div className={`sus${rank === 1 ? ' first' : ''}${suspect.gone ? ' gone' : ''}`}>
      <span className="rank">{rank}</span>
      <h3>{suspect.cause}</h3>
      <div className="evi">
        <span>
          <i>{FAILURE.symptom}</i>
          {suspect.see}
        </span>
        {evidence.map((item, index) => (
          <span key={index}>
            <i>{STANCE[item.stance]}</i>
            {item.text}
          </span>
        ))}
      </div>
      <div className="fix">
        <b>{FAILURE.whatToDo}</b>
        {suspect.fix}
      </div>
    </div>
  );
}

/** Lists the ways to deal with a missing program, best first. */
function MissingPrograms({ step }: { step: StepView }) {
  const { missing, other_way } = step;
  return (
    <Notice tone="amber">
      <b className="med">{FAILURE.install(missing.length)}</b> {FAILURE.otherWays}
      <ul className="ways">
        {other_way !== null && <li>{FAILURE.alternative(other_way.words, other_way.when_dead.join(' or '))}</li>}
        <li>{FAILURE.byHand(<kbd>H</kbd>)}</li>
      </ul>
    </Notice>
  );
}

export function StepFailure({
  run,
  view,
  step,
  onDialog,
}: {
  run: RunSession;
  view: RunView;
  step: StepView;
  onDialog(dialog: RunDialog): void;
}) {
  const looked = step.searched === undefined ? null : FAILURE.lookedIn(step.searched);
  const verdict = looked === null ? describeStepResult(step).verdict : `${describeMissingPrograms(step.missing)}.`;
  const { statement, items } = splitStatement(verdict);
  const words = programErrorText(step);
  const suspects = sortSuspects(step.suspects);
  const fallback = view.finished_at === null ? view.steps.find(({ id }) => id === step.fallback) : undefined;
  const labels = suspectValues(view, step).map(({ label }) => label);
  // A check has a single result, which is the error itself.
  const hasCriteria = step.kind !== 'check' && step.assertions.length + step.expected.length > 0;
  const isHolding = holdsCutover(view, step);
  const surviving = view.survivors.filter((survivor) => survivor.step === step.id);
  return (
    <>
      <div>
        <div className="verdict c-red" role="alert">
          {words !== null && (
            <pre className="said" translate="no">
              {words}
            </pre>
          )}
          <b>{statement}</b>
          {items.length > 0 && (
            <ul className="ways">
              {items.map((item, index) => (
                <li key={index}>{item}</li>
              ))}
            </ul>
          )}
        </div>
        {looked !== null && (
          <details className="again gap">
            <summary>{FAILURE.searchedFolders}</summary>
            <p className="s13 t2 mono anywhere">{looked}</p>
          </details>
        )}
        <Troubleshooting topic={topicOfStep(step)} />
      </div>
      <DnsCorrection run={run} />
      {step.missing.length > 0 && !isHolding && <MissingPrograms step={step} />}
      {step.is_health_check === true && <HealthResults runs={[view]} />}
      {isHolding && <Notice tone="grey">{HEALTH_TEXTS.consequence}</Notice>}
      {surviving.length > 0 && (
        <Notice tone="amber">
          <b className="med">{FAILURE.stillRunning(surviving.length)}</b>{' '}
          {surviving.map((survivor) => FAILURE.process(survivor.what, survivor.pid)).join(', ')}.
        </Notice>
      )}
      {step.typed_secrets !== undefined && (
        <Notice tone="grey" shape="needs">
          {FAILURE.typedSecrets(step.typed_secrets.join(', '), <kbd>R</kbd>)}
        </Notice>
      )}
      {suspects.length === 0 && step.missing.length === 0 && step.waiting_for !== null && !isHolding && (
        <p>
          <b className="semi">{FAILURE.whatToDo}:</b>{' '}
          {labels.length === 0 ? FAILURE.usualWay(view.targets.length > 0) : FAILURE.changeOrRetry(labels)}
        </p>
      )}
      {fallback !== undefined && <StepFallback run={run} view={view} step={step} target={fallback} />}
      {suspects.length > 0 && (
        <section>
          <h2 className="suspects">{FAILURE.causes}</h2>
          {suspects.map((suspect, index) => (
            <SuspectRow key={suspect.symptom} suspect={suspect} rank={index + 1} error={`${words ?? ''} ${verdict}`} />
          ))}
        </section>
      )}
      {step.prose.trim() !== '' && (
        <section>
          <h2 className="suspects">{FAILURE.aboutStep}</h2>
          <Prose text={step.prose} />
        </section>
      )}
      {step.missing.length === 0 && <FailedStepParams view={view} step={step} onDialog={onDialog} />}
      {hasCriteria && (
        <details className="again">
          <summary>{FAILURE.allResults}</summary>
          <Assertions step={step} />
        </details>
      )}
    </>
  );
}

interface StepFallbackProps {
  run: RunSession;
  view: RunView;
  step: StepView;
  target: StepView;
}

/** Offers the runbook's fallback for a failed step. It is not bound to Enter, because a run cannot go back. */
function StepFallback({ run, view, step, target }: StepFallbackProps) {
  const label = FALLBACK.take(target.number);
  const take = (): unknown => run.send({ do: 'goto', step: step.id, to: target.id, reason: FALLBACK.reason });
  // Disable the shortcut for interactive commands, because the user may still be typing when the command fails.
  const hasKey = step.tty !== true;
  useShortcuts([hasKey && { key: 'f', label, run: take }]);
  return (
    <Notice tone="grey" shape="needs">
      <b className="med">{FALLBACK.title(target.title)}</b>
      <JumpedSteps view={view} from={step} to={target} />
      <div className="row gap-top">
        <Button {...(hasKey ? { letter: 'F' } : {})} onPress={take}>
          {label}
        </Button>
        <span className="s13 t2">{FALLBACK.noWayBack(step.number)}</span>
      </div>
    </Notice>
  );
}

/** Returns the command's own error output, or null if the command succeeded and only an assertion failed. */
function programErrorText({
  said,
  exit_codes,
  missing,
}: Pick<StepView, 'said' | 'exit_codes' | 'missing'>): string | null {
  const endedWell = exit_codes.length > 0 && exit_codes.every((code) => code === 0);
  return said === undefined || endedWell || missing.length > 0 ? null : said;
}

export type RankedSuspect = StepView['suspects'][number] & { gone: boolean };

/**
 * Sorts causes by supporting evidence. Those that are ruled out or only contradicted come last. Ties keep the runbook's
 * order.
 */
export function sortSuspects(suspects: StepView['suspects']): RankedSuspect[] {
  const count = (suspect: StepView['suspects'][number], stance: 'for' | 'against' | 'ruled-out'): number =>
    suspect.evidence.filter((item) => item.stance === stance).length;
  const weight = (suspect: StepView['suspects'][number]): number =>
    count(suspect, 'for') * 2 - count(suspect, 'against') - count(suspect, 'ruled-out') * 100;
  return suspects
    .map((suspect, index) => ({ suspect, index }))
    .sort((a, b) => weight(b.suspect) - weight(a.suspect) || a.index - b.index)
    .map(({ suspect }) => ({ ...suspect, gone: count(suspect, 'ruled-out') > 0 }));
}
