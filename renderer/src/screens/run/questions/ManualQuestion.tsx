import { useRef, useState } from 'react';
import { Button } from '../../../components/Buttons.tsx';
import { CheckField, TextField } from '../../../components/Fields.tsx';
import { firstMissing } from '../../../components/FormDialog.tsx';
import { useEngine } from '../../../engine-context.ts';
import { useStepForm } from '../step-form.ts';
import type { QuestionProps } from './question-of.ts';
import { QUESTION } from './texts.ts';
import { splitStatement } from '../../../../../electron/contract/run/confirm-statement.ts';
import { CutoverDetails } from '../rebuild/CutoverDetails.tsx';
import { listReviewOffers } from '../../../../../electron/contract/rebuild-offers.ts';
import { OfferFields } from './OfferFields.tsx';

/** The form for a manual step. The operator confirms each checklist item and provides the required evidence. */
export function ManualQuestion({ run, step, asks }: QuestionProps<'manual'>) {
  const { dialogs } = useEngine();
  const [ticked, setTicked] = useState<boolean[]>(() => asks.checklist.map(() => false));
  const [note, setNote] = useState('');
  const [files, setFiles] = useState<string[]>([]);
  const place = useRef<HTMLElement>(null);
  const { statement, items } = splitStatement(asks.confirm);
  const isCutover = run.view?.steps.find(({ id }) => id === step)?.restores_service === true;
  const wantsFile = asks.evidence === 'file' || asks.evidence === 'photo';
  const open = ticked.filter((isOn) => !isOn).length;
  const missing = firstMissing(
    [open === 0, QUESTION.needTicks(open, ticked.length)],
    [asks.evidence !== 'note' || note, QUESTION.enterNote],
    [asks.evidence !== 'value' || note, QUESTION.enterValue],
    [!wantsFile || files.length > 0, QUESTION.needEvidence(asks.evidence ?? '')],
  );
  const add = async (): Promise<void> => {
    const path = await dialogs.chooseOpen(QUESTION.chooseEvidence);
    if (path !== null) setFiles((old) => [...old.filter((file) => file !== path), path]);
  };
  const isFileNext = wantsFile && open === 0 && files.length === 0;
  useStepForm(
    isFileNext ? QUESTION.addEvidence(asks.evidence === 'photo') : null,
    isFileNext ? null : (missing ?? null),
    () => {
      if (isFileNext) {
        void add();
        return;
      }
      void run.send({
        do: 'confirm',
        step,
        checklist: ticked,
        ...(note.trim() === '' ? {} : { note }),
        ...(files.length === 0 ? {} : { evidence: files }),
      });
    },
  );
  const tick = (index: number, isOn: boolean): void => {
    setTicked((old) => old.map((value, at) => (at === index ? isOn : value)));
    // Move the focus to the next checkbox and then to a required note, so that each item takes one keystroke.
    const goesOn = isOn && (index + 1 < ticked.length || asks.evidence === 'note');
    if (goesOn) place.current?.querySelectorAll('input')[index + 1]?.focus();
  };
  return (
    <section className="ask" ref={place}>
      {isCutover && run.view !== null && <CutoverDetails runs={[run.view]} />}
      <h2 className="s16">{asks.evidence === 'value' ? statement : QUESTION.confirmThat(statement)}</h2>
      {items.length > 0 && (
        <ul className="bullets stack">
          {items.map((item, index) => (
            <li key={index}>{item}</li>
          ))}
        </ul>
      )}
      {asks.checklist.length > 0 && (
        <div className="ticks">
          {asks.checklist.map((item, index) => (
            <CheckField
              key={index}
              label={item}
              value={ticked[index] ?? false}
              onChange={(isOn) => tick(index, isOn)}
            />
          ))}
        </div>
      )}
      {step === 'review' && run.view !== null && <OfferFields run={run} offers={listReviewOffers(run.view)} />}
      <TextField
        label={asks.evidence === 'value' ? QUESTION.value : QUESTION.note(asks.evidence === 'note')}
        required={(asks.evidence === 'note' || asks.evidence === 'value') && asks.checklist.length === 0}
        value={note}
        onChange={setNote}
      />
      {wantsFile && (
        <div className="row wrap">
          <Button onPress={add}>{QUESTION.addEvidence(asks.evidence === 'photo')}</Button>
          {files.map((file) => (
            <span className="mono s12" key={file}>
              {file}
            </span>
          ))}
        </div>
      )}
    </section>
  );
}
