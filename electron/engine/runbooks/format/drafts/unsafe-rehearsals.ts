/** A rehearsal only runs an imported command that is pointed at a sandbox, and never with a production value. */
import { EngineError } from '../../../../contract/errors.ts';
import type { Param } from '../../../../contract/front-matter.ts';
import type { Runbook, Step } from '../../../../contract/runbook.ts';
import { isLeftOut } from '../../system-file/rehearsed-steps.ts';
import { isRunResource, liveValueOf, redirectsRehearsal } from '../rules/rehearsal-rules.ts';
import { variablesIn } from '../../../base/shell/template.ts';
import { type ImportedStep, listImportedSteps, stagesOf } from './imported-steps.ts';
import { onlyReadsLocally, simpleCommandsOf, withoutSudo } from './read-only-commands.ts';
import { settingsOfForm } from './rehearsal-forms.ts';

type Params = Readonly<Record<string, Param>>;
type Fields = ImportedStep['fields'];

const FIX =
  'Give its target a parameter with a rehearsal value, or set modes: {rehearsal: {run: [...]}}, simulate or skip.';
const SHELL_VARIABLE = /\$\{?(\w+)/gu;

/** An exported variable reaches every later step, so it only counts for a program that takes its target from it. */
const TARGET_VARIABLES: readonly [program: RegExp, variable: RegExp][] = [
  [/^(?:psql|pg_\w+|createdb|dropdb)$/u, /^PG(?:HOST|PORT|DATABASE|SERVICE)$/u],
  [/^(?:mysql|mariadb)/u, /^MYSQL_(?:HOST|TCP_PORT)$/u],
  [/^(?:kubectl|helm|velero)$/u, /^KUBECONFIG$/u],
  [/^aws$/u, /^AWS_(?:PROFILE|ENDPOINT_URL)$/u],
  [/^docker/u, /^DOCKER_(?:HOST|CONTEXT)$/u],
  [/^vault$/u, /^VAULT_ADDR$/u],
];
/** These programs stay in their working directory unless an argument leads out of it. */
const FILE_PROGRAM = /^(?:cp|gunzip|gzip|mkdir|mv|rm|rmdir|tee|touch)$/u;
const LEAVES_FOLDER = /^\/|^-.*\/|\.\.|[~$`{]/u;

export function listUnsafeRehearsals(runbook: Runbook): { step: Step; message: string; fix: string }[] {
  return listImportedSteps(runbook).flatMap((imported) => {
    const { step } = imported;
    const reason = findRisk(imported, runbook.front.params ?? {});
    if (reason === undefined) return [];
    return { step, message: `Imported step ${step.id} could affect production in a rehearsal: ${reason}.`, fix: FIX };
  });
}

/** @throws EngineError `refused` */
export function refuseUnsafeRehearsal(runbook: Runbook): void {
  const [unsafe] = listUnsafeRehearsals(runbook);
  if (unsafe !== undefined)
    throw new EngineError('refused', unsafe.message, { hint: unsafe.fix, at: { file: runbook.path } });
}

/** Returns why a rehearsal must not run this command. */
function findRisk({ step, fields }: ImportedStep, params: Params): string | undefined {
  const rehearsed = step.rehearsed ?? step.block;
  if (isLeftOut(rehearsed)) return undefined;
  const isConfined = rehearsed.at?.confined === true;
  const mode = fields.modes?.rehearsal;
  const isReplaced = typeof mode === 'object';
  const stages = stagesOf(isReplaced ? mode : fields);
  const inherited = isReplaced && !isConfined ? settingsOfForm(fields, mode, params) : {};
  const texts = [...stages.flat(), ...settingsOf({ ...fields, ...inherited })];
  const names = texts.flatMap(variablesIn).filter((name) => Object.hasOwn(params, name));
  // The rehearsal asks for a blank of the form, which has no production value.
  const isBlank = (name: string): boolean => isReplaced && params[name]?.at_step === true;
  const bare = names.find((name) => params[name]?.rehearsal === undefined && !isBlank(name));
  if (bare !== undefined) return `${bare} has no rehearsal value`;
  // The user has written a replacement for the rehearsal, so only the values that it inherits are checked.
  const production = findProductionValue(isReplaced ? [] : texts, names, params);
  if (production !== undefined) return `it uses the production value of ${production}`;
  if (isReplaced || isConfined) return undefined;
  const [program] = stages.flatMap((argv) => listUnpointed(argv, fields, params));
  return program === undefined ? undefined : `nothing points ${program} at a sandbox`;
}

function settingsOf({ env = {}, cwd, stdin = { text: '' }, for_each: rows = [] }: Fields): string[] {
  const values = [env, stdin, ...rows].flatMap((settings): unknown[] => Object.values(settings));
  return [cwd, ...values].filter((value) => typeof value === 'string');
}

/** Surrounds each run of letters and digits with spaces, so that `includes` only matches whole words. */
const asWords = (text: string): string => ` ${text.match(/[\p{L}\d]+/gu)?.join(' ') ?? ''} `;

/**
 * A different rehearsal value marks a parameter's default as production's.
 * @returns The parameter whose default is in the texts, or is the rehearsal value of one of the names.
 */
function findProductionValue(texts: readonly string[], names: readonly string[], params: Params): string | undefined {
  const used = names.flatMap((name) => params[name] ?? []);
  // A sandbox may be named after production, so only an unchanged value is searched for parts.
  const unchanged = used.flatMap((param) => (redirectsRehearsal(param) ? [] : (param.rehearsal ?? [])));
  const literals = [...texts, ...unchanged].map((text) => asWords(text.replace(/\{\{.*?\}\}|\$\{?\w+/gu, ' ')));
  return Object.entries(params).find(([, param]) => {
    const value = String(liveValueOf(param) ?? '');
    // A small number or a path such as "." identifies nothing.
    if (!redirectsRehearsal(param) || !/\p{L}|\d\D*\d\D*\d/u.test(value)) return false;
    return used.some(({ rehearsal }) => rehearsal === value) || literals.some((text) => text.includes(asWords(value)));
  })?.[0];
}

/** Returns the parameter whose production value is in a text that an operator has entered. */
export function findProductionValueIn(text: string, params: Params): string | undefined {
  const sandboxes = Object.values(params).flatMap((param) => (redirectsRehearsal(param) && param.rehearsal) || []);
  return findProductionValue([sandboxes.reduce((rest, one) => rest.replaceAll(one, ' '), text)], [], params);
}

/** Returns the programs and output files of a command line that are the same in a rehearsal as in a live run. */
function listUnpointed(argv: readonly string[], { env = {}, cwd }: Fields, params: Params): string[] {
  const differs = (template: unknown): boolean =>
    typeof template === 'string' &&
    variablesIn(template).some((name) => isRunResource(name) || redirectsRehearsal(params[name]));
  const scriptArguments = argv.slice(3);
  const isPointed = (word: string): boolean =>
    differs(word) ||
    [...word.matchAll(SHELL_VARIABLE)].some(([, name = '']) => differs(env[name] ?? scriptArguments[Number(name)]));
  const isInSandboxFolder = (word: string): boolean => differs(cwd) && !LEAVES_FOLDER.test(word);
  const isSafeFile = (word: string): boolean => isPointed(word) || isInSandboxFolder(word);
  const redirecting = Object.keys(env).filter((name) => differs(env[name]));
  const isSafe = (words: readonly string[]): boolean => {
    const [program = '', ...args] = withoutSudo(words);
    if (onlyReadsLocally(words)) return true;
    if (FILE_PROGRAM.test(program)) return args.every((arg) => /^-[\w-]+$/u.test(arg) || isSafeFile(arg));
    // A wrapper such as sudo may drop the environment.
    const variable = TARGET_VARIABLES.find(([reader]) => reader.test(words[0] ?? ''))?.[1];
    return words.some(isPointed) || redirecting.some((name) => variable?.test(name));
  };
  return simpleCommandsOf(argv).flatMap(({ words, outputs }) => [
    ...(isSafe(words) ? [] : words.slice(0, 1)),
    ...outputs.filter((file) => !isSafeFile(file)),
  ]);
}
