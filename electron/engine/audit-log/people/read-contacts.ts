/**
 * Reads a runbook's `contacts.yaml`. Parsing is strict, because a misspelt field would silently hide a phone number.
 */
import { hash } from 'node:crypto';
import { basename } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { Contacts } from '../../../contract/runbook.ts';
import { readTextFile } from '../../base/files/read-text-file.ts';
import { checkYaml, type YamlResult } from '../../base/files/read-yaml.ts';
import { findEmailProblem, findPhoneProblem } from './contact-problems.ts';

export type Contact = Contacts[string][number];

/** Days until a contact's verification expires, unless the runbook overrides it. */
export const DEFAULT_VERIFICATION_DAYS = 90;

/** Parse cache. A large directory takes seconds to parse, and a run requests it for every audience. */
const parsed = new Map<string, { sha256: string; read: YamlResult<Contacts> }>();

function parseContacts(path: string, name: string): YamlResult<Contacts> {
  const { bytes, text } = readTextFile(path, { largest: SIZE_LIMITS.contacts, name });
  const sha256 = hash('sha256', bytes);
  const known = parsed.get(path);
  if (known?.sha256 === sha256) return known.read;
  // The size limit was already applied to the file. A UTF-16 file can grow when converted to UTF-8.
  const read = checkYaml(Contacts, text, Infinity);
  parsed.set(path, { sha256, read });
  return read;
}

/** Returns the contacts, or an error message in the form `contacts.yaml:LINE: MESSAGE FIX`. */
export function readContacts(path: string): Contacts | string {
  const name = basename(path);
  try {
    const read = parseContacts(path, name);
    if (read.ok) return read.value;
    const [fault] = read.faults;
    return fault === undefined ? `${name} cannot be read.` : `${name}:${fault.line}: ${fault.message} ${fault.fix}`;
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    return `${thrown.at?.line === undefined ? '' : `${name}:${thrown.at.line}: `}${thrown.message}${thrown.code === 'not-found' || thrown.hint === undefined ? '' : ` ${thrown.hint}`}`;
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
