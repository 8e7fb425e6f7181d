/** Creates runbook drafts and lists the available runbooks. */
import type { NewRunbookAnswers } from '../../../contract/new-runbook.ts';
import { accountName } from '../../base/platform/account-name.ts';
import { findKnownBackup } from '../../runbooks/authoring/known-backup.ts';
import type { Author } from '../../runbooks/authoring/runbook-text.ts';
import { entryError, type LibraryEntry } from '../../runbooks/format/library.ts';
import { planBlank } from '../system-plan/plan-blank.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';

export const currentAuthor = (): Author => ({ owner: accountName(), now: new Date() });

/** @param open Only called if `backupPath` exists. */
export async function composeRunbook(open: () => DataFolder, answers: NewRunbookAnswers, backupPath: string) {
  const known = await findKnownBackup(backupPath, (at) => open().proofs.recognise({ at }));
  return { plan: planBlank(answers, currentAuthor(), known), known };
}

/** Fields that cannot be read from an invalid runbook are null. */
export function summariseRunbook(entry: LibraryEntry) {
  const { id, runbook, path, sha256, signature } = entry;
  return {
    id,
    title: runbook?.front.title ?? null,
    system: runbook?.front.system ?? null,
    severity: runbook?.front.severity ?? null,
    ...(runbook?.front.draft === true ? { draft: true } : {}),
    path,
    sha256,
    steps: runbook?.steps.length ?? 0,
    parts: (runbook?.parts ?? []).map((part) => ({ id: part.id, title: part.title })),
    signature,
    error: entryError(entry),
  };
}
