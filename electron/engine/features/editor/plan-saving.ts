/** Works out the files that saving a draft would write, and what stands against that. It writes nothing. */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Draft, Item } from '../../../contract/editor/draft.ts';
import type { DraftProblem, SuspectedSecret } from '../../../contract/editor/methods.ts';
import {
  findDefaultRestoring,
  listRunbooks,
  objectivesOf,
  type RunbookPart,
} from '../../../contract/editor/runbook-parts.ts';
import { EngineError } from '../../../contract/errors.ts';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import type { RestoreTest } from '../../../contract/restore-test.ts';
import { readTextFile } from '../../base/files/read-text-file.ts';
import { SystemEntries } from '../../runbooks/authoring/draft/definitions.ts';
import {
  createSecretRemover,
  listSuspectedSecrets,
  removeSecrets,
} from '../../runbooks/authoring/draft/draft-secrets.ts';
import { asFields, asText, readSurroundings, readYamlValue } from '../../runbooks/authoring/draft/surroundings.ts';
import { formatNewFront, withFacts } from '../../runbooks/authoring/draft/write-front.ts';
import { type WrittenRunbook, writeRunbook } from '../../runbooks/authoring/draft/write-runbook.ts';
import { withEntries, withMap } from '../../runbooks/authoring/extend-text.ts';
import { type Author, formatYaml, toId } from '../../runbooks/authoring/runbook-text.ts';
import { readBesideOnDisk } from '../../runbooks/format/includes.ts';
import { RUNBOOK_SUFFIX } from '../../runbooks/format/library.ts';
import { findSystem, SYSTEM_FILE } from '../../runbooks/system-file/read-system.ts';
import type { System } from '../../runbooks/system-file/system.ts';
import { readSavedFile } from './saved-file.ts';
import { listTestedBackups } from './tested-backups.ts';
import { findFreeName } from '../../base/platform/free-name.ts';
import { shorten } from '../../../contract/wording.ts';

export interface SavingSetting {
  author: Author;
  /** The ids of this laptop's systems and runbooks. */
  taken: readonly string[];
  /** False if nobody has seen the draft. It then cannot run before a review, and only gets a system file for its hosts. */
  isReviewed: boolean;
  /** Returns the path of a new draft's first runbook. The other files are saved beside it. */
  into(ids: { system: string; runbook: string }): string;
  proofs?: readonly RestoreTest[];
}

export interface PlannedRunbook extends WrittenRunbook {
  id: string;
  path: string;
}

export interface SavingPlan {
  system: string;
  runbooks: PlannedRunbook[];
  /** The new text of the system file and the contacts, by path. */
  others: Map<string, string>;
  /** Set if `others` has it. */
  systemFile: string | null;
  /** The files that must not exist yet. */
  created: string[];
  /** Includes those that are declared harmless. */
  secrets: SuspectedSecret[];
  problems: DraftProblem[];
}

type Planned = Pick<SavingPlan, 'system' | 'runbooks' | 'others' | 'created'> & {
  file: System | null;
  entries: SystemEntries;
};

function planSaved(
  draft: Draft,
  path: string,
  saved: ReturnType<typeof readSavedFile>,
  setting: SavingSetting,
): Planned {
  const { items, facts } = draft;
  const around = readSurroundings(draft.front, items, saved.system);
  const entries = new SystemEntries(saved.system);
  const wasUnreviewed = /^unreviewed:/mu.test(saved.text) && around.front['draft'] === true;
  const reviewed = wasUnreviewed ? withMap(draft.front, 'draft', () => ({})) : draft.front;
  // A fact that was not changed must not undo an edit of the front matter itself.
  const isChanged = JSON.stringify(facts) !== JSON.stringify(saved.facts);
  const written = writeRunbook({
    front: isChanged ? withFacts(reviewed, facts, around) : reviewed,
    items,
    saved,
    system: saved.system,
    systemEntries: entries,
    tested: listTestedBackups(setting.proofs ?? [], saved.system),
    isReviewed: true,
    contactsFile: undefined,
  });
  const runbooks = [{ ...written, id: asText(around.front['id']), path }];
  return {
    system: asText(around.front['system']),
    runbooks,
    others: new Map(),
    created: [],
    file: saved.system,
    entries,
  };
}

function withRestoringStep(part: RunbookPart): Item[] {
  const step = findDefaultRestoring(part);
  return part.items.map((item) => (item === step ? { ...step, restoresService: true } : item));
}

