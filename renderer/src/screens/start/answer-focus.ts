/** Moves the focus to the next thing that the start form needs. */
import { useEffect } from 'react';

function isInView(field: HTMLElement): boolean {
  const footer = document.querySelector('.start-actions')?.getBoundingClientRect().top ?? window.innerHeight;
  return field.getBoundingClientRect().bottom <= footer;
}

/**
 * Focuses the first empty required field, or else the primary button. It never scrolls past the timeline, which takes
 * the focus instead.
 */
export function focusNextAnswer(selector = '[aria-required=true]'): void {
  const form = document.querySelector('.start-form');
  const needed = form?.querySelectorAll<HTMLInputElement>(selector) ?? [];
  const empty = [...needed].find((field) => field.value === '' && field.closest('details') === null);
  const timeline = empty === undefined || isInView(empty) ? null : form?.querySelector<HTMLElement>('[role=slider]');
  (timeline ?? empty ?? form?.querySelector<HTMLElement>('[data-primary]'))?.focus();
}

/** Call it in the component that renders the form, once the form has its fields. */
export function useAnswerFocus(selector?: string): void {
  // Defer to a microtask, because the page takes the focus when it mounts.
  useEffect(() => queueMicrotask(() => focusNextAnswer(selector)), [selector]);
}
