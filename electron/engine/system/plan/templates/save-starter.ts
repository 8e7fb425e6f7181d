/** Saves a template's files to the user's folder without overwriting existing files. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { namesInFolder } from '../../../base/files/file-access.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { type Author, escapeTemplate } from '../../../runbooks/authoring/runbook-text.ts';
import { saveRunbook } from '../../../runbooks/authoring/save-runbook.ts';
import { RUNBOOK_SUFFIX } from '../../../runbooks/format/library.ts';
import { FORMER_FILE, SYSTEM_FILE } from '../../definition/read-system.ts';
import type { StarterText } from './starters.ts';

export interface StarterCopy {
  /** Path of the runbook. */
  path: string;
  id: string;
  author: Author;
  /** Absolute glob that matches the user's backups. */
  backups: string | null;
}

/**
 * @returns The path of the system file.
 * @throws EngineError `refused` if the runbook already exists.
 */
export function saveStarter(starter: StarterText, { path, id, author, backups }: StarterCopy): string {
  const folder = dirname(path);
  const name = freeSystemName(starter.name, folder);
  const named = (text: string): string => text.replace(/^system: .*/mu, `system: ${name}`);
  const systemFile = join(folder, `${name}.${SYSTEM_FILE}`);
  const beside = { [systemFile]: personalise(named(starter.system), author, backups) };
  if (starter.former !== null)
    beside[join(folder, `${name}.${FORMER_FILE}`)] = starter.former.replace(` ${starter.id}:`, ` ${id}:`);
  saveRunbook(path, named(starter.text).replace(/^id: .*/mu, `id: ${id}`), null, beside);
  return systemFile;
}

/**
 * Picks an unused name, so existing runbooks do not pick up the new system file and the new runbook does not pick up an
 * existing one.
 */
function freeSystemName(wanted: string, folder: string): string {
  const files = namesInFolder(folder);
  const stated = files
    .filter((file) => file.endsWith(RUNBOOK_SUFFIX) || file === SYSTEM_FILE)
    .map((file) => attempt(() => readFileSync(join(folder, file), 'utf8')) ?? '')
    .map((text) => /^["']?system["']?: *["']?([\w-]+)/mu.exec(text)?.[1]);
  for (let number = 1; ; number += 1) {
    const name = number === 1 ? wanted : `${wanted}-${number}`;
    const hasFile = [SYSTEM_FILE, FORMER_FILE].some((file) => files.includes(`${name}.${file}`));
    if (!hasFile && !stated.includes(name)) return name;
  }
}

function personalise(system: string, { owner, now }: Author, backups: string | null): string {
  const own = system
    .replace(/^owner: .*/mu, () => `owner: ${JSON.stringify(owner)}`)
    .replace(/^reviewed: .*/mu, `reviewed: ${now.toISOString().slice(0, 10)}`);
  if (backups === null) return own;
  return own.replace(/(?<=^ {2}backup: .*glob: )'[^']*'/mu, () => JSON.stringify(escapeTemplate(backups)));
}
