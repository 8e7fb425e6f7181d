/** Reads a runbook's `contacts.yaml`. */
import { hash } from 'node:crypto';
import { basename } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import type { Contacts } from '../../../contract/runbook.ts';
import { readBytesWithLimit } from '../../base/files/read-text-file.ts';
import { parseContacts } from './parse-contacts.ts';
import { findEmailProblem, findPhoneProblem } from './contact-problems.ts';

export type Contact = Contacts[string][number];

/** Days until a contact's verification expires, unless the runbook overrides it. */
export const DEFAULT_VERIFICATION_DAYS = 90;

const MAX_NAMED_FAULTS = 5;

export interface ContactsFile {
  /** Everything that could be read, even if there is a problem. */
  contacts: Contacts;
  /** The faults, each in the form `contacts.yaml:LINE: MESSAGE FIX`. */
  problem: string | null;
}

/** Parse cache. A large directory takes seconds to parse, and a run requests it for every audience. */
const parsed = new Map<string, { sha256: string; read: ContactsFile }>();

function readCached(path: string): ContactsFile {
  const name = basename(path);
  const bytes = readBytesWithLimit(path, { largest: SIZE_LIMITS.contacts, name });
  const sha256 = hash('sha256', bytes);
  const known = parsed.get(path);
  if (known?.sha256 === sha256) return known.read;
  const { contacts, faults } = parseContacts(bytes);
  const named = faults.slice(0, MAX_NAMED_FAULTS).map(({ line, message, fix }) => `${name}:${line}: ${message} ${fix}`);
  if (faults.length > named.length) named.push(`(and ${faults.length - named.length} more)`);
  const read = { contacts, problem: named.length === 0 ? null : named.join(' ') };
  parsed.set(path, { sha256, read });
  return read;
}

export function readContacts(path: string): ContactsFile {
  try {
    return readCached(path);
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    const hint = thrown.code === 'not-found' || thrown.hint === undefined ? '' : ` ${thrown.hint}`;
    return { contacts: {}, problem: `${thrown.message}${hint}` };
  }
}

/** Returns why the contact details are unusable, or null if they are valid. */
export function findContactProblem({ name, phone, email, sms }: Contact): string | null {
  const isGiven = (way: string | undefined): way is string => way !== undefined && way.trim() !== '';
  if (![phone, email, sms].some(isGiven))
    return `${name} cannot be reached: no phone number, email address or SMS number is listed`;
  for (const number of [phone, sms].filter(isGiven)) {
    const fault = findPhoneProblem(number);
    if (fault !== null) return `${name} cannot be reached: the phone number "${number}" is invalid because ${fault}`;
  }
  const fault = isGiven(email) ? findEmailProblem(email) : null;
  return fault === null
    ? null
    : `${name} cannot be reached: the email address "${email ?? ''}" is invalid because ${fault}`;
}
