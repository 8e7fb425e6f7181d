/** The edits that need no snapshot: objectives, rehearsal interval, target addresses, contacts, dependencies and exemptions. */
import { type Document, isMap, parseDocument, visit } from 'yaml';
import { EngineError } from '../../../contract/errors.ts';
import type { SystemEdit } from '../../../contract/system-settings.ts';
import { SystemFile } from '../../../contract/system.ts';
import { addPeriod } from '../../../contract/scalars.ts';
import { parseTypedDuration, parseTypedPeriod } from '../../../contract/typed-duration.ts';
import { DAY_MS } from '../../../contract/wording.ts';
import { findContactProblem } from '../../audit-log/people/read-contacts.ts';
import {
  withEntries,
  withField,
  withFrontMatter,
  withList,
  withMap,
  withSystemField,
  withTopField,
} from '../../runbooks/authoring/extend-text.ts';
import { formatBlock } from '../../runbooks/authoring/runbook-text.ts';
import { paramValueProblem } from '../../runbooks/format/params.ts';
import { withExposedParams } from '../../recovery/prepare/open-values.ts';
import { entriesOfSystem, RunbookFileEditor } from '../../data-folder/open/edit-own-files.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { findPlannedRehearsal } from '../../data-folder/exercises/due-exercises.ts';
import {
  defaultsOf,
  followHost,
  listAddressFields,
  replaceAddress,
  HEALTH_CHECK_ADDRESS,
} from '../../runbooks/system-file/health-check-address.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import { requireDependencies } from '../../data-folder/open/system-dependencies.ts';
import { formatLinkSpeed, LINK_SPEED_HINT, parseLinkSpeed } from '../../../contract/link-speed.ts';
import { withStandardForms } from '../../base/files/validate.ts';
import { entriesAt, listAt, textAt } from '../../base/files/foreign-yaml.ts';
import { moveSshPorts } from '../../runbooks/system-file/ssh-ports.ts';
import { escapeTemplate } from '../../base/shell/template.ts';

export const invalid = (message: string, hint = 'Correct the value and try again.'): EngineError =>
  new EngineError('usage', message, { hint });

export const noSystemFile = (system: string): EngineError =>
  new EngineError('refused', `System ${system} has no system file.`, {
    hint: `To create one, run: blackstart system add ${system}`,
  });

type PlainEdit = Omit<
  SystemEdit,
  'assign' | 'check' | 'check_token' | 'data_folders' | 'locations' | 'paused' | 'sandbox_cluster'
>;

/** Returns whether the system is signed after the edit. */
export async function editSystem(folder: DataFolder, system: string, edit: PlainEdit, by: string): Promise<boolean> {
  const files = openEditor(folder, system, edit);
  applyEdit(folder, files, edit);
  return files.save(by);
}

export function openEditor(folder: DataFolder, system: string, { drill_every }: PlainEdit): RunbookFileEditor {
  const entries = entriesOfSystem(folder, system);
  const planned = drill_every === undefined ? undefined : findPlannedRehearsal(entries);
  const entry = planned?.entry ?? entries.find(({ runbook }) => runbook.system !== undefined) ?? entries[0];
  if (entry === undefined)
    throw new EngineError('not-found', `System ${system} not found.`, { hint: 'Add its runbook first.' });
  return new RunbookFileEditor(folder, entry);
}

export function applyEdit(folder: DataFolder, files: RunbookFileEditor, edit: PlainEdit): void {
  const { targets = {}, values = {}, contacts = [], drill_every, depends_on, link_speed } = edit;
  for (const [which, typed = ''] of Object.entries(targets)) if (typed !== '') setTarget(files, which, typed);
  for (const [name, value] of Object.entries(values)) setParameterDefault(files, name, value);
  if (drill_every !== undefined)
    setExercisePeriod(files, findPlannedRehearsal([{ runbook: files.runbook }])?.index, drill_every);
  for (const contact of contacts) setContact(files, contact, new Date(folder.options.clock.now()));
  if (link_speed !== undefined) setLinkSpeed(files, link_speed);
  setExemptions(files, edit);
  if (depends_on !== undefined) {
    const ids = requireDependencies(folder.library, files.runbook.front.system, depends_on);
    editSystemFile(files, (text) => withList(text, 'depends_on', ids));
  }
}

export function editSystemFile(files: RunbookFileEditor, change: (text: string) => string): void {
  const { system, front } = files.runbook;
  if (system === undefined) throw noSystemFile(front.system);
  files.edit(system.file, change);
}

