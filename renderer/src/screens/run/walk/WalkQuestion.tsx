/** A step of an attended rehearsal that people do or talk through, with its three answers. */
import { use, useState } from 'react';
import type { RunView, StepView } from '../../../../../electron/contract/run.ts';
import { listStepDetails } from '../../../../../electron/contract/run/checklist.ts';
import { describeWalk, MAX_WALK_NOTE_LENGTH, WALK_LABELS } from '../../../../../electron/contract/run/walk.ts';
import { Button } from '../../../components/Buttons.tsx';
import { CheckField, TextArea } from '../../../components/Fields.tsx';
import { firstMissing } from '../../../components/FormDialog.tsx';
import { Prose } from '../../../components/Prose.tsx';
import { Notice } from '../../../components/StatusLabels.tsx';
import { useShortcuts } from '../../../shortcuts/use-shortcuts.tsx';
import { NumberedChoice } from '../questions/StepQuestion.tsx';
import { QUESTION } from '../questions/texts.ts';
import { StepFormContext, useStepForm } from '../step-form.ts';
import { StepCommands } from '../StepCommands.tsx';
import type { RunSession } from '../use-run.ts';
import { WALK } from './texts.ts';

export function WalkQuestion({ run, view, step }: { run: RunSession; view: RunView; step: StepView }) {
  const [note, setNote] = useState('');
  const [isActionItem, setActionItem] = useState(false);
  const [option, setOption] = useState('');
  const decision = step.asks?.kind === 'decide' ? step.asks : null;
  const missing = firstMissing(
    [decision === null || option, QUESTION.chooseOption],
    [!isActionItem || note, WALK.needNote],
    [note.length <= MAX_WALK_NOTE_LENGTH, WALK.noteTooLong(MAX_WALK_NOTE_LENGTH)],
  );
  useStepForm(null, missing ?? null, (answer = 'done') => {
    const chosen = decision === null ? {} : { option };
    void run.send({ do: 'walk', step: step.id, answer, note, is_action_item: isActionItem, ...chosen });
  });
  return (
    <>
      <Prose text={step.prose} />
      {decision === null && listStepDetails(view, step).map((detail, index) => <Prose key={index} text={detail} />)}
      <StepCommands step={step} />
      <Notice tone="grey" shape="sim">
        {describeWalk(step.kind)}
      </Notice>
      <section className="ask">
        {decision !== null && (
          <NumberedChoice
            legend={decision.question}
            value={option}
            onChange={setOption}
            options={decision.options.map(({ id, label }) => ({ value: id, label }))}
          />
        )}
        <TextArea label={WALK.note} rows={2} value={note} onChange={setNote} />
        <CheckField label={WALK.actionItem} value={isActionItem} onChange={setActionItem} />
        <p className="s12 t3">{WALK.hint}</p>
      </section>
    </>
  );
}

const OTHER_ANSWERS = [
  { answer: 'talked', letter: 'T' },
  { answer: 'failed', letter: 'F' },
] as const;

/** The primary button answers "Done". */
export function OtherAnswers({ isBusy }: { isBusy: boolean }) {
  const form = use(StepFormContext);
  const isDisabled = isBusy || form?.current?.missing !== null;
  useShortcuts(
    OTHER_ANSWERS.map(
      ({ answer, letter }) =>
        !isDisabled && { key: letter.toLowerCase(), label: WALK_LABELS[answer], run: () => form?.submit(answer) },
    ),
  );
  return OTHER_ANSWERS.map(({ answer, letter }) => (
    <Button key={answer} letter={letter} disabled={isDisabled} onPress={() => form?.submit(answer)}>
      {WALK_LABELS[answer]}
    </Button>
  ));
}
