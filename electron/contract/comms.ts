/** Contacts that are stored next to the runbooks, and the messages drafted for them. */
import { z } from 'zod';
import { ChannelName } from './notification-channel.ts';
import { Day, Id } from './scalars.ts';

/** A person to notify. Contact details are hidden in a tabletop exercise. */
export const ContactCard = z.object({
  name: z.string(),
  role: z.string().nullable(),
  organisation: z.string().nullable(),
  phone: z.string().nullable(),
  email: z.string().nullable(),
  sms: z.string().nullable(),
  verified: Day.nullable(), // date of the last successful call or message
  age_days: z.int().nullable(), // days since `verified`; null if never verified
  stale: z.boolean(), // never verified, or not within the runbook's limit
  problem: z.string().nullable(), // why the contact is currently unreachable
});
export type ContactCard = z.infer<typeof ContactCard>;

/** The members of an audience. `problem` explains why they could not be read. */
export const AudienceContacts = z.object({
  people: z.array(ContactCard),
  max_age_days: z.int(),
  problem: z.string().nullable(),
});
export type AudienceContacts = z.infer<typeof AudienceContacts>;

/** A contacts file, and how the runbooks use its groups. */
export const ContactBook = z.object({
  path: z.string(),
  system: z.string(),
  runbooks: z.array(z.object({ id: Id, title: z.string() })),
  max_age_days: z.int(),
  problem: z.string().nullable(),
  groups: z.array(
    z.object({
      id: Id,
      /** The distinct audiences that refer to this group. */
      audiences: z.array(
        z.object({
          title: z.string(),
          cadence: z.string(),
          channels: z.array(z.object({ kind: ChannelName, address: z.string().nullable() })),
        }),
      ),
      people: z.array(ContactCard),
    }),
  ),
});
export type ContactBook = z.infer<typeof ContactBook>;

/** Returns each person once. */
export function listContacts(books: readonly ContactBook[]): ContactCard[] {
  const cards = books.flatMap(({ groups }) => groups.flatMap(({ people }) => people));
  return [...new Map(cards.map((card) => [card.name, card])).values()];
}

/** A message to export for sending with another program. */
export const OutgoingMessage = z.strictObject({
  run: z.string(),
  audience: Id,
  step: z.string().nullable(),
  format: z.enum(['eml', 'txt']),
  subject: z.string().max(500),
  text: z.string().max(100_000),
  path: z.string(),
});
export type OutgoingMessage = z.infer<typeof OutgoingMessage>;

/** Strips separators from a phone number. Returns null if the result is not dialable. */
function dialableNumber(number: string): string | null {
  const digits = number.replace(/[\s()./-]/gu, '').replace(/^00/u, '+');
  return /^\+?\d{3,15}$/u.test(digits) ? digits : null;
}

/** Returns a `tel:` URI (RFC 3966), or null if the number is invalid. */
export function telUri(number: string): string | null {
  const digits = dialableNumber(number);
  return digits === null ? null : `tel:${digits}`;
}

/** Longest text that fits in a QR code that phones can still scan from a screen. */
const SMS_CHARACTERS = 500;

/**
 * Returns an `sms:` URI (RFC 5724). Text that is too long for a QR code is omitted, so the URI opens an empty message.
 */
export function smsUri(number: string, text: string): string | null {
  const digits = dialableNumber(number);
  if (digits === null) return null;
  return text.length > SMS_CHARACTERS ? `sms:${digits}` : `sms:${digits}?body=${encodeURIComponent(text)}`;
}

/** Splits a draft into its optional leading `Subject:` line and its body. */
export function splitDraft(draft: string): { subject: string | null; text: string } {
  const [, subject, text] = /^Subject: ([^\n]*)\n\n([\s\S]*)$/u.exec(draft) ?? [];
  return subject === undefined || text === undefined ? { subject: null, text: draft } : { subject, text };
}

export function joinDraft(subject: string, text: string): string {
  return subject.trim() === '' ? text : `Subject: ${subject.trim()}\n\n${text}`;
}
