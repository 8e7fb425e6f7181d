/** The programs of a step, resolved: argv, environment, folder and input, once as they run and once as they are shown. */
import { existsSync, mkdirSync } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import { SIZE_LIMITS } from '../../../../contract/limits.ts';
import type { RunState, StepState } from '../../../../contract/run/state.ts';
import { actionsOf, ownPrograms, stageOrderOf, type StepBlock, type StepOf } from '../../../../contract/step.ts';
import { secretNameIn, variablesIn, withoutEmptyOptions } from '../../../runbooks/format/template.ts';
import { secretForEnvironment } from '../../../record/credentials/secret-file.ts';
import { decodeText } from '../../../base/files/decode-text.ts';
import { readBytesWithLimit, TooLargeError } from '../../../base/files/read-text-file.ts';
import type { SecretStore, SecretHandle } from '../../../base/secrets/secret.ts';
import type { ToolInput } from '../../../base/tool/tool.ts';
import { refuseMetaCommands, refuseMetaCommandsInStdin } from '../rules/meta-commands.ts';
import { downWithAlternate, modeRule } from '../rules/mode-rules.ts';
import { type TemplateVariables, fillWithVariables, findFrozenRunbook } from '../rules/template-variables.ts';
import type { RunContext } from './run-context.ts';
import { rowsOf } from '../../../runbooks/format/table-rows.ts';

/** The programs as written: the step's own, or those that its mode or an unavailable dependency put in their place. */
export interface SelectedPrograms {
  stages: readonly (readonly string[])[];
  alternate: boolean;
}

export function selectPrograms(runState: RunState, step: StepState): SelectedPrograms {
  const { block } = step.plan;
  const rule = modeRule(runState, step);
  if (rule.do === 'run' && rule.instead !== null) return { stages: rule.instead, alternate: false };
  if (block.alternate?.run !== undefined && downWithAlternate(runState, step).length > 0)
    return { stages: [block.alternate.run], alternate: true };
  return { stages: ownPrograms(block), alternate: false };
}

type Programmed = StepOf<'run'> | StepOf<'secret'>;

/** Names of secrets that a step's programs, assertions and polls are given. */
export function findStepSecrets(block: StepBlock, stages: readonly (readonly string[])[]): string[] {
  const ofActions =
    actionsOf(block).length === 0
      ? []
      : rowsOf(block).flatMap((row) => findStepSecrets(row.block, ownPrograms(row.block)));
  const poll = 'wait_until' in block ? (block.wait_until?.run ?? []) : [];
  const texts = [...stages.flat(), ...poll, ...(block.undo?.run ?? [])];
  const stdin = 'stdin' in block && block.stdin !== undefined && 'secret' in block.stdin ? [block.stdin.secret] : [];
  return [
    ...new Set([
      ...filesNamedIn(texts),
      ...findAssertionSecrets(block),
      ...stdin,
      ...ofActions,
      ...(stageOrderOf(block)?.secrets ?? []),
    ]),
  ];
}

/** Names of secrets that a step's assertions are given: they run in its environment. */
export function findAssertionSecrets(block: StepBlock): string[] {
  const env = 'env' in block ? Object.values(block.env ?? {}) : [];
  const verify = (block.verify ?? []).flatMap((item) => ('run' in item ? item.run : []));
  const direct = env.flatMap((value) => (typeof value === 'string' ? [] : [value.secret]));
  return [...new Set([...filesNamedIn([...env.filter((value) => typeof value === 'string'), ...verify]), ...direct])];
}

function filesNamedIn(texts: readonly string[]): string[] {
  return texts.flatMap(variablesIn).flatMap((name) => secretNameIn(name) ?? []);
}

/** What stands for a secret wherever a command is shown or recorded. */
export function secretPlaceholder(name: string, secrets: Pick<SecretStore, 'get'>): string {
  const handle = secrets.get(name);
  return handle === null ? `‹secret ${name}›` : `‹secret ${name}, ${handle.length} bytes›`;
}

export function fillStages(
  stages: readonly (readonly string[])[],
  names: TemplateVariables,
  secretFiles: Readonly<Record<string, string>>,
): string[][] {
  return stages.map((argv) => fillArgv(argv, names, secretFiles));
}

