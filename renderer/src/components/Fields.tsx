/** Labelled form fields. Secret fields are read once and then cleared; their values are never stored in React state. */
import { type ReactNode, type RefObject, useId, useRef, useState } from 'react';

interface FieldProps {
  label: string;
  hint?: ReactNode;
  problem?: string | null;
}

export function FieldFrame({ label, hint, problem, id, children }: FieldProps & { id: string; children: ReactNode }) {
  return (
    <div className="field">
      <label className="label" htmlFor={id}>
        {label}
      </label>
      {children}
      {hint !== undefined && (
        <span className="s12 t3" id={`${id}-hint`}>
          {hint}
        </span>
      )}
      {problem != null && (
        <span className="s12 tx c-red" id={`${id}-problem`}>
          {problem}
        </span>
      )}
    </div>
  );
}

function describedBy(id: string, props: FieldProps): string | undefined {
  const parts = [props.hint !== undefined && `${id}-hint`, props.problem != null && `${id}-problem`].filter(Boolean);
  return parts.length === 0 ? undefined : parts.join(' ');
}

export interface TextFieldProps extends FieldProps {
  value: string;
  onChange(value: string): void;
  autoFocus?: boolean;
  /** Whether the field must be filled in before the form can be submitted. */
  required?: boolean;
  mono?: boolean;
  placeholder?: string;
  suggestions?: readonly string[];
  onBlur?(): void;
  /** While this is set, Enter calls it instead of the screen's primary action. */
  onEnter?: (() => void) | undefined;
}

export function TextField({
  value,
  onChange,
  autoFocus = false,
  required = false,
  mono = false,
  placeholder,
  suggestions,
  onBlur,
  onEnter,
  ...frame
}: TextFieldProps) {
  const id = useId();
  return (
    <FieldFrame {...frame} id={id}>
      <input
        id={id}
        className={`input${mono ? ' mono' : ''}`}
        value={value}
        autoFocus={autoFocus}
        placeholder={placeholder}
        autoComplete="off"
        spellCheck={false}
        aria-required={required}
        aria-describedby={describedBy(id, frame)}
        aria-invalid={frame.problem != null}
        list={suggestions === undefined || suggestions.length === 0 ? undefined : `${id}-list`}
        onChange={(event) => onChange(event.target.value)}
        onBlur={onBlur}
        data-keys={onEnter === undefined ? undefined : 'text'}
        onKeyDown={({ key }) => key === 'Enter' && onEnter?.()}
      />
      {suggestions !== undefined && suggestions.length > 0 && (
        <datalist id={`${id}-list`}>
          {suggestions.map((suggestion) => (
            <option key={suggestion} value={suggestion} />
          ))}
        </datalist>
      )}
    </FieldFrame>
  );
}

type TextAreaProps = Omit<TextFieldProps, 'suggestions' | 'placeholder' | 'onBlur' | 'onEnter'> & {
  rows?: number;
  /** If true, Enter submits the form and Shift Enter inserts a line break. */
  submits?: boolean;
};

export function TextArea({
  value,
  onChange,
  autoFocus = false,
  rows = 3,
  mono = false,
  submits = false,
  ...frame
}: TextAreaProps) {
  const id = useId();
  return (
    <FieldFrame {...frame} id={id}>
      <textarea
        id={id}
        className={`input area${mono ? ' mono' : ''}`}
        spellCheck={!mono}
        data-enter={submits ? 'submits' : undefined}
        rows={rows}
        value={value}
        autoFocus={autoFocus}
        aria-describedby={describedBy(id, frame)}
        onChange={(event) => onChange(event.target.value)}
      />
    </FieldFrame>
  );
}

/** A read-only field that selects all of its text on focus, so that it can be copied with one keystroke. */
export function CopyField({ value, ...frame }: FieldProps & { value: string }) {
  const id = useId();
  const rows = Math.min(8, value.split('\n').length);
  return (
    <FieldFrame {...frame} id={id}>
      <textarea
        id={id}
        className="input area mono"
        rows={rows}
        readOnly
        spellCheck={false}
        wrap="off"
        value={value}
        aria-describedby={describedBy(id, frame)}
        onFocus={(event) => event.target.select()}
      />
    </FieldFrame>
  );
}

interface Choice<V extends string, Option> {
  value: V | '';
  onChange(value: NoInfer<V>): void;
  options: readonly (Option & { value: V })[];
}

type SelectFieldProps<V extends string> = FieldProps & Choice<V, { label: string }>;

