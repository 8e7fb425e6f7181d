/** Resolves an argument that may name a system. The argument's other meaning, such as a runbook ID, is tried first. */
import { EngineError } from '../contract/errors.ts';
import { isRebuild } from '../contract/step.ts';
import { describeMissingPaths } from '../contract/unloaded-words.ts';
import { systemName } from '../contract/wording.ts';
import { closestWord } from '../engine/base/files/lint-finding.ts';
import { listOwnSystemFiles, type OwnSystemFile } from '../engine/data-folder/open/own-system-files.ts';
import type { RunbookLibrary } from '../engine/data-folder/open/runbook-library.ts';
import { findSystem, listSystems, type NamedSystem } from '../engine/data-folder/open/find-system.ts';
import { type LibraryEntry, listUnloaded } from '../engine/runbooks/format/library.ts';
import { chooseFrom } from './run-in-terminal/choose-from.ts';
import { Questions } from './run-in-terminal/questions.ts';
import type { Session } from './session.ts';
import { resolveServerPart } from '../engine/data-folder/open/server-parts.ts';

export const SYSTEM_OR_RUNBOOK = ['<system>', 'system name, runbook ID or runbook path'] as const;

const notFound = (name: string, hint = 'To list the systems, run: blackstart system list'): EngineError =>
  new EngineError('not-found', `System ${name} was not found.`, { hint });

/**
 * @param otherMeaning the error from looking up the argument's other meaning. It is rethrown unless it is `not-found`
 * and a system has this name or a similar one.
 */
export function requireSystem(
  library: RunbookLibrary,
  name: string,
  otherMeaning: unknown = notFound(name),
): NamedSystem {
  if (!(otherMeaning instanceof EngineError) || otherMeaning.code !== 'not-found') throw otherMeaning;
  const entries = library.list();
  const systems = listSystems(entries);
  const system = findSystem(systems, name) ?? findSystem(systems, resolveServerPart(library, name));
  if (system !== undefined) return system;
  const { missing_paths: missing } = listUnloaded(entries);
  if (missing.length > 0)
    throw new EngineError('not-found', otherMeaning.message, { hint: describeMissingPaths(missing) });
  const meant = closestWord(
    name.toLowerCase(),
    systems.map(({ id }) => id),
  );
  throw meant === null ? otherMeaning : notFound(name, `Did you mean ${meant}?`);
}

export function requireOwnSystem(library: RunbookLibrary, name: string): OwnSystemFile {
  const { id } = requireSystem(library, name);
  const found = listOwnSystemFiles(library).find(({ definition }) => definition.system === id);
  if (found !== undefined) return found;
  throw new EngineError('refused', `System ${id} is a built-in example, or has no valid system file.`, {
    hint: 'To check your files, run: blackstart runbook lint',
  });
}

export function describeEntry({ id, path, runbook }: LibraryEntry): string {
  return `${id ?? path}: ${runbook?.front.title ?? 'this runbook has errors'}`;
}

/**
 * Returns the ID or path of the runbook that `name` stands for. If a system has several, the user chooses one.
 * @param wantsRebuild Narrows the choice to the runbooks that rebuild the system, or to the others, if there are any.
 * @throws EngineError `usage` if a choice is needed without a terminal
 */
export async function chooseRunbook(
  { io, terminal }: Session,
  library: RunbookLibrary,
  name: string,
  wantsRebuild = true,
): Promise<string> {
  let system: NamedSystem;
  try {
    library.find(name);
    return name;
  } catch (thrown) {
    system = requireSystem(library, name, thrown);
  }
  const fitting = system.entries.filter(({ runbook }) => runbook === null || isRebuild(runbook) === wantsRebuild);
  const entries = fitting.some(({ runbook }) => runbook !== null) ? fitting : system.entries;
  const choices = entries.map((entry) => ({ id: entry.id ?? entry.path, name: describeEntry(entry) }));
  const [only] = choices;
  if (only !== undefined && choices.length === 1) {
    terminal.progress(`Using runbook ${only.name}`);
    return only.id;
  }
  const heading = `${systemName(system.id)} has ${choices.length} runbooks`;
  if (!terminal.interactive || terminal.json) {
    if (!terminal.json) terminal.progress('Runbooks:', ...choices.map((choice) => `  ${choice.name}`));
    const which = terminal.json ? `one of: ${choices.map(({ id }) => id).join(', ')}` : 'one of the IDs above.';
    throw new EngineError('usage', `${heading}.`, {
      hint: `Replace the system name with ${which}`,
    });
  }
  const questions = new Questions(io);
  questions.say(`${heading}:`);
  for (;;) {
    const chosen = await chooseFrom({ questions }, choices, 'Runbook (number or ID): ');
    if (chosen !== null) return chosen.id;
  }
}
