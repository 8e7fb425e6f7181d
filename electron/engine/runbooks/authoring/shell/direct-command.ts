/** Converts a command that needs no shell to step fields. */
import type { Assignment, Redirection, Statement } from 'unbash';
import type { StepOf } from '../../../../contract/step.ts';
import { isSecretName, REMOVED_SECRET } from '../find-secrets.ts';
import { wordSet } from '../source.ts';
import { SHELL_VARIABLES, type Value, type Variables } from './variables.ts';

export type ProgramFields = Pick<StepOf<'run'>, 'run' | 'pipe' | 'stdin' | 'env' | 'cwd' | 'capture'> & {
  /** Target name. */
  on?: string | undefined;
};

const BUILT_IN = wordSet(': command builtin type hash exit return local read history jobs declare typeset readonly');

/** Returns null unless the programs would receive exactly the same arguments as under a shell. */
export function toDirectCommand(
  node: Statement['command'],
  variables: Variables,
  toPath: (file: string) => string | null,
): ProgramFields | null {
  const isPipe = node.type === 'Pipeline' && node.prefixes.length === 0 && !node.operators.includes('|&');
  const pipe: string[][] = [];
  const env: Record<string, Value> = {};
  const fields: ProgramFields = { env };
  for (const command of isPipe ? node.commands : [node]) {
    if (command.type !== 'Command' || command.name === undefined || BUILT_IN.has(command.name.value)) return null;
    const argv = [command.name, ...command.args].map((word) =>
      word.type === 'Word' ? variables.toTemplate(word) : null,
    );
    if (!argv.every((word) => word !== null)) return null;
    for (const redirect of command.redirects) {
      const file = pipe.length === 0 ? inputFileOf(redirect, variables) : null;
      const path = file === null ? null : toPath(file);
      if (path === null) return null;
      fields.stdin = { file: path };
    }
    for (const one of command.prefix) {
      if (one.type !== 'Assignment') continue;
      const value = isPipe ? null : assignedValue(one, variables);
      if (value === null || Object.keys(env).some((name) => one.text.includes(name, 1))) return null;
      env[one.name] = value;
    }
    pipe.push(argv);
  }
  return { ...(pipe.length === 1 ? { run: pipe[0] } : { pipe }), ...fields };
}

function inputFileOf(redirect: Redirection, variables: Variables): string | null {
  return redirect.operator === '<' && redirect.descriptor === undefined && redirect.target !== undefined
    ? variables.toTemplate(redirect.target)
    : null;
}

/** Returns the assigned value, or null if it requires shell evaluation. */
export function assignedValue({ name, value, append }: Assignment, variables: Variables): Value | null {
  if (value.type !== 'Word' || append === true) return null;
  const isLiteral = !/[$`]/u.test(value.text);
  if (isLiteral && (value.value.includes(REMOVED_SECRET) || (isSecretName(name) && value.value.startsWith('‹'))))
    return variables.addSecret(name);
  const copied = /^"?\$\{?(\w+)\}?"?$/u.exec(value.text)?.[1];
  if (copied !== undefined && isSecretName(name) && variables.find(copied) === undefined)
    variables.asked.set(copied, { value: variables.addSecret(name), isExported: false, maySplit: false });
  return copied === undefined || SHELL_VARIABLES.has(copied)
    ? variables.toTemplate(value, true)
    : variables.read(copied).value;
}