export function SelectField<V extends string>({ value, onChange, options, ...frame }: SelectFieldProps<V>) {
  const id = useId();
  return (
    <FieldFrame {...frame} id={id}>
      <select
        id={id}
        className="input"
        value={value}
        aria-describedby={describedBy(id, frame)}
        onChange={(event) => {
          const chosen = options[event.target.selectedIndex];
          if (chosen !== undefined) onChange(chosen.value);
        }}
      >
        {options.map((option) => (
          <option key={option.value} value={option.value}>
            {option.label}
          </option>
        ))}
      </select>
    </FieldFrame>
  );
}

/**
 * An uncontrolled field that keeps the passphrase out of React state. The owner reads and clears it through `source` on
 * submit.
 */
export function PassphraseField({
  source,
  autoFocus = false,
  required = true,
  onPresence,
  onEnter,
  ...frame
}: FieldProps & {
  source: RefObject<HTMLInputElement | null>;
  autoFocus?: boolean;
  required?: boolean;
  onPresence?(present: boolean): void;
  onEnter?: TextFieldProps['onEnter'];
}) {
  const id = useId();
  return (
    <FieldFrame {...frame} id={id}>
      <input
        id={id}
        ref={source}
        className="input"
        type="password"
        autoComplete="off"
        autoFocus={autoFocus}
        aria-required={required}
        aria-describedby={describedBy(id, frame)}
        onChange={(event) => onPresence?.(event.target.value !== '')}
        data-keys={onEnter === undefined ? undefined : 'text'}
        onKeyDown={({ key }) => key === 'Enter' && onEnter?.()}
      />
    </FieldFrame>
  );
}

/** Connects a form to a `PassphraseField`. It reports whether the field has a value, and `take` reads and clears it. */
export function usePassphrase() {
  const source = useRef<HTMLInputElement>(null);
  const [isTyped, onPresence] = useState(false);
  const take = (): string => {
    onPresence(false);
    return takeText(source);
  };
  const focus = (): void => {
    source.current?.focus();
    // Wait a frame, because an error message rendered next can push the field out of view.
    requestAnimationFrame(() => source.current?.scrollIntoView({ block: 'center' }));
  };
  return { isTyped, take, focus, field: { source, onPresence } };
}

/** Returns the field's value and clears the field. */
export function takeText(source: RefObject<HTMLInputElement | HTMLTextAreaElement | null>): string {
  const field = source.current;
  if (field === null) return '';
  const text = field.value;
  field.value = '';
  return text;
}

/** Like `takeText`, but returns bytes. The caller must zero them after sending. */
export function takeBytes(source: RefObject<HTMLInputElement | HTMLTextAreaElement | null>): Uint8Array<ArrayBuffer> {
  return new TextEncoder().encode(takeText(source));
}

export function CheckField({
  label,
  value,
  onChange,
}: {
  label: ReactNode;
  value: boolean;
  onChange(value: boolean): void;
}) {
  return (
    <label className="check">
      <input type="checkbox" checked={value} onChange={(event) => onChange(event.target.checked)} />
      <span>{label}</span>
    </label>
  );
}

interface RadioFieldProps<V extends string> extends Choice<
  V,
  { label: ReactNode; letter?: string | undefined; detail?: string }
> {
  legend: string;
  hideLegend?: boolean;
  autoFocus?: boolean;
  /** Lays out the options horizontally. Suitable for short labels. */
  inline?: boolean;
}

export function RadioField<V extends string>({
  legend,
  hideLegend = false,
  value,
  onChange,
  options,
  autoFocus = false,
  inline = false,
}: RadioFieldProps<V>) {
  const name = useId();
  const focused = options.find((option) => option.value === value) ?? options[0];
  return (
    <fieldset className={`radios${inline ? ' inline' : ''}`}>
      <legend className={hideLegend ? 'sr' : 'label'}>{legend}</legend>
      {options.map((option) => (
        <label key={option.value} className={`radio${option.value === value ? ' on' : ''}`}>
          <input
            type="radio"
            name={name}
            value={option.value}
            checked={option.value === value}
            autoFocus={autoFocus && option === focused}
            onChange={() => onChange(option.value)}
          />
          <span className="grow">
            {option.label}
            {option.detail !== undefined && <span className="s12 t2 block">{option.detail}</span>}
          </span>
          {option.letter !== undefined && <kbd>{option.letter}</kbd>}
        </label>
      ))}
    </fieldset>
  );
}

/** Returns `CheckField` props that toggle `item` in the `chosen` list. */
export function memberOf<T>(chosen: readonly T[], item: T, onChange: (chosen: T[]) => void) {
  return {
    value: chosen.includes(item),
    onChange: (on: boolean) => onChange(on ? [...chosen, item] : chosen.filter((one) => one !== item)),
  };
}
