import { useState } from 'react';
import { TextField, type TextFieldProps } from '../../../components/Fields.tsx';

/** Half a host name could be another host, so the text is only applied on blur or Enter. */
export function DelayedField({
  value,
  onChange,
  onEdit,
  problem = null,
  ...field
}: TextFieldProps & { onEdit?(): void }) {
  const [text, setText] = useState<string | null>(null);
  const leave = (): void => {
    if (text !== null) onChange(text.trim());
    setText(null);
  };
  const type = (typed: string): void => {
    if (text === null) onEdit?.();
    setText(typed);
  };
  return (
    <TextField
      mono
      {...field}
      value={text ?? value}
      problem={text === null ? problem : null}
      onChange={type}
      onBlur={leave}
      onEnter={text === null ? undefined : leave}
    />
  );
}
