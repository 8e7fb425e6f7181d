/** Runbook templates. Their files end in `.starter`, so the library does not list them. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, isAbsolute, join } from 'node:path';
import type { BackupFormatId } from '../../../../contract/check.ts';
import { EngineError } from '../../../../contract/errors.ts';
import type { RestoreTest } from '../../../../contract/restore-test.ts';
import { SYSTEM_FILE } from '../../../runbooks/system-file/read-system.ts';
import { findInstallation } from '../../../base/tool/installation.ts';
import { APPLICATIONS } from '../../../applications/catalogue.ts';

const SUFFIX = '.starter';
const ALIASES = new Map([
  ['postgresql', 'postgres'],
  ['mysql', 'mariadb'],
  ['docker-compose', 'compose'],
]);

export interface Template {
  name: string;
  title: string;
  tried: string;
  untried: string;
}

export interface TemplateText extends Template {
  id: string;
  /** The runbook, with its includes expanded. */
  text: string;
  /** The system file. */
  system: string;
}

const templatesFolder = (): string => join(findInstallation().runbooks, 'starters');
const readText = (file: string): string => readFileSync(join(templatesFolder(), file), 'utf8').replaceAll('\r\n', '\n');

function templateNames(): string[] {
  return readdirSync(templatesFolder())
    .filter((file) => file.endsWith(SUFFIX))
    .map((file) => basename(file, SUFFIX))
    .sort();
}

export function listTemplates(): Template[] {
  return templateNames()
    .map(readTemplate)
    .map(({ name, title, tried, untried }) => ({ name, title, tried, untried }));
}

/** @throws EngineError `not-found` */
export function readTemplate(typed: string): TemplateText {
  const name = ALIASES.get(typed.toLowerCase()) ?? typed.toLowerCase();
  if (!templateNames().includes(name))
    throw new EngineError('not-found', `Template "${typed}" was not found.`, {
      hint: `Choose one of ${templateNames().join(', ')}.`,
    });
  const text = readText(`${name}${SUFFIX}`).replace(/^```yaml include\nfile: (.+)\n```\n/gmu, (_block, file: string) =>
    readText(file),
  );
  const find = (pattern: RegExp): string => pattern.exec(text)?.[1]?.replaceAll('\n', ' ') ?? '';
  return {
    name,
    id: find(/^id: (.+)/mu),
    title: find(/^title: (.+)/mu),
    tried: find(/\*\*Tested:\*\* (.+?)\n\n/su),
    untried: find(/\*\*Untested:\*\* (.+?)\n\n/su),
    text,
    system: readText(`${name}.${SYSTEM_FILE}`),
  };
}

const APPLICATION_TEMPLATES = APPLICATIONS.flatMap(({ template }) => template ?? []);

/** Application templates take precedence. Each is only offered for backup types that it supports. */
const SIGNS: readonly { name: string; engines: readonly BackupFormatId[]; tables: readonly RegExp[] }[] = [
  ...APPLICATION_TEMPLATES.flatMap(({ name, signs }) => signs.map((sign) => ({ name, ...sign }))),
  { name: 'compose', engines: ['tar'], tables: [/\bvolume-backups\b/u] },
  { name: 'mariadb', engines: ['mysqldump'], tables: [] },
  { name: 'postgres', engines: ['postgres-custom', 'postgres-plain'], tables: [] },
];

/** For an archive, `tables` lists its folders. */
export function templateFor(proof: {
  backup: { engine: BackupFormatId | null };
  tables: readonly { name: string }[];
}): Template | null {
  const found = SIGNS.find(
    ({ engines, tables }) =>
      engines.some((engine) => engine === proof.backup.engine) &&
      tables.every((table) => proof.tables.some(({ name }) => table.test(name))),
  );
  return listTemplates().find(({ name }) => name === found?.name) ?? null;
}

/** Returns true if the template's `backup` parameter accepts this backup as is. */
export function takesBackup({ name }: Template, { engine, layers, pattern }: RestoreTest['backup']): boolean {
  if (!isAbsolute(pattern) || engine === 'sqlite') return false;
  const takesArchive = APPLICATION_TEMPLATES.find((template) => template.name === name)?.takes_archive ?? true;
  if (engine === 'tar') return takesArchive && ['', 'gzip', 'zstd', 'xz', 'bzip2'].includes(layers.join());
  return layers.length === 0 || (engine !== 'postgres-custom' && layers.join() === 'gzip');
}
