/** Reads a runbook's `contacts.yaml`. */
import { hash } from 'node:crypto';
import { basename } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import type { Contacts } from '../../../contract/runbook.ts';
import { readBytesWithLimit } from '../../base/files/read-text-file.ts';
import { parseContacts } from './parse-contacts.ts';
import { normalizeCharacters } from '../../base/files/plain-characters.ts';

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

// Validates phone numbers and email addresses, so typos are found before an incident.

/** Matches redacted values, which are useless during an incident. */
const MASKED = /[*•?]|…|\.{3}|(?<![\p{L}\d])[xX_]{2,}(?![\p{L}\d])/u;
/** Matches an extension after the number. */
const EXTENSION = /\s*(?:,|;|\/)?\s*(?:ext(?:ension)?\.?|extn\.?|x|#|,+|;ext=|dw|durchwahl|\/)\s*\d{1,8}#?$/iu;
/** Separates multiple numbers in one field. */
const BETWEEN = /\s+(?:or|and|oder|\/|\|)\s+|\s*[;\n|]\s*/u;
/** Upper bound for an E.164 number plus the dialling prefix that some countries use. */
const MAX_DIGITS = 18;

/** Returns why the number is invalid as a lower-case clause, or null if it is valid. */
export function findPhoneProblem(written: string): string | null {
  const numbers = normalizeCharacters(written)
    .trim()
    .replace(/^(?:tel|sms|phone|mobile):\s*/iu, '')
    .replace(EXTENSION, '')
    .split(BETWEEN)
    .filter((part) => part !== '');
  return numbers.length === 0 ? 'it is empty' : (numbers.map(faultOfOne).find((fault) => fault !== null) ?? null);
}

function faultOfOne(written: string): string | null {
  if (MASKED.test(written)) return 'it is incomplete';
  const number = written
    .replace(EXTENSION, '')
    .replace(/\((?:home|work|mobile|office|private|direct|day|night|0)\)/giu, '')
    .trim();
  const letter = /\p{L}/u.exec(number)?.[0];
  if (letter !== undefined)
    return /\d/u.test(number)
      ? `it contains the letter ${letter}${/[oO]/u.test(letter) ? ' instead of a zero' : ''}`
      : 'it contains no digits';
  const other = /[^\d\s()+./\u2010-\u2015\u2212-]/u.exec(number)?.[0];
  if (other !== undefined) return `it contains "${other}"`;
  const digits = number.replace(/\D/gu, '');
  if (/.\+/u.test(number.replace(/^\(/u, ''))) return 'it has a "+" in the middle';
  if (digits.length < 3) return digits === '' ? 'it contains no digits' : 'it is too short';
  if (digits.length > MAX_DIGITS) return `it is too long (${digits.length} digits)`;
  if (digits.length > 4 && new Set(digits).size === 1) return 'it is a placeholder';
  if (!/^\(?\+/u.test(number)) return null;
  if (digits.startsWith('0')) return 'a country code cannot start with 0';
  return digits.length < 7 ? 'it is too short for an international number' : null;
}

/** Returns why the address is invalid, or null if it is valid. A display name is allowed: `Ann <ann@example.org>`. */
export function findEmailProblem(written: string): string | null {
  const addresses = normalizeCharacters(written)
    .trim()
    .replace(/^mailto:/iu, '')
    .split(/\s*[,;\n]\s*/u)
    .filter((part) => part !== '');
  return addresses.length === 0
    ? 'it is empty'
    : (addresses.map(faultOfOneAddress).find((fault) => fault !== null) ?? null);
}

function faultOfOneAddress(written: string): string | null {
  const address = /<([^<>]*)>$/u.exec(written)?.[1] ?? written;
  if (MASKED.test(address)) return 'it is incomplete';
  const parts = address.split('@');
  if (parts.length !== 2) return parts.length < 2 ? 'it has no @' : 'it has more than one @';
  const [person = '', host = ''] = parts;
  if (/\s/u.test(address)) return 'it contains a space';
  if (person === '' || host === '') return 'it is incomplete';
  if (/^\.|\.\.|\.$|["'<>()[\]:]/u.test(person)) return `"${person}" is not a valid mailbox name`;
  const isHost = /^(?:[\p{L}\p{N}](?:[\p{L}\p{N}-]*[\p{L}\p{N}])?\.)+(?:\p{L}{2,}|xn--[a-z0-9-]+)$/u.test(host);
  return isHost ? null : `"${host}" is not a valid domain`;
}
