/** Finds the steps whose commands would act in a rehearsal as they do in a live run, because nothing redirects them. */
import { SAME_CHECKS } from '../../../contract/application.ts';
import type { Param } from '../../../contract/front-matter.ts';
import type { Runbook, Step } from '../../../contract/runbook.ts';
import type { StepBlock } from '../../../contract/step.ts';
import { isHealthCheckStep } from '../system-file/health-check.ts';
import { isLeftOut } from '../system-file/rehearsed-steps.ts';
import { THIS_LAPTOP } from '../system-file/resolved-targets.ts';
import { selectChecks } from '../system-file/select-checks.ts';
import { commandLinesOf, type StepCommandLine } from './commands.ts';
import { isReadOnly } from './drafts/read-only-commands.ts';
import { repeatsLiveCommand } from './drafts/rehearsal-forms.ts';
import { isRunResource, redirectsRehearsal } from './rules/rehearsal-rules.ts';
import { rowsOf } from './table-rows.ts';
import { valuesFilledInto, variablesIn } from '../../base/shell/template.ts';

type Params = Readonly<Record<string, Param>>;

const TARGET_NAME = /"on":"([^"]+)"|\{\{place\.([\w-]+)/gu;
/** Matches the JSON of an option or variable whose file or socket selects a server. */
const SERVER_FILE = /(?:kubeconfig|defaults-(?:extra-)?file|PGSERVICEFILE|PGHOST|AWS_CONFIG_FILE)["=:, ]+\{\{(\w+)/giu;
const LOCAL_PATH = /^(?:[/~]|\.\.?\/|[A-Za-z]:\\|\{\{(?:runbook_dir|data_dir)\}\})/u;

/**
 * @param read The runbook with the written form of its steps.
 * @param rehearsed The same runbook as a rehearsal runs it.
 * @returns The ids of the steps.
 */
export function listOwnCommands(read: Runbook, rehearsed: Runbook): string[] {
  const copies = read.steps.filter(({ written, block }) => repeatsLiveCommand(written ?? block)).map(({ id }) => id);
  const written = new Map(read.steps.map((step) => [step.id, step.written]));
  return rehearsed.steps
    .filter(({ id, block }) => block.modes?.rehearsal === undefined || (copies.includes(id) && !isLeftOut(block)))
    .filter(({ id, block }) => hasOwnCommand(rehearsed, written.get(id), block))
    .map(({ id }) => id);
}

function hasOwnCommand(runbook: Runbook, written: Step['written'], block: StepBlock): boolean {
  if (hasSandboxTarget(runbook, written, block)) return false;
  if (hasRehearsedHealthCheck(runbook, written)) return false;
  const rows = rowsOf(block).map((row) => row.block);
  const blocks = rows.length === 0 ? [block] : rows;
  return blocks.some((one) => isUndirected(one, runbook.front.params ?? {}));
}

/** `rehearsal.works` is the rehearsal form of the health check. Of the system's own checks, a request only reads. */
function hasRehearsedHealthCheck({ system }: Runbook, written: Step['written']): boolean {
  const definition = system?.definition;
  if (written === undefined || definition?.rehearsal?.works === undefined) return false;
  if (!isHealthCheckStep(written, definition)) return false;
  if (definition.rehearsal.works !== SAME_CHECKS) return true;
  return selectChecks(definition, written.checks).every((check) => 'http' in check);
}

/** A temporary folder on this laptop is only the command's working directory, so it does not contain the command. */
function hasSandboxTarget(runbook: Runbook, written: Step['written'], block: StepBlock): boolean {
  const { at } = block;
  if (at?.confined === true || at?.does !== undefined) return true;
  // A form on this laptop has left the step's own target.
  const placed = at?.name === THIS_LAPTOP ? { ...written, on: undefined } : written;
  const names = [...JSON.stringify(placed ?? {}).matchAll(TARGET_NAME)].map(([, on, place]) => on ?? place ?? '');
  const targets = names.filter((name) => runbook.system?.definition.places?.[name] !== undefined);
  return targets.some((name) => name !== at?.name || !isOnTemporaryFolder(runbook, block));
}

export function isOnTemporaryFolder({ system }: Runbook, { at }: StepBlock): boolean {
  const target = at === undefined ? undefined : system?.definition.places?.[at.name];
  return typeof target === 'object' && 'folder' in target;
}

/** The step's own command decides. Without one, each command that checks or undoes it needs a sandbox value. */
function isUndirected(block: StepBlock, params: Params): boolean {
  const settings = block.kind === 'run' || block.kind === 'secret' ? [block.env, block.stdin] : [];
  const isDirected = (lines: readonly StepCommandLine[]): boolean =>
    namesOutsideSandbox([lines.map(({ argv }) => argv), settings], params);
  // A check only reads, and runs on every quiet day too.
  const lines = commandLinesOf(block).filter(({ path }) => path[0] !== 'check');
  const main = lines.filter(({ use }) => use === 'run' || use === 'pipe');
  if (main.length > 0 && isDirected(main)) return false;
  return lines.some((line) => !isReadOnly(line.argv) && !isDirected([line]));
}

/**
 * Returns true if a parameter points the command at a sandbox elsewhere, such as a staging cluster. A path is often only
 * the command's input, so it counts only if it selects a server.
 */
export function namesOutsideSandbox(command: unknown, params: Params): boolean {
  const serverFiles = new Set([...JSON.stringify(command).matchAll(SERVER_FILE)].map(([, name]) => name));
  return valuesFilledInto(command).some((name) => {
    const param = params[name];
    return param !== undefined && redirectsRehearsal(param) && (!isLocalInRehearsal(param) || serverFiles.has(name));
  });
}

export function isLocalInRehearsal({ type, rehearsal = '' }: Param): boolean {
  if (type === 'file' || type === 'directory') return true;
  return LOCAL_PATH.test(rehearsal) || variablesIn(rehearsal).some(isRunResource);
}
