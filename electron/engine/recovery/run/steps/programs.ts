/** Resolves a step's argv, environment, working directory and stdin, both for execution and for display. */
import { existsSync, mkdirSync } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import { SIZE_LIMITS } from '../../../../contract/limits.ts';
import type { RunState, StepState } from '../state/state.ts';
import { SNAPSHOT_KEY } from '../../../../contract/snapshot.ts';
import { withoutUnsetSshOptions } from '../../../../contract/ssh-target.ts';
import { ownPrograms, type StepBlock, type StepOf } from '../../../../contract/step.ts';
import { secretNameIn, variablesIn, withoutEmptyOptions } from '../../../base/shell/template.ts';
import { secretForEnvironment } from '../../../audit-log/credentials/secret-file.ts';
import { decodeText } from '../../../base/files/decode-text.ts';
import { readBytesWithLimit, TooLargeError } from '../../../base/files/read-text-file.ts';
import type { SecretStore, SecretHandle } from '../../../base/secrets/secret.ts';
import type { ToolInput } from '../../../base/tool/tool.ts';
import { refuseMetaCommands, refuseMetaCommandsInStdin } from '../rules/meta-commands.ts';
import { downWithAlternate, modeRule } from '../rules/mode-rules.ts';
import { type TemplateVariables, fillWithVariables, findFrozenRunbook } from '../rules/template-variables.ts';
import type { RunContext } from './run-context.ts';
import { rowsOf } from '../../../runbooks/format/table-rows.ts';

/**
 * The commands with their templates: either the step's own, or the replacements for the mode or an unavailable
 * dependency.
 */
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

/** Returns the names of the secrets used by a step's commands, assertions and polls. */
export function findStepSecrets(block: StepBlock, stages: readonly (readonly string[])[]): string[] {
  const ofActions = rowsOf(block).flatMap(({ action, block: row }) =>
    action === undefined ? [] : findStepSecrets(row, [...ownPrograms(row), ...(action.work?.samples ?? [])]),
  );
  const poll = 'wait_until' in block ? (block.wait_until?.run ?? []) : [];
  const texts = [...stages.flat(), ...poll, ...(block.undo?.run ?? [])];
  const stdin = 'stdin' in block && block.stdin !== undefined && 'secret' in block.stdin ? [block.stdin.secret] : [];
  return [
    ...new Set([
      ...filesNamedIn(texts),
      ...findAssertionSecrets(block),
      ...stdin,
      ...ofActions,
      ...(block.at?.verb === undefined ? [] : [SNAPSHOT_KEY]),
    ]),
  ];
}

/** Returns the names of the secrets available to a step's assertions, which run in the step's environment. */
export function findAssertionSecrets(block: StepBlock): string[] {
  const env = 'env' in block ? Object.values(block.env ?? {}) : [];
  const verify = (block.verify ?? []).flatMap((item) => ('run' in item ? item.run : []));
  const direct = env.flatMap((value) => (typeof value === 'string' ? [] : [value.secret]));
  return [...new Set([...filesNamedIn([...env.filter((value) => typeof value === 'string'), ...verify]), ...direct])];
}

function filesNamedIn(texts: readonly string[]): string[] {
  return texts.flatMap(variablesIn).flatMap((name) => secretNameIn(name) ?? []);
}

/** Returns the placeholder that replaces a secret in displayed and journaled commands. */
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

/** Renders commands for the audit log and the screen, with values substituted and secrets masked. */
export function showStages(context: RunContext, { plan }: StepState, stages: SelectedPrograms['stages']): string[][] {
  const files = secretFilePlaceholders(findStepSecrets(plan.block, stages), context.secrets);
  return fillStages(stages, context.templateVariables(plan.scope), files).map((argv) =>
    withoutUnsetSshOptions(argv).map((text) => context.redactor().text(text)),
  );
}

/** @throws EngineError `refused` if a value is not allowed in the position where the runbook uses it. */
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

/** Maps `secret_file:NAME` to the placeholder displayed instead of the temporary path. */
export function secretFilePlaceholders(
  wanted: readonly string[],
  secrets: Pick<SecretStore, 'get'>,
): Record<string, string> {
  return Object.fromEntries(wanted.map((name) => [`secret_file:${name}`, secretPlaceholder(name, secrets)]));
}

/** @throws EngineError `refused` if a recovery key would be placed in the environment. */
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
    throw new EngineError('refused', `Secret ${name} is not available.`, {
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
      throw new EngineError('not-found', `Input file ${path} not found.`, {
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

/** Returns the working directory: the step's `cwd` relative to the runbook, or the run folder by default. */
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

/** Creates `DATA/runs/RUN`, accessible only to the current user. */
export function createRunDir(dataDir: string, run: string): string {
  const path = join(dataDir, 'runs', run);
  mkdirSync(path, { recursive: true, mode: 0o700 });
  return path;
}

/** Reads a message template file relative to the runbook. */
export function readTemplateFile(folder: string, path: string): string {
  try {
    const bytes = readBytesWithLimit(resolveIn(folder, path), { largest: SIZE_LIMITS.message });
    const decoded = decodeText(bytes);
    // The linter reports legacy encodings. During an incident, a few garbled characters in a draft must not block the
    // run.
    return decoded.ok ? decoded.text : bytes.toString('utf8');
  } catch (thrown) {
    if (thrown instanceof TooLargeError) throw thrown;
    throw new EngineError('not-found', `Template ${resolveIn(folder, path)} cannot be read.`, {
      hint: 'Check the path in the runbook, then try again.',
      cause: thrown,
    });
  }
}
