/** Parses a contacts file. Every fault is reported, but none hides the other people, who may be needed in an incident. */
import { isUtf8 } from 'node:buffer';
import { Contacts, type LintFinding } from '../../../contract/runbook.ts';
import { Id } from '../../../contract/scalars.ts';
import { decodeText, normalizeLines } from '../../base/files/decode-text.ts';
import { type FieldPath, sortAndDeduplicate } from '../../base/files/lint-finding.ts';
import { isRecord, valueAt } from '../../base/files/plain-data.ts';
import { withoutFence } from '../../base/files/read-yaml.ts';
import { validateBlock } from '../../base/files/validate.ts';
import { parseBlock, type ParsedBlock } from '../../base/files/yaml-block.ts';

export interface ParsedContacts {
  contacts: Contacts;
  faults: Pick<LintFinding, 'line' | 'message' | 'fix'>[];
}

const Person = Contacts.valueType.element;
/** Also matches a group name that lacks its colon, or is indented by one character. */
const GROUP_LINE = /^\s?["']?([\p{L}\d][\p{L}\d _.-]{0,99})["']?:?\s*(\[.*|#.*)?$/u;

// The size limit was already applied to the file. A UTF-16 file can grow when converted to UTF-8.
const parse = (text: string): ParsedBlock =>
  parseBlock(text, { contentLine: 1, indent: 0 }, { kind: 'file', largest: Infinity });

export function parseContacts(bytes: Buffer): ParsedContacts {
  const decoded = decodeText(bytes);
  if (decoded.ok) return parseText(withoutFence(decoded.text));
  return { contacts: bytes.includes(0) ? {} : parseText(decodeLegacy(bytes)).contacts, faults: [decoded.fault] };
}

/** A wrong guess garbles a name, but not a phone number or an address. */
function decodeLegacy(bytes: Buffer): string {
  const legacy = new TextDecoder('windows-1252');
  const text = bytes.toString('latin1').replace(/[\x80-\xff]+/gu, (run) => {
    const own = Buffer.from(run, 'latin1');
    return isUtf8(own) ? own.toString() : legacy.decode(own).replace(/\p{C}/gu, '?');
  });
  return normalizeLines(text);
}

function parseText(text: string): ParsedContacts {
  const block = parse(text);
  const errors = block.findings.filter(({ severity }) => severity === 'error');
  if (errors.length > 0) {
    const groups = [...splitEntries(text)].map(([id, entries]) => [id, entries.flatMap(parseEntry)]);
    return { contacts: keepValid(Object.fromEntries(groups)), faults: sortAndDeduplicate(errors) };
  }
  const data = readGroups(block);
  const checked = validateBlock(Contacts, { ...block, data });
  if (checked.ok) return { contacts: checked.value, faults: [] };
  return { contacts: keepValid(data), faults: sortAndDeduplicate(checked.findings) };
}

function readGroups(block: ParsedBlock): unknown {
  if (!isRecord(block.data)) return block.data ?? {};
  const groups = Object.entries(block.data).map(([id, people]) => [
    id,
    Array.isArray(people) ? people.map((_, index) => readFields(block, [id, index])) : people,
  ]);
  return Object.fromEntries(groups);
}

/** Omits empty fields, and takes a number as it was typed, with its plus sign or leading zero. */
function readFields(block: ParsedBlock, path: FieldPath): unknown {
  const entry = valueAt(block.data, path);
  if (!isRecord(entry)) return entry;
  const fields = Object.entries(entry)
    .filter(([field, value]) => value !== null || !Object.hasOwn(Person.shape, field))
    .map(([field, value]) => [field, typeof value === 'number' ? block.sourceOf([...path, field]) : value]);
  return Object.fromEntries(fields);
}

/** Splits text that is not valid YAML into the entries of each group. Entries are flat, so indentation is dropped. */
function splitEntries(text: string): Map<string, string[]> {
  const groups = new Map<string, string[]>();
  let entries: string[] = [];
  for (const written of text.split('\n')) {
    const [, id, rest = ''] = GROUP_LINE.exec(written) ?? [];
    const line = written.trim();
    if (line.startsWith('#')) continue;
    if (id !== undefined && !Object.hasOwn(Person.shape, id)) {
      entries = groups.get(id) ?? [];
      groups.set(id, entries);
      entries.push(rest);
    } else if (startsEntry(line, entries.at(-1))) entries.push(line.replace(/^-\s*/u, ''));
    else entries.push(`${entries.pop() ?? ''}\n${line}`);
  }
  return groups;
}

/** A second name starts an entry whose dash is missing. */
const startsEntry = (line: string, previous = ''): boolean =>
  line.startsWith('-') || (line.startsWith('name:') && previous.startsWith('name:'));

function parseEntry(text: string): unknown[] {
  const inBraces = /^\s*[[{]/u.test(text) ? text.replace(/\s# .*/gu, '').match(/\{[^{}]*\}/gu) : null;
  return (inBraces ?? [text]).map((one) => readFields(parse(one), []));
}

function keepValid(data: unknown): Contacts {
  const groups = Object.entries(isRecord(data) ? data : {}).filter(([id]) => Id.safeParse(id).success);
  return Object.fromEntries(groups.map(([id, people]) => [id, [people].flat().flatMap(keepValidFields)]));
}

function keepValidFields(entry: unknown): Contacts[string] {
  const fields = Object.entries(Person.shape).map(([field, schema]) => [
    field,
    schema.safeParse(valueAt(entry, [field])).data,
  ]);
  const person = Person.safeParse(Object.fromEntries(fields));
  return person.success ? [person.data] : [];
}
