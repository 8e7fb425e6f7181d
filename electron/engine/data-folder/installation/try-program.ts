/**
 * Smoke-tests another version before it gets access to the audit log. It runs with a temporary home folder, so it
 * cannot delegate to another installed version.
 */
import { join } from 'node:path';
import { tmpdir } from 'node:os';
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import { listEventTypes } from '../../audit-log/journal/event-types.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { commandLineOf, type Program } from '../../base/platform/chosen-program.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { runQuietly } from '../../base/tool/run-quietly.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';

const TRIAL_MS = 10 * 60_000;
const ProgramAnswer = z.object({ event_types: z.array(z.string()) });

export interface Trial {
  env: Readonly<Record<string, string | undefined>>;
  signal: AbortSignal;
  progress(doing: string): void;
}

/** @throws EngineError `bad` if the command fails. */
function ask(program: Program, args: readonly string[], { env, signal }: Trial): Promise<string> {
  return removeAfter(createTemporaryFolder(tmpdir()), async (home) => {
    const { stdout, problem } = await runQuietly([program.node, '--no-warnings', commandLineOf(program), ...args], {
      cwd: home,
      env: { ...toolEnvironment(env, []), HOME: home, USERPROFILE: home, LOCALAPPDATA: join(home, 'local') },
      marker: 'kit/update',
      timeoutMs: TRIAL_MS,
      signal,
    });
    return problem === null ? stdout : failTrial(program, `"${args.join(' ')}" failed (${problem})`);
  });
}

function failTrial({ version }: Program, why: string): never {
  throw new EngineError('bad', `Blackstart ${version} does not work on this laptop: ${why}.`, {
    hint: 'Nothing was changed. Keep using the current version, and notify whoever built the kit.',
  });
}

/** @throws EngineError `bad` if the smoke test fails. */
export async function tryProgram(program: Program, trial: Trial): Promise<void> {
  const said = await ask(program, ['--version'], trial);
  if (said !== program.version) failTrial(program, `it reports version "${said.slice(0, 40)}"`);
  trial.progress('Running the demo in a separate data folder');
  await ask(program, ['exercises', 'first'], trial);
}

/**
 * An older version would skip unknown events and show the wrong state for runs and keys.
 * @throws EngineError `refused` if the audit log contains such events.
 */
export async function requireKnownEvents(program: Program, journal: JournalReader, trial: Trial): Promise<void> {
  const answer = ProgramAnswer.safeParse(parseJson(await ask(program, ['kit', 'program', '--json'], trial)));
  if (!answer.success) failTrial(program, 'it does not report which audit log events it supports');
  const types = listEventTypes().filter((type) => !answer.data.event_types.includes(type));
  const [first] = types.length === 0 ? [] : journal.events({ types });
  if (first === undefined) return;
  throw new EngineError(
    'refused',
    `Blackstart ${program.version} does not support some events in the audit log, such as "${first.type}" from ${first.wall.slice(0, 10)} (entry ${first.seq}).`,
    { hint: 'It would show an incomplete history. Keep the current version, or use a newer one.' },
  );
}
