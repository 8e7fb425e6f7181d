/** The fields of a decision and of a restore. */
import { X } from 'lucide-react';
import type { StepItem } from '../../../../electron/contract/editor/draft.ts';
import type { EditorSetting } from '../../../../electron/contract/editor/methods.ts';
import { Button } from '../../components/Buttons.tsx';
import { SelectField, TextField } from '../../components/Fields.tsx';
import { STEP_FORM } from './texts.ts';

/** Changes the selected step. `field` names the field if the change was typed. */
export type Fill = (change: Partial<StepItem>, field?: string) => void;

const MOST_ANSWERS = 20;

export function AnswerFields({ step, steps, fill }: { step: StepItem; steps: readonly StepItem[]; fill: Fill }) {
  const { answers } = step;
  const targets = steps.map(({ key, title }, index) => ({ key, label: `${index + 1}. ${title}` }));
  const later = targets.slice(steps.indexOf(step) + 1);
  return (
    <div className="field" role="group" aria-label={STEP_FORM.answers}>
      <span className="label">{STEP_FORM.answers}</span>
      {answers.map(({ id, label, goto }, index) => (
        <div key={index} className="row">
          <input
            className="input"
            aria-label={STEP_FORM.answer(index + 1)}
            maxLength={300}
            value={label}
            onChange={({ target }) =>
              fill({ answers: answers.with(index, { id, label: target.value, goto }) }, `${index}`)
            }
          />
          <select
            className="input"
            aria-label={STEP_FORM.goto(index + 1)}
            value={goto ?? ''}
            onChange={({ target }) => fill({ answers: answers.with(index, { id, label, goto: target.value || null }) })}
          >
            <option value="">{STEP_FORM.nextStep}</option>
            {goto !== null && !later.some(({ key }) => key === goto) && (
              <option value={goto}>{targets.find(({ key }) => key === goto)?.label ?? STEP_FORM.missingStep}</option>
            )}
            {later.map((target) => (
              <option key={target.key} value={target.key}>
                {target.label}
              </option>
            ))}
          </select>
          <Button
            look="quiet"
            label={STEP_FORM.removeAnswer(index + 1)}
            onPress={() => fill({ answers: answers.toSpliced(index, 1) })}
          >
            <X size={14} aria-hidden="true" />
          </Button>
        </div>
      ))}
      <div className="row">
        <Button
          disabled={answers.length >= MOST_ANSWERS}
          onPress={() => fill({ answers: [...answers, { label: '', goto: null }] })}
        >
          {STEP_FORM.addAnswer}
        </Button>
      </div>
    </div>
  );
}

export function RestoreFields({ step, setting, fill }: { step: StepItem; setting: EditorSetting; fill: Fill }) {
  const { backups, targets } = setting;
  const chosen = backups.find(({ id }) => id === step.backup);
  const unlisted = chosen === undefined ? [{ value: step.backup, label: step.backup || STEP_FORM.chooseBackup }] : [];
  return (
    <>
      <SelectField
        label={STEP_FORM.backup}
        hint={backups.length === 0 ? STEP_FORM.noBackups : undefined}
        options={[...unlisted, ...backups.map(({ id, label }) => ({ value: id, label }))]}
        value={step.backup}
        onChange={(backup) => fill({ backup })}
      />
      <TextField
        label={STEP_FORM.target[chosen?.restoresTo ?? 'folder']}
        mono
        suggestions={targets}
        value={step.target}
        onChange={(target) => fill({ target }, 'target')}
      />
    </>
  );
}
