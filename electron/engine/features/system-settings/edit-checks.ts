/** Edits the list of health checks of a system or a site, for the window and the terminal. */
import type { CheckEdit, NewCheck, SavedChecks } from '../../../contract/check-edits.ts';
import { checkProblem } from '../../../contract/check-settings.ts';
import {
  type ClientCheck,
  isClientCheck,
  isDirectCheck,
  type ListedCheck,
  listDirectChecks,
  listHealthChecks,
  titleOfCheck,
} from '../../../contract/health-checks.ts';
import { joinWithAnd, systemName } from '../../../contract/wording.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { authOf } from '../../runbooks/system-file/health-check-token.ts';
import { invalid, openEditor } from '../editing/edit-system.ts';
import { proposeChecks } from '../health-checks/propose-checks.ts';
import { tryOnProduction } from '../health-checks/try-on-production.ts';
import { hasProduction } from '../refresh/refresh-system.ts';
import { requireStored } from './change-system.ts';
import { toHealthCheck, writeChecks } from './health-check.ts';
import { readScript, type ReadScript } from './read-script.ts';
import { requireScan, type StoredSystem } from './stored-system.ts';
import { viewSettings } from './view-settings.ts';
import { checkPrograms, describeMissingPrograms, withStoredScripts, type Work } from './script-credentials.ts';

/** What is added to each system, apart from `edit.add`. */
interface Additions {
  script: ReadScript | undefined;
  proposed: ReadonlyMap<string, readonly ClientCheck[]>;
}

const findReplaced = ({ add }: CheckEdit): string | undefined => (add && 'direct' in add ? add.replaces : undefined);

function requireTitles(systems: readonly StoredSystem[], edit: CheckEdit): void {
  const { remove = [], safe = {} } = edit;
  const checks = systems.flatMap(({ definition }) => listHealthChecks(definition));
  const titles = [...new Set(checks.map(titleOfCheck))];
  const unknown = [...remove, ...Object.keys(safe), findReplaced(edit) ?? []]
    .flat()
    .find((title) => !titles.includes(title));
  const known = titles.map((title) => `“${title}”`).join(', ') || 'none';
  if (unknown !== undefined) throw invalid(`No health check is called “${unknown}”.`, `The checks are: ${known}.`);
  if (checks.some((check) => isDirectCheck(check) && safe[titleOfCheck(check)] === true))
    throw invalid('Only a check from a client can run on production.', 'Add a page, a protocol or a script instead.');
}

function toDirectCheck(
  stored: StoredSystem,
  { direct, name, replaces }: Extract<NewCheck, { direct: object }>,
): ListedCheck {
  const { check_kinds: kinds, sql_databases: databases } = viewSettings(stored);
  const ids = databases.map(({ id }) => id);
  const problem = kinds.includes(direct.check)
    ? checkProblem(direct, ids)
    : `This system only supports: ${kinds.join(', ')}.`;
  const settings = { ...direct, query_database: direct.query_database || (ids[0] ?? '') };
  const before = listDirectChecks(stored.definition).find((one) => titleOfCheck(one) === replaces);
  const check = toHealthCheck(settings, stored.definition, before, direct.text !== '');
  if (problem !== null || check === undefined) throw invalid('The health check is invalid.', problem ?? undefined);
  if (direct.auth !== null && authOf(before) === undefined)
    throw invalid('Only the first health check of a system can send a token.', 'Leave out its name, or use a script.');
  const { name: _former, ...fields } = check;
  return { name, ...fields };
}

function listAdded(stored: StoredSystem, { add, systems }: CheckEdit, { script, proposed }: Additions): ListedCheck[] {
  const { system } = stored.definition;
  const found = proposed.get(system) ?? [];
  if (add === undefined) return [...found];
  if ('direct' in add) return [...found, toDirectCheck(stored, add)];
  requireScan(stored);
  if ('client' in add) return [...found, add.client];
  const others = systems.filter((other) => other !== system);
  return script === undefined
    ? [...found]
    : [...found, { ...script.check, systems: others.length > 0 ? others : undefined }];
}

