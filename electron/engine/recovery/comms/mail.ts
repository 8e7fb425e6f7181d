/**
 * Composes an unsent RFC 5322 message in UTF-8 for a mail client to open. Names and subjects are always reduced to a
 * single line.
 */
import { z } from 'zod';
import type { ContactCard } from '../../../contract/comms.ts';

export interface Mail {
  run: string;
  /** The operator of the run. Mail clients replace this with their own sender. */
  from: { name: string; id: string } | null;
  to: readonly Pick<ContactCard, 'name' | 'email'>[];
  subject: string;
  text: string;
  /** If true, the message gets an exercise header and no recipients. */
  exercise: boolean;
  at: Date;
}

const Address = z.email().max(254);
/** A reserved domain (RFC 2606), because Blackstart has no mailbox of its own. */
const NOWHERE = 'blackstart.invalid';

/** Strips line breaks and invisible characters to prevent header injection. */
export function toSingleLine(text: string): string {
  return text
    .replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]+/gu, ' ')
    .replace(/ {2,}/gu, ' ')
    .trim();
}

/** Separates the recipients with a valid email address from the rest, which are shown to the user. */
export function splitRecipients(people: Mail['to']): { mailed: { name: string; address: string }[]; left: string[] } {
  const mailed: { name: string; address: string }[] = [];
  const left: string[] = [];
  for (const { name, email } of people) {
    const address = Address.safeParse(email?.trim());
    if (address.success) mailed.push({ name: toSingleLine(name), address: address.data });
    else left.push(toSingleLine(name));
  }
  return { mailed, left };
}

/** Returns the file contents, with CRLF line endings as RFC 5322 requires. */
export async function composeMail({ run, from, to, subject, text, exercise, at }: Mail): Promise<Buffer> {
  const { default: MailComposer } = await import('nodemailer/lib/mail-composer');
  const composer = new MailComposer({
    from: { name: toSingleLine(from?.name ?? 'Blackstart'), address: `${from?.id ?? 'operator'}@${NOWHERE}` },
    ...(exercise ? {} : { to: splitRecipients(to).mailed }),
    subject: toSingleLine(subject),
    text: text.replace(/\r\n?/gu, '\n'),
    date: at,
    newline: 'windows',
    headers: {
      'X-Unsent': '1',
      'X-Blackstart-Run': toSingleLine(run),
      ...(exercise ? { 'X-Blackstart-Exercise': 'yes' } : {}),
    },
    // Never let a message fetch a URL or read a local file.
    disableFileAccess: true,
    disableUrlAccess: true,
  });
  return composer.compile().build();
}

/** Formats the message as plain text for reading aloud: recipients, subject, then body. */
export function composePlainText(
  { to, subject, text, exercise }: Pick<Mail, 'to' | 'subject' | 'text' | 'exercise'>,
  audience: string,
  ways: readonly string[],
): string {
  const people = to.map(({ name }) => toSingleLine(name)).join(', ');
  const head = [
    `To: ${toSingleLine(audience)}${people === '' ? '' : ` (${people})`}`,
    ...(ways.length === 0 || exercise ? [] : [`Via: ${ways.map(toSingleLine).join(', ')}`]),
    ...(subject.trim() === '' ? [] : [`Subject: ${toSingleLine(subject)}`]),
  ];
  return `${head.join('\n')}\n\n${text.replace(/\r\n?/gu, '\n').trimEnd()}\n`;
}
