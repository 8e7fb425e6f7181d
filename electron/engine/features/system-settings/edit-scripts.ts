/** Sets or removes the provisioning or DNS script of one or several systems, for the window and the terminal. */
import type { ScriptEdit } from '../../../contract/check-edits.ts';
import { isDeepStrictEqual } from 'node:util';
import type { SavedEdit } from '../../../contract/system-settings.ts';
import { isRebuild } from '../../../contract/step.ts';
import {
  listForms,
  SCRIPT_NOUNS,
  SCRIPT_VERBS,
  type ScriptReference,
  type TeamScript,
} from '../../../contract/team-scripts.ts';
import { capitalize, joinWithAnd, systemName } from '../../../contract/wording.ts';
import { partsOfCredential } from '../../base/secrets/keychain.ts';
import type { RunbookFileEditor } from '../../data-folder/open/edit-own-files.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles } from '../../data-folder/open/own-system-files.ts';
import { unpackScript } from '../../health/stored-script.ts';
import { withMap } from '../../runbooks/authoring/extend-text.ts';
import { editSystemFile, invalid, openEditor, readEditedSystem } from '../editing/edit-system.ts';
import { requireStored } from './change-system.ts';
import { checkPrograms, describeMissingPrograms, withStoredScripts, type Work } from './script-credentials.ts';
import { describeScript, readScript, type ReadScript } from './read-script.ts';

type NewTeamScript = NonNullable<ScriptEdit['script']>;

const referenceOf = ({ check: { script, secret, sha256, programs } }: ReadScript): ScriptReference => ({
  script,
  secret,
  sha256,
  programs,
});

function contentOf(bytes: Uint8Array, sha256: string): object | null {
  const script = unpackScript(bytes, sha256);
  return script && { ...script, salt: '' };
}

/** Each packing has its own salt. A script that is set for one system after another must still be the same one. */
async function reuseStored(folder: DataFolder, { purpose }: ScriptEdit, read: ReadScript): Promise<ReadScript> {
  const forms = listOwnSystemFiles(folder.library).flatMap(({ definition }) =>
    listForms(definition.scripts?.[purpose]),
  );
  for (const { sha256 } of forms.filter(({ script }) => script === read.check.script)) {
    const { entry, secret, spec } = describeScript(purpose, sha256);
    const answer = await folder.credentials.read(...partsOfCredential(entry));
    if (answer.kind !== 'found') continue;
    if (isDeepStrictEqual(contentOf(answer.bytes, sha256), contentOf(read.bytes, read.check.sha256)))
      return { check: { ...read.check, secret, sha256 }, entry, spec, bytes: Buffer.from(answer.bytes) };
    answer.bytes.fill(0);
  }
  return read;
}

async function readForms(folder: DataFolder, edit: ScriptEdit, { rehearsal, ...given }: NewTeamScript) {
  const paths = rehearsal === undefined ? [given.path] : [given.path, rehearsal];
  const forms: ReadScript[] = [];
  for (const path of paths) forms.push(await reuseStored(folder, edit, readScript({ ...given, path }, edit.purpose)));
  const [live, rehearsed] = forms.map(({ bytes, check }) => unpackScript(bytes, check.sha256)?.text);
  if (rehearsed !== undefined && rehearsed === live)
    throw invalid(
      'The rehearsal script is the same as the live one, so a rehearsal would change production.',
      'Write one that only plans or uses a test account, or leave it out.',
    );
  return forms;
}

function writeScript(files: RunbookFileEditor, { purpose }: ScriptEdit, forms: readonly ReadScript[]): void {
  const [live, rehearsal] = forms.map(referenceOf);
  const script: TeamScript | undefined = live && { ...live, rehearsal };
  const replaced = listForms(readEditedSystem(files).scripts?.[purpose]).map(({ secret }) => secret);
  const without = (entries: object, names: readonly string[]): object =>
    Object.fromEntries(Object.entries(entries).filter(([name]) => !names.includes(name)));
  const specs = Object.fromEntries(forms.map(({ check, spec }) => [check.secret, spec]));
  editSystemFile(files, (text) => withMap(text, 'secrets', (old) => ({ ...without(old, replaced), ...specs })));
  editSystemFile(files, (text) =>
    withMap(text, 'scripts', (old) => ({ ...without(old, [purpose]), ...(script && { [purpose]: script }) })),
  );
}

function listWarnings(folder: DataFolder, { systems, purpose }: ScriptEdit, forms: readonly ReadScript[]): string[] {
  if (forms.length === 0) return [];
  const hasStep = (system: string): boolean =>
    requireStored(folder, system).runbooks.some(({ steps }) =>
      steps.some(({ block }) => block.at?.verb === SCRIPT_VERBS[purpose]),
    );
  const stepless = systems.filter((system) => !hasStep(system)).map(systemName);
  const changed = systems.filter(hasStep).map(systemName);
  return [
    ...describeMissingPrograms(folder, forms),
    ...(forms.length === 1
      ? [`${capitalize(SCRIPT_NOUNS[purpose])} has no rehearsal script, so rehearsals leave it out.`]
      : []),
    ...(stepless.length > 0
      ? [`The rebuild of ${joinWithAnd(stepless)} has no cutover, so it does not run the script.`]
      : []),
    ...(changed.length > 0 ? [`Rehearse ${joinWithAnd(changed)} again.`] : []),
  ];
}

/** The values of the edit's variables are wiped. */
export async function editScripts(folder: DataFolder, edit: ScriptEdit, work: Work): Promise<SavedEdit> {
  try {
    const unfit = edit.systems.find((system) => !requireStored(folder, system).runbooks.some(isRebuild));
    if (unfit !== undefined)
      throw invalid(
        `${systemName(unfit)} has no rebuild that could run the script.`,
        'Add a step to its runbook instead.',
      );
    const forms = edit.script === null ? [] : await readForms(folder, edit, edit.script);
    const save = async (system: string): Promise<boolean> => {
      const files = openEditor(folder, system, {});
      writeScript(files, edit, forms);
      return files.save(work.by);
    };
    const signed = await folder.exclusively(() => withStoredScripts(folder, forms, edit.systems, save, work));
    await checkPrograms(folder, edit.systems, work);
    return { signed, warnings: listWarnings(folder, edit, forms) };
  } finally {
    for (const { value } of edit.script?.variables ?? []) value.fill(0);
  }
}
