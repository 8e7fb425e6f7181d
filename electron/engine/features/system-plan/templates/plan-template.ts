/** Plans a copy of a template that leaves the existing files in the user's folder alone. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { namesInFolder } from '../../../base/files/file-access.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { type Author, withAuthor } from '../../../runbooks/authoring/runbook-text.ts';
import { RUNBOOK_SUFFIX } from '../../../runbooks/format/library.ts';
import { FORMER_FILE, SYSTEM_FILE } from '../../../runbooks/system-file/read-system.ts';
import { SystemPlan } from '../system-plan.ts';
import type { TemplateText } from './templates.ts';
import { escapeTemplate } from '../../../base/shell/template.ts';

export interface TemplateCopy {
  /** Path of the runbook. */
  path: string;
  id: string;
  author: Author;
  /** Absolute glob that matches the user's backups. */
  backups: string | null;
}

export function planTemplate(starter: TemplateText, { path, id, author, backups }: TemplateCopy): SystemPlan {
  const plan = new SystemPlan(freeSystemName(starter.name, dirname(path)), id, author, path);
  const named = (text: string): string => text.replace(/^system: .*/mu, `system: ${plan.system}`);
  const system = withAuthor(named(starter.system), author).replace(/(?<=^ {2}backup: .*glob: )'[^']*'/mu, (glob) =>
    backups === null ? glob : JSON.stringify(escapeTemplate(backups)),
  );
  plan.beside.set(plan.systemFile, system);
  plan.runbook = named(starter.text).replace(/^id: .*/mu, `id: ${id}`);
  return plan;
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
