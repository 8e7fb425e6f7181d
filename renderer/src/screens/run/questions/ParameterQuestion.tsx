import { useState } from 'react';
import { describeExample } from '../../../../../electron/contract/run/command-prompts.ts';
import { TextField } from '../../../components/Fields.tsx';
import { useStepForm } from '../step-form.ts';
import type { QuestionProps } from './question-of.ts';
import { QUESTION } from './texts.ts';

/** Asks for a blank of the step's command. The example is only a hint, so that Enter alone cannot accept it. */
export function ParameterQuestion({ run, step, asks: { name, label, example, choices } }: QuestionProps<'parameter'>) {
  const [value, setValue] = useState('');
  useStepForm(null, value.trim() === '' ? QUESTION.enterValue : null, () => {
    void run.send({ do: 'enter', step, name, value });
  });
  return (
    <section className="ask">
      <TextField
        label={label}
        value={value}
        onChange={setValue}
        {...(example !== null && { hint: describeExample(example) })}
        {...(choices.length > 0 && { suggestions: choices })}
        required
        mono
      />
    </section>
  );
}
