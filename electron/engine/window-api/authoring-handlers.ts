/** IPC handlers for creating, importing and editing runbooks. */
import { hash } from 'node:crypto';
import { SIZE_LIMITS } from '../../contract/limits.ts';
import {
  checkRunbookText,
  findHeadingsWithoutStep,
  markReviewed,
  saveRunbook,
} from '../runbooks/authoring/save-runbook.ts';
import { needsImport } from '../runbooks/own-runbooks/needs-import.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { readTextFile } from '../base/files/read-text-file.ts';
import { writePlan } from '../features/system-plan/write-plan.ts';
import type { Handlers } from './serve-page.ts';
import { composeRunbook, importDraft } from '../features/editing/runbooks.ts';
import { addStep, listShellTargets } from '../features/editing/add-step.ts';
import { listTemplates } from '../features/system-plan/templates/templates.ts';

export function authoringHandlers(folder: DataFolder, changed: () => void) {
  return {
    'runbook.compose': async (answers) => {
      // Wait for the next answer before using the path, because a partially typed path may point to an unintended
      // folder.
      const place = answers.onto === '' ? '' : answers.backup.trim();
      const text = writePlan((await composeRunbook(() => folder, answers, place)).plan).runbook;
      return { text, ...checkRunbookText(text, null, new Date()) };
    },
    'runbook.identify': ({ path }) => ({ needs_import: needsImport(path) }),
    'runbook.open': async (request) => {
      const path = folder.added.originalOf(request.path);
      if (needsImport(path)) {
        const { text, format, notes } = await importDraft(path);
        return { text, file: null, imported: { format, notes } };
      }
      const { text, bytes } = readTextFile(path, { largest: SIZE_LIMITS.runbook });
      return { text, file: { path, sha256: hash('sha256', bytes) }, imported: null };
    },
    'runbook.check': ({ text, path }) => {
      const checked = checkRunbookText(text, path, new Date());
      const headings = checked.runbook === null ? [] : findHeadingsWithoutStep(text);
      return { ...checked, findings: [...checked.findings, ...headings] };
    },
    'runbook.review': ({ text, step }) => ({ text: markReviewed(text, step).text }),
    'runbook.templates': () => ({ templates: listTemplates().map(({ name, title }) => ({ name, title })) }),
    'runbook.targets': ({ id }) => ({ targets: listShellTargets(folder.library.find(id).runbook) }),
    'runbook.add-step': async ({ id, step, by }) => ({ signed: await addStep(folder, id, step, by).finally(changed) }),
    'runbook.save': ({ path, text, replaces }) => {
      const sha256 = saveRunbook(path, text, replaces);
      changed();
      return { path, sha256 };
    },
  } satisfies Partial<Handlers>;
}

/** IPC handlers for adding, updating and removing the user's runbooks. */
export function addedRunbookHandlers({ added }: DataFolder, changed: () => void) {
  return {
    'runbook.added': () => ({ added: added.list() }),
    'runbook.look': ({ path }) => added.plan(path),
    'runbook.add': async (request) => added.add(request).finally(changed),
    'runbook.remove': ({ from, by }) => {
      added.remove(from, by);
      changed();
      return {};
    },
  } satisfies Partial<Handlers>;
}