/** Includes the buffered changes. */
export function readEditedSystem(files: RunbookFileEditor): SystemFile {
  const { system, front } = files.runbook;
  if (system === undefined) throw noSystemFile(front.system);
  const written: unknown = parseDocument(files.read(system.file)).toJS();
  const { data } = SystemFile.safeParse(withStandardForms(SystemFile, written));
  if (data === undefined) throw invalid(`The file ${system.file} is invalid.`, 'Fix it, then try again.');
  moveSshPorts(data);
  return data;
}

function setLinkSpeed(files: RunbookFileEditor, typed: string): void {
  const speed = parseLinkSpeed(typed);
  if (speed === null && typed !== '') throw invalid(`"${typed}" is not a valid link speed.`, LINK_SPEED_HINT);
  editSystemFile(files, (text) =>
    speed === null ? withMap(text, 'link_speed', () => ({})) : withTopField(text, 'link_speed', formatLinkSpeed(speed)),
  );
}

function withReasons(old: unknown, changed: object): Record<string, unknown> {
  const all = Object.entries({ ...(isRecord(old) ? old : {}), ...changed });
  return Object.fromEntries(all.filter(([, reason]) => reason !== ''));
}

/** Records the master key, and why a prerequisite or a backup is not needed. */
export function setExemptions(files: RunbookFileEditor, { not_needed, exclude, master_key: key }: PlainEdit): void {
  const edit = (field: string, change: Parameters<typeof withMap>[2]): void =>
    editSystemFile(files, (text) => withMap(text, field, change));
  if (not_needed !== undefined) edit('not_needed', (old) => withReasons(old, not_needed));
  // The query and the cipher describe the data, so they also apply to another secret.
  if (key !== undefined)
    edit('master_key', ({ none: _, ...old }) => (key !== null && 'secret' in key ? { ...old, ...key } : { ...key }));
  if (exclude !== undefined)
    edit('snapshot', ({ exclude: old, ...settings }) => {
      const reasons = withReasons(old, exclude);
      return Object.keys(reasons).length === 0 ? settings : { ...settings, exclude: reasons };
    });
}

/** Writes to the runbook if it defines `targets`, otherwise to the system file. */
function setTarget(files: RunbookFileEditor, which: string, typed: string): void {
  const { system } = files.runbook;
  const duration = parseTypedDuration(typed);
  if (duration === null)
    throw invalid(`"${typed}" is not a valid duration.`, 'Use a value such as 90 min, 4 h or 2 days.');
  let isOwn = system === undefined;
  files.edit(files.runbookFile, (text) =>
    withFrontMatter(text, (front) => {
      isOwn ||= parseDocument(front).has('targets');
      return isOwn ? withField(front, ['targets', which], duration) : front;
    }),
  );
  if (system !== undefined && !isOwn) files.edit(system.file, (text) => withField(text, ['targets', which], duration));
}

/** @param index Index of the existing scheduled exercise. If undefined, a rehearsal is added. */
function setExercisePeriod(files: RunbookFileEditor, index: number | undefined, typed: string): void {
  if (typed === '') return removeExercisePeriod(files, index);
  const amount = typed.trim().replace(/^every /iu, '');
  const every = parseTypedPeriod(/^\d/u.test(amount) ? amount : `1 ${amount}`);
  // `3m` means minutes, but is probably meant as months.
  if (every === null || addPeriod(new Date(0), every).getTime() < DAY_MS)
    throw invalid(
      `"${typed}" is not a valid interval of at least one day.`,
      'Use a value such as 2 weeks, 3 months or 1 year.',
    );
  files.edit(files.runbookFile, (text) =>
    withFrontMatter(text, (front) =>
      index === undefined
        ? withEntries(front, 'drills', [{ kind: 'rehearsal', title: 'Rehearsal', every }])
        : withField(front, ['drills', String(index), 'every'], every),
    ),
  );
}

/** An exercise with more than a kind and a title was written by the user, so it only loses its interval. */
function removeExercisePeriod(files: RunbookFileEditor, index: number | undefined): void {
  if (index === undefined) return;
  const drills = (files.runbook.front.drills ?? []).flatMap((drill, at) => {
    if (at !== index) return drill;
    const { every: _, ...others } = drill;
    return Object.keys(others).length > 2 ? others : [];
  });
  files.edit(files.runbookFile, (text) => withFrontMatter(text, (front) => withList(front, 'drills', drills)));
}

/**
 * Sets a parameter's default value.
 * @param name The parameter name as used in a live run.
 */
