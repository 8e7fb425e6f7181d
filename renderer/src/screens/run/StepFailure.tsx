/** A failed step: the verdict as a sentence, what held and what did not, and what it may come from. */
import type { RunView, StepView } from '../../../../electron/contract/run.ts';
import { Prose } from '../../components/Prose.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { escapeInvisible } from '../../escape-invisible.ts';
import { Assertions } from './Assertions.tsx';
import { StepFallback } from './StepFallback.tsx';
import { sortSuspects, type RankedSuspect } from './suspects.ts';
import { programErrorText } from './step-result.ts';
import { FAILURE, STANCE, describeMissingPrograms, describeStepResult } from './texts.ts';
import type { RunSession } from './use-run.ts';

function SuspectRow({ suspect, rank }: { suspect: RankedSuspect; rank: number }) {
  return (
    <div className={`sus${rank === 1 ? ' first' : ''}${suspect.gone ? ' gone' : ''}`}>
      <span className="rank">{rank}</span>
      <h3>{escapeInvisible(suspect.cause)}</h3>
      <div className="evi">
        <span>
          <i>{FAILURE.symptom}</i>
          {escapeInvisible(suspect.see)}
        </span>
        {suspect.evidence.map((item, index) => (
          <span key={index}>
            <i>{STANCE[item.stance]}</i>
            {escapeInvisible(item.text)}
          </span>
        ))}
      </div>
      <div className="fix">
        <b>{FAILURE.whatToDo}</b>
        {escapeInvisible(suspect.fix)}
      </div>
    </div>
  );
}

/** What to do about a program that is not here, best first. */
function MissingPrograms({ step }: { step: StepView }) {
  const { missing, other_way } = step;
  return (
    <Notice tone="amber">
      <b className="med">{FAILURE.install(missing.length)}</b> {FAILURE.otherWays}
      <ul className="ways">
        {other_way !== null && (
          <li>
            {FAILURE.alternative(
              escapeInvisible(other_way.words),
              other_way.when_dead.map(escapeInvisible).join(' or '),
            )}
          </li>
        )}
        <li>{FAILURE.byHand(<kbd>H</kbd>)}</li>
      </ul>
    </Notice>
  );
}

export function StepFailure({ run, view, step }: { run: RunSession; view: RunView; step: StepView }) {
  const looked = step.searched === undefined ? null : FAILURE.lookedIn(step.searched);
  const verdict = looked === null ? describeStepResult(step).verdict : `${describeMissingPrograms(step.missing)}.`;
  const words = programErrorText(step);
  const suspects = sortSuspects(step.suspects);
  const fallback = view.finished_at === null ? view.steps.find(({ id }) => id === step.fallback) : undefined;
  const surviving = view.survivors.filter((survivor) => survivor.step === step.id);
  return (
    <>
      <div>
        <div className="verdict c-red" role="alert">
          {words !== null && (
            <pre className="said" translate="no">
              {escapeInvisible(words)}
            </pre>
          )}
          <b>{escapeInvisible(verdict)}</b>
        </div>
        {looked !== null && (
          <details className="again gap">
            <summary>{FAILURE.searchedFolders}</summary>
            <p className="s13 t2 mono anywhere">{escapeInvisible(looked)}</p>
          </details>
        )}
        <Assertions step={step} />
      </div>
      {step.missing.length > 0 && <MissingPrograms step={step} />}
      {surviving.length > 0 && (
        <Notice tone="amber">
          <b className="med">{FAILURE.stillRunning(surviving.length)}</b>{' '}
          {surviving.map((survivor) => FAILURE.process(escapeInvisible(survivor.what), survivor.pid)).join(', ')}.
        </Notice>
      )}
      {step.typed_secrets !== undefined && (
        <Notice tone="grey" shape="needs">
          {FAILURE.typedSecrets(step.typed_secrets.map(escapeInvisible).join(', '), <kbd>R</kbd>)}
        </Notice>
      )}
      {suspects.length === 0 && step.missing.length === 0 && step.waiting_for !== null && step.kind === 'run' && (
        <p>
          <b className="semi">{FAILURE.whatToDo}:</b> {FAILURE.usualWay}
        </p>
      )}
      {fallback !== undefined && <StepFallback run={run} view={view} step={step} target={fallback} />}
      {suspects.length > 0 && (
        <section>
          <h2 className="suspects">{FAILURE.causes}</h2>
          {suspects.map((suspect, index) => (
            <SuspectRow key={suspect.symptom} suspect={suspect} rank={index + 1} />
          ))}
        </section>
      )}
      {step.prose.trim() !== '' && (
        <section>
          <h2 className="suspects">{FAILURE.aboutStep}</h2>
          <Prose text={step.prose} />
        </section>
      )}
    </>
  );
}
