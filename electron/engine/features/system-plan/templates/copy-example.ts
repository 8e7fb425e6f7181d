/** Copies an example system under a new name, with the user's parameter values. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isMap, isNode, isScalar, parseDocument } from 'yaml';
import { EngineError } from '../../../../contract/errors.ts';
import type { Param } from '../../../../contract/front-matter.ts';
import { Id } from '../../../../contract/scalars.ts';
import { closestWord } from '../../../base/files/lint-finding.ts';
import { findInstallation } from '../../../base/tool/installation.ts';
import { type Author, withAuthor } from '../../../runbooks/authoring/runbook-text.ts';
import { DEMO_FILE, TEMPLATE_FILE } from '../../../runbooks/format/examples.ts';
import { RUNBOOK_SUFFIX } from '../../../runbooks/format/library.ts';
import { paramValueProblem } from '../../../runbooks/format/params.ts';
import { toRunbookError } from '../../../runbooks/format/read-runbook.ts';
import { findSystem, FORMER_FILE, SYSTEM_FILE } from '../../../runbooks/system-file/read-system.ts';
import { capitalize } from '../../../../contract/wording.ts';
import { SystemPlan } from '../system-plan.ts';
import { parsePlanned } from '../write-plan.ts';

export interface ExampleCopy {
  system: string;
  author: Author;
  /** File contents, keyed by path in the new folder. */
  files: Map<string, string>;
  /** Parameters that the user has set. */
  given: Set<string>;
}

export interface OpenValue {
  name: string;
  param: Param;
  /** The trailing comment in the system file. */
  note: string | null;
}

/** A longer name would make the runbook ids too long. */
const MAX_NAME_LENGTH = 30;

export function listExamples(): { name: string; title: string }[] {
  const root = findInstallation().runbooks;
  return readdirSync(root).flatMap((name) => {
    const read = (file: string): Buffer | null =>
      existsSync(join(root, name, file)) ? readFileSync(join(root, name, file)) : null;
    const title = findSystem(name, read).system?.definition.title;
    return title === undefined ? [] : [{ name, title }];
  });
}

/** @throws EngineError `usage` if the system name is invalid. */
export function copyExample(example: string, system: string, author: Author): ExampleCopy {
  if (!Id.safeParse(system).success || system.length > MAX_NAME_LENGTH || system === example)
    throw new EngineError('usage', `"${system}" is not a valid name for the copy.`, {
      hint: `Choose a new name with at most ${MAX_NAME_LENGTH} lowercase letters, digits and hyphens, such as shop.`,
    });
  const folder = join(findInstallation().runbooks, example);
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
    (path) => ![FORMER_FILE, DEMO_FILE, TEMPLATE_FILE].includes(path) && statSync(join(folder, path)).isFile(),
  );
  const texts = new Map(paths.map((path) => [path, readFileSync(join(folder, path), 'utf8').replaceAll('\r\n', '\n')]));
  const rename = identityRenamer(example, system, [...texts.values()].join('\n'));
  const files = new Map([...texts].map(([path, text]) => [rename(path), rename(asOwn(text, author))]));
  const source = `source: {document: Built-in example ${example}}`;
  files.set(SYSTEM_FILE, files.get(SYSTEM_FILE)?.replace(/^title: .*/mu, `$&\n${source}`) ?? '');
  return { system, author, files, given: new Set() };
}

/** Returns the parameters to review, which have a default from the example and have not been set by the user. */
export function listOpenValues({ system, files, given }: ExampleCopy): OpenValue[] {
  const { values = {} } = findSystem(system, (file) => bytesOf(files, file)).system ?? {};
  const document = parseDocument(files.get(SYSTEM_FILE) ?? '');
  return Object.entries(values)
    .filter(([name, param]) => !given.has(name) && (param.default ?? '') !== '')
    .map(([name, param]) => {
      const node: unknown = document.getIn(['values', name], true);
      return { name, param, note: (isNode(node) ? node.comment?.trim() : undefined) ?? null };
    });
}

function bytesOf(files: ExampleCopy['files'], path: string): Buffer | null {
  const text = files.get(path);
  return text === undefined ? null : Buffer.from(text);
}

