/** Adds, updates and removes the user's runbooks. The source folder is never modified. */
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import type { AddedRunbooks, AddPlan, AddRequest } from '../../../contract/added-runbooks.ts';
import { EngineError } from '../../../contract/errors.ts';
import { isFinalRunStatus } from '../../../contract/run/final-status.ts';
import type { RunSummary } from '../../../contract/run/summary.ts';
import { pluralize } from '../../../contract/wording.ts';
import { createPrivateFolder, toDiskError, withDiskErrors } from '../../base/files/durable-file.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { type Signer, signNote } from '../../base/signed-note/note.ts';
import { NOT_SIGNED } from '../format/manifest.ts';
import { entriesOfAddition } from './added-entries.ts';
import {
  addedFolder,
  folderOf,
  originalPath,
  readAdditions,
  readRecordedFiles,
  RUNBOOKS_ADDED,
  RUNBOOKS_REMOVED,
  type Addition,
} from './added-state.ts';
import { removeFiles, stageFiles } from '../../base/files/staged-files.ts';
import { finishCopy, newStagingName, recoverCopies } from './finish-copies.ts';
import { planAddition, type PlanSources } from './plan-addition.ts';
import { formatSignedList, idsOf } from './survey.ts';

interface Deps extends PlanSources {
  journal: Journal;
  runs(): RunSummary[];
}

export class AddedRunbookManager {
  readonly #deps: Deps;
  #isCopying = false;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  list(): AddedRunbooks[] {
    return readAdditions(this.#deps.journal).map((addition) => this.#view(addition));
  }

  /** Returns the file to edit. Changes to the copy would be lost at the next update. */
  originalOf(path: string): string {
    for (const addition of readAdditions(this.#deps.journal)) {
      const folder = folderOf(addition, this.#deps.dataDir) + sep;
      const original = originalPath(addition, path, this.#deps.dataDir);
      if (addition.copy !== null && path.startsWith(folder) && existsSync(original)) return original;
    }
    return path;
  }

  plan(path: string): AddPlan {
    return planAddition(resolve(path), this.#deps).plan;
  }

  /** @throws EngineError `refused`, `disk`, or `waiting` if the key is locked. */
  async add(request: AddRequest, signer?: Signer): Promise<AddedRunbooks> {
    const { journal, dataDir } = this.#deps;
    const by = this.#requireReady(request.by);
    const { plan, place, survey, former, superseded } = planAddition(resolve(request.path), this.#deps);
    requireAddable(plan, request);
    if (former !== undefined && request.link !== (former.copy === null)) this.#requireUnused(former);
    for (const other of superseded) if (other.copy !== null) this.#requireUnused(other);
    const note = request.sign ? signNote(formatSignedList(survey.files), [signer ?? journal.deviceSigner()]) : null;
    const copy = request.link ? null : (former?.copy ?? randomBytes(6).toString('hex'));
    const blob = (text: string) => ({ ...journal.blobs.put(Buffer.from(text)) });
    const staging = newStagingName();
    this.#isCopying = true;
    try {
      recoverCopies(journal, dataDir); // An update only tracks the files of the previous version.
      createPrivateFolder(addedFolder(dataDir));
      if (copy !== null) await stageFiles(place.folder, survey, join(addedFolder(dataDir), staging));
      const files = blob(JSON.stringify(survey.files));
      const data = {
        from: plan.from,
        file: place.file,
        copy,
        by,
        files,
        signature: note === null ? null : blob(note),
        ...(superseded.length === 0 ? {} : { supersedes: superseded.map(({ from }) => from) }),
      };
      journal.append({
        type: RUNBOOKS_ADDED,
        run: null,
        actor: 'engine',
        data: copy === null ? data : { ...data, staging },
      });
      if (copy !== null) finishCopy(journal, dataDir, staging);
      else if (former !== undefined) this.#removeCopy(former);
      for (const other of superseded) this.#removeCopy(other);
    } catch (thrown) {
      recoverCopies(journal, dataDir);
      throw toDiskError(thrown, 'copying the runbook');
    } finally {
      this.#isCopying = false;
    }
    return this.#view(this.#find(plan.from));
  }

  /** @throws EngineError `not-found`, or `refused` if the runbook has an open run. */
  remove(from: string, name: string): AddedRunbooks {
    const by = this.#requireReady(name);
    const addition = this.#find(from);
    this.#requireUnused(addition);
    const removed = this.#view(addition);
    this.#deps.journal.append({ type: RUNBOOKS_REMOVED, run: null, actor: 'engine', data: { from, by } });
    withDiskErrors('removing the runbook', () => this.#removeCopy(addition));
    return removed;
  }

  #find(from: string): Addition {
    const found = readAdditions(this.#deps.journal).find((one) => one.from === from);
    if (found !== undefined) return found;
    throw new EngineError('not-found', `No runbook was added from ${from}.`, {
      hint: 'Specify the id of an added runbook, or the file or folder that was added.',
    });
  }

  #view(addition: Addition): AddedRunbooks {
    const { from, copy, by, at } = addition;
    const entries = entriesOfAddition(addition, this.#deps);
    const { signature } = entries[0] ?? NOT_SIGNED;
    return { from, linked: copy === null, by, at, signature, runbooks: entries.map(({ id, path }) => ({ id, path })) };
  }

  #removeCopy(addition: Addition): void {
    if (addition.copy === null) return;
    removeFiles(readRecordedFiles(this.#deps.journal, addition), folderOf(addition, this.#deps.dataDir));
  }

  /** @returns The name to record in the audit log. */
  #requireReady(by: string): string {
    if (this.#isCopying) refuse('Another runbook is being copied.', 'Wait for the copy to finish.');
    if (by.trim() !== '') return by.trim();
    throw new EngineError('usage', 'Your name is required.', {
      hint: 'Provide your name. It is recorded in the audit log.',
    });
  }

  /** An open run may still need the runbook's supporting files. */
  #requireUnused(addition: Addition): void {
    const ids = entriesOfAddition(addition, this.#deps).flatMap(idsOf);
    const open = this.#deps.runs().find(({ state, runbook }) => !isFinalRunStatus(state) && ids.includes(runbook.id));
    if (open !== undefined)
      refuse(`Run ${open.id} uses this runbook and is still open.`, 'Finish or abort the run first.');
  }
}

function refuse(message: string, hint: string): never {
  throw new EngineError('refused', message, { hint });
}

function requireAddable(plan: AddPlan, { digest, link }: AddRequest): void {
  if (plan.digest !== digest) refuse('The files have changed since they were checked.', 'Check them again.');
  if (plan.errors > 0)
    refuse(
      `Nothing was added: the linter found ${pluralize(plan.errors, 'error', 'errors')}.`,
      'Fix the runbook, then add it again.',
    );
  if (!link && plan.link_only !== null) refuse(plan.link_only, 'Link the runbook instead (--link).');
  if (link && plan.only_copy) refuse(`The original ${plan.from} was not found.`, 'Connect its disk, or keep the copy.');
}
