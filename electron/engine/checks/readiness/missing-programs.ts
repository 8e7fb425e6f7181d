/** Finds programs that a live run needs but that are not installed on this laptop. */
import { existsSync } from 'node:fs';
import { dirname, isAbsolute, resolve } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { MissingProgram } from '../../../contract/readiness.ts';
import type { Runbook, Step } from '../../../contract/runbook.ts';
import { commandLinesOf, type CommandUse } from '../../runbooks/format/commands.ts';
import { neededPrograms } from '../../runbooks/format/needed-programs.ts';
import { fillTemplate, variablesIn } from '../../base/shell/template.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { withToolbox } from './readiness.ts';
import { toSlashes } from '../../base/platform/paths.ts';

export interface ProgramSearchContext {
  dataDir: string;
  env: Readonly<Record<string, string | undefined>>;
  /** The value of `{{blackstart}}`. */
  launcher: string;
  /** Finds a runbook by id or path, so called runbooks can be searched too. */
  find(idOrPath: string): Runbook;
}

const USED: readonly CommandUse[] = ['run', 'pipe', 'poll', 'verify', 'stop'];
/** `sudo` searches these folders regardless of the caller's PATH. */
const SYSTEM_FOLDERS = ['/usr/local/sbin', '/usr/sbin', '/sbin', '/usr/local/bin', '/usr/bin', '/bin'];

export function findMissingPrograms(runbook: Runbook, places: ProgramSearchContext): MissingProgram[] {
  const missing = new Map<string, string[]>();
  collect(runbook, '', [], places, missing);
  return [...missing].map(([program, steps]) => ({ program, steps }));
}

function collect(
  runbook: Runbook,
  scope: string,
  chain: readonly string[],
  places: ProgramSearchContext,
  missing: Map<string, string[]>,
): void {
  const env = withToolbox(toolEnvironment(places.env, runbook.front.env_pass ?? []), places.dataDir);
  const before: Step[] = [];
  for (const step of runbook.steps) {
    if (isLeftOut(step)) continue;
    const path = `${scope}${step.id}`;
    for (const program of programsOf(step, runbook, places)) {
      if (isHere(program, env) || isMadeBefore(program, before) || missing.get(program)?.includes(path) === true)
        continue;
      missing.set(program, [...(missing.get(program) ?? []), path]);
    }
    before.push(step);
    const called = step.block.kind === 'call' ? calledBy(step.block.runbook, places) : null;
    if (called !== null && !chain.includes(called.front.id))
      collect(called, `${path}/`, [...chain, called.front.id], places, missing);
  }
}

/** Returns true if the step is not executed in a live run. */
function isLeftOut({ block }: Step): boolean {
  const rule = block.modes?.live;
  return rule === 'skip' || rule === 'simulate' || (block.teardown === true && rule !== 'run');
}

function calledBy(id: string, { find }: ProgramSearchContext): Runbook | null {
  try {
    return find(id);
  } catch (thrown) {
    if (thrown instanceof EngineError) return null; // The linter reports this.
    throw thrown;
  }
}

/** Skips program names that depend on run-time values. */
function programsOf({ block }: Step, { path, front }: Runbook, { launcher, dataDir }: ProgramSearchContext): string[] {
  const values: Record<string, string> = {
    runbook_dir: dirname(resolve(path)),
    blackstart: launcher,
    data_dir: dataDir,
  };
  for (const [name, { default: value }] of Object.entries(front.params ?? {}))
    if (value !== undefined && variablesIn(String(value)).length === 0) values[name] = String(value);
  return commandLinesOf(block)
    .filter(({ use }) => USED.includes(use))
    .flatMap(({ argv }) => neededPrograms(argv))
    .flatMap((name) => {
      if (!variablesIn(name).every((one) => values[one] !== undefined)) return [];
      const program = name.includes('{{') ? fillTemplate(name, values, { in: 'text' }) : name;
      if (program === launcher && /\.cmd$/iu.test(program)) return []; // See `withNodeLauncher`.
      return toSlashes(program).includes('/') && !isAbsolute(program) ? [] : [program]; // The path is relative to a folder that the run creates.
    });
}

function isHere(program: string, env: Readonly<Record<string, string>>): boolean {
  return (
    findProgramPath(program, env) !== null ||
    (!program.includes('/') && SYSTEM_FOLDERS.some((folder) => existsSync(`${folder}/${program}`)))
  );
}

/**
 * Returns true if an earlier step may create the program, because it mentions the program or one of its parent folders.
 */
function isMadeBefore(program: string, before: readonly Step[]): boolean {
  const texts = before.flatMap(({ block }) => commandLinesOf(block).flatMap(({ argv }) => argv.slice(1)));
  const folders = program
    .split('/')
    .slice(0, -1)
    .map((_, index, parts) => parts.slice(0, index + 1).join('/'))
    .filter((folder) => folder.split('/').length > 2);
  return texts.some((text) => text.includes(program) || folders.some((folder) => text.includes(folder)));
}
