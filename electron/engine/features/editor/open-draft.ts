/** Opens a saved runbook, a document or an empty page as a draft. It writes nothing, and runs nothing. */
import type { Draft } from '../../../contract/editor/draft.ts';
import type { EditorSetting, EditorSource, ImportNote, OpenedDraft } from '../../../contract/editor/methods.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readSurroundings } from '../../runbooks/authoring/draft/surroundings.ts';
import type { ImportedDocument } from '../../runbooks/authoring/import/read-source.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import { needsImport } from '../../runbooks/own-runbooks/needs-import.ts';
import type { System } from '../../runbooks/system-file/system.ts';
import { findReadOnlyReason } from './save-draft.ts';
import { readSavedFile } from './saved-file.ts';
import { listTestedBackups } from './tested-backups.ts';

const EMPTY: Draft = {
  file: null,
  document: null,
  facts: { title: '', rto: null, rpo: null, every: null, attachTo: null },
  front: '',
  items: [],
  contacts: [],
  harmless: [],
};

function describeSetting(folder: DataFolder, system: System | null, readOnly: string | null): EditorSetting {
  const { hosts } = readSurroundings('', [], system);
  const backups = [...listTestedBackups(folder.proofs.list(), system)].map(([id, { name, entry, targetKind }]) => ({
    id,
    label: `${name} (${entry.at})`,
    restoresTo: targetKind === 'folder' ? ('folder' as const) : ('database' as const),
  }));
  const targets = Object.keys(system?.definition.places ?? {}).filter((name) => !hosts.includes(name));
  const systems = new Set(ownRunbooksIn(folder.library.list()).map(({ front }) => front.system));
  return { hosts, backups, targets, systems: [...systems], readOnly };
}

function openSaved(folder: DataFolder, given: string): OpenedDraft {
  const path = folder.added.originalOf(given);
  const { front, facts, items, system, sha256 } = readSavedFile(path);
  const draft = { ...EMPTY, file: { path, sha256 }, facts, front, items };
  return { draft, setting: describeSetting(folder, system, findReadOnlyReason(folder, given)), notes: [] };
}

async function openDocument(document: ImportedDocument): Promise<{ draft: Draft; notes: ImportNote[] }> {
  // The parsers would slow down every start.
  const { importDocument } = await import('../../runbooks/authoring/import/import-document.ts');
  return importDocument(document);
}

/** @throws EngineError `not-found`, or `refused` if it cannot be read */
export async function openDraft(folder: DataFolder, source: EditorSource): Promise<OpenedDraft> {
  if ('runbook' in source) {
    const entry = folder.library.list().find(({ id }) => id === source.runbook);
    return openSaved(folder, (entry ?? folder.library.find(source.runbook)).path);
  }
  if ('path' in source && !needsImport(source.path)) return openSaved(folder, source.path);
  const { draft, notes } = 'empty' in source ? { draft: EMPTY, notes: [] } : await openDocument(source);
  return { draft, notes, setting: describeSetting(folder, null, null) };
}
