/** One row of the start form, with a label and its inputs. */
import { type ReactNode, useEffect, useRef } from 'react';

export function StartQuestion({ title, children }: { title: string; children: ReactNode }) {
  return (
    <section className="start-question" aria-label={title}>
      <h2>{title}</h2>
      <div className="answer-fields">{children}</div>
    </section>
  );
}

/** Focuses the first empty required field, or else the primary button. */
export function focusNextAnswer(place: HTMLElement | null): void {
  const needed = place?.querySelectorAll<HTMLInputElement>('[aria-required=true], [role=combobox]') ?? [];
  const empty = [...needed].find((field) => field.value === '' && field.closest('details') === null);
  (empty ?? place?.querySelector<HTMLElement>('[data-primary]'))?.focus();
}

/** @param isWanted False if a field takes the focus itself. */
export function useAnswerFocus(isWanted = true) {
  const place = useRef<HTMLDivElement>(null);
  // Defer to a microtask, because the page takes the focus when it mounts.
  useEffect(() => {
    if (isWanted) queueMicrotask(() => focusNextAnswer(place.current));
  }, [isWanted]);
  return place;
}
