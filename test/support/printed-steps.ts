/** Runs the commands of single steps, which is cheaper than packing a kit for its recovery script. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { globSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Runbook } from '../../electron/contract/runbook.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { readRuns } from '../../electron/engine/data-folder/open/runs-reader.ts';
import { rebuildPath } from '../../electron/engine/runbooks/kit/kit-layout.ts';
import type { PrintedProcedure, PrintedStep } from '../../electron/engine/script-writer/printed-step.ts';
import { type SystemSteps, systemSteps } from '../../electron/engine/features/recovery-script/system-steps.ts';
import { loadRunbook } from './load-runbook.ts';
import { SAMPLE_KEY } from './snapshots.ts';

/** Returns the steps of the runbooks in a folder. */
export const stepsIn = (folder: string, dataDir: string): SystemSteps =>
  stepsOf(globSync(join(folder, '*.runbook.md')).map(loadRunbook), dataDir);

export function stepsOf(runbooks: readonly Runbook[], dataDir: string): SystemSteps {
  const reader = readRuns({ dataDir, clock: systemClock(), runbookDirs: [], nodePath: '', launcher: '', env: {} });
  try {
    return systemSteps({ dataDir, journal: reader.journal }, runbooks);
  } finally {
    reader.close();
  }
}

export const flatSteps = (procedure: PrintedProcedure | undefined): PrintedStep[] =>
  procedure?.stages.flatMap(({ steps }) => steps).filter(({ backup }) => backup?.isCopy !== true) ?? [];

/** Writes the files of a system, without encrypting those that end in `.age`. */
export async function writeStepFiles(kit: string, system: string, steps: SystemSteps, key = SAMPLE_KEY): Promise<void> {
  for (const { name, bytes } of await steps.files(key)) {
    const path = join(kit, rebuildPath(system, name));
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, bytes);
  }
}

interface Operator {
  /** The home folder is created in it. */
  folder: string;
  /** What the operator types after `NAME=`. */
  values: Readonly<Record<string, string>>;
  env?: Readonly<Record<string, string>>;
  /** For the first command that prompts. */
  typed?: string;
  /** The operator has pasted all commands, so a failure does not stop the next one. */
  isPasted?: boolean;
}

/** Stops at the first command that fails. `output` has each command and what it printed. */
export async function followSteps(
  steps: readonly PrintedStep[],
  { folder, values, env = {}, typed = '', isPasted = false }: Operator,
): Promise<{ isDone: boolean; output: string; home: string }> {
  const lines = steps.flatMap(({ commands, variables }) => [
    ...commands,
    ...variables
      .filter(({ isOptional }) => isOptional !== true)
      .map(({ name }) => `${name}=${values[name] ?? `\${${name}?the test has no value}`}`),
  ]);
  const home = mkdtempSync(join(folder, 'operator-'));
  const shown = (line: string): string => `'$ ${line.replaceAll("'", String.raw`'\''`)}'`;
  const stop = isPasted ? '' : '[ $? = 0 ] || exit 1\n';
  // `||` would turn off `set -e` inside the functions.
  const script = lines.map((line) => `printf '%s\\n' ${shown(line)}\n${line}\n${stop}`);
  writeFileSync(join(home, 'typed.sh'), ['exec 2>&1\n', ...script].join(''));
  const child = spawn('bash', ['typed.sh'], {
    cwd: home,
    env: { PATH: '/usr/bin:/bin:/usr/sbin', ...env, HOME: home },
  });
  child.stdin.on('error', () => undefined);
  child.stdin.end(typed);
  const [output] = await Promise.all([text(child.stdout), once(child, 'close')]);
  return { isDone: child.exitCode === 0, output, home };
}

/** Returns ShellCheck's findings for the scripts in a folder. The test file must declare the need `shellcheck`. */
export function shellCheck(folder: string): string {
  const scripts = globSync('**/*.sh', { cwd: folder });
  const { stdout, stderr, error } = spawnSync('shellcheck', ['--norc', ...scripts], { cwd: folder, encoding: 'utf8' });
  if (error !== undefined) throw error;
  return stdout + stderr;
}
