/** What the commands that write a runbook share. */
import { userInfo } from 'node:os';
import { join } from 'node:path';
import type { Author } from '../engine/runbooks/authoring/runbook-text.ts';
import { saveRunbook } from '../engine/runbooks/authoring/save-runbook.ts';
import { RUNBOOK_SUFFIX } from '../engine/runbooks/format/library.ts';
import type { Session } from './session.ts';

export const OUT_OPTION = ['--out <path>', 'the file or folder to write to; default: this folder'] as const;

export function currentAuthor(): Author {
  return { owner: userInfo().username, now: new Date() };
}

/** @returns the path of the new file */
export function saveNewRunbook(session: Session, { id, text }: { id: string; text: string }, out = '.'): string {
  const path = session.path(out.endsWith('.md') ? out : join(out, `${id}${RUNBOOK_SUFFIX}`));
  saveRunbook(path, text, null);
  return path;
}
