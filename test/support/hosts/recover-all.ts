import { expect } from 'vitest';
import { z } from 'zod';
import { RunDocument } from '../../../electron/contract/run.ts';
import type { CommandFolder } from '../command-folder.ts';
import { troubleOf } from './laptop.ts';
import { RECOVERY_ANSWERS } from './operator.ts';

const Line = z.object({ type: z.string() });
const RunStage = z.object({ run: RunDocument });

/** Recovers every system with one command. No step may be overridden, and the result must match production. */
export async function recoverAll(
  cli: CommandFolder,
  ...options: string[]
): Promise<{ incident: string; runs: RunDocument[]; stderr: string }> {
  const start = [
    '--incident-start',
    'now',
    '--operator',
    'Kim',
    '--answers',
    cli.write('answers.yaml', RECOVERY_ANSWERS),
  ];
  const { status, stdout, stderr } = await cli.run('recover', '--all', ...options, ...start, '--json-lines');
  expect(status, stderr).toBe(0);
  const lines = stdout
    .trim()
    .split('\n')
    .map((line): unknown => JSON.parse(line));
  const runs = lines.filter((line) => Line.parse(line).type === 'run.summary').map((line) => RunStage.parse(line).run);
  const { incident } = z.object({ incident: z.object({ id: z.string() }) }).parse(lines.at(-1));
  for (const run of runs) {
    expect(run.state, troubleOf(run)).toBe('succeeded');
    expect(run.steps.filter(({ state }) => state === 'overridden')).toEqual([]);
  }
  const compared = runs.flatMap(({ rebuild }) => rebuild?.comparison?.rows ?? []);
  expect(compared.filter(({ result }) => result === 'different')).toEqual([]);
  const matched = compared.filter(({ result }) => result === 'matches').map(({ part }) => part);
  expect(matched).toEqual(expect.arrayContaining(['services', 'databases', 'files', 'sites']));
  return { incident: incident.id, runs, stderr };
}
