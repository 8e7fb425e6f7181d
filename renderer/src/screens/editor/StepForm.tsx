/** The form of the selected step. */
import { useId, useMemo } from 'react';
import { type Item, type StepItem, StepKind } from '../../../../electron/contract/editor/draft.ts';
import { canJoin, canSplit } from '../../../../electron/contract/editor/edits.ts';
import type { EditorSetting } from '../../../../electron/contract/editor/methods.ts';
import { proposeStep } from '../../../../electron/contract/editor/propose-step.ts';
import { Button } from '../../components/Buttons.tsx';
import { CheckField, FieldFrame, RadioField, TextArea, TextField } from '../../components/Fields.tsx';
import { CommandFields } from './CommandFields.tsx';
import type { Apply } from './editor-state.ts';
import { fillStep, ITEM_ACTIONS, setKind } from './item-actions.ts';
import { AnswerFields, type Fill, RestoreFields } from './KindFields.tsx';
import { ACTIONS, FACTS, KINDS, STEP_FORM } from './texts.ts';
import { TimeInput } from './TimeInput.tsx';

export const FORM_KINDS = StepKind.exclude(['other']).options;
const KIND_OPTIONS = FORM_KINDS.map((value) => ({ value, label: KINDS[value] }));
const LONGEST_NAME = 200;

interface Props {
  step: StepItem;
  /** The steps of its runbook. */
  steps: readonly StepItem[];
  items: readonly Item[];
  setting: EditorSetting;
  /** Undefined until its command has been reviewed. */
  isReadOnly: boolean | undefined;
  apply: Apply;
}

function StepActions({ step, steps, items, apply }: Props) {
  const { passages, command, stored } = step;
  // This parses the passages, so typing in other fields must not repeat it.
  const isSplittable = useMemo(
    () => canSplit({ ...proposeStep('', [], ''), passages, command, stored }),
    [passages, command, stored],
  );
  const offered = [
    { ...ITEM_ACTIONS.editText, applies: stored?.isListed !== true },
    { ...ITEM_ACTIONS.split, applies: isSplittable },
    { ...ITEM_ACTIONS.join, applies: canJoin(items, step.key) },
    { ...ITEM_ACTIONS.makeText, applies: stored?.isListed !== true },
    { ...ITEM_ACTIONS.remove, applies: true },
    { ...ITEM_ACTIONS.up, applies: step !== steps[0], sign: '↑' },
    { ...ITEM_ACTIONS.down, applies: step !== steps.at(-1), sign: '↓' },
  ];
  return (
    <div className="row wrap step-edits">
      {offered.map((action) => (
        <Button key={action.key} label={action.label} disabled={!action.applies} onPress={() => apply(action.change)}>
          {'sign' in action ? action.sign : action.label}
        </Button>
      ))}
    </div>
  );
}

export function StepForm(props: Props) {
  const { step, steps, setting, isReadOnly, apply } = props;
  const { kind, stored } = step;
  const timeId = useId();
  const fill: Fill = (change, field) => apply(fillStep(step.key, change, field));
  const nameField = (name: 'owner' | 'audience') => ({
    value: step[name],
    suggestions: [...new Set(steps.filter((other) => other !== step).map((other) => other[name]))].filter(Boolean),
    onChange: (text: string) => fill({ [name]: text.slice(0, LONGEST_NAME) }, name),
  });
  const title = (
    <TextField label={STEP_FORM.title} value={step.title} onChange={(text) => fill({ title: text }, 'title')} />
  );
  if (kind === 'other')
    return (
      <>
        {title}
        <TextArea
          label={STEP_FORM.yaml}
          hint={STEP_FORM.yamlHint}
          mono
          value={stored?.yaml ?? ''}
          onChange={(yaml) => fill({ stored: { isListed: false, ...stored, yaml } }, 'yaml')}
        />
        <StepActions {...props} />
      </>
    );
  return (
    <>
      {title}
      <RadioField
        legend={STEP_FORM.kind}
        hideLegend
        options={KIND_OPTIONS}
        value={kind}
        onChange={(chosen) => apply(setKind(chosen))}
      />
      <div className="step-pair">
        <TextField label={STEP_FORM.owner(kind)} {...nameField('owner')} />
        <FieldFrame id={timeId} label={STEP_FORM.planned}>
          <TimeInput
            id={timeId}
            className="input"
            unit="min"
            placeholder={FACTS.notStated}
            value={step.planned}
            onChange={(planned) => fill({ planned }, 'planned')}
          />
        </FieldFrame>
      </div>
      {(kind === 'command' || kind === 'health-check') && (
        <CommandFields step={step} hosts={setting.hosts} isReadOnly={isReadOnly} fill={fill} />
      )}
      {kind === 'notification' && <TextField label={STEP_FORM.audience} {...nameField('audience')} />}
      {kind === 'decision' && <AnswerFields step={step} steps={steps} fill={fill} />}
      {kind === 'restore' && <RestoreFields step={step} setting={setting} fill={fill} />}
      <CheckField
        label={ACTIONS.restores.label}
        value={step.restoresService}
        onChange={(restoresService) => fill({ restoresService })}
      />
      <StepActions {...props} />
    </>
  );
}