/** Commands as the record and the screen have them: filled as they will run, with secrets named and masked. */
export function showStages(context: RunContext, { plan }: StepState, stages: SelectedPrograms['stages']): string[][] {
  const files = secretFilePlaceholders(findStepSecrets(plan.block, stages), context.secrets);
  return fillStages(stages, context.templateVariables(plan.scope), files).map((argv) =>
    argv.map((text) => context.redactor().text(text)),
  );
}

/** @throws EngineError `refused` when a value cannot stand where the runbook puts it */
export function fillArgv(
  written: readonly string[],
  names: TemplateVariables,
  secretFiles: Readonly<Record<string, string>>,
): string[] {
  const argv = withoutEmptyOptions(written, names.values);
  const filled = argv.map((element) => fillWithVariables(element, names, 'argv', secretFiles));
  refuseMetaCommands(argv, filled);
  return filled;
}

/** `secret_file:NAME` → what is shown instead of a path that lives as long as the step. */
export function secretFilePlaceholders(
  wanted: readonly string[],
  secrets: Pick<SecretStore, 'get'>,
): Record<string, string> {
  return Object.fromEntries(wanted.map((name) => [`secret_file:${name}`, secretPlaceholder(name, secrets)]));
}

/** @throws EngineError `refused` for an escrowed key in the environment */
export function fillEnv(
  block: Programmed,
  names: TemplateVariables,
  secretFiles: Readonly<Record<string, string>>,
  secrets: SecretStore,
): Record<string, string> {
  return Object.fromEntries(
    Object.entries(block.env ?? {}).map(([key, value]) => [
      key,
      typeof value === 'string'
        ? fillWithVariables(value, names, 'env', secretFiles)
        : secretForEnvironment(requireSecret(value.secret, secrets)),
    ]),
  );
}

function requireSecret(name: string, secrets: SecretStore): SecretHandle {
  const handle = secrets.get(name);
  if (handle === null)
    throw new EngineError('refused', `The secret ${name} is not available.`, {
      hint: 'Provide the secret, then try again.',
    });
  return handle;
}

export function fillStdin(
  block: Programmed,
  names: TemplateVariables,
  folder: string,
  secrets: SecretStore,
): ToolInput | undefined {
  const { stdin } = block;
  if (stdin === undefined) return undefined;
  if ('file' in stdin) {
    const path = resolveIn(folder, fillWithVariables(stdin.file, names, 'path'));
    if (!existsSync(path))
      throw new EngineError('not-found', `The input file ${path} does not exist.`, {
        hint: 'Check the path in the runbook, then try again.',
      });
    return { file: path };
  }
  if ('text' in stdin) {
    refuseMetaCommandsInStdin(stdin.text, names.values, ownPrograms(block)[0] ?? []);
    return { bytes: Buffer.from(fillWithVariables(stdin.text, names, 'stdin'), 'utf8') };
  }
  return { bytes: Buffer.from(requireSecret(stdin.secret, secrets).bytes()) };
}

/** The folder that programs run in: the run's own unless the step says another; relative to the runbook. */
export function fillCwd(runState: RunState, step: StepState, names: TemplateVariables, runDir: string): string {
  const { block } = step.plan;
  const cwd = 'cwd' in block ? block.cwd : undefined;
  return cwd === undefined
    ? runDir
    : resolveIn(findFrozenRunbook(runState, step.plan.scope).folder, fillWithVariables(cwd, names, 'cwd'));
}

export function resolveIn(folder: string, path: string): string {
  return isAbsolute(path) ? path : resolve(folder, path);
}

/** `DATA/runs/RUN`, for this user alone. */
export function createRunDir(dataDir: string, run: string): string {
  const path = join(dataDir, 'runs', run);
  mkdirSync(path, { recursive: true, mode: 0o700 });
  return path;
}

/** A text file of the runbook, for templates of messages. */
export function readTemplateFile(folder: string, path: string): string {
  try {
    const bytes = readBytesWithLimit(resolveIn(folder, path), { largest: SIZE_LIMITS.message });
    const decoded = decodeText(bytes);
    // The linter names an old encoding; on the day, a few wrong letters in a draft are better than no run.
    return decoded.ok ? decoded.text : bytes.toString('utf8');
  } catch (thrown) {
    if (thrown instanceof TooLargeError) throw thrown;
    throw new EngineError('not-found', `The template ${resolveIn(folder, path)} cannot be read.`, {
      hint: 'Check the path in the runbook, then try again.',
      cause: thrown,
    });
  }
}
