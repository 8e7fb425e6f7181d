/**
 * Connects the current step's form to the primary button. The form reports missing input, and the button submits it.
 */
import { createContext, useContext, useEffectEvent, useLayoutEffect, useMemo, useRef, useState } from 'react';
import type { WalkAnswer } from '../../../../electron/contract/run/walk.ts';

/** A step of an attended rehearsal has more answers than that of the primary button. */
type Submit = (choice?: WalkAnswer) => void;

export interface StepFormSlot {
  current: { label: string | null; missing: string | null } | null;
  submit: Submit;
  offer(answer: { label: string | null; missing: string | null } | null, submit: Submit): void;
}

export const StepFormContext = createContext<StepFormSlot | null>(null);

export function useStepFormSlot(): StepFormSlot {
  const [current, setCurrent] = useState<StepFormSlot['current']>(null);
  const send = useRef<Submit>(() => undefined);
  return useMemo(
    () => ({
      current,
      submit: (choice) => send.current(choice),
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
export function useStepForm(label: string | null, missing: string | null, submit: Submit): void {
  const slot = useContext(StepFormContext);
  const offer = slot?.offer;
  const place = useEffectEvent((answer: { label: string | null; missing: string | null } | null, send: Submit) =>
    offer?.(answer, send),
  );
  const send = useEffectEvent(submit);
  // A layout effect enables the button before the next key event, so an Enter right after the last letter is not lost.
  useLayoutEffect(() => {
    place({ label, missing }, (choice) => send(choice));
    return () => place(null, () => undefined);
  }, [label, missing]);
}
