/** This laptop's signature over the bytes of a report's HTML or JSON file. It lies in the file itself. */
import { z } from 'zod';
import { attempt } from '../../base/platform/attempt.ts';
import { addPageSignature, splitSignedPage, type SignedFile } from '../signed-pages/signed-page.ts';

export type SignableFormat = 'html' | 'json';

/** @param note signed over `content` */
export function addFileSignature(format: SignableFormat, { content, note }: SignedFile): string {
  return format === 'html' ? addPageSignature({ content, note }) : setJsonSignature(content, note).text;
}

/** Null unless the file is, byte for byte, what `addFileSignature` makes. */
export function splitSignedFile(format: SignableFormat, file: string): SignedFile | null {
  if (format === 'html') return splitSignedPage(file);
  const removed = attempt(() => setJsonSignature(file, undefined));
  if (typeof removed?.before !== 'string') return null;
  const signed = { content: removed.text, note: removed.before };
  return addFileSignature(format, signed) === file ? signed : null;
}

/** These schemas hand back the objects that they were given, so the members keep their order. */
const Members = z.custom<Record<string, unknown>>((value) => typeof value === 'object' && value !== null);
const Signatures = z.object({ approval: z.object({ signatures: z.array(Members) }) });

/** It goes beside the newest signature of a person, because the digest of the data leaves those out. */
function setJsonSignature(json: string, note: string | undefined): { text: string; before: unknown } {
  const report: unknown = JSON.parse(json);
  const newest = Members.parse(Signatures.parse(report).approval.signatures.at(-1));
  const before = newest['file_signature'];
  delete newest['file_signature'];
  newest['file_signature'] = note;
  return { text: `${JSON.stringify(report, null, 2)}\n`, before };
}