function applyEdit(stored: StoredSystem, edit: CheckEdit, additions: Additions): ListedCheck[] {
  const { remove = [], safe = {} } = edit;
  const added = listAdded(stored, edit, additions);
  const isSame = (a: ListedCheck) => (b: ListedCheck) => titleOfCheck(a) === titleOfCheck(b);
  const kept = listHealthChecks(stored.definition)
    .filter((check) => !remove.includes(titleOfCheck(check)))
    .map((check) => (titleOfCheck(check) === findReplaced(edit) ? added.at(-1) : added.find(isSame(check))) ?? check);
  return [...new Set(kept), ...added.filter((check) => !kept.some(isSame(check)))].map((check) => {
    const isSafe = safe[titleOfCheck(check)];
    return isSafe === undefined || !isClientCheck(check) ? check : { ...check, safe: isSafe };
  });
}

async function proposeFor(folder: DataFolder, systems: readonly StoredSystem[], { signal }: Work) {
  const proposed = new Map<string, ClientCheck[]>();
  for (const stored of systems.filter(hasProduction)) {
    const { snapshot: deployment, measured } = requireScan(stored);
    const production = { deployment, measurement: measured?.measurement };
    const found = await proposeChecks(folder, production, listHealthChecks(stored.definition), signal);
    proposed.set(stored.definition.system, found?.checks ?? []);
  }
  return proposed;
}

/** Every system is validated before the first is saved. The caller holds the folder lock. */
function save(folder: DataFolder, edit: CheckEdit, additions: Additions, work: Work): Promise<boolean> {
  const { script } = additions;
  const lists = new Map(
    edit.systems.map((system) => [system, applyEdit(requireStored(folder, system), edit, additions)]),
  );
  const saveSystem = (system: string): Promise<boolean> => {
    const files = openEditor(folder, system, {});
    writeChecks(files, lists.get(system) ?? [], script === undefined ? {} : { [script.check.secret]: script.spec });
    return files.save(work.by);
  };
  return withStoredScripts(folder, script === undefined ? [] : [script], edit.systems, saveSystem, work);
}

function listWarnings(folder: DataFolder, edit: CheckEdit, { script, proposed }: Additions): string[] {
  const hasNew = edit.add !== undefined || [...proposed.values()].flat().length > 0;
  return [
    ...describeMissingPrograms(folder, script === undefined ? [] : [script]),
    edit.propose === true && !hasNew && 'No further check passes on production from this laptop.',
    hasNew && `Rehearse ${joinWithAnd(edit.systems.map(systemName))} again, because Ready needs every check to pass.`,
  ].filter((line) => line !== false);
}

/** A check that is new on production runs there at once. The values of the edit's variables are wiped. */
export async function editChecks(folder: DataFolder, edit: CheckEdit, work: Work): Promise<SavedChecks> {
  const { add } = edit;
  const given = add !== undefined && 'script' in add ? add.script : undefined;
  try {
    const systems = edit.systems.map((system) => requireStored(folder, system));
    if (add !== undefined && given === undefined && systems.length > 1)
      throw invalid('Only a script can be added to several systems at once.', 'Name one system.');
    requireTitles(systems, edit);
    const script = given && readScript(given);
    const additions = { script, proposed: await proposeFor(folder, edit.propose === true ? systems : [], work) };
    const signed = await folder.exclusively(() => save(folder, edit, additions, work));
    const saved = edit.systems.map((system) => requireStored(folder, system));
    await checkPrograms(folder, edit.systems, work);
    const production = await tryOnProduction(folder, saved, { signal: work.signal, isOnlyNew: true });
    return { signed, warnings: listWarnings(folder, edit, additions), production };
  } finally {
    for (const { value } of given?.variables ?? []) value.fill(0);
  }
}