export function setParameterDefault(files: RunbookFileEditor, name: string, value: string): void {
  const { front, system } = withExposedParams(files.runbook);
  const param = front.params?.[name];
  if (param === undefined) throw invalid(`Runbook ${front.id} has no parameter ${name}.`);
  const problem = paramValueProblem(param, value);
  if (problem !== null) throw invalid(`Invalid value for parameter ${name}: ${problem}.`);
  if (value === String(param.default)) return;
  for (const [follower, moved] of Object.entries(followHost({ system }, defaultsOf(front), { [name]: value })))
    setParameterDefault(files, follower, moved);
  const opened = system?.opened?.[name];
  if (name === HEALTH_CHECK_ADDRESS && opened) return setHealthCheckAddress(files, String(param.default), value);
  const isNumber =
    /^[1-9]\d{0,8}$/u.test(value) &&
    (param.type === 'int' || (opened !== undefined && 'field' in opened && opened.field === 'port'));
  const written = isNumber ? Number(value) : escapeTemplate(value);
  if (system !== undefined && opened !== undefined && 'place' in opened) {
    const login = opened.field === 'ssh' && name.endsWith('_host') ? loginOf(files, opened.place) : '';
    files.edit(system.file, (text) =>
      withSystemField(text, ['places', opened.place, opened.field], login === '' ? written : `${login}${written}`),
    );
  } else if (system?.values.includes(name) === true && !system.own.includes(name))
    files.edit(system.file, (text) =>
      withField(
        text,
        ['values', name, ...(isMap(parseDocument(text).getIn(['values', name])) ? ['default'] : [])],
        written,
      ),
    );
  else
    files.edit(files.runbookFile, (text) =>
      withFrontMatter(text, (head) => withField(head, ['params', name, 'default'], written)),
    );
}

function loginOf({ runbook }: RunbookFileEditor, name: string): string {
  const place = runbook.system?.definition.places?.[name];
  return typeof place === 'object' && 'ssh' in place ? place.ssh.slice(0, place.ssh.lastIndexOf('@') + 1) : '';
}

function setHealthCheckAddress(files: RunbookFileEditor, was: string, now: string): void {
  const { system } = files.runbook;
  if (system === undefined) return;
  for (const { path, word } of listAddressFields(system.definition)) {
    const moved = replaceAddress(word, was, escapeTemplate(now));
    if (moved !== word) files.edit(system.file, (text) => withField(text, path, moved));
  }
}

/** An unquoted phone number would be written back without its plus sign or leading zero. */
function parseContactsForEdit(text: string, file: string): Document {
  const document = parseDocument(text);
  const [error] = document.errors;
  if (error !== undefined)
    throw invalid(`Line ${error.linePos?.[0].line ?? 1} of ${file} is not valid YAML.`, 'Fix it, then try again.');
  visit(document, {
    Scalar(_, node) {
      if (typeof node.value === 'number') node.value = node.source;
    },
  });
  return document;
}

/** Adds the contact to the runbook's first contact group, and creates a group if there is none. */
function setContact(
  files: RunbookFileEditor,
  { name, phone, email }: NonNullable<SystemEdit['contacts']>[number],
  now: Date,
): void {
  const named = files.runbook.audiences.find(({ people }) => people !== undefined)?.people;
  const [file = '', group = 'team'] = (named ?? 'contacts.yaml#team').split('#');
  const person = {
    name,
    ...(phone === '' ? {} : { phone }),
    ...(email === '' ? {} : { email }),
    verified: now.toISOString().slice(0, 10),
  };
  const isRemoved = phone === '' && email === '';
  if (isRemoved && files.read(file) === '') return;
  const problem = isRemoved ? null : findContactProblem(person);
  if (problem !== null) throw invalid(`${problem}.`);
  files.edit(file, (text) => {
    const document = parseContactsForEdit(text, file);
    const same = entriesAt(document.toJS()).flatMap(([id, people]) =>
      listAt(people).flatMap((one, index) => (textAt(one, 'name') === name ? [[id, index] as const] : [])),
    );
    for (const path of same.toReversed()) {
      if (isRemoved) document.deleteIn(path);
      for (const [field, way] of isRemoved ? [] : Object.entries({ phone, email, verified: person.verified }))
        if (way === '') document.deleteIn([...path, field]);
        else document.setIn([...path, field], way);
    }
    if (same.length === 0 && !isRemoved) {
      if (document.has(group)) document.addIn([group], document.createNode(person, { flow: true }));
      else document.set(group, document.createNode([person]));
    }
    return document.toString({ lineWidth: 0 });
  });
  if (named !== undefined || isRemoved) return;
  const audience = formatBlock('audience', {
    id: 'contacts',
    title: 'Contacts',
    channels: ['phone', 'email'],
    people: `${file}#${group}`,
  });
  files.edit(files.runbookFile, (text) =>
    text.includes(audience) ? text : `${text.trimEnd()}\n\n## Contacts\n\n${audience}\n`,
  );
}
