/** Asks the operator for the outcome of a step after a crash. The step is never retried automatically. */
import { useEffect, useState } from 'react';
import { Button } from '../../../components/Buttons.tsx';
import { StepCommands } from '../StepCommands.tsx';
import { RadioField, TextArea } from '../../../components/Fields.tsx';
import { FormDialog, firstMissing } from '../../../components/FormDialog.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { useDraft } from '../../../drafts.ts';
import { useEngine } from '../../../engine-context.ts';
import { InterruptedStepNotice } from '../InterruptedStepNotice.tsx';
import { FAILURE } from '../texts.ts';
import type { StepDialogProps } from '../use-run.ts';
import { OUTCOME, OUTCOMES, RESUME } from './texts.ts';
import { programsShown } from '../../../../../electron/contract/run/step-commands.ts';

const LOOK_EVERY_MS = 2000;

type Choice = (typeof OUTCOMES)[number]['value'];

/** Returns the outcome that the automatic checks support. This choice does not require a reason. */
function choiceFound({ looked }: StepDialogProps['step']): Choice | '' {
  if (looked?.holds === true) return 'done';
  return looked?.is_safe_to_retry === true ? 'retry' : '';
}

export function OutcomeDialog({ run, view, step, onClose }: StepDialogProps) {
  const [chosen, setChoice] = useState<Choice | ''>('');
  const [typed, setReason, forget] = useDraft(`outcome ${step.id}`);
  const { looked } = step;
  const found = choiceFound(step);
  const choice = chosen === '' ? found : chosen;
  const isVerified = choice !== '' && choice === found;
  const reason = isVerified && typed.trim() === '' ? OUTCOME.checksPass : typed;
  const surviving = view.survivors.filter((survivor) => survivor.step === step.id);
  const missing = firstMissing(
    [surviving.length <= 0, OUTCOME.needEnded],
    [choice !== '', OUTCOME.chooseAnswer],
    [reason, OUTCOME.needReason],
  );
  const send = async (): Promise<void> => {
    if (choice === '') return;
    // If no reason is given, the engine records the results of its checks.
    const command =
      isVerified && choice === 'retry' ? { do: choice, step: step.id } : { do: choice, step: step.id, reason };
    if (!(await run.send(command))) return;
    forget();
    onClose();
  };
  const { client } = useEngine();
  const watches = surviving.length > 0 && view.resumable !== true;
  useEffect(() => {
    if (!watches) return undefined;
    // Bypass the session so that polling does not mark the buttons as busy. Errors are ignored because the next poll
    // retries.
    const look = (): void => {
      client
        .call('run.command', { run: view.id, command: { do: 'survivors', step: step.id, then: 'look' } })
        .catch(() => undefined);
    };
    look();
    const timer = setInterval(look, LOOK_EVERY_MS);
    return () => clearInterval(timer);
  }, [client, view.id, step.id, watches]);
  return (
    <FormDialog
      title={OUTCOME.title(step.number)}
      wide
      onClose={onClose}
      {...OUTCOME.dialog}
      label={isVerified && choice === 'retry' ? OUTCOME.tryAgain : OUTCOME.dialog.label}
      id={`outcome ${step.id} ${choice}`}
      missing={missing}
      submit={{ run: send, busy: run.busy, error: run.error }}
    >
      {looked === undefined ? <p>{OUTCOME.introduction(step.reason)}</p> : <InterruptedStepNotice step={step} />}
      {surviving.length > 0 && (
        <Notice tone="amber">
          <b className="med">{OUTCOME.stillRunning}</b>{' '}
          {OUTCOME.processes(surviving.map(({ what, pid }) => FAILURE.process(what, pid)).join(', '))}
          <div className="row gap-top">
            {view.resumable === true && <Button onPress={run.resume}>{RESUME.submit(true)}</Button>}
            <Button
              look="danger"
              disabled={run.busy}
              onPress={() => run.send({ do: 'survivors', step: step.id, then: 'kill' })}
            >
              {OUTCOME.endProcess}
            </Button>
          </div>
        </Notice>
      )}
      <RadioField legend={OUTCOME.question} value={choice} onChange={setChoice} options={OUTCOMES} />
      {!isVerified && <TextArea {...OUTCOME.reason} value={typed} onChange={setReason} />}
      {programsShown(step).length > 0 && <h2 className="label">{OUTCOME.interruptedCommand}</h2>}
      <StepCommands step={step} />
    </FormDialog>
  );
}
