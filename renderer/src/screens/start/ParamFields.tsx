import { useState } from 'react';
import type { ParamQuestion } from '../../../../electron/contract/run-methods.ts';
import { Button } from '../../components/Buttons.tsx';
import { SelectField, TextField } from '../../components/Fields.tsx';
import { useEngine } from '../../engine-context.ts';
import { isFilledAtStart, withValue, type ParamValues } from './param-values.ts';
import { VALUES } from './texts.ts';

export interface ParamFieldsProps {
  legend?: string;
  /** Side by side, without hints and legend. */
  isCompact?: boolean;
  questions: readonly ParamQuestion[];
  /** What the person has set; the engine's own values stand until then. */
  values: ParamValues;
  /** When a field is left, or a value is chosen. */
  onChange(values: ParamValues): void;
  /** At every letter, and before `onChange`. */
  onType?(values: ParamValues): void;
}

interface QuestionProps {
  question: ParamQuestion;
  set: string | undefined;
  /** Undefined: the runbook's own value stands. */
  onType(value: string | undefined): void;
  onSet(value: string | undefined): void;
}

function Question({ question, set, onType, onSet }: QuestionProps) {
  const { dialogs } = useEngine();
  // Null where a person has replaced it before. A template is the engine's to fill: typed back, it would stay as it is.
  const proposed = isFilledAtStart(question) ? '' : (question.value ?? '');
  const [own, setOwn] = useState(set !== undefined ? null : proposed);
  const [label] = useState(VALUES.label(question));
  const [typed, setText] = useState(set);
  // An untouched field follows the engine, as the address of the health check does when the host changes.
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

/** What needs an answer comes first; the order stays while it is being answered. */
function useAnswerOrder(questions: readonly ParamQuestion[]): ParamQuestion[] {
  const [open] = useState(
    () => new Set(questions.filter((question) => question.problem !== null).map((question) => question.name)),
  );
  return [...questions].sort((a, b) => Number(open.has(b.name)) - Number(open.has(a.name)));
}

/** To be keyed by runbook and mode: another question list is another form. */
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
