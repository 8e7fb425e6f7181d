/** Reads the file of a runbook for the editor. */
import { hash } from 'node:crypto';
import { EngineError } from '../../../contract/errors.ts';
import { type ReadDraft, readDraft } from '../../runbooks/authoring/draft/read-draft.ts';
import { readBesideOnDisk } from '../../runbooks/format/includes.ts';
import { decodeRunbook } from '../../runbooks/format/limits.ts';
import { readRunbookBytes } from '../../runbooks/format/read-runbook.ts';
import { findSystem } from '../../runbooks/system-file/read-system.ts';

export interface SavedFile extends ReadDraft {
  text: string;
  sha256: string;
}

/** @throws EngineError `not-found`, or `refused` if it is no text or too large */
export function readSavedFile(path: string): SavedFile {
  const bytes = readRunbookBytes(path);
  const decoded = decodeRunbook(bytes);
  if ('finding' in decoded) throw new EngineError('refused', decoded.finding.message, { hint: decoded.finding.fix });
  const { text } = decoded;
  const draft = readDraft(text, (name) => findSystem(name, readBesideOnDisk(path)).system);
  return { ...draft, text, sha256: hash('sha256', bytes) };
}
