/** The page's calls that write, import and edit a runbook. */
import { hash } from 'node:crypto';
import { userInfo } from 'node:os';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { checkRunbookText, markReviewed } from '../../runbooks/authoring/edit-runbook.ts';
import { findKnownBackup } from '../../runbooks/authoring/known-backup.ts';
import { writeNewRunbook } from '../../runbooks/authoring/new-runbook.ts';
import { saveRunbook } from '../../runbooks/authoring/save-runbook.ts';
import { needsImport } from '../../runbooks/own-runbooks/needs-import.ts';
import type { DataFolder } from '../data-folder/open-data-folder.ts';
import { readTextFile } from '../../base/files/read-text-file.ts';
import type { Handlers } from './serve-page.ts';

export function authoringHandlers({ added, proofs }: DataFolder, changed: () => void) {
  const author = () => ({ owner: userInfo().username, now: new Date() });
  return {
    'runbook.compose': async (answers) => {
      // Not before the next answer: a half-typed path names folders that nobody meant.
      const place = answers.onto === '' ? '' : answers.backup.trim();
      const known = await findKnownBackup(place, (at) => proofs.recognise({ at }));
      const { text } = writeNewRunbook(answers, author(), known);
      return { text, ...checkRunbookText(text, null, new Date()) };
    },
    'runbook.identify': ({ path }) => ({ needs_import: needsImport(path) }),
    'runbook.open': async (request) => {
      const path = added.originalOf(request.path);
      if (needsImport(path)) {
        const { importRunbook } = await import('../../runbooks/authoring/import-runbook.ts');
        const { text, format, notes } = importRunbook(path, author());
        return { text, file: null, imported: { format, notes } };
      }
      const { text, bytes } = readTextFile(path, { largest: SIZE_LIMITS.runbook });
      return { text, file: { path, sha256: hash('sha256', bytes) }, imported: null };
    },
    'runbook.check': ({ text, path }) => checkRunbookText(text, path, new Date()),
    'runbook.review': ({ text, step }) => ({ text: markReviewed(text, step).text }),
    'runbook.save': ({ path, text, replaces }) => {
      const sha256 = saveRunbook(path, text, replaces);
      changed();
      return { path, sha256 };
    },
  } satisfies Partial<Handlers>;
}
