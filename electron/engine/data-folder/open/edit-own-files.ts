/** Edits the files of a user's system and reloads them. Files that were signed are signed again. */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import { readTextFile } from '../../base/files/read-text-file.ts';
import { withRunbooksLast, writeAllOrNone } from '../../runbooks/authoring/save-runbook.ts';
import { isExample, withoutReplacedExamples } from '../../runbooks/format/examples.ts';
import { readBesideOnDisk } from '../../runbooks/format/includes.ts';
import { type LibraryEntry, RUNBOOK_SUFFIX } from '../../runbooks/format/library.ts';
import { parseRunbook } from '../../runbooks/format/parse.ts';
import { readRunbookBytes, toRunbookError } from '../../runbooks/format/read-runbook.ts';
import type { AddedRunbookManager } from '../../runbooks/own-runbooks/added-runbooks.ts';
import type { RunbookLibrary } from './runbook-library.ts';

/** The parts of a data folder that editing needs. */
export interface EditableFolder {
  readonly dataDir: string;
  readonly library: RunbookLibrary;
  readonly added: AddedRunbookManager;
}

export type OwnEntry = LibraryEntry & { runbook: Runbook };

export function entriesOfSystem({ library }: EditableFolder, system: string): OwnEntry[] {
  return withoutReplacedExamples(library.list()).flatMap(({ runbook, ...entry }) =>
    runbook?.front.system === system ? [{ ...entry, runbook }] : [],
  );
}

/** Returns the reason why the files are read-only, or null if they can be edited. */
export function whyReadOnly({ dataDir, added }: EditableFolder, entry: OwnEntry): string | null {
  if (isExample(entry)) return 'This is a built-in example. Copy it to make changes.';
  if (entry.path.startsWith(kitRoot(dataDir)))
    return `Its files were imported from the recovery kit. Edit them on the laptop that builds the kit. If that is lost, add a copy of ${dirname(entry.path)}.`;
  const addition = added.list().find(({ runbooks }) => runbooks.some(({ path }) => path === entry.path));
  const isGone = addition?.linked === false && added.originalOf(entry.path) === entry.path;
  return isGone ? `The original, ${addition.from}, was not found.` : null;
}

/** Edits the files in one runbook's folder. Changes are buffered until `save`. */
export class RunbookFileEditor {
  /** Parsed from the original file, which is newer than the added copy after an interrupted or external edit. */
  readonly runbook: Runbook;
  readonly #folder: EditableFolder;
  readonly #entry: OwnEntry;
  readonly #original: string;
  readonly #texts = new Map<string, string>();

  /** @throws EngineError `refused` if the files are read-only. */
  constructor(folder: EditableFolder, entry: OwnEntry) {
    const why = whyReadOnly(folder, entry);
    if (why !== null)
      throw new EngineError('refused', `Runbook ${entry.runbook.front.id} is read-only.`, { hint: why });
    this.#folder = folder;
    this.#entry = entry;
    this.#original = folder.added.originalOf(entry.path);
    this.runbook = parseRunbook(readRunbookBytes(this.#original), this.#original).runbook ?? entry.runbook;
  }

  get runbookFile(): string {
    return basename(this.#original);
  }

  /** Returns the runbooks of the same system in this folder. */
  listRunbookFiles(): string[] {
    const siblings = this.#listNeighbours().filter(({ runbook }) => runbook.front.system === this.runbook.front.system);
    return [...new Set([this.runbookFile, ...siblings.map(({ path }) => basename(path))])];
  }

  /** Includes the buffered changes. Returns an empty string if the file does not exist. */
  read(file: string): string {
    return this.#texts.get(file) ?? this.#readSaved(file) ?? '';
  }

  edit(file: string, change: (text: string) => string): void {
    this.#texts.set(file, change(this.read(file)));
  }

  /**
   * @returns Whether the runbook is signed after the change.
   * @throws EngineError `refused` if the change would make a runbook invalid. No files are modified in that case.
   */
  async save(by: string): Promise<boolean> {
    const { added } = this.#folder;
    for (const file of this.listRunbookFiles()) this.#requireValid(file);
    const changed = withRunbooksLast(this.#texts).filter(([file, text]) => this.#readSaved(file) !== text);
    const names = changed.map(([file]) => file);
    const created = names.filter((file) => file.endsWith(RUNBOOK_SUFFIX) && this.#readSaved(file) === null);
    const additions = this.#listAdditions(names);
    // A new runbook is added like this one, unless the whole folder is.
    const model = additions.find(({ path }) => path === this.#original);
    if (model !== undefined) additions.push(...created.map((file) => ({ ...model, path: this.#pathOf(file) })));
    const texts = changed.map(([file, text]) => [this.#pathOf(file), text] as const);
    const undo = withDiskErrors('saving the change', () => writeAllOrNone(texts));
    try {
      for (const { path, link, sign } of additions)
        await added.add({ path, link, sign, by, digest: added.plan(path).digest });
      return additions.some(({ isOwn, sign }) => isOwn && sign);
    } catch (thrown) {
      undo();
      throw thrown;
    }
  }

  #requireValid(file: string): void {
    const path = this.#pathOf(file);
    const onDisk = readBesideOnDisk(path);
    const bytesOf = (name: string) => (this.#texts.has(name) ? Buffer.from(this.read(name)) : onDisk(name));
    const { runbook, findings } = parseRunbook(Buffer.from(this.read(file)), path, bytesOf);
    if (runbook === null) throw toRunbookError(findings, path);
  }

  /**
   * Each runbook may have been added by itself, with its own signature on the files that it shares: the system file
   * with its siblings, and the contacts with other systems.
   */
  #listAdditions(changed: readonly string[]) {
    const { added } = this.#folder;
    const all = added.list();
    const additionOf = (entry: OwnEntry) =>
      all.find(({ runbooks }) => runbooks.some(({ path }) => path === entry.path));
    const siblings = this.#listNeighbours().filter(
      ({ runbook: { front, audiences } }) =>
        front.system === this.runbook.front.system ||
        audiences.some(({ people }) => changed.some((file) => people?.startsWith(`${file}#`))),
    );
    return [...Map.groupBy([this.#entry, ...siblings], additionOf)].flatMap(([addition, [entry]]) => {
      if (addition === undefined) return [];
      const { before, errors } = added.plan(addition.from);
      // Do not re-sign if the folder has other changes, because the signature would cover those too.
      const isUnchanged = before != null && Object.values(before.changes).flat().length === 0;
      const sign = entry?.signature.state === 'signed' && isUnchanged;
      const isOwn = entry === this.#entry;
      // An unsigned copy would otherwise keep the old settings.
      const isUpdated = sign || (isUnchanged && !addition.linked);
      return isOwn || (isUpdated && errors === 0) ? { path: addition.from, link: addition.linked, sign, isOwn } : [];
    });
  }

  #listNeighbours(): OwnEntry[] {
    const { library, added } = this.#folder;
    return library.list().flatMap((entry) => {
      const { runbook, path } = entry;
      const isNeighbour = !isExample(entry) && dirname(added.originalOf(path)) === dirname(this.#original);
      return isNeighbour && runbook !== null ? { ...entry, runbook } : [];
    });
  }

  #pathOf(file: string): string {
    return join(dirname(this.#original), file);
  }

  #readSaved(file: string): string | null {
    const path = this.#pathOf(file);
    return existsSync(path) ? readTextFile(path, { largest: SIZE_LIMITS.runbook }).text : null;
  }
}
