/** Validation rules for a system file that its schema cannot express. */
import type { Param } from '../../../contract/front-matter.ts';
import { Id } from '../../../contract/scalars.ts';
import { checkIdOfBackup, type Backup, type Target, type SystemFile } from '../../../contract/system.ts';
import { closestWord } from '../../base/files/lint-finding.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import { paramValueProblem } from '../format/params.ts';
import { BUILT_IN_VARIABLES, parseTemplate, valuesFilledInto } from '../../base/shell/template.ts';
import { kindOf, allowedParentsOf } from './targets/behaviour-of.ts';
import type { SystemFault } from './system.ts';
import { parentNameOf } from './targets/parent-name.ts';
import { THIS_LAPTOP } from './resolved-targets.ts';
import { checkHealthCheck } from './health-check-rules.ts';
import { splitSshPort } from './ssh-ports.ts';

type Values = Readonly<Record<string, Param>>;
type Places = Readonly<Record<string, Target>>;

export function* checkSystem(system: SystemFile, values: Values): Iterable<SystemFault> {
  const live = system.places ?? {};
  const sandboxes = Object.fromEntries(
    Object.entries(system.rehearsal?.places ?? {}).flatMap(([name, place]) =>
      typeof place === 'object' ? [[name, place] as const] : [],
    ),
  );
  yield* checkQuotes([], system);
  yield* checkValues(system, values);
  for (const [name, backup] of Object.entries(system.backups ?? {})) yield* checkBackup(name, backup, system);
  yield* checkHealthCheck(system, values);
  for (const [name, place] of Object.entries(live)) yield* checkPlace(['places', name], place, live, system);
  for (const [name, place] of Object.entries(sandboxes)) {
    const path = ['rehearsal', 'places', name];
    yield* checkPlace(path, place, { ...live, ...sandboxes }, system);
    yield* checkSandbox(path, place, live, values);
  }
  for (const name of Object.keys(system.rehearsal?.places ?? {}))
    if (!(name in live) && !Object.values(sandboxes).some((place) => parentNameOf(place) === name))
      yield unknown(['rehearsal', 'places', name], 'place', name, Object.keys(live));
}