/** Where an example declares the ids of runbooks and steps, the names of keys and services, and variables. */
const DECLARED_NAME = /(?<=^id: |^key: |^lost: \[|- (?:escrow|keychain): )[\w/-]+|(?<=^ {2})\w+_\w+(?=:)/gmu;

/**
 * Renames only what Blackstart itself looks up or displays. Any other name may be built into the application, like that
 * of its database file.
 * @param declarations The text of all files of the example.
 */
function identityRenamer(example: string, system: string, declarations: string): (text: string) => string {
  const declared = (declarations.match(DECLARED_NAME) ?? []).filter((name) => name.includes(example));
  const names = String.raw`(?<![\w./-])(?:${declared.join('|')})(?![\w-]|\.(?!runbook)\w)`;
  const ofSystem = String.raw`(?<=^system: |/media/[\w-]+/|\{\{data_dir\}\}/(?:rehearsal/)?)${example}\b`;
  const identity = new RegExp(`${names}|${ofSystem}`, 'gmu');
  const inTitle = new RegExp(String.raw`\b${example}(?![\w-])(?<=^(?:title|subject): .*)`, 'gimu');
  // A variable name cannot contain a hyphen.
  const rename = (name: string): string =>
    name.replace(example, name.includes('_') ? system.replaceAll('-', '_') : system);
  return (text) => text.replace(inTitle, capitalize(system)).replace(identity, rename);
}

/**
 * Removes the example's test history, source document and contact verification dates, which do not apply to the copy.
 */
function asOwn(text: string, author: Author): string {
  return withAuthor(text, author)
    .replace(/^(?:history|source):\n(?:[ -] .*\n)*|^source: \{.*\n/gmu, '')
    .replace(/(?:,\s*|\n +)verified: [\d-]+/gu, '')
    .replace(/^---\nblackstart: 1\n/u, '$&draft: true\n');
}

/**
 * Also updates unset parameters that contain the old value, such as a path below a folder. A single word is
 * excluded, because it occurs in too many values.
 * @throws EngineError `usage`
 */
export function setValue(copy: ExampleCopy, name: string, value: string): void {
  const open = listOpenValues(copy);
  const former = open.find((one) => one.name === name)?.param.default;
  writeValue(copy, name, value);
  copy.given.add(name);
  if (typeof former !== 'string' || !/[-_./]/u.test(former)) return;
  const whole = new RegExp(String.raw`(?<![\w-])${former.replace(/\W/gu, '\\$&')}(?![\w-])`, 'g');
  for (const other of open.filter((one) => one.name !== name)) {
    const text = String(other.param.default);
    const followed = text.replace(whole, () => value);
    if (followed !== text && paramValueProblem(other.param, followed) === null) writeValue(copy, other.name, followed);
  }
}

/** Changes only this value in the system file, preserving comments and order. */
function writeValue({ files, system }: ExampleCopy, name: string, value: string): void {
  const { values = {} } = findSystem(system, (file) => bytesOf(files, file)).system ?? {};
  const text = files.get(SYSTEM_FILE) ?? '';
  const declared: unknown = parseDocument(text).getIn(['values', name], true);
  const node: unknown = isMap(declared) ? declared.get('default', true) : declared;
  const param = values[name];
  if (param === undefined || !isScalar(node) || node.range == null) {
    const meant = closestWord(
      name,
      Object.keys(values).filter((one) => one !== name),
    );
    throw new EngineError('usage', `The example has no parameter ${name} with a default value.`, {
      hint: meant === null ? `Its parameters are listed in ${SYSTEM_FILE}.` : `Did you mean ${meant}?`,
    });
  }
  const problem = paramValueProblem(param, value);
  if (problem !== null)
    throw new EngineError('usage', `The value of ${name} is invalid: ${problem}.`, {
      hint: 'Specify a different value.',
    });
  const isPlain = param.type === 'int' || param.type === 'bool';
  const [start, end] = node.range;
  files.set(
    SYSTEM_FILE,
    `${text.slice(0, start)}${isPlain ? value : `'${value.replaceAll("'", "''")}'`}${text.slice(end)}`,
  );
}

/** @throws EngineError `refused` if the values make a runbook invalid. */
export function planCopy({ system, files, author }: ExampleCopy, folder: string): { plan: SystemPlan; ids: string[] } {
  const runbooks = [...files].filter(([path]) => path.endsWith(RUNBOOK_SUFFIX));
  const ids = runbooks.map(([path, text]) => {
    const { runbook, findings } = parsePlanned(join(folder, path), { runbook: text, beside: files });
    if (runbook === null) throw toRunbookError(findings, join(folder, path));
    return runbook.front.id;
  });
  const [first = '', text = ''] = runbooks[0] ?? [];
  const plan = new SystemPlan(system, ids[0] ?? system, author, join(folder, first));
  plan.runbook = text;
  for (const [path, other] of files) if (path !== first) plan.beside.set(path, other);
  return { plan, ids: ids.toSorted() };
}

/** @throws EngineError `refused` */
export function requireFreeFolder(folder: string): void {
  if (existsSync(folder) && (!statSync(folder).isDirectory() || readdirSync(folder).length > 0))
    throw new EngineError('refused', `${folder} already exists and is not an empty folder.`, {
      hint: 'Specify a different folder with --output. Nothing was overwritten.',
    });
}
