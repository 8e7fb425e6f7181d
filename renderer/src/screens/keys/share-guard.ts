/** On the escrow screens, blocks share-like input in every field except the share field. */
import { useEffect, useEffectEvent, useState } from 'react';
import { describeShareLikeIn } from './share-like.ts';

type TextHolder = HTMLInputElement | HTMLTextAreaElement;

/**
 * Password fields are exempt, because a passphrase can look like anything, is never displayed and is only sent to the
 * engine.
 */
function guarded(target: EventTarget | null): TextHolder | null {
  if (target instanceof HTMLTextAreaElement) return target.readOnly ? null : target;
  return target instanceof HTMLInputElement && (target.type === 'text' || target.type === 'search') ? target : null;
}

/** Returns the value that the field would have after the insertion. */
function textAfter(field: TextHolder, inserted: string): string {
  const from = field.selectionStart ?? field.value.length;
  const to = field.selectionEnd ?? from;
  return field.value.slice(0, from) + inserted + field.value.slice(to);
}

/** Reads `data-holds` from an ancestor. It marks fields whose legitimate content can resemble a share. */
function heldBy(field: TextHolder): 'answer' | 'path' | null {
  const holds = field.closest('[data-holds]')?.getAttribute('data-holds');
  return holds === 'answer' || holds === 'path' ? holds : null;
}

function insertedBy(event: InputEvent): string {
  return event.data ?? event.dataTransfer?.getData('text/plain') ?? '';
}

/** React tracks input values itself, so the change has to be dispatched like user input. */
function empty(field: TextHolder): void {
  field.select();
  field.setRangeText('');
  field.dispatchEvent(new Event('input', { bubbles: true }));
}

/**
 * Intercepts typing, paste and drop before the text is inserted. If the result would look like a share, the field is
 * cleared, including the part already typed.
 * @returns a description of the rejected input, until `clear` is called
 */
export function useShareGuard(): { refused: string | null; clear(): void } {
  const [refused, setRefused] = useState<string | null>(null);
  const judge = useEffectEvent((event: InputEvent) => {
    const field = guarded(event.target);
    if (field === null) return;
    const looksLike = describeShareLikeIn(heldBy(field), textAfter(field, insertedBy(event)));
    if (looksLike === null) return;
    event.preventDefault();
    empty(field);
    setRefused(looksLike);
  });
  useEffect(() => {
    const listen = (event: InputEvent): void => judge(event);
    document.addEventListener('beforeinput', listen, true);
    return () => document.removeEventListener('beforeinput', listen, true);
  }, []);
  return {
    refused,
    clear: () => setRefused(null),
  };
}
