/** Combines the commands for one host into one, and splits its outcome again. No side effects. */
import { shellCommand } from '../../../../contract/quoting.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { hasSshTarget } from '../../../base/tool/ssh/ssh-stage.ts';
import type { ToolOutcome } from '../../../base/tool/tool.ts';

const RUN_BATCH = scriptFile(new URL('./run-batch.sh', import.meta.url));

export interface HostLine {
  /** The arguments that lead to an SSH host, or into the sandbox that stands in for one. */
  entry: string[];
  /** The command line for the shell there. */
  line: string;
}

export function toHostLine(argv: readonly string[]): HostLine {
  if (hasSshTarget(argv)) return { entry: argv.slice(0, -1), line: argv.at(-1) ?? '' };
  const start = argv.indexOf('--') + 1;
  return { entry: argv.slice(0, start), line: shellCommand(argv.slice(start)) };
}

/** @param marker A random word, which no command prints. */
export function combineLines(entry: readonly string[], lines: readonly string[], marker: string): string[] {
  // The lines usually start with the same long script.
  const start = findCommonStart(lines);
  const argv = ['sh', '-c', RUN_BATCH, 'sh', marker, start, ...lines.map((line) => line.slice(start.length))];
  return hasSshTarget(entry) ? [...entry, shellCommand(argv)] : [...entry, ...argv];
}

/** It ends at a space, so that no character is cut in two. */
function findCommonStart([first = '', ...others]: readonly string[]): string {
  let length = 0;
  while (length < first.length && others.every((line) => line[length] === first[length])) length += 1;
  const common = first.slice(0, length);
  return common.slice(0, common.lastIndexOf(' ') + 1);
}

/** Returns the outcome of one command. Without its exit status, it has failed as the batch has, such as by a lost link. */
export function outcomeInBatch(batch: ToolOutcome, marker: string, index: number): ToolOutcome {
  const [stdout = '', status] = batch.stdout.text.split(new RegExp(`${marker} (\\d+)\n`, 'u')).slice(2 * index);
  const stderr = batch.stderr.text.split(`${marker}\n`)[index] ?? '';
  const own = { ...batch, stdout: { ...batch.stdout, text: stdout }, stderr: { ...batch.stderr, text: stderr } };
  if (status === undefined) return { ...own, ok: false, reason: batch.reason ?? 'The command has no exit status.' };
  const { ssh: _problem, ...ended } = own;
  const exitCode = Number(status);
  return {
    ...ended,
    how: 'exited',
    ok: exitCode === 0,
    reason: exitCode === 0 ? null : `The command exited with code ${exitCode}`,
    stages: batch.stages.map(({ program }) => ({ program, exitCode, signal: null })),
    survivors: [],
  };
}
