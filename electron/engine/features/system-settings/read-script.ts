/** Turns a user's script, with its files and variables, into its entry in the system file and the secret that holds it. */
import { basename } from 'node:path';
import { forEachChild, parse, type SyntaxNode } from 'unbash';
import type { NewScript } from '../../../contract/check-edits.ts';
import type { SecretSpec } from '../../../contract/front-matter.ts';
import type { ScriptCheck } from '../../../contract/health-checks.ts';
import { formatSizeLimit } from '../../../contract/limits.ts';
import { MAX_CREDENTIAL_BYTES } from '../../audit-log/credentials/credential-file-format.ts';
import { readNamedFile, readTextFile } from '../../base/files/read-text-file.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { readShell } from '../../base/shell/read-shell.ts';
import { interpreterOf, packScript, VARIABLE_NAME } from '../../health/stored-script.ts';
import { isShell } from '../../runbooks/format/commands.ts';
import { neededPrograms, SHELL_BUILTINS } from '../../runbooks/format/needed-programs.ts';
import { invalid } from '../editing/edit-system.ts';
import type { ScriptPurpose } from '../../../contract/rebuild.ts';

export const SCRIPT_SECRET = 'check_script_';

const BASH_BUILTINS = /^(?:builtin|caller|declare|disown|jobs|mapfile|popd|pushd|readarray|typeset)$/u;
const PROGRAM = /^[a-z][\w.+-]*$/iu;
const MAX_PROGRAMS = 100;

type ScriptUse = 'check' | ScriptPurpose;

/** How the secrets and the entries of the credential store begin. */
const NAMES: Readonly<Record<ScriptUse, { secret: string; entry: string; prompt: string }>> = {
  check: { secret: SCRIPT_SECRET, entry: 'health-check/script-', prompt: 'Script of a health check' },
  provision: { secret: 'provision_script_', entry: 'provision/script-', prompt: 'Provisioning script' },
  dns: { secret: 'dns_script_', entry: 'dns/script-', prompt: 'DNS script' },
};

export const isScriptEntry = (name: string): boolean =>
  Object.values(NAMES).some(({ entry }) => name.startsWith(entry));

export function describeScript(use: ScriptUse, sha256: string): { secret: string; entry: string; spec: SecretSpec } {
  const id = sha256.slice(0, 12);
  const entry = `${NAMES[use].entry}${id}`;
  return {
    secret: `${NAMES[use].secret}${id}`,
    entry,
    spec: { sources: [{ keychain: entry }], prompt: NAMES[use].prompt },
  };
}

export interface ReadScript {
  check: ScriptCheck;
  /** The entry of the credential store, and its value. */
  entry: string;
  bytes: Buffer;
  spec: SecretSpec;
}

function listFunctions(node: SyntaxNode): string[] {
  const names = node.type === 'Function' ? [node.name.value] : [];
  forEachChild(node, (child) => void names.push(...listFunctions(child)));
  return names;
}

/** Returns the interpreter, and the programs that a shell script names as commands. */
export function listPrograms(text: string): string[] {
  const [interpreter = 'sh'] = interpreterOf(text);
  const tree = isShell(interpreter) ? attempt(() => parse(text)) : null;
  const functions = tree === null ? [] : listFunctions(tree);
  // A here-document is usually data, or a script for another host.
  const commands =
    tree === null ? [] : [...readShell(text.replace(/<<-?\s*(['"]?)(\w+)\1(.*)\n[^]*?\n\t*\2$/gmu, '$3'))];
  const named = commands.filter(({ found }) => found !== 'guessed').flatMap(({ words }) => neededPrograms(words));
  const isProgram = (name: string): boolean =>
    PROGRAM.test(name) && !SHELL_BUILTINS.has(name) && !BASH_BUILTINS.test(name) && !functions.includes(name);
  return [...new Set([interpreter, ...named])].filter(isProgram).toSorted().slice(0, MAX_PROGRAMS);
}

/** @throws EngineError if a file cannot be read, or the whole is too large. */
export function readScript(
  { path, files, variables, name, safe, within }: NewScript,
  use: ScriptUse = 'check',
): ReadScript {
  const script = basename(path);
  const { text } = readTextFile(path, { largest: MAX_CREDENTIAL_BYTES });
  if (text.trim() === '') throw invalid(`The script ${path} is empty.`, 'Check the path.');
  const names = [script, ...files.map((file) => basename(file))];
  const repeated = names.find((one, index) => names.indexOf(one) < index);
  if (repeated !== undefined)
    throw invalid(
      `Two of the files are called ${repeated}.`,
      'Rename one, because the script gets them in one folder.',
    );
  const wrong = variables.find((variable) => !VARIABLE_NAME.test(variable.name));
  if (wrong !== undefined) throw invalid(`${wrong.name} is not a variable name.`, 'Use letters, digits and "_".');
  const contentOf = (file: string): string => readNamedFile(file, MAX_CREDENTIAL_BYTES).toString('base64');
  const { bytes, sha256 } = packScript({
    text,
    files: Object.fromEntries(files.map((file) => [basename(file), contentOf(file)])),
    variables: Object.fromEntries(variables.map((one) => [one.name, Buffer.from(one.value).toString()])),
  });
  if (bytes.length > MAX_CREDENTIAL_BYTES)
    throw invalid(
      `The script and its files take more than ${formatSizeLimit(MAX_CREDENTIAL_BYTES)}.`,
      'Split it into several scripts.',
    );
  const { secret, entry, spec } = describeScript(use, sha256);
  return { check: { name, script, secret, sha256, programs: listPrograms(text), safe, within }, entry, bytes, spec };
}
