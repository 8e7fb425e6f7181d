import { type RefObject, useId } from 'react';
import { FieldFrame } from './Fields.tsx';
import { FIELDS } from './texts.ts';

interface SecretFieldProps {
  label: string;
  field: RefObject<HTMLTextAreaElement | null>;
  bytes: number;
  onBytes(bytes: number): void;
  autoFocus?: boolean;
}

/** A masked, multi-line input that shows only a byte count. Enter submits it, and Shift Enter inserts a line break. */
export function SecretField({ label, field, bytes, onBytes, autoFocus = false }: SecretFieldProps) {
  const id = useId();
  return (
    <FieldFrame id={id} label={label} hint={FIELDS.secretHint(bytes)}>
      <textarea
        id={id}
        ref={field}
        className="input area secret"
        rows={2}
        data-enter="submits"
        spellCheck={false}
        autoComplete="off"
        autoFocus={autoFocus}
        aria-required
        aria-describedby={`${id}-hint`}
        onChange={(event) => onBytes(new TextEncoder().encode(event.target.value).length)}
      />
    </FieldFrame>
  );
}
