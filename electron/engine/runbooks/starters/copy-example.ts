/** An example system as somebody's own: its files under another name, with their values. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isMap, isNode, isScalar, parseDocument } from 'yaml';
import { EngineError } from '../../../contract/errors.ts';
import type { Param } from '../../../contract/front-matter.ts';
import { Id } from '../../../contract/scalars.ts';
import { createFolderDurably, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { closestWord } from '../../base/files/lint-finding.ts';
import { findInstallation } from '../../base/tool/installation.ts';
import { withRunbooksLast } from '../authoring/save-runbook.ts';
import type { Author } from '../authoring/runbook-text.ts';
import { RUNBOOK_SUFFIX } from '../format/library.ts';
import { paramValueProblem } from '../format/params.ts';
import { parseRunbook } from '../format/parse.ts';
import { toRunbookError } from '../format/read-runbook.ts';
import { findSystem, FORMER_FILE, SYSTEM_FILE } from '../format/system/read-system.ts';
import { capitalize } from '../../../contract/wording.ts';

export interface ExampleCopy {
  system: string;
  /** The text of each file, by its path in the new folder. */
  files: Map<string, string>;
  /** The values that a person has set. */
  given: Set<string>;
}

export interface OpenValue {
  name: string;
  param: Param;
  /** The comment behind it in the system file. */
  note: string | null;
}

/** Longer names would make the ids of the runbooks too long. */
const LONGEST_NAME = 30;

export function listExamples(): { name: string; title: string }[] {
  const root = findInstallation().runbooks;
  return readdirSync(root).flatMap((name) => {
    const read = (file: string): Buffer | null =>
      existsSync(join(root, name, file)) ? readFileSync(join(root, name, file)) : null;
    const title = findSystem(name, read).system?.definition.title;
    return title === undefined ? [] : [{ name, title }];
  });
}

/** @throws EngineError `usage` for a name that a system cannot have */
export function copyExample(example: string, system: string, author: Author): ExampleCopy {
  if (!Id.safeParse(system).success || system.length > LONGEST_NAME || system === example)
    throw new EngineError('usage', `"${system}" cannot be the name of the copy.`, {
      hint: `Choose a new name of at most ${LONGEST_NAME} small letters, digits and "-", such as shop.`,
    });
  const folder = join(findInstallation().runbooks, example);
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
    (path) => path !== FORMER_FILE && statSync(join(folder, path)).isFile(),
  );
  const files = new Map(
    paths.map((path) => {
      const text = asOwn(readFileSync(join(folder, path), 'utf8').replaceAll('\r\n', '\n'), author);
      return [renamed(path, example, system), renamed(text, example, system)];
    }),
  );
  return { system, files, given: new Set() };
}

/** What another team has to look at: the values that are set beforehand, and that nobody has given yet. */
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

/**
 * In a name of SQL, a hyphen cannot stand. What the application itself names stays: a variable in capitals, and the label that its
 * chart gives the pods. With another label, a wait for no pods would end while they still run.
 */
function renamed(text: string, from: string, to: string): string {
  return text.replace(
    new RegExp(`(_?)(?<![a-z]|kubernetes\\.io/name=)(${from})(?![a-z])(_?)`, 'giu'),
    (all, before: string, found: string, after: string) => {
      const isJoined = before !== '' || after !== '';
      const name = isJoined ? to.replaceAll('-', '_') : to;
      if (isJoined && found === from.toUpperCase()) return all;
      return `${before}${found === from ? name : capitalize(name)}${after}`;
    },
  );
}

/** The names of the application's own that the copy keeps. */
export function listKeptNames({ files }: ExampleCopy, example: string): string[] {
  const name = new RegExp(String.raw`[\w./=]*(?<![a-z])${example}(?![a-z])\w*`, 'giu');
  const found = [...files.values()].flatMap((text) => text.match(name) ?? []);
  return [...new Set(found.map((one) => one.replace(/^.*=(?=[^=]+=|[A-Z_]+$)/u, '')))].toSorted();
}

/** The example's past tests, its document and its verified contacts are not facts of the copy. */
function asOwn(text: string, { owner, now }: Author): string {
  return text
    .replace(/^(?:history|source):.*\n(?:[ -] .*\n)*/gmu, '')
    .replace(/,\s*verified: [\d-]+/gu, '')
    .replace(/^owner: .*/mu, () => `owner: ${JSON.stringify(owner)}`)
    .replace(/^reviewed: .*/mu, `reviewed: ${now.toISOString().slice(0, 10)}`)
    .replace(/^---\nblackstart: 1\n/u, '$&draft: true\n');
}

/**
 * Open values that contain the former one follow it, as a path follows its folder. The bare name of the system is in too many for that.
 * @throws EngineError `usage`
 */
export function setValue(copy: ExampleCopy, name: string, value: string): void {
  const open = listOpenValues(copy);
  const former = open.find((one) => one.name === name)?.param.default;
  writeValue(copy, name, value);
  copy.given.add(name);
  if (typeof former !== 'string' || !/[-_./]/u.test(former.replace(copy.system, ''))) return;
  const whole = new RegExp(String.raw`(?<![\w-])${former.replace(/\W/gu, '\\$&')}(?![\w-])`, 'g');
  for (const other of open.filter((one) => one.name !== name)) {
    const text = String(other.param.default);
    const followed = text.replace(whole, () => value);
    if (followed !== text && paramValueProblem(other.param, followed) === null) writeValue(copy, other.name, followed);
  }
}

/** Changes only that value in the system file; its comments and its order stay. */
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
    throw new EngineError('usage', `The example has no value ${name} that is set beforehand.`, {
      hint: meant === null ? `Its values stand in ${SYSTEM_FILE}.` : `Did you mean ${meant}?`,
    });
  }
  const problem = paramValueProblem(param, value);
  if (problem !== null)
    throw new EngineError('usage', `The value ${name} is invalid: ${problem}.`, { hint: 'Give another one.' });
  const isPlain = param.type === 'int' || param.type === 'bool';
  const [start, end] = node.range;
  files.set(
    SYSTEM_FILE,
    `${text.slice(0, start)}${isPlain ? value : `'${value.replaceAll("'", "''")}'`}${text.slice(end)}`,
  );
}

/** @returns the ids of its runbooks @throws EngineError `refused` when the values break a runbook */
export function saveCopy({ files }: ExampleCopy, folder: string): string[] {
  const ids = [...files]
    .filter(([path]) => path.endsWith(RUNBOOK_SUFFIX))
    .map(([path, text]) => {
      const { runbook, findings } = parseRunbook(Buffer.from(text), join(folder, path), (file) => bytesOf(files, file));
      if (runbook === null) throw toRunbookError(findings, join(folder, path));
      return runbook.front.id;
    });
  withDiskErrors('saving the copy', () => {
    for (const [path, text] of withRunbooksLast(files)) {
      createFolderDurably(dirname(join(folder, path)));
      writeFileDurably(join(folder, path), text, 0o644);
    }
  });
  return ids.toSorted();
}

/** @throws EngineError `refused` */
export function requireFreeFolder(folder: string): void {
  if (existsSync(folder) && (!statSync(folder).isDirectory() || readdirSync(folder).length > 0))
    throw new EngineError('refused', `${folder} exists already, and is not an empty folder.`, {
      hint: 'Name another one with --out. Nothing was overwritten.',
    });
}
