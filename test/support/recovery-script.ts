/** An operator who runs a kit's recovery script, and answers its prompts. Blackstart does not run. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { filesWith } from './secret-traces.ts';
import { SAMPLE_KEY } from './snapshots.ts';

/** Keyed by the start of a prompt. A function gets the output so far. */
export type Answers = Readonly<Record<string, string | ((output: string, prompt: string) => string)>>;

interface Operator {
  answers: Answers;
  args?: readonly string[];
  env?: Readonly<Record<string, string>>;
}

export const RUN_STEP = 'Run these commands?';
const USUAL: Answers = {
  Key: SAMPLE_KEY,
  SSH_KEY: '',
  COPY_OF_: 'usual',
  'Could this incident be an attack?': 'no',
  'Fence:': 'yes',
  'Cutover:': 'yes',
  'Continue where it stopped?': 'resume',
  [RUN_STEP]: 'skip',
};

/** Answers with the last path that the script has listed. */
export const lastListed = (output: string): string => output.match(/(?<=^[-d]r.*? )\/.*/gmu)?.at(-1) ?? '';

/** Any other prompt ends the input. However the script ends, it must leave no key and no temporary folder. */
export async function runScript(kit: string, { answers, args = [], env = {} }: Operator) {
  const home = `${kit}-operator`;
  mkdirSync(home, { recursive: true });
  const child = spawn('bash', [...globSync('recover-*.sh', { cwd: kit }), ...args], {
    cwd: kit,
    env: { PATH: '/usr/bin:/bin:/usr/sbin', ...env, HOME: home },
  });
  const known = [...Object.entries(answers), ...Object.entries(USUAL)];
  const prompts: string[] = [];
  const folders = new Set<string>();
  let output = '';
  const onOutput = (chunk: string): void => {
    output += chunk;
    if (!output.endsWith('> ')) return;
    const prompt = output.slice(output.lastIndexOf('\n') + 1, -2);
    for (const file of globSync(join(home, '*/*/folders')))
      for (const folder of readFileSync(file, 'utf8').trim().split(' ')) folders.add(folder);
    const answer = known.find(([start]) => prompt.startsWith(start))?.[1];
    prompts.push(prompt);
    output += '\n';
    if (answer === undefined || prompts.length > 200) child.stdin.end();
    else child.stdin.write(`${typeof answer === 'string' ? answer : answer(output, prompt)}\n`);
  };
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', onOutput);
  await once(child, 'close');
  expect(
    [...folders].flatMap((folder) => globSync(`${folder}*`)),
    output,
  ).toEqual([]);
  expect(filesWith(home, SAMPLE_KEY)).toEqual([]);
  return { isDone: child.exitCode === 0, output, prompts, home };
}

export async function finishScript(kit: string, operator: Operator): ReturnType<typeof runScript> {
  const result = await runScript(kit, operator);
  expect(result.isDone, result.output).toBe(true);
  return result;
}
