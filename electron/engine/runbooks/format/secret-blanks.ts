/**
 * Turns a blank for a secret into a secret that is prompted for. It then reaches its command in a variable, and is in
 * no event. The file keeps the blank, so this also covers the runbooks that earlier releases have imported.
 */
import type { FrontMatter, Param } from '../../../contract/front-matter.ts';
import { quoteTemplate } from '../../../contract/quoting.ts';
import { isSecretLabel } from '../../../contract/secret-names.ts';
import type { EnvValue } from '../../../contract/step.ts';
import type { WrittenStage, WrittenStep } from '../../../contract/written-step.ts';
import { valuesFilledInto } from '../../base/shell/template.ts';
import { asShellLine } from '../system-file/targets/command-wrappers.ts';

const QUOTED_VALUE = /(?<!\{)('?)\{\{(\w+)\|sh\}\}('?)/gu;
const PLAIN_VALUE = /(?<!\{)\{\{(\w+)\}\}/gu;
const HERE_DOCUMENT = /(<<-? *)(["'\\]?)(\w+)["']?(.*\n)([^]*?)(?=^\t*\3$)/gmu;

/** The prefix keeps it apart from the command's own variables. */
const variableOf = (name: string): string => `SECRET_${name.toUpperCase()}`;

/** The parser may have added the shell that reads such a variable. */
export const readsSecretBlank = (script: string): boolean => script.includes(`"$${variableOf('')}`);

const labelIn = (text = ''): string | undefined => /^<([^<>]+)>/u.exec(text)?.[1];

function isSecretBlank(name: string, param: Param, { source }: FrontMatter): boolean {
  if (param.type !== 'string' || param.default !== undefined) return false;
  // Earlier releases asked for the blanks of an imported document at the start.
  const isBlank = param.at_step === true || source?.document !== undefined;
  const labels = [name, labelIn(param.prompt), labelIn(param.example)];
  return param.secret ?? (isBlank && labels.some((label) => isSecretLabel(label ?? '')));
}

/** @param own The parameters of the runbook itself. Those of its system file are shared. */
export function withBlanksAsSecrets(front: FrontMatter, own: string[]): { front: FrontMatter; names: string[] } {
  const params = Object.entries(front.params ?? {});
  const inFront = valuesFilledInto(front.secrets ?? {});
  const blanks = params.filter(
    ([name, param]) => own.includes(name) && !inFront.includes(name) && isSecretBlank(name, param, front),
  );
  if (blanks.length === 0) return { front, names: [] };
  const secrets = { ...front.secrets };
  for (const [name, { prompt = name }] of blanks)
    secrets[name] = { sources: ['prompt'], prompt: labelIn(prompt) ?? prompt };
  const kept = Object.fromEntries(params.filter((entry) => !blanks.includes(entry)));
  return { front: { ...front, params: kept, secrets }, names: blanks.map(([name]) => name) };
}

function readFromVariables(script: string, names: readonly string[]): string {
  const inDocuments = script.replace(HERE_DOCUMENT, (whole, start, quote, end, rest, body: string) => {
    if (!valuesFilledInto(body).some((name) => names.includes(name))) return whole;
    // A quoted delimiter would keep the shell from expanding the variable.
    const text = quote === '' ? body : body.replace(/[\\$`]/gu, '\\$&');
    const filled = text.replace(PLAIN_VALUE, (value, name: string) =>
      names.includes(name) ? `\${${variableOf(name)}}` : value,
    );
    return `${start}${end}${rest}${filled}`;
  });
  // The value is inside single quotes. Each is dropped if it is next to the value, and otherwise closed.
  return inDocuments.replace(QUOTED_VALUE, (whole, opening: string, name: string, closing: string) =>
    names.includes(name) ? `${opening === '' ? "'" : ''}"$${variableOf(name)}"${closing === '' ? "'" : ''}` : whole,
  );
}

/** A use that cannot be rewritten stays, and is then reported like that of any other secret. */
export function withSecretVariables(step: WrittenStep, secrets: readonly string[]): WrittenStep {
  const names = secrets.length === 0 ? [] : valuesFilledInto(step).filter((name) => secrets.includes(name));
  if (step.kind !== 'run' || names.length === 0) return step;
  const hasSecret = (value: unknown): boolean => valuesFilledInto(value).some((name) => names.includes(name));
  const env: Record<string, EnvValue> = {};
  /** The shell lines for the variables of which a secret is only a part. */
  const composed = new Map<string, string>();
  for (const [variable, value] of Object.entries(step.env ?? {})) {
    const secret = names.find((name) => value === `{{${name}}}`);
    if (typeof value === 'string' && secret === undefined && hasSecret(value))
      composed.set(variable, `export ${variable}='${quoteTemplate(value, '|sh')}'\n`);
    else env[variable] = secret === undefined ? value : { secret };
  }

  const rewrite = (argv: string[], isLive: boolean): string[] => {
    // A rehearsal form only gets the variables that it names.
    const lines = [...composed].flatMap(([name, line]) => (isLive || argv.join(' ').includes(name) ? line : []));
    if (!hasSecret([argv, lines])) return argv;
    const [shell = '', option, script = '', ...args] = argv;
    const isScript = /^(?:ba)?sh$/u.test(shell) && option === '-c' && !hasSecret(args);
    const code = [...lines, isScript ? script : asShellLine(argv)].join('');
    for (const name of names) if (valuesFilledInto(code).includes(name)) env[variableOf(name)] = { secret: name };
    return [isScript ? shell : 'sh', '-c', readFromVariables(code, names), ...(isScript ? args : [])];
  };
  const rewriteAll = <Command extends { run?: string[] | undefined; pipe?: WrittenStage[] | undefined }>(
    command: Command,
    isLive: boolean,
  ): Command => ({
    ...command,
    ...(command.run && { run: rewrite(command.run, isLive) }),
    ...(command.pipe && {
      pipe: command.pipe.map((one) =>
        Array.isArray(one) ? rewrite(one, isLive) : { ...one, run: rewrite(one.run, isLive) },
      ),
    }),
  });
  const form = step.modes?.rehearsal;
  const modes = typeof form === 'object' && { modes: { ...step.modes, rehearsal: rewriteAll(form, false) } };
  return { ...rewriteAll(step, true), ...modes, env };
}
