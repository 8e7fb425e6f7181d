/** A dialog that asks, and the one button that sends what was said. */
import { useState, type ReactNode } from 'react';
import type { ErrorEnvelope } from '../../../electron/contract/errors.ts';
import { PrimaryButton } from './Buttons.tsx';
import { DialogBox, type DialogBoxProps } from './DialogBox.tsx';
import { CONTROLS } from './texts.ts';

/** What a form holds while somebody fills it in; `field` binds one of its values to a field. */
export function useForm<F extends object>(first: F | (() => F)) {
  const [form, setForm] = useState(first);
  const put = (change: Partial<F>): void => setForm((old) => ({ ...old, ...change }));
  const field = <K extends keyof F>(name: K) => ({
    value: form[name],
    onChange: (value: F[K]): void => setForm((old) => ({ ...old, [name]: value })),
  });
  return { form, put, field };
}

export const emptyToNull = (text: string): string | null => (text.trim() === '' ? null : text.trim());

/** The lines of a text area that are not blank. */
export function filledLines(text: string): string[] {
  return text.split('\n').flatMap((line) => emptyToNull(line) ?? []);
}

/** One call at a time, its error kept until the next try; an `Action` is one. */
export interface Submission {
  run(): unknown;
  busy: boolean;
  error: ErrorEnvelope | null;
}

interface FormDialogProps extends Omit<DialogBoxProps, 'actions'> {
  /** Names what the press would do: see `PrimaryButton`. */
  id: string;
  label: string;
  /** What has to be said before it can be sent. */
  missing?: string | undefined;
  submit: Submission;
  /** Other buttons, before the one that sends. */
  more?: ReactNode;
}

export function FormDialog({
  id,
  label,
  missing,
  submit,
  more,
  error = null,
  escape = CONTROLS.escapeCancels,
  children,
  ...dialog
}: FormDialogProps) {
  return (
    <DialogBox
      {...dialog}
      error={submit.error ?? error}
      escape={escape}
      actions={
        <>
          {more}
          <PrimaryButton id={id} label={label} missing={missing} busy={submit.busy} onPress={submit.run} />
        </>
      }
    >
      <div className="stack loose">{children}</div>
    </DialogBox>
  );
}

/** What a form needs before it can be sent, each with the sentence that asks for it: a text that is not blank, or something true. */
export function firstMissing(...needs: readonly (readonly [string | boolean, string])[]): string | undefined {
  return needs.find(([given]) => (typeof given === 'string' ? given.trim() === '' : !given))?.[1];
}
