/** Selects the extended attributes and POSIX ACLs that a restore keeps, and gives them one form. */
import { CAPABILITY_ATTRIBUTE, isRefusedAttribute } from '../../base/files/attribute-rules.ts';

/** Pax records as GNU tar reads them. Each character of a value is one byte. */
export type FileAttributes = ReadonlyMap<string, string>;

export const XATTR = 'SCHILY.xattr.';
export const ACL = 'SCHILY.acl.';
/** It is only read for a warning, because it would give privileges to a program from an untrusted backup. */
export const CAPABILITY = `${XATTR}${CAPABILITY_ATTRIBUTE}`;

/** Linux rejects the names of other systems, such as `com.apple.quarantine`. POSIX ACLs have their own records. */
const LINUX_ATTRIBUTE = /^(?:user|security|btrfs|system(?!\.posix_acl_))\.[^\0]+$/u;
const ACL_ENTRY_BYTES = 8;
/** The tags of linux/posix_acl.h. */
const ACL_TAGS = new Map([
  [0x01, 'user:'],
  [0x02, 'user:ID'],
  [0x04, 'group:'],
  [0x08, 'group:ID'],
  [0x10, 'mask:'],
  [0x20, 'other:'],
]);

function isRestored(record: string): boolean {
  const name = record.slice(XATTR.length);
  return record.startsWith(XATTR) && LINUX_ATTRIBUTE.test(name) && !isRefusedAttribute(name);
}

export function selectAttributes(records: ReadonlyMap<string, string>): FileAttributes | undefined {
  if (records.size === 0) return undefined;
  const selected = new Map<string, string>();
  for (const [key, value] of records) {
    const isEncoded = key.startsWith('LIBARCHIVE.xattr.');
    const name = unescapeName(key.replace(/^LIBARCHIVE\./u, 'SCHILY.'));
    if (name !== CAPABILITY && !isRestored(name)) continue;
    selected.set(escapeName(name), isEncoded ? Buffer.from(value, 'base64').toString('latin1') : value);
  }
  for (const kind of ['access', 'default']) {
    // The binary form has ids, whereas GNU tar's text has the old host's account names.
    const binary = records.get(`${XATTR}system.posix_acl_${kind}`);
    const entries = binary === undefined ? parseTextAcl(records.get(ACL + kind) ?? '') : parseBinaryAcl(binary);
    // An access ACL with three entries only repeats the mode.
    if (entries.length > (kind === 'access' ? 3 : 0)) selected.set(ACL + kind, entries.join(','));
  }
  return selected.size === 0 ? undefined : selected;
}

export const escapeName = (name: string): string => name.replace(/[%=]/gu, (sign) => encodeURIComponent(sign));

export const unescapeName = (name: string): string =>
  name.replace(/(?:%[\dA-F]{2})+/gu, (codes) => Buffer.from(codes.replaceAll('%', ''), 'hex').toString());

/** bsdtar and Borg append the id to an entry that has a name. */
function parseTextAcl(text: string): string[] {
  return text.split(/[,\n]/u).flatMap((entry) => {
    const [, tag, name, rights, id = name] =
      /^(user|group|mask|other):([^:]*):([rwx-]{3})(?::(\d+))?/u.exec(entry) ?? [];
    return tag === undefined ? [] : `${tag}:${id}:${rights}`;
  });
}

function parseBinaryAcl(value: string): string[] {
  const bytes = Buffer.from(value, 'latin1');
  const entries: string[] = [];
  for (let at = 4; at + ACL_ENTRY_BYTES <= bytes.length; at += ACL_ENTRY_BYTES) {
    const subject = ACL_TAGS.get(bytes.readUInt16LE(at))?.replace('ID', String(bytes.readUInt32LE(at + 4)));
    const bits = bytes.readUInt16LE(at + 2);
    const rights = ['r', 'w', 'x'].map((letter, index) => (bits & (4 >> index) ? letter : '-'));
    if (subject !== undefined) entries.push(`${subject}:${rights.join('')}`);
  }
  return entries;
}

type TranslateId = (id: number) => number;

/** Returns a copy whose ACLs name other users and groups. */
export function withAclIds(attributes: FileAttributes, userOf: TranslateId, groupOf: TranslateId): Map<string, string> {
  const translate = (_entry: string, tag: string, id: string): string =>
    `${tag}:${(tag === 'user' ? userOf : groupOf)(Number(id))}:`;
  const translated = new Map(attributes);
  for (const [key, value] of attributes)
    if (key.startsWith(ACL)) translated.set(key, value.replace(/(user|group):(\d+):/gu, translate));
  return translated;
}
