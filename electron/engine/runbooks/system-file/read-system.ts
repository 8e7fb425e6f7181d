/** Finds and reads a runbook's system file and the accompanying file of former names. */
import type { z } from 'zod';
import type { Param } from '../../../contract/front-matter.ts';
import { FormerFile, type LintFinding } from '../../../contract/runbook.ts';
import { Id } from '../../../contract/scalars.ts';
import { SystemFile } from '../../../contract/system.ts';
import { capitalize } from '../../../contract/wording.ts';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { decodeText } from '../../base/files/decode-text.ts';
import { errorAt } from '../../base/files/lint-finding.ts';
import { validateBlock, withStandardForms } from '../../base/files/validate.ts';
import { parseBlock } from '../../base/files/yaml-block.ts';
import type { FieldLocator } from '../format/draft.ts';
import { digestOf, type ReadBeside } from '../format/includes.ts';
import { checkSystem } from './system-rules.ts';
import type { System } from './system.ts';
import { isBlankYaml } from '../../base/files/read-yaml.ts';
import { modelOf } from './platforms/models.ts';
import { moveSshPorts } from './ssh-ports.ts';

export const SYSTEM_FILE = 'system.yaml';
export const FORMER_FILE = 'former.yaml';

const STATED_SYSTEM = /^["']?system["']?: *["']?([\w-]+)/mu;

export interface SystemLookup {
  system: System | null;
  /** Line numbers refer to `file`. */
  faults: (LintFinding & { file: string })[];
  /** Digest of each candidate file. Empty if the file does not exist or belongs to another system. */
  digests: Record<string, string>;
  /** The reason that a likely system file was ignored. */
  ignored?: Pick<LintFinding, 'message' | 'fix'> | undefined;
}

/**
 * A folder with several systems has one `NAME.system.yaml` per system. A matching file that is not a Blackstart file is
 * ignored.
 */
export function findSystem(name: unknown, readBeside: ReadBeside): SystemLookup {
  const lookup: SystemLookup = { system: null, faults: [], digests: {} };
  const id = Id.safeParse(name).data;
  for (const file of id === undefined ? [] : [`${id}.${SYSTEM_FILE}`, SYSTEM_FILE]) {
    const bytes = readBeside(file);
    lookup.digests[file] = digestOf(bytes);
    const text = bytes === null ? '' : textOf(bytes);
    const stated = STATED_SYSTEM.exec(text)?.[1] ?? id;
    if (!/^["']?blackstart["']?:/mu.test(text) || stated !== id) {
      if (bytes !== null) lookup.ignored ??= explainIgnored(file, text, id ?? '');
      continue;
    }
    const read = readYaml(SystemFile, text, file, lookup);
    if (read === null) return lookup;
    moveSshPorts(read.value);
    const values = paramsOf(read.value);
    for (const { path, message, fix } of checkSystem(read.value, values))
      lookup.faults.push({ ...errorAt(read.locate(path), 'system', message, fix), file });
    const own = file === SYSTEM_FILE ? null : readBeside(`${id}.${FORMER_FILE}`);
    const formerFile = own === null ? FORMER_FILE : `${id}.${FORMER_FILE}`;
    const former = own ?? readBeside(FORMER_FILE);
    if (file !== SYSTEM_FILE) lookup.digests[`${id}.${FORMER_FILE}`] = '';
    lookup.digests[formerFile] = digestOf(former);
    const names = former === null ? null : readYaml(FormerFile, textOf(former), formerFile, lookup);
    const system: System = {
      file,
      definition: read.value,
      values,
      former: names?.value ?? {},
      formerFile,
    };
    const { application } = read.value;
    if (application !== undefined && 'compose' in application) {
      system.compose = { file: application.compose, sha256: digestOf(readBeside(application.compose)) };
      lookup.digests[application.compose] = system.compose.sha256;
    }
    return { ...lookup, system };
  }
  return lookup;
}

/** Looks for the candidates under a name that an editor or a habit has changed. */
export function findMisnamed({ digests }: SystemLookup, readBeside: ReadBeside): SystemLookup['ignored'] {
  for (const meant of Object.keys(digests)) {
    const endings = ['.YAML', '.yml', '.YML', '.yaml.txt'].map((ending) => meant.replace(/\.yaml$/u, ending));
    const file = [...endings, capitalize(meant), meant.toUpperCase()].find((name) => readBeside(name) !== null);
    if (file !== undefined && digests[meant] === '')
      return { message: `The system file ${file} is ignored because of its name.`, fix: `Rename it to ${meant}.` };
  }
  return undefined;
}

function explainIgnored(file: string, text: string, id: string): SystemLookup['ignored'] {
  const because = (reason: string, fix: string) => ({ message: `The system file ${file} ${reason}.`, fix });
  if (isBlankYaml(text)) return because('is empty', 'Restore its contents, or delete the file.');
  const stated = STATED_SYSTEM.exec(text)?.[1];
  if (file === SYSTEM_FILE && stated?.toLowerCase() !== id) return undefined;
  return stated === undefined || stated === id
    ? because('is ignored, because it has no "blackstart: 1" line', 'Add this line at the top: blackstart: 1')
    : because(`is ignored, because it specifies "system: ${stated}"`, `Change that line to: system: ${id}`);
}

function textOf(bytes: Uint8Array): string {
  const decoded = decodeText(bytes);
  return decoded.ok ? decoded.text : Buffer.from(bytes).toString('latin1');
}

function readYaml<S extends z.ZodType>(
  schema: S,
  text: string,
  file: string,
  { faults }: SystemLookup,
): { value: z.output<S>; locate: FieldLocator } | null {
  const block = parseBlock(text, { contentLine: 1, indent: 0 }, { kind: 'file', largest: SIZE_LIMITS.runbook });
  const errors = block.findings.filter(({ severity }) => severity === 'error');
  const checked =
    errors.length > 0 ? null : validateBlock(schema, { ...block, data: withStandardForms(schema, block.data ?? {}) });
  if (checked?.ok === true) return { value: checked.value, locate: block.locate };
  faults.push(...(checked?.findings ?? errors).map((finding) => ({ ...finding, file })));
  return null;
}

function paramsOf({ values: own, rehearsal, snapshot }: SystemFile): Record<string, Param> {
  const implicit = Object.entries(modelOf(snapshot)?.params ?? {}).map(([name, prompt]): [string, Param] => [
    name,
    { type: 'string', default: '', prompt },
  ]);
  const values: NonNullable<SystemFile['values']> = { ...Object.fromEntries(implicit), ...own };
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => {
      const sandbox = rehearsal?.values?.[name];
      return [name, { ...paramOf(value), ...(sandbox === undefined ? {} : { rehearsal: String(sandbox) }) }];
    }),
  );
}

function paramOf(value: NonNullable<SystemFile['values']>[string]): Param {
  if (typeof value === 'string') return { type: 'string', default: value };
  if (typeof value === 'number') return { type: 'int', default: value };
  return typeof value === 'boolean' ? { type: 'bool', default: value } : value;
}
