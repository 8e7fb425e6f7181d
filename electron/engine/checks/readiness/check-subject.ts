/**
 * Computes a digest of what a check examines. Results are keyed by this digest, so they survive unrelated edits and are
 * shared by all of the system's runbooks that check the same thing. No I/O is done: globs are not expanded, and local
 * folders remain templates.
 */
import { hash } from 'node:crypto';
import { dirname, isAbsolute, resolve } from 'node:path';
import type { CheckBlock } from '../../../contract/check.ts';
import type { Param } from '../../../contract/front-matter.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { quoteValue } from '../../../contract/quoting.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import type { ValuesByName } from './check-scopes.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { isOnCluster } from '../../../contract/system.ts';
import { LOGIN_VARIABLES } from '../../runbooks/system-file/cluster/cluster-variables.ts';
import { secretNamesIn } from '../../runbooks/format/probe-secrets.ts';

export interface CheckSubject {
  exact: string;
  /** For a backup check, the digest without the age limits, which depend on the recovery objectives. */
  ageless: string | null;
}

/** Excluded from the digest, like assertion titles. `wal_rpo` is excluded so that stored results stay valid. */
const METADATA_FIELD = /^(?:id|title|severity|expires|remedy|suspects|covers|target|wal_rpo)$/u;
const PATH_FIELD = /^(?:at|path|sums|file|config|credentials|cert|key|ca|wal|chain)$/u;
const COMMAND_FIELD = /^(?:run|version_run)$/u;

const folderOf = ({ path }: Runbook): string => dirname(resolve(path));

/** Returns the parameter values that are used to compute a subject. */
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
  const { system, secrets = {}, env_pass: variables = [] } = runbook.front;
  // Earlier releases did not pass these to a cluster's programs, and their results stay valid.
  const implied = isOnCluster(runbook.system?.definition.snapshot) ? LOGIN_VARIABLES : [];
  const passed = variables.filter((name) => !implied.includes(name));
  const probe = Object.fromEntries(Object.entries(block).filter(([field]) => !METADATA_FIELD.test(field)));
  // With an empty age limit the RPO applies, so a result must not outlive a change of the RPO.
  if (block.kind === 'backup' && block.max_age !== undefined && fillKnown(block.max_age, values) === '')
    probe['rpo'] = block.rpo ?? block.wal_rpo;
  // Stored results stay valid, unless a step selects from a series of dumps: the result then depends on its pattern.
  if (
    block.kind === 'backup' &&
    block.restores?.some(({ into, only = '' }) => into !== 'folder' && only.includes('*')) !== true
  )
    delete probe['restores'];
  const sources = secretNamesIn(probe).flatMap((name) => {
    const spec = Object.hasOwn(secrets, name) ? secrets[name] : undefined;
    return spec === undefined ? [] : [{ name, ...spec, prompt: null }];
  });
  const digest = (fields: object): string => {
    const looked = withoutTitles({ fields, sources }, values);
    const folder = isRelative(looked, '') ? folderOf(runbook) : null;
    // An attestation only applies to the exact runbook text that the person read.
    const text = block.kind === 'attest' ? [block.id, runbook.sha256] : null;
    return hash('sha256', JSON.stringify({ system, passed: passed.toSorted(), looked, folder, text }));
  };
  const ageless = block.kind === 'backup' ? digest({ ...probe, rpo: 'any', max_age: 'any' }) : null;
  const masterKey =
    block.kind === 'snapshot' && block.prerequisite === 'keys' ? runbook.system?.definition.master_key : undefined;
  return { exact: digest({ ...probe, masterKey }), ageless };
}

/** Also fills in parameter values and sorts the fields. */
function withoutTitles(value: unknown, values: ValuesByName): unknown {
  if (typeof value === 'string') return fillKnown(value, values);
  if (Array.isArray(value)) return value.map((item) => withoutTitles(item, values));
  if (!isRecord(value)) return value;
  const fields = Object.entries(value).filter(([field, item]) => field !== 'title' && item !== undefined);
  fields.sort(([a], [b]) => compareCodeUnits(a, b));
  return Object.fromEntries(fields.map(([field, item]) => [field, withoutTitles(item, values)]));
}

/** Returns true if the value's meaning depends on the runbook's folder. */
function isRelative(value: unknown, field: string): boolean {
  if (COMMAND_FIELD.test(field)) return true;
  if (Array.isArray(value)) return value.some((item) => isRelative(item, field));
  if (isRecord(value)) return Object.entries(value).some(([inner, item]) => isRelative(item, inner));
  if (typeof value !== 'string' || isAbsolute(value) || /^(?:\{\{data_dir\}\}|[a-z][a-z\d+]+:)/u.test(value))
    return false;
  return field === 'tool' ? /[/\\]/u.test(value) : PATH_FIELD.test(field);
}
