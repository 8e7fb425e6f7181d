import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { listCommands } from '../../electron/cli/command-tree.ts';
import { COMPLETIONS } from '../../electron/cli/completions.ts';
import { formatManualPage } from '../../electron/cli/manual-page.ts';
import { loadProgram } from '../../electron/cli/command-line.ts';

const program = await loadProgram(() => Promise.resolve());

it.each([
  ['ru', 'runbook runs'],
  ['kit ro', 'rollback'],
  ['--data-dir here kit update --a', '--allow-older'],
  ['kit sign --j', '--json'],
  ['prove back', ''],
])('bash completes "%s" with "%s"', (typed, offered) => {
  const input = `${COMPLETIONS.bash(program)}
    COMP_WORDS=(blackstart ${typed}); COMP_CWORD=$((\${#COMP_WORDS[@]} - 1)); _blackstart; echo "\${COMPREPLY[*]}"`;
  expect(execFileSync('bash', { input, encoding: 'utf8' })).toBe(`${offered}\n`);
});

it('the manual page has every command and option, in ASCII', () => {
  const page = formatManualPage(program);
  const named = listCommands(program).flatMap(({ path, options }) => [path, ...options.map(({ flags }) => flags)]);
  expect(named.filter((name) => !page.replaceAll('\\-', '-').includes(name))).toEqual([]);
  expect(page).toMatch(/^[\n -~]+$/u);
});
