import { useState } from 'react';
import type { ParamQuestion } from '../../../../electron/contract/run-methods.ts';
import { Button } from '../../components/Buttons.tsx';
import { SelectField, TextField } from '../../components/Fields.tsx';
import { useEngine } from '../../engine-context.ts';
import { isFilledAtStart, withValue, type ParamValues } from './param-values.ts';
import { VALUES } from './texts.ts';

export interface ParamFieldsProps {
  legend?: string;
  /** Lays out the fields side by side, without hints or a legend. */
  isCompact?: boolean;
  questions: readonly ParamQuestion[];
  /** Values set by the user. Other parameters use the engine's defaults. */
  values: ParamValues;
  /** Called on blur, or when a value is selected. */
  onChange(values: ParamValues): void;
  /** Called on every keystroke, and before `onChange`. */
  onType?(values: ParamValues): void;
}

interface QuestionProps {
  question: ParamQuestion;
  set: string | undefined;
  /** Undefined resets the parameter to the runbook's default. */
  onType(value: string | undefined): void;
  onSet(value: string | undefined): void;
}

function Question({ question, set, onType, onSet }: QuestionProps) {
  const { dialogs } = useEngine();
  // Templates are hidden because only the engine expands them; sent back as input, they would be taken literally. `own`
  // is null if the user has already overridden the default.
  const proposed = isFilledAtStart(question) ? '' : (question.value ?? '');
  const [own, setOwn] = useState(set !== undefined ? null : proposed);
  const [label] = useState(VALUES.label(question));
  const [typed, setText] = useState(set);
  // An untouched field tracks the engine's default. For example, the health check URL follows the host.
  if (typed === undefined && set === undefined && own !== proposed) setOwn(proposed);
  const text = typed ?? own ?? '';
  const [isEdited, setEdited] = useState(false);
  const type = (value: string): void => {
    setText(value);
    setEdited(true);
    onType(value === own ? undefined : value);
  };
  const leave = (): void => {
    if (isEdited) onSet(text === own ? undefined : text);
    setEdited(false);
  };
  const take = (value: string): void => {
    setText(value);
    onType(value);
    onSet(value);
  };
  const values = question.type === 'bool' ? ['true', 'false'] : question.values;
  if (values !== null) {
    const now = set ?? question.value ?? '';
    const none = values.includes(now) ? [] : [{ value: '', label: VALUES.choose }];
    return (
      <SelectField
        label={label}
        value={now}
        problem={question.problem}
        onChange={take}
        options={[...none, ...values.map((value) => ({ value, label: value }))]}
      />
    );
  }
  const picks = question.type === 'file' || question.type === 'directory';
  const choose = async (): Promise<void> => {
    const path = await dialogs.chooseOpen({
      title: question.prompt.slice(0, 200),
      kinds: [],
      folder: question.type === 'directory',
    });
    if (path !== null) take(path);
  };
  return (
    <div className="pick">
      <TextField
        label={label}
        mono={picks}
        value={text}
        required={question.required}
        placeholder={isFilledAtStart(question) ? VALUES.filledAtStart : ''}
        problem={question.value === null && !picks ? null : question.problem}
        suggestions={question.candidates}
        hint={VALUES.hint(question, own !== null && own !== '' && text !== own)}
        onChange={type}
        onBlur={leave}
      />
      {picks && (
        <Button tall onPress={choose} label={VALUES.chooseNamed(question.prompt)}>
          {VALUES.chooseFile}
        </Button>
      )}
    </div>
  );
}

/** Sorts parameters that need input first. The order is fixed on mount so that fields do not move during editing. */
function useAnswerOrder(questions: readonly ParamQuestion[]): ParamQuestion[] {
  const [open] = useState(
    () => new Set(questions.filter((question) => question.problem !== null).map((question) => question.name)),
  );
  return [...questions].sort((a, b) => Number(open.has(b.name)) - Number(open.has(a.name)));
}

/** Key this component by runbook and mode, so that its state resets for a different parameter list. */
export function ParamFields({
  legend = VALUES.all,
  isCompact = false,
  questions,
  values,
  onChange,
  onType,
}: ParamFieldsProps) {
  const ordered = useAnswerOrder(questions);
  if (questions.length === 0) return null;
  return (
    <fieldset className={isCompact ? 'params compact' : 'params'}>
      <legend className={isCompact ? 'sr' : 'label'}>{legend}</legend>
      {ordered.map((question) => (
        <Question
          key={question.name}
          question={question}
          set={values[question.name]}
          onType={(value) => onType?.(withValue(values, question.name, value))}
          onSet={(value) => onChange(withValue(values, question.name, value))}
        />
      ))}
    </fieldset>
  );
}
