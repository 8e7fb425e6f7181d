/** Runs the real CLI in a separate process, for end-to-end tests. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { z } from 'zod';
import { ensureBuilt } from '../../scripts/build.mjs';
import { HEAP_FLAGS } from '../../scripts/run-child.mjs';
import { standInOption } from '../support/scrypt-modes.mjs';

export const ROOT = join(import.meta.dirname, '..', '..');
export const BLACKSTART = join(ROOT, 'electron', 'cli', 'blackstart');
const LAUNCHER_OPTIONS = ['--disable-warning=ExperimentalWarning', ...HEAP_FLAGS];

export interface CommandResult {
  status: number | null;
  stdout: string;
  stderr: string;
  /** Parses stdout as a single JSON document. */
  json(): unknown;
}

export interface CliEnvironment {
  env: Readonly<Record<string, string>>;
  cwd: string;
  /** Wraps the argv before it is spawned, for example to run under another account. */
  as?: (argv: readonly string[]) => readonly string[];
}

// The launcher uses the bundle if it is newer than the sources, which makes each call start four times faster.
await ensureBuilt(['engine']);

/** Returns the launcher's argv. The launcher allows no preload, so with a stand-in for scrypt, Node runs the bundle itself. */
export function cliCommand(argv: readonly string[]): [string, ...string[]] {
  const standIn = standInOption();
  if (standIn === null) return [BLACKSTART, ...argv];
  return [process.execPath, ...LAUNCHER_OPTIONS, standIn, join(ROOT, 'build', 'engine', 'blackstart.mjs'), ...argv];
}

/** @param output the command's output, from any kind of runner */
export function toResult(output: Pick<CommandResult, 'status' | 'stdout' | 'stderr'>): CommandResult {
  return {
    ...output,
    json: () => {
      if (output.stdout === '') throw new Error(`no JSON came, but on stderr: ${output.stderr}`);
      return JSON.parse(output.stdout);
    },
  };
}

export async function blackstart(argv: readonly string[], place: CliEnvironment): Promise<CommandResult> {
  const whole = cliCommand(argv);
  const [program = '', ...rest] = place.as?.(whole) ?? whole;
  const child = spawn(program, rest, { cwd: place.cwd, env: { ...place.env }, stdio: ['ignore', 'pipe', 'pipe'] });
  const output = { stdout: '', stderr: '' };
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    output.stdout += text;
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    output.stderr += text;
  });
  const status = await new Promise<number | null>((resolve, reject) =>
    child.once('error', reject).once('close', resolve),
  );
  return toResult({ status, ...output });
}

/** The fields of a run's JSON output that these tests use. */
export const RunAnswer = z.looseObject({
  run: z.looseObject({
    id: z.string(),
    mode: z.string(),
    state: z.string(),
    rto: z.object({ target_s: z.number().nullable(), achieved_s: z.number().nullable(), met: z.boolean().nullable() }),
    rpo: z.object({
      target_s: z.number().nullable(),
      achieved_s: z.number().nullable(),
      met: z.boolean().nullable(),
      newest_at: z.string().nullable(),
    }),
    steps: z.array(
      z.looseObject({
        id: z.string(),
        state: z.string(),
        exit_codes: z.array(z.number()),
        assertions: z.array(z.object({ ok: z.boolean(), expected: z.string(), actual: z.string() })),
        reason: z.string().optional(),
      }),
    ),
  }),
});
export type RunAnswer = z.infer<typeof RunAnswer>;

export const ReadyAnswer = z.looseObject({
  state: z.string(),
  checks: z.array(
    z.looseObject({
      id: z.string(),
      outcome: z.string(),
      summary: z.string(),
      suspects: z.array(z.string()),
      evidence: z.looseObject({ level: z.string().optional() }),
    }),
  ),
});

export function stepOf(answer: RunAnswer, id: string): RunAnswer['run']['steps'][number] {
  const found = answer.run.steps.find((step) => step.id === id);
  if (found === undefined) throw new Error(`the run has no step ${id}`);
  return found;
}
