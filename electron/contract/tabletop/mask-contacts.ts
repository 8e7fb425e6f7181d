import type { Mode } from '../vocabulary.ts';
/** Masks contact details during an exercise, so that no real person is called by mistake. */

/** Matches links that would start a call or a message. */
const LINK = /\b(?:tel|sms|mailto|callto|sip|skype):[^\s<>")\]]+/giu;
const ADDRESS = /[\w.+-]+@[\w-]+(?:\.[\w-]+)+/gu;
/**
 * Matches international numbers and national numbers with a leading zero: at least seven digits with common separators.
 * Dates and IP addresses do not match.
 */
const NUMBER =
  /(?<![\w.:/-])(?:\+|00)\d(?:[ ()/-]{0,3}\d){6,14}(?![\w.:-]*\d)|(?<![\w.:/+-])\(?0\d{1,5}\)?(?:[ /-]\d{2,}){1,4}(?![\w.:-]*\d)/gu;

export const MASKED_CONTACT = '‹contact hidden›';

export function maskContacts(text: string): string {
  return text.replace(LINK, MASKED_CONTACT).replace(ADDRESS, MASKED_CONTACT).replace(NUMBER, MASKED_CONTACT);
}

const BANNER = 'EXERCISE EXERCISE EXERCISE';

/** Marks a tabletop draft as an exercise and masks all contact details. */
export function markTabletopDraft(draft: string): string {
  return markExerciseMessage(maskContacts(draft));
}

/**
 * Checks for the exercise banners, which outgoing exercise messages must have even if the user deleted them from the
 * draft.
 */
function isMarkedAsExercise(text: string): boolean {
  return text.startsWith(BANNER) && text.trimEnd().endsWith(BANNER);
}

/**
 * Prepares a message for export. Exercise messages are always marked, regardless of edits to the draft. Tabletop
 * messages also have their contact details masked.
 */
export function markOutgoingMessage(mode: Mode, subject: string, text: string): { subject: string; text: string } {
  if (mode === 'live') return { subject, text };
  const clean = (words: string): string => (mode === 'tabletop' ? maskContacts(words) : words);
  const head = /^EXERCISE\b/u.test(subject) || subject.trim() === '' ? subject : `EXERCISE: ${subject}`;
  return { subject: clean(head), text: isMarkedAsExercise(text) ? clean(text) : markExerciseMessage(clean(text)) };
}

/** Marks a message as an exercise in its subject and in its first and last lines. */
export function markExerciseMessage(draft: string): string {
  const [, subject, text] = /^Subject: ([^\n]*)\n\n([\s\S]*)$/u.exec(draft) ?? [];
  if (subject === undefined || text === undefined) return `${BANNER}\n\n${draft}\n\n${BANNER}`;
  return `Subject: EXERCISE: ${subject}\n\n${BANNER}\n\n${text}\n\n${BANNER}`;
}
