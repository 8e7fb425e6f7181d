import { expect, it } from 'vitest';
import { shellCommand } from '../../../../electron/contract/quoting.ts';
import { createRedactor } from '../../../../electron/engine/base/secrets/create-redactor.ts';
import { runTool } from '../../../../electron/engine/base/tool/run-tool.ts';
import type { ToolOutcome } from '../../../../electron/engine/base/tool/tool.ts';
import { combineLines, outcomeInBatch } from '../../../../electron/engine/recovery/run/steps/command-batch.ts';
import { discardOutput } from '../../../../electron/engine/recovery/run/steps/run-helper.ts';

const MARKER = 'f00d';

async function runBatch(commands: readonly string[][]): Promise<ToolOutcome[]> {
  const lines = commands.map((argv) => shellCommand(argv));
  const batch = await runTool({
    stages: [combineLines(['env', '--'], lines, MARKER)],
    cwd: '/',
    env: { PATH: process.env['PATH'] ?? '' },
    marker: `command-batch/${process.pid}`,
    okExitCodes: [0],
    redactor: createRedactor([]),
    output: discardOutput(),
  });
  return commands.map((_, index) => outcomeInBatch(batch, MARKER, index));
}

it('gives each command its own arguments, output and exit status', async () => {
  const script = 'printf %s "$1"; echo "error $2" >&2; exit "$2"';
  const names = ["a 😀 it's", 'a 😁 $(false) "; exit 9', 'a \n b'];
  const outcomes = await runBatch(names.map((name, index) => ['sh', '-c', script, 'sh', name, String(index % 2)]));
  expect(outcomes.map(({ stdout }) => stdout.text)).toEqual(names);
  expect(outcomes.map(({ stderr }) => stderr.text)).toEqual(['error 0\n', 'error 1\n', 'error 0\n']);
  expect(outcomes.map(({ reason }) => reason)).toEqual([null, 'The command exited with code 1', null]);
});

it('counts only the commands that had ended when the batch was killed', async () => {
  const outcomes = await runBatch([['true'], ['sh', '-c', 'kill -s KILL $PPID'], ['true']]);
  expect(outcomes.map(({ ok }) => ok)).toEqual([true, false, false]);
});
