/**
 * Keeps a rehearsal's own commands away from production. Where this laptop can, they run in bubblewrap, without a
 * network and with only the sandbox writable. Otherwise a person agrees to each command's text once.
 */
import { existsSync, mkdirSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import type { Target } from '../../../../contract/system.ts';
import { findSandbox, type Sandbox } from '../../../backups/contents/isolation.ts';
import { fillTemplate } from '../../../base/shell/template.ts';
import { confinedCommand } from '../../../base/tool/confined-command.ts';
import type { ToolOutcome, ToolRequest } from '../../../base/tool/tool.ts';
import { isLocalInRehearsal, isOnTemporaryFolder } from '../../../runbooks/format/own-commands.ts';
import { isRunResource, liveValueOf, redirectsRehearsal } from '../../../runbooks/format/rules/rehearsal-rules.ts';
import { digestOfOwnCommand, isOwnCommand } from '../rules/own-commands.ts';
import { findFrozenRunbook } from '../rules/template-variables.ts';
import type { StepState } from '../state/state.ts';
import type { RunContext } from './run-context.ts';
import { isHealthCheck } from '../state/health-results.ts';

const VARIABLE_NAME = /(?<=\{\{)[\w.-]+/gu;
const CONFINED_HINT =
  'In a rehearsal, this command has no network, and can only write to the sandbox. If it needs more, point it at a sandbox, or add "modes: { rehearsal: run }" to the step.';
const WITHOUT_BUBBLEWRAP =
  'This laptop cannot confine the command to the sandbox, which requires Linux with bubblewrap and user namespaces.';
const BESIDE_SERVICE =
  'The command cannot be confined to the sandbox, because this runbook starts a background service.';
const ASK_TO_AGREE = 'It can change anything that you can, so check that it does not reach production.';

/** Returns what to tell the person who must agree to the step's command, or null if nobody has to. */
export function findMissingAgreement(context: RunContext, step: StepState): string | null {
  const { runState } = context;
  if (!isOwnCommand(runState, step) || hasTemporaryFolder(context, step)) return null;
  if (sandboxFor(context, step) !== null) return null;
  const digest = digestOfOwnCommand(runState, step);
  for (const { data } of context.journal.events({ types: ['step.released'] }))
    if (data['agreed'] === digest) return null;
  return `${startsService(context) ? BESIDE_SERVICE : WITHOUT_BUBBLEWRAP} ${ASK_TO_AGREE}`;
}

/** Runs one of the step's commands, such as its main command, a poll or an undo. */
export async function runForStep(context: RunContext, step: StepState, given: ToolRequest): Promise<ToolOutcome> {
  const isCheck = isHealthCheck(context.runState, step) && given.letGo === undefined && given.tty === undefined;
  const request = isCheck ? { ...given, endsLeftovers: true } : given;
  const sandbox = isOwnCommand(context.runState, step) ? sandboxFor(context, step) : null;
  if (sandbox === null) return context.runTool(request);
  const temporary = temporaryFolderOf(context);
  mkdirSync(temporary, { recursive: true, mode: 0o700 });
  const names = JSON.stringify(step.plan.block).match(VARIABLE_NAME) ?? [];
  const paths = [...sandboxPathsOf(context, step, names), ...sandboxFolderOf(context, step)];
  const { folder } = findFrozenRunbook(context.runState, step.plan.scope);
  const wrapper = confinedCommand(sandbox.bwrap, {
    writable: [...runFoldersOf(context, names), ...paths.map(({ writable }) => writable)],
    protected: paths.flatMap(({ production }) => production ?? []),
    named: [...request.stages.flat(), ...Object.values(request.env), request.cwd, folder, context.nodePath],
    // Such a command may have to stop a server that an earlier step has started in the sandbox.
    seesProcesses: paths.length > 0 || names.some(isRunResource) || isBackground(step),
  });
  const outcome = await context.runTool({ ...request, wrapper, env: { ...request.env, TMPDIR: temporary } });
  if (outcome.reason === null || outcome.how !== 'exited') return outcome;
  return { ...outcome, reason: `${outcome.reason}. ${CONFINED_HINT}` };
}

export const temporaryFolderOf = ({ runDir }: Pick<RunContext, 'runDir'>): string => join(runDir, 'tmp');

function sandboxFor(context: RunContext, step: StepState): Sandbox | null {
  return startsService(context) ? null : findSandbox(context.toolEnvironment(step.plan.scope));
}

const isBackground = ({ plan: { block } }: StepState): boolean =>
  block.kind === 'run' && block.background !== undefined;

function hasTemporaryFolder({ runState }: RunContext, { plan }: StepState): boolean {
  return isOnTemporaryFolder(findFrozenRunbook(runState, plan.scope).runbook, plan.block);
}

/** Each confined command has a network of its own, so none could connect to the port of such a service. */
function startsService(context: RunContext): boolean {
  const { runState } = context;
  return runState.order.some(
    (step) => isBackground(step) && isOwnCommand(runState, step) && !hasTemporaryFolder(context, step),
  );
}

function runFoldersOf({ runState, runDir, dataDir }: RunContext, names: readonly string[]): string[] {
  const resources = [...runState.scratch.values()].flatMap(({ values }) => Object.values(values));
  const usesData = names.includes('data_dir') || names.includes('blackstart');
  return [runDir, ...resources.filter((value) => isAbsolute(value)), ...(usesData ? [dataDir] : [])];
}

interface SandboxPath {
  writable: string;
  production: string | undefined;
}

/** Returns the paths that the step's parameters have only in a rehearsal. An existing `file` is an input. */
function sandboxPathsOf(context: RunContext, { plan }: StepState, names: readonly string[]): SandboxPath[] {
  const { params = {} } = findFrozenRunbook(context.runState, plan.scope).runbook.front;
  const { values } = context.templateVariables(plan.scope);
  return Object.entries(params).flatMap(([name, param]) => {
    const path = values[name] ?? '';
    const isSandbox = redirectsRehearsal(param) && isLocalInRehearsal(param) && path !== liveValueOf(param);
    if (!names.includes(name) || !isSandbox || !isAbsolute(path)) return [];
    if (existsSync(path)) return param.type === 'file' ? [] : { writable: path, production: undefined };
    return { writable: nearestExisting(path), production: liveValueOf(param)?.toString() };
  });
}

/** Returns the folder on this laptop that `rehearsal.places` puts in place of the step's target. */
function sandboxFolderOf(context: RunContext, { plan: { block, scope } }: StepState): SandboxPath[] {
  const definition = findFrozenRunbook(context.runState, scope).runbook.system?.definition;
  const name = block.at?.name ?? '';
  const sandbox = localFolderOf(definition?.rehearsal?.places?.[name]);
  if (sandbox === undefined) return [];
  const writable = fillTemplate(sandbox, context.templateVariables(scope).values, { in: 'path' });
  return isAbsolute(writable) ? [{ writable, production: localFolderOf(definition?.places?.[name]) }] : [];
}

function localFolderOf(target: Target | 'temporary' | 'none' | undefined): string | undefined {
  return typeof target === 'object' && 'folder' in target && target.on === undefined ? target.folder : undefined;
}

const nearestExisting = (path: string): string => (existsSync(path) ? path : nearestExisting(dirname(path)));
