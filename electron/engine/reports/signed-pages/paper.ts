/** Signs exported pages with the device key. */
import { hash } from 'node:crypto';
import type { Element } from 'hast';
import { h } from 'hastscript';
import { EngineError } from '../../../contract/errors.ts';
import { type DeviceSeal, type Paper, renderPaper } from '../../base/document/paper.ts';
import { toNoteLine } from '../../base/signed-note/note.ts';
import { keyFingerprint } from '../../audit-log/journal/hash-to-words.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { addPageSignature, signBytes } from './signed-page.ts';

/**
 * @param checkpoint The checkpoint for the footer. By default, a new one is created.
 * @throws EngineError `waiting` if the device key is locked, or `disk` if the audit log cannot be written.
 */
export function signPaper(journal: Journal, paper: Paper, checkpoint?: DeviceSeal['checkpoint']): string {
  const content = renderPaper(paper, newSeal(journal, checkpoint));
  const data = describePage(paper, content);
  const { wall } = journal.append({ type: 'page.signed', run: null, actor: 'device', data });
  return addPageSignature({ content, note: signBytes(journal, { ...data, at: wall }) });
}

/**
 * Like `signPaper`, for the hundreds of pages of one archive. They share a checkpoint and embed no fonts, and the caller
 * records their digests in the audit log.
 */
export function batchSigner(journal: Journal, at: string): (paper: Paper) => string {
  const seal = newSeal(journal);
  return (paper) => {
    const content = renderPaper({ ...paper, hasFonts: false }, seal);
    return addPageSignature({ content, note: signBytes(journal, { ...describePage(paper, content), at }) });
  };
}

function newSeal(journal: Journal, checkpoint?: DeviceSeal['checkpoint']): DeviceSeal {
  journal.deviceSigner(); // A refused checkpoint would be recorded as pending work.
  return {
    fingerprint: keyFingerprint(journal.device.vkey),
    checkpoint: checkpoint ?? journal.checkpoint('signed report'),
  };
}

function describePage({ title, logTitle = title }: Paper, content: string): { title: string; sha256: string } {
  return { title: toNoteLine(logTitle), sha256: hash('sha256', content) };
}

/** Like `signPaper`, for a page that is needed even if it cannot be signed. It then says that it is unsigned. */
export function exportPaper(journal: Journal, paper: Paper): string {
  try {
    return signPaper(journal, paper);
  } catch (thrown) {
    return renderUnsigned(paper, thrown);
  }
}

/** @param thrown What prevented the signature. Its message may contain local paths, so the page does not quote it. */
export function renderUnsigned(paper: Paper, thrown: unknown): string {
  if (!(thrown instanceof EngineError)) throw thrown;
  const unsigned = thrown.code === 'waiting' ? 'the device key was locked' : 'the audit log could not be written';
  return renderPaper(paper, { unsigned });
}

export function section(title: string, content: readonly Element[]): Element {
  return h('section.part', [h('h2', title), ...content]);
}

/** A blank line in the footer, for a page that no person signs with a key. */
export const SIGN_MANUALLY = [{ name: '', label: 'Name, date, signature' }];
