/** IPC handlers for creating, importing and editing runbooks. */
import { hash } from 'node:crypto';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { EngineError } from '../../contract/errors.ts';
import {
  addImport,
  findFolderOf,
  openDocument,
  reviewedSetting,
  saveImport,
} from '../features/import-plan/import-plan.ts';
import { RUNBOOK_SUFFIX } from '../runbooks/format/library.ts';
import { SYSTEM_FILE } from '../runbooks/system-file/read-system.ts';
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
import { composeRunbook } from '../features/editing/runbooks.ts';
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
    'runbook.open': (request) => {
      const path = folder.added.originalOf(request.path);
      const { text, bytes } = readTextFile(path, { largest: SIZE_LIMITS.runbook });
      return { text, file: { path, sha256: hash('sha256', bytes) } };
    },
    'runbook.check': ({ text, path }) => {
      const checked = checkRunbookText(text, path, new Date());
      const headings = checked.runbook === null ? [] : findHeadingsWithoutStep(text);
      return { ...checked, findings: [...checked.findings, ...headings] };
    },
    'runbook.review': ({ text }) => ({ text: markReviewed(text) }),
    'import.propose': async ({ document, choices }) => {
      const propose = await openDocument(document);
      return propose(choices, reviewedSetting(folder.library.list(), choices)).proposal;
    },
    'import.save': async ({ document, choices, digest, by }) => {
      const propose = await openDocument(document);
      const plan = propose(choices, reviewedSetting(folder.library.list(), choices));
      if (plan.proposal.digest !== digest)
        throw new EngineError('refused', 'The document has changed since you opened it.', { hint: 'Import it again.' });
      const isNew = choices.facts.attach_to == null;
      const into = isNew ? join(homedir(), 'runbooks', plan.system) : findFolderOf(folder, plan.system);
      const path = join(into, `${plan.runbooks[0]?.id}${RUNBOOK_SUFFIX}`);
      const saved = saveImport(plan, path, isNew ? join(into, SYSTEM_FILE) : null);
      await addImport(folder, plan, saved, by).finally(changed);
      return { runbooks: plan.runbooks.map(({ id }) => id) };
    },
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
