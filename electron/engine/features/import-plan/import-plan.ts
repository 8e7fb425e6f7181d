/** Imports a team's own document as a system: proposes it, and saves what the user has confirmed. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { ImportChoices, ImportedDocument } from '../../../contract/plan-import.ts';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { ImportPlan, ImportSetting } from '../../runbooks/authoring/proposal/propose-import.ts';
import { formatYaml } from '../../runbooks/authoring/runbook-text.ts';
import { checkRunbookText, writeAllOrNone } from '../../runbooks/authoring/save-runbook.ts';
import { type LibraryEntry, RUNBOOK_SUFFIX } from '../../runbooks/format/library.ts';
import { currentAuthor } from '../editing/runbooks.ts';
import { planSigning, signFiles } from '../system-plan/save-plan.ts';

export type Proposer = (choices: ImportChoices, setting: Omit<ImportSetting, 'author'>) => ImportPlan;

/** @throws EngineError if the document cannot be read */
export async function openDocument(named: ImportedDocument): Promise<Proposer> {
  // The parsers would slow down every start.
  const { readDocument } = await import('../../runbooks/authoring/read-source.ts');
  const { proposeImport } = await import('../../runbooks/authoring/proposal/propose-import.ts');
  const document = await readDocument(named);
  return (choices, setting) => proposeImport(document, choices, { ...setting, author: currentAuthor() });
}

/** The setting of a proposal that a person confirms. An existing system's file is never changed. */
export function reviewedSetting(
  entries: readonly LibraryEntry[],
  { facts }: ImportChoices,
): Omit<ImportSetting, 'author'> {
  const isNew = facts.attach_to == null;
  const taken = entries.flatMap(({ id, runbook }) => [id, runbook?.front.system].filter((name) => name != null));
  return { isReviewed: true, withPlaces: isNew, hasSystemFile: isNew, taken };
}

/** Returns the folder of the system that the runbooks are attached to. */
export function findFolderOf({ library, added }: DataFolder, system: string): string {
  const entry = library.list().find(({ runbook }) => runbook?.front.system === system);
  if (entry === undefined)
    throw new EngineError('not-found', `System ${system} was not found.`, { hint: 'Select another one.' });
  return dirname(added.originalOf(entry.path));
}

export interface SavedImport {
  /** The first is `path`. */
  runbooks: string[];
  undo(): void;
}

/**
 * Saves all files or none, and overwrites none.
 * @param path Of the first runbook. The others are saved beside it.
 */
export function saveImport(plan: ImportPlan, path: string, systemFile: string | null): SavedImport {
  const { proposal, system, objectives, contacts, contactsFile } = plan;
  if (proposal.problem !== null)
    throw new EngineError('refused', proposal.problem, {
      hint: 'Put commands in code blocks and instructions in a numbered list.',
    });
  const beside = (name: string): string => join(dirname(path), name);
  const runbooks = plan.runbooks.map(
    ({ id, text }, index) => [index === 0 ? path : beside(`${id}${RUNBOOK_SUFFIX}`), text] as const,
  );
  const places = Object.fromEntries(plan.runbooks.flatMap((runbook) => Object.entries(runbook.places)));
  const definition = {
    blackstart: 1,
    system,
    title: proposal.facts.title,
    ...(Object.keys(objectives).length > 0 && { targets: objectives }),
    ...(Object.keys(places).length > 0 && { places }),
  };
  const files = [
    ...(systemFile === null ? [] : [[systemFile, `${formatYaml(definition)}\n`] as const]),
    ...(contactsFile === undefined ? [] : [[beside(contactsFile), `${formatYaml({ team: contacts })}\n`] as const]),
    ...runbooks,
  ];
  if (!path.endsWith(RUNBOOK_SUFFIX))
    throw new EngineError('usage', `A runbook file name must end in ${RUNBOOK_SUFFIX}.`, {
      hint: `Choose a name such as wiki${RUNBOOK_SUFFIX}.`,
    });
  const [existing] = files.find(([file]) => existsSync(file)) ?? [];
  if (existing !== undefined)
    throw new EngineError('refused', `The file ${existing} already exists.`, {
      hint: 'Choose a different name, or move the existing file.',
    });
  const undo = withDiskErrors('saving the runbook', () => writeAllOrNone(files));
  return { runbooks: runbooks.map(([file]) => file), undo };
}

/** The user has reviewed every row, so the runbooks are linked and signed. */
export async function addImport(folder: DataFolder, plan: ImportPlan, saved: SavedImport, by: string): Promise<void> {
  const findings = saved.runbooks.flatMap(
    (path, index) => checkRunbookText(plan.runbooks[index]?.text ?? '', path, new Date()).findings,
  );
  const fault = findings.find(({ severity }) => severity === 'error');
  if (fault !== undefined) {
    saved.undo();
    throw new EngineError('refused', `Nothing was saved. ${fault.message}`, { hint: fault.fix });
  }
  for (const path of saved.runbooks) await signFiles(folder, planSigning(folder, [path]), by);
}
