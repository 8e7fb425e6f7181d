/** A field for a duration, which is typed as in a plan: "15 min" or "1 h 30 min". */
import { type ComponentProps, useState } from 'react';
import { findStatedTime, withDigits } from '../../../../electron/contract/editor/stated-time.ts';
import { durationText } from '../runbooks/texts.ts';
import { EDITOR } from './texts.ts';

interface Props extends Omit<ComponentProps<'input'>, 'value' | 'onChange'> {
  value: string | null;
  /** The unit of a number that has none. Without this, such a number is rejected. */
  unit?: string;
  onChange(value: string | null): void;
}

export function TimeInput({ value, unit = '', onChange, ...input }: Props) {
  const [typed, setTyped] = useState<{ text: string; value: string | null; isValid: boolean } | null>(null);
  // Undo changes the value from outside.
  const shown = typed?.value === value ? typed : null;
  const type = (text: string): void => {
    const time = findStatedTime(/^[\d. ]+$/u.test(text) ? `${text.trim()} ${unit}` : withDigits(text));
    const isValid = time !== null || text.trim() === '';
    setTyped({ text, value: isValid ? time : value, isValid });
    if (isValid && time !== value) onChange(time);
  };
  return (
    <>
      <input
        {...input}
        value={shown?.text ?? (value === null ? '' : durationText(value))}
        aria-invalid={shown?.isValid === false}
        onFocus={({ target }) => target.select()}
        onChange={({ target }) => type(target.value)}
        onBlur={() => shown?.isValid === true && setTyped(null)}
      />
      {shown?.isValid === false && <span className="s12 tx c-red">{EDITOR.timeFormat}</span>}
    </>
  );
}
