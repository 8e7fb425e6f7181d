/** An operator who has a kit and types the printed commands into bash. Blackstart does not run. */
import { spawn } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Runbook } from '../../electron/contract/runbook.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import { readRuns } from '../../electron/engine/console/data-folder/runs-reader.ts';
import { KIT_PATHS, rebuildPath, secretPath } from '../../electron/engine/runbooks/kit/kit-layout.ts';
import { encryptTo } from '../../electron/engine/system/snapshot/key.ts';
import type { StockProcedure, StockStep } from '../../electron/engine/system/stock-steps/stock-step.ts';
import { type SystemSteps, systemSteps } from '../../electron/engine/system/stock-steps/system-steps.ts';
import { loadRunbook } from './load-runbook.ts';
import { SAMPLE_KEY, SAMPLE_RECIPIENT } from './snapshots.ts';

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

export const flatSteps = (procedure: StockProcedure | undefined): StockStep[] =>
  procedure?.stages.flatMap(({ steps }) => steps) ?? [];

/** Writes the files of one system for `SAMPLE_KEY`. */
export async function writeStepFiles(kit: string, system: string, steps: SystemSteps, secrets = {}): Promise<void> {
  const files = [
    ...(await steps.files(SAMPLE_KEY)).map(({ name, bytes }) => ({ path: rebuildPath(system, name), bytes })),
    ...Object.entries<string>(secrets).map(([name, value]) => ({
      path: secretPath(system, name),
      bytes: Buffer.from(value),
    })),
  ];
  for (const { path, bytes } of files) {
    mkdirSync(dirname(join(kit, path)), { recursive: true });
    writeFileSync(join(kit, path), path.endsWith('.age') ? await encryptTo(SAMPLE_RECIPIENT, bytes) : bytes);
  }
}

export function finishKit(kit: string, dataDir: string): void {
  cpSync(join(dataDir, 'snapshots'), join(kit, KIT_PATHS.snapshots), { recursive: true });
  mkdirSync(join(kit, 'tools/linux-x64/bin'), { recursive: true });
  const lines = globSync('**/*', { cwd: kit })
    .filter((path) => statSync(join(kit, path)).isFile())
    .map((path) => `${hash('sha256', readFileSync(join(kit, path)))} 1 1 file ${path}\n`);
  writeFileSync(join(kit, 'MANIFEST'), lines.join(''));
}

interface Operator {
  /** The home folder is created in it. */
  folder: string;
  /** What the operator types after `NAME=`. */
  values: Readonly<Record<string, string>>;
  env?: Readonly<Record<string, string>>;
  /** For the first command that prompts. */
  typed?: string;
}

/** Stops at the first command that fails. `output` has each command and what it printed. */
export async function followSteps(
  steps: readonly StockStep[],
  { folder, values, env = {}, typed = '' }: Operator,
): Promise<{ isDone: boolean; output: string; home: string }> {
  const lines = steps.flatMap(({ commands, variables }) => [
    ...commands,
    ...variables.map(({ name }) => `${name}=${values[name] ?? `\${${name}?the test has no value}`}`),
  ]);
  const home = mkdtempSync(join(folder, 'operator-'));
  const shown = (line: string): string => `'$ ${line.replaceAll("'", String.raw`'\''`)}'`;
  // `||` would turn off `set -e` inside the functions.
  const script = lines.map((line) => `printf '%s\\n' ${shown(line)}\n${line}\n[ $? = 0 ] || exit 1\n`);
  writeFileSync(join(home, 'typed.sh'), ['exec 2>&1\n', ...script].join(''));
  const child = spawn('bash', ['typed.sh'], { cwd: home, env: { PATH: '/usr/bin:/bin:/usr/sbin', ...env, HOME: home } });
  child.stdin.on('error', () => undefined);
  child.stdin.end(typed);
  const [output] = await Promise.all([text(child.stdout), once(child, 'close')]);
  return { isDone: child.exitCode === 0, output, home };
}
