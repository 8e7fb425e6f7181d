/** Embeds the device signature over a report's HTML or JSON bytes in the file itself. */
import { z } from 'zod';
import { attempt } from '../../base/platform/attempt.ts';
import { addPageSignature, splitSignedPage, type SignedFile } from '../signed-pages/signed-page.ts';

export type SignableFormat = 'html' | 'json';

/** @param note The signed note that covers `content`. */
export function addFileSignature(format: SignableFormat, { content, note }: SignedFile): string {
  return format === 'html' ? addPageSignature({ content, note }) : setJsonSignature(content, note).text;
}

/** Returns null unless the file matches the output of `addFileSignature` byte for byte. */
export function splitSignedFile(format: SignableFormat, file: string): SignedFile | null {
  if (format === 'html') return splitSignedPage(file);
  const removed = attempt(() => setJsonSignature(file, undefined));
  if (typeof removed?.before !== 'string') return null;
  const signed = { content: removed.text, note: removed.before };
  return addFileSignature(format, signed) === file ? signed : null;
}

/** These schemas return the input objects themselves, which preserves property order. */
const Members = z.custom<Record<string, unknown>>((value) => typeof value === 'object' && value !== null);
const Signatures = z.object({ approval: z.object({ signatures: z.array(Members) }) });

/** The file signature is stored with the latest personal signature, because the report digest excludes those. */
function setJsonSignature(json: string, note: string | undefined): { text: string; before: unknown } {
  const report: unknown = JSON.parse(json);
  const newest = Members.parse(Signatures.parse(report).approval.signatures.at(-1));
  const before = newest['file_signature'];
  delete newest['file_signature'];
  newest['file_signature'] = note;
  return { text: `${JSON.stringify(report, null, 2)}\n`, before };
}