function planNew(draft: Draft, { author, taken, isReviewed, into, proofs = [] }: SavingSetting): Planned {
  const { facts, document, contacts } = draft;
  const title = shorten(facts.title, 190) || 'Recovery plan';
  const used = new Set(taken);
  const takeId = (words: string): string => {
    const id = findFreeName(toId(words, toId(document ?? '', 'plan')), (one) => used.has(one));
    used.add(id);
    return id;
  };
  const ownId = takeId(title);
  const system = facts.attachTo ?? ownId;
  const parts = listRunbooks(draft.items).map(({ heading, items }) => ({
    items: withRestoringStep({ heading, items }),
    id: heading === null ? ownId : takeId(heading.text),
    title: heading === null ? title : shorten(heading.text, 190),
    ...objectivesOf(heading, facts),
  }));
  const first = into({ system, runbook: parts[0]?.id ?? ownId });
  const beside = (file: string): string => join(dirname(first), file);
  const file = findSystem(system, readBesideOnDisk(first)).system;
  const entries = new SystemEntries(file);
  const contactsFile = contacts.length === 0 ? undefined : `${ownId}.contacts.yaml`;
  const found = asFields(readYamlValue(draft.front));
  const shared = { saved: null, system: file, systemEntries: entries, isReviewed, contactsFile };

  const runbooks = parts.map(({ id, items, ...own }, index) => {
    const runbook = { id, system, author, document, isReviewed };
    const front = formatNewFront({ ...facts, ...own }, runbook, found);
    const written = writeRunbook({ ...shared, front, items, tested: listTestedBackups(proofs, file) });
    return { ...written, id, path: index === 0 ? first : beside(`${id}${RUNBOOK_SUFFIX}`) };
  });
  const others = new Map(
    contactsFile === undefined ? [] : [[beside(contactsFile), `${formatYaml({ team: contacts })}\n`]],
  );
  return { system, runbooks, others, created: [...runbooks.map(({ path }) => path), ...others.keys()], file, entries };
}

/** Returns null if the system file needs no change. */
function planSystemFile({ system, runbooks, file, entries }: Planned, title: string | null) {
  const { places, backups } = entries;
  const folder = dirname(runbooks[0]?.path ?? '');
  const hasEntries = Object.keys({ ...places, ...backups }).length > 0;
  if (!hasEntries && (file !== null || title === null)) return null;
  const free = existsSync(join(folder, SYSTEM_FILE)) ? `${system}.${SYSTEM_FILE}` : SYSTEM_FILE;
  const path = join(folder, file?.file ?? free);
  const text =
    file === null
      ? `${formatYaml({ blackstart: 1, system, title: title ?? system })}\n`
      : readTextFile(path, { largest: SIZE_LIMITS.runbook }).text;
  return { path, text: withEntries(withEntries(text, 'places', places), 'backups', backups), isNew: file === null };
}

function withoutSecrets(draft: Draft, secrets: readonly SuspectedSecret[]): Draft {
  const remove = createSecretRemover(
    secrets.map(({ value }) => value).filter((value) => !draft.harmless.includes(value)),
  );
  const items: Item[] = removeSecrets(draft.items, remove);
  return { ...draft, items, front: remove(draft.front), facts: { ...draft.facts, title: remove(draft.facts.title) } };
}

/** @throws EngineError `refused` if the saved file has changed since it was opened */
export function planSaving(given: Draft, setting: SavingSetting): SavingPlan {
  const { file } = given;
  const saved = file === null ? null : readSavedFile(file.path);
  if (file !== null && saved?.sha256 !== file.sha256)
    throw new EngineError('refused', `The file ${basename(file.path)} has changed since you opened it.`, {
      hint: 'Open it again, and repeat your changes.',
    });
  const secrets = listSuspectedSecrets(given.items, saved?.text ?? '');
  const draft = withoutSecrets(given, secrets);
  const planned =
    file === null || saved === null ? planNew(draft, setting) : planSaved(draft, file.path, saved, setting);
  const { system, runbooks, others, created } = planned;
  const isNewSystem = file === null && draft.facts.attachTo === null && setting.isReviewed;
  const systemFile = planSystemFile(planned, isNewSystem ? shorten(draft.facts.title, 190) || system : null);
  if (systemFile !== null) others.set(systemFile.path, systemFile.text);
  if (systemFile?.isNew === true) created.push(systemFile.path);
  const problems = runbooks.flatMap((runbook) => runbook.problems);
  return { system, runbooks, others, systemFile: systemFile?.path ?? null, created, secrets, problems };
}
