/**
 * Connects the current step's form to the primary button. The form reports missing input, and the button submits it.
 */
import { createContext, useContext, useEffectEvent, useLayoutEffect, useMemo, useRef, useState } from 'react';

export interface StepFormSlot {
  current: { label: string | null; missing: string | null } | null;
  submit(): void;
  offer(answer: { label: string | null; missing: string | null } | null, submit: () => void): void;
}

export const StepFormContext = createContext<StepFormSlot | null>(null);

export function useStepFormSlot(): StepFormSlot {
  const [current, setCurrent] = useState<StepFormSlot['current']>(null);
  const send = useRef<() => void>(() => undefined);
  return useMemo(
    () => ({
      current,
      submit: () => send.current(),
      offer: (answer, submit) => {
        send.current = submit;
        setCurrent(answer);
      },
    }),
    [current],
  );
}

/**
 * Binds a form to the primary button while the form is mounted.
 * @param label Overrides the button label once an option is selected, for example "Decide: restore to the VM".
 * @param missing Validation message, or null if the form can be submitted.
 */
export function useStepForm(label: string | null, missing: string | null, submit: () => void): void {
  const slot = useContext(StepFormContext);
  const offer = slot?.offer;
  const place = useEffectEvent((answer: { label: string | null; missing: string | null } | null, send: () => void) =>
    offer?.(answer, send),
  );
  const send = useEffectEvent(submit);
  // A layout effect enables the button before the next key event, so an Enter right after the last letter is not lost.
  useLayoutEffect(() => {
    place({ label, missing }, () => send());
    return () => place(null, () => undefined);
  }, [label, missing]);
}
