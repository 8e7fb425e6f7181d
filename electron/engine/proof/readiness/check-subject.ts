/**
 * What a check looks at, as a digest. Results are kept under it, so they outlive edits of other text and hold for every runbook of the
 * system that looks at the same. Pure: a pattern stands for the file that it picks, and the folders of this laptop stay templates.
 */
import { hash } from 'node:crypto';
import { dirname, isAbsolute, resolve } from 'node:path';
import type { CheckBlock } from '../../../contract/check.ts';
import type { Param } from '../../../contract/front-matter.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { quoteValue } from '../../../contract/quoting.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import { secretFilesIn } from '../../runbooks/format/template.ts';
import type { ValuesByName } from './check-scopes.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';

export interface CheckSubject {
  exact: string;
  /** Of a backup: the same without its limits of age, which follow the targets. */
  ageless: string | null;
}

/** What makes a probe a check, and the titles of its questions. */
const NOT_LOOKED_AT = /^(?:id|title|severity|expires|remedy|suspects|covers|target)$/u;
const PATH_FIELD = /^(?:at|path|sums|file|config|credentials|cert|key|ca|chain)$/u;
const COMMAND_FIELD = /^(?:run|version_run)$/u;

const folderOf = ({ path }: Runbook): string => dirname(resolve(path));

/** The values of a runbook as they count for a subject. */
export function completeWrittenValues(runbook: Runbook, given: ValuesByName): ValuesByName {
  const own = { runbook_dir: folderOf(runbook), data_dir: '{{data_dir}}', blackstart: '{{blackstart}}' };
  const values = Object.entries(runbook.front.params ?? {}).flatMap(([name, param]): [string, string][] => {
    const text = given[name] ?? defaultOf(param, own);
    if (text === undefined) return [];
    const isPath = (param.type === 'file' || param.type === 'directory') && !text.startsWith('{{');
    return [[name, isPath ? resolve(own.runbook_dir, text) : text]];
  });
  return { ...Object.fromEntries(values), ...own };
}

function defaultOf(param: Param, own: ValuesByName): string | undefined {
  if (param.default !== undefined) return fillKnown(String(param.default), own);
  return 'glob' in param && param.glob !== undefined
    ? `${fillKnown(param.glob, own)}\n${param.pick ?? 'only'}`
    : undefined;
}

function fillKnown(text: string, values: ValuesByName): string {
  return text.replace(/\{\{\{\{|\{\{(\w+)((?:\|[a-z]+)*)\}\}/gu, (whole, name?: string, marks: string = '') =>
    name !== undefined && Object.hasOwn(values, name) ? quoteValue(values[name] ?? '', marks) : whole,
  );
}

export function subjectOf(block: CheckBlock, runbook: Runbook, values: ValuesByName): CheckSubject {
  const { system, secrets = {}, env_pass: passed = [] } = runbook.front;
  const probe = Object.fromEntries(Object.entries(block).filter(([field]) => !NOT_LOOKED_AT.test(field)));
  const sources = secretNamesIn(probe).flatMap((name) => {
    const spec = Object.hasOwn(secrets, name) ? secrets[name] : undefined;
    return spec === undefined ? [] : [{ name, ...spec, prompt: null }];
  });
  const digest = (fields: object): string => {
    const looked = withoutTitles({ fields, sources }, values);
    const folder = isRelative(looked, '') ? folderOf(runbook) : null;
    // A person confirms a statement as a part of the text that they read.
    const text = block.kind === 'attest' ? [block.id, runbook.sha256] : null;
    return hash('sha256', JSON.stringify({ system, passed: passed.toSorted(), looked, folder, text }));
  };
  const ageless = block.kind === 'backup' ? digest({ ...probe, rpo: 'any', max_age: 'any' }) : null;
  return { exact: digest(probe), ageless };
}

/** With its values filled in, and its fields in one order. */
function withoutTitles(value: unknown, values: ValuesByName): unknown {
  if (typeof value === 'string') return fillKnown(value, values);
  if (Array.isArray(value)) return value.map((item) => withoutTitles(item, values));
  if (!isRecord(value)) return value;
  const fields = Object.entries(value).filter(([field, item]) => field !== 'title' && item !== undefined);
  fields.sort(([a], [b]) => compareCodeUnits(a, b));
  return Object.fromEntries(fields.map(([field, item]) => [field, withoutTitles(item, values)]));
}

/** Whether the folder of the runbook decides what it means. */
function isRelative(value: unknown, field: string): boolean {
  if (COMMAND_FIELD.test(field)) return true;
  if (Array.isArray(value)) return value.some((item) => isRelative(item, field));
  if (isRecord(value)) return Object.entries(value).some(([inner, item]) => isRelative(item, inner));
  if (typeof value !== 'string' || isAbsolute(value) || /^(?:\{\{data_dir\}\}|[a-z][a-z\d+]+:)/u.test(value))
    return false;
  return field === 'tool' ? /[/\\]/u.test(value) : PATH_FIELD.test(field);
}

/** `credentials` of an object store may name a secret too. */
function secretNamesIn(value: unknown, field = ''): string[] {
  if (typeof value === 'string')
    return field === 'secret' || field === 'credentials' ? [value.replace(/^secret:/u, '')] : secretFilesIn(value);
  if (Array.isArray(value)) return value.flatMap((item) => secretNamesIn(item));
  if (!isRecord(value)) return [];
  return [...new Set(Object.entries(value).flatMap(([inner, item]) => secretNamesIn(item, inner)))].sort();
}
