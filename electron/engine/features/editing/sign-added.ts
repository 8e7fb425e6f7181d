/** Extends the signature of a folder to the runbooks that were added from it, which have signatures of their own. */
import { realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { AddPlan } from '../../../contract/added-runbooks.ts';
import { describeError, EngineError } from '../../../contract/errors.ts';
import { shellWord } from '../../../contract/quoting.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { Signer } from '../../base/signed-note/note.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { type Addition, readAdditions } from '../../runbooks/own-runbooks/added-state.ts';
import { isAtOrBelow } from '../../runbooks/own-runbooks/how-to-sign.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readTrustedKeys } from '../../data-folder/open/trusted-keys.ts';

export interface SignedAddition {
  from: string;
  /** Why it is not signed, or null if it is. */
  problem: string | null;
}

interface SignedFolder {
  path: string;
  signer: Signer;
  by: string;
}

const realPathOf = (path: string): string => attempt(() => realpathSync(path)) ?? path;
const isInside = (path: string, folder: string): boolean => isAtOrBelow(realPathOf(path), realPathOf(folder));

export const listAdditionsOfFolder = (journal: Pick<JournalReader, 'events'>, path: string): Addition[] =>
  readAdditions(journal).filter(({ from }) => isInside(from, path) || isInside(path, from));

/** A copy is updated too, because a recovery would otherwise run the files from before the edit. */
export async function signAddedRunbooks(folder: DataFolder, signed: SignedFolder): Promise<SignedAddition[]> {
  const results: SignedAddition[] = [];
  const current = folder.added.list();
  for (const addition of listAdditionsOfFolder(folder.journal, signed.path)) {
    const { from } = addition;
    const isSigned = current.some((one) => one.from === from && one.linked && one.signature.state === 'signed');
    try {
      if (!isSigned) await signAddition(folder, addition, signed);
      results.push({ from, problem: null });
    } catch (thrown) {
      if (!(thrown instanceof EngineError)) throw thrown;
      results.push({ from, problem: describeError(thrown) });
    }
  }
  return results;
}

async function signAddition(
  { added, dataDir, journal }: DataFolder,
  addition: Addition,
  { path, signer, by }: SignedFolder,
): Promise<void> {
  const { from, copy } = addition;
  const hint = `To sign it with the device key, run: blackstart runbook add ${shellWord(from)} --sign`;
  if (!readTrustedKeys(dataDir, journal.device.vkey).some(({ vkey }) => vkey === signer.vkey))
    throw new EngineError('refused', `This laptop does not trust the key ${signer.name}.`, { hint });
  const plan = added.plan(from);
  const base = plan.is_folder ? from : dirname(from);
  const outside = listUnsignedFiles(addition, plan).find((file) => !isInside(join(base, file), path));
  if (outside !== undefined)
    throw new EngineError('refused', `Its file ${outside} is outside the signed folder.`, { hint });
  await added.add({ path: from, link: copy === null, sign: true, by, digest: plan.digest }, signer);
}

function listUnsignedFiles({ signature }: Addition, { files, before }: AddPlan): string[] {
  if (signature !== null && before !== null) return Object.values(before.changes).flat();
  return files.filter(({ data }) => !data).map(({ path }) => path);
}
