/** A field for a duration, which is typed as in a plan: "15 min" or "1 h 30 min". */
import { type ComponentProps, useRef, useState } from 'react';
import { parseStatedTime } from '../../../../electron/contract/editor/stated-time.ts';
import { durationText } from '../runbooks/texts.ts';
import { EDITOR } from './texts.ts';

interface Props extends Omit<ComponentProps<'input'>, 'value' | 'onChange'> {
  value: string | null;
  /** The unit of a number that has none. Without this, such a number is rejected. */
  unit?: string;
  onChange(value: string | null): void;
}

export function TimeInput({ value, unit, onChange, ...input }: Props) {
  const [typed, setTyped] = useState<{ text: string; value: string | null; isValid: boolean } | null>(null);
  // Undo changes the value from outside.
  const shown = typed?.value === value ? typed : null;
  const atFocus = useRef(value);
  const type = (text: string): void => {
    const time = parseStatedTime(text, unit);
    const isValid = time !== null || text.trim() === '';
    // The beginning of an invalid text may have been valid, such as the 1 of "1:30".
    const next = isValid ? time : atFocus.current;
    setTyped({ text, value: next, isValid });
    if (next !== value) onChange(next);
  };
  return (
    <>
      <input
        {...input}
        value={shown?.text ?? (value === null ? '' : durationText(value))}
        aria-invalid={shown?.isValid === false}
        onFocus={({ target }) => {
          atFocus.current = value;
          target.select();
        }}
        onChange={({ target }) => type(target.value)}
        onBlur={() => shown?.isValid === true && setTyped(null)}
      />
      {shown?.isValid === false && <span className="s12 tx c-red">{EDITOR.timeFormat}</span>}
    </>
  );
}
