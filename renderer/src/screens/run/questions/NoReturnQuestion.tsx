import { useState } from 'react';
import type { StepView } from '../../../../../electron/contract/run.ts';
import { StepCommands } from '../StepCommands.tsx';
import { TextField } from '../../../components/Fields.tsx';
import { NoReturnWarning } from '../dialogs/NoReturnWarning.tsx';
import { NO_RETURN } from '../dialogs/texts.ts';
import { useStepForm } from '../step-form.ts';
import type { RunSession } from '../use-run.ts';
import { actionsShown, programsShown } from '../../../../../electron/contract/run/step-commands.ts';

/** Confirms a point of no return. It shows the warning and the exact command, and requires typing the step ID. */
export function NoReturnQuestion({ run, step }: { run: RunSession; step: StepView }) {
  const [typed, setTyped] = useState('');
  const wanted = step.id.split('/').at(-1) ?? step.id;
  useStepForm(null, typed === step.id || typed === wanted ? null : NO_RETURN.needId(wanted), () => {
    void run.send({ do: 'start', step: step.id, typed_id: typed });
  });
  const field = (
    <div className="slot">
      <TextField label={NO_RETURN.confirm(wanted)} value={typed} onChange={setTyped} required mono />
    </div>
  );
  // Put the field first if there are many commands, which would otherwise push the warning out of view.
  const isFieldFirst = actionsShown(step).length > 0;
  return (
    <section className="ask">
      <NoReturnWarning step={step} />
      {isFieldFirst && field}
      {programsShown(step).length > 0 && <h2 className="label">{NO_RETURN.whatRuns(programsShown(step).length)}</h2>}
      <StepCommands step={step} />
      {!isFieldFirst && field}
    </section>
  );
}
