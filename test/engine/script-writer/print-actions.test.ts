/** Runs printed actions in bash. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { quoteValue } from '../../../electron/contract/quoting.ts';
import type { StepAction } from '../../../electron/contract/step.ts';
import { ActionValues } from '../../../electron/engine/script-writer/action-values.ts';
import { ActionPrinter } from '../../../electron/engine/script-writer/print-actions.ts';
import { NoPrintedCommand } from '../../../electron/engine/script-writer/printed-step.ts';
import { Procedure } from '../../../electron/engine/script-writer/procedure.ts';
import { SnapshotStore } from '../../../electron/engine/snapshots/store/store.ts';
import { commandFolder } from '../../support/command-folder.ts';
import { loadRunbook } from '../../support/load-runbook.ts';
import { runbookText, writeSystem } from '../../support/system-folder.ts';
import { runTask } from '../../../electron/engine/platforms/tasks.ts';

const cli = commandFolder();
afterAll(cli.remove);
const text = runbookText('shop-test', [{ id: 'test', kind: 'run', run: ['true'], budget: '1m' }]);
const folder = writeSystem(join(cli.folder, 'shop'), {}, { 'shop-test': text });
const runbook = loadRunbook(join(folder, 'shop-test.runbook.md'));

type Action = Omit<StepAction, 'title'>;

const say = (template: string): string[] => ['sh', '-c', 'printf "%s\\n" "$0" >&2', template];

async function run(actions: Action[], typed = 'printed'): Promise<{ status: number | null; said: string }> {
  const facts = {
    runbooks: [runbook],
    store: new SnapshotStore(cli.data),
    snapshot: null,
    shapes: [],
    runTask,
  };
  const procedure = new Procedure(runbook, facts);
  const printer = new ActionPrinter(procedure, new ActionValues(procedure.values, 'test'));
  const lines = printer.print(actions.map((action) => ({ title: 'Test', ...action })));
  procedure.define('printed', () => lines);
  const [functions] = await procedure.generate(() => expect.fail('no snapshot'), []);
  const input = `${Buffer.from(functions?.bytes ?? []).toString()}\n${typed}\n`;
  const { status, stderr } = spawnSync('bash', { input, cwd: cli.folder, encoding: 'utf8' });
  return { status, said: stderr };
}

it('escapes a captured value as a run does', async () => {
  const value = 'it\'s "a" `b` \\ & $(c) *';
  const marks = ['', '|sh', '|sql', '|sqlname', '|mysql', '|mysqlname', '|mysql|sh'];
  const { said } = await run([
    {
      run: ['cat'],
      stdin: { text: `first\n12 ${value}\n` },
      capture: { value: { regex: '^\\d+ (.+)$', type: 'string' } },
    },
    ...marks.map((mark) => ({ run: say(`{{value${mark}}}`) })),
    { run: say('skipped'), only_if: { name: 'value', is: 'other' } },
  ]);
  expect(said).toBe(marks.map((mark) => `${quoteValue(value, mark)}\n`).join(''));
});

it('applies the environment and the folder, and waits', async () => {
  const { status, said } = await run([
    { run: ['sh', '-c', 'echo "$PWD $A"'], cwd: '/', env: { A: 'b c' }, verify: [{ stdout: { equals: '/ b c' } }] },
    { wait_until: { run: ['echo', '3'], expect: { number: { min: 3 } }, every: '1s', within: '1s' } },
  ]);
  expect(status, said).toBe(0);
});

it.each<Action>([
  { pipe: [['false'], ['cat']] },
  { run: ['false'], cwd: '/' },
  { run: ['echo', '2'], verify: [{ number: { max: 1 } }] },
  { run: ['true'], verify: [{ number: { equals: 0 } }] },
  { run: ['echo', 'a'], verify: [{ stdout: { contains: '*' } }] },
  { run: ['echo', 'a'], verify: [{ stdout: { not_matches: '^\\w$' } }] },
  { run: ['true'], verify: [{ run: ['echo', 'a'], expect: { stdout: { matches: 'b' } } }] },
  { run: ['echo', 'a'], capture: { count: { regex: '\\d+', type: 'int' } } },
])('cleans up and stops after %j', async (action) => {
  const { status, said } = await run([
    { ...action, on_failure: { run: say('cleaned'), left: 'left' } },
    { run: say('next') },
  ]);
  expect(status).toBe(1);
  expect(said).toMatch(/cleaned\n$/u);
  expect(said).not.toContain('next');
});

it('says what is left if the cleanup fails, and only for the failed action', async () => {
  const failure = { run: ['false'], left: 'left' };
  expect((await run([{ run: ['false'], on_failure: failure }])).said).toBe('left\n');
  expect((await run([{ run: ['true'], on_failure: failure }, { run: ['false'] }])).said).toBe('');
});

it('refuses to run where bash would continue after a failure', async () => {
  expect((await run([{ run: say('ran') }], 'printed && true')).said).toMatch(/^Run this command on its own.*\n$/u);
});

it.each<Action>([
  { task: { name: 'files', args: {} } },
  { run: ['echo', '{{test_amount}}'] },
  { run: ['true'], verify: [{ json: '/a', exists: true }] },
  { run: ['true'], capture: { value: { regex: 'a(?=b)', type: 'string' } } },
  { run: ['true'], ok_exit_codes: [1] },
])('reports a gap for %j', async (action) => {
  await expect(run([action])).rejects.toThrow(NoPrintedCommand);
});