/** Matches a path or a single word in typographic quotes, which YAML keeps as a part of the value. */
const IN_CURLY_QUOTES = /^[\u2018-\u201f«»](?:[/~]|\S*[\u2018-\u201f«»"']$)/u;
/** These fields hold prose or expected output, where such quotes may be meant. */
const FREE_TEXT =
  /^(?:title|owner|roles|compliance|source|not_needed|master_key\.none|snapshot\.exclude|(?:rehearsal\.)?works)$|\.(?:title|prompt|assert|holds|only)$/u;

function* checkQuotes(path: string[], value: unknown): Iterable<SystemFault> {
  if (FREE_TEXT.test(path.join('.'))) return;
  if (typeof value === 'string' && IN_CURLY_QUOTES.test(value))
    yield {
      path,
      message: `${path.join('.')} is in curly quotes, which would become part of the value.`,
      fix: 'Remove them, or use straight quotes.',
    };
  if (typeof value === 'object' && value !== null)
    for (const [field, inner] of Object.entries(value)) yield* checkQuotes([...path, field], inner);
}

function unknown(path: string[], what: string, name: string, known: readonly string[]): SystemFault {
  const meant = closestWord(name, known);
  const fix = meant === null ? `Add it to the ${what}s field, or correct the name.` : `Did you mean ${meant}?`;
  return { path, message: `Unknown ${what === 'place' ? 'target' : 'parameter'}: ${name}.`, fix };
}

function* checkValues({ rehearsal }: SystemFile, values: Values): Iterable<SystemFault> {
  for (const name of Object.keys(rehearsal?.values ?? {}))
    if (!(name in values)) yield unknown(['rehearsal', 'values', name], 'value', name, Object.keys(values));
  for (const [name, param] of Object.entries(values))
    for (const [text, path] of [
      [param.default, ['values', name]],
      [param.rehearsal, ['rehearsal', 'values', name]],
    ] as const) {
      const problem = text === undefined ? null : paramValueProblem(param, String(text));
      if (problem !== null)
        yield { path, message: `The value of ${name} is invalid: ${problem}.`, fix: 'Correct the value.' };
      const other = valuesFilledInto(text ?? '').find((one) => Object.hasOwn(values, one));
      if (other !== undefined)
        yield { path, message: `A parameter cannot refer to the parameter ${other}.`, fix: 'Use a literal value.' };
    }
}

/** @param captured The field that is allowed to refer to a step's capture. */
function* checkTemplates(
  path: string[],
  fields: Readonly<Record<string, unknown>>,
  system: SystemFile,
  captured: string | null,
): Iterable<SystemFault> {
  const known = [...Object.keys(system.values ?? {}), ...BUILT_IN_VARIABLES];
  for (const [field, value] of Object.entries(fields))
    for (const text of isRecord(value) ? Object.entries(value).flat() : [value].flat()) {
      const parsed = parseTemplate(String(text));
      if (!parsed.ok) yield { path: [...path, field], message: `${parsed.fault.message}.`, fix: 'Use {{name}}.' };
      for (const part of parsed.ok && field !== captured ? parsed.parts : [])
        if ('name' in part && !known.includes(part.name)) yield unknown([...path, field], 'value', part.name, known);
    }
}

function* checkBackup(name: string, backup: Backup, system: SystemFile): Iterable<SystemFault> {
  const path = ['backups', name];
  yield* checkTemplates(path, backup, system, null);
  if (!Id.safeParse(checkIdOfBackup(name, backup)).success)
    yield { path, message: 'This name is too long to be used in a check id.', fix: 'Use a shorter name.' };
  if (backup.key !== undefined && system.secrets?.[backup.key] === undefined)
    yield {
      path: [...path, 'key'],
      message: 'The key field must be the name of a secret, but no such secret is defined.',
      fix: 'Define the secret under secrets, and use its name here. Never store a passphrase in this file.',
    };
}

function* checkPlace(path: string[], place: Target, all: Places, system: SystemFile): Iterable<SystemFault> {
  const name = path.at(-1) ?? '';
  if (name === THIS_LAPTOP) yield { path, message: `The name ${name} is reserved.`, fix: 'Choose another name.' };
  if (place === 'laptop') return;
  // The address of a server created during the run comes from a capture. The name is validated where a step uses the
  // target.
  yield* checkTemplates(path, place, system, 'new' in place && place.new === true ? 'host' : null);
  if ('password' in place && place.password !== undefined && system.secrets?.[place.password] === undefined)
    yield {
      path: [...path, 'password'],
      message: 'The password field must be the name of a secret, but no such secret is defined.',
      fix: 'Define the secret under secrets, and use its name here. Never store a password in this file.',
    };
  if ('ssh' in place && splitSshPort(place.ssh) !== null)
    yield {
      path: [...path, 'ssh'],
      message: `The port in ${place.ssh} is invalid, or differs from the port field.`,
      fix: 'Specify one port from 1 to 65535.',
    };
  yield* checkParent([...path, 'on'], place, all, [name]);
}

function* checkParent(path: string[], place: Target, all: Places, above: string[]): Iterable<SystemFault> {
  const name = parentNameOf(place);
  if (name === undefined) return;
  const parent = name === THIS_LAPTOP ? 'laptop' : all[name];
  const allowed = allowedParentsOf(kindOf(place));
  if (above.includes(name))
    yield { path, message: `These targets form a cycle: ${above.join(', ')}.`, fix: 'Remove one of the "on" fields.' };
  else if (parent === undefined) yield* above.length === 1 ? [unknown(path, 'place', name, Object.keys(all))] : [];
  else if (above.length === 1 && !allowed.includes(kindOf(parent)))
    yield {
      path,
      message: `A target of kind ${kindOf(place)} cannot be on ${name}.`,
      fix: `Specify a target of one of these kinds: ${allowed.join(', ')}.`,
    };
  else yield* checkParent(path, parent, all, [...above, name]);
}

/** Fields that identify a target. Login details do not. */
const ADDRESS_FIELDS = /^(?!(?:user|owner|password|identity|via|sudo|as|new|client|engine|credentials|endpoints)$)/u;

function* checkSandbox(path: string[], sandbox: Target, live: Places, values: Values): Iterable<SystemFault> {
  if (sandbox === 'laptop') return;
  const own = live[path.at(-1) ?? ''];
  if (own !== undefined && kindOf(own) !== kindOf(sandbox) && (own !== 'laptop' || kindOf(sandbox) !== 'ssh'))
    yield { path, message: 'A sandbox must be of the same kind as its target.', fix: `Define it with ${kindOf(own)}.` };
  if ('kubernetes' in sandbox && sandbox.kubernetes === 'current' && (sandbox.kubeconfig ?? sandbox.on) === undefined)
    yield {
      path,
      message: 'The current context may be the production cluster.',
      fix: 'Specify a context or a kubeconfig.',
    };
  // A nested target follows its parent into the parent's sandbox.
  const parent = parentNameOf(sandbox);
  if (parent !== undefined && parent !== THIS_LAPTOP) return;
  const same = Object.keys(live).find(
    (name) => addressOf(live[name], values, 'default') === addressOf(sandbox, values, 'rehearsal'),
  );
  if (same !== undefined)
    yield {
      path,
      message: `This sandbox is the same as the live target ${same}, so a rehearsal would modify production.`,
      fix: 'Specify a different target, or remove the line.',
    };
}

function addressOf(place: Target | undefined, values: Values, mode: 'default' | 'rehearsal'): string {
  const fields = Object.entries(typeof place === 'object' ? place : {}).filter(([field]) => ADDRESS_FIELDS.test(field));
  const fill = (text: string): string =>
    text.replace(/\{\{(\w+)\}\}/gu, (whole, name: string) =>
      String(values[name]?.[mode] ?? values[name]?.default ?? whole),
    );
  return JSON.stringify(
    fields.map(([field, text]) => `${field}=${fill(String(text)).replace(/^.*@/u, '')}`).toSorted(),
  );
}
