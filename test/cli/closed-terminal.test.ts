import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';

const QUESTIONS = new URL('../../electron/cli/run-in-terminal/questions.ts', import.meta.url).href;
const ASK_TWICE = `const { Questions } = await import(process.argv[1]);
const questions = new Questions({ stdin: process.stdin, stderr: process.stderr, env: {}, cwd: '/' });
for (const prompt of ['First? ', 'Second? ']) console.log(await questions.line(prompt).catch(({ name }) => name));`;
const HANG_UP_AT_PROMPT = `import os, subprocess, sys
terminal, device = os.openpty()
program = subprocess.Popen(sys.argv[1:], stdin=device, stderr=subprocess.PIPE)
program.stderr.read(1)
os.close(terminal)
program.communicate()`;

it('cancels the open prompt and later ones when the terminal is closed', () => {
  const program = [process.execPath, '--no-warnings', '--input-type=module', '-e', ASK_TWICE, QUESTIONS];
  const printed = execFileSync('python3', ['-c', HANG_UP_AT_PROMPT, ...program], {
    encoding: 'utf8',
    timeout: 120_000,
  });
  expect(printed).toBe('QuestionCancelled\nQuestionCancelled\n');
});
