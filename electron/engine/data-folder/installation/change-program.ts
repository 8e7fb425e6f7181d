/** Updates Blackstart to the version in the imported kit, or rolls back to the previous version. */
import { join } from 'node:path';
import { tmpdir } from 'node:os';
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { hashFile } from '../../base/files/hash-file.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import type { Journal, JournalReader } from '../../audit-log/journal/journal.ts';
import { refuseKit } from '../../runbooks/kit/kit-manifest.ts';
import {
  compareVersions,
  isOnDisk,
  readProgramChoice,
  type Program,
  type ProgramChoice,
  commandLineOf,
} from '../../base/platform/chosen-program.ts';
import { choiceFile } from '../../base/platform/data-dir.ts';
import { putInPlace } from '../../backups/servers/put-in-place.ts';
import { findImportedProgram, THIS_SYSTEM } from './find-kit-program.ts';
import { programIn, unpackProgramArchive } from './program-archive.ts';
import { listEventTypes } from '../../audit-log/journal/event-types.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { runQuietly } from '../../base/tool/run-quietly.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';

export interface ProgramChange extends Trial {
  journal: Journal;
  dataDir: string;
  programsDir: string;
  /** Null if Blackstart is not installed yet and is running as a temporary copy from the USB drive. */
  running: Program | null;
  by: string;
}

/**
 * Returns the versions available for rollback, most recent last. Empty if another version was installed over the
 * selected one.
 */
export function earlierPrograms(programsDir: string, running: Program | null): Program[] {
  const choice = readProgramChoice(programsDir);
  return choice !== null && choice.current.version === running?.version ? choice.earlier : [];
}

/**
 * @param olderBecause The reason for a downgrade.
 * @returns The version that is active after the update.
 * @throws EngineError `not-found`, `refused`, `disk`, or `bad` if the smoke test fails. The running version then stays
 * active.
 */
export async function updateProgram(change: ProgramChange, olderBecause?: string): Promise<Program> {
  const { journal, dataDir, programsDir, running, signal, progress } = change;
  const offered = findImportedProgram(journal, dataDir);
  if (offered === null)
    throw new EngineError(
      'not-found',
      `No imported recovery kit contains Blackstart for this platform (${THIS_SYSTEM}).`,
      {
        hint: 'On a laptop with the same platform and the new version, run: blackstart kit pack FOLDER',
      },
    );
  const { version, path, sha256 } = offered;
  if (version === running?.version) return running;
  const isOlder = running !== null && compareVersions(version, running.version) < 0;
  if (isOlder && (olderBecause ?? '').trim() === '')
    refuseKit(
      `The recovery kit contains Blackstart ${version}, which is older than ${running.version}.`,
      'To downgrade, add --allow-older REASON --by NAME.',
    );
  const file = join(kitRoot(dataDir), path);
  if ((await hashFile(file, { signal })).sha256 !== sha256)
    refuseKit(`${path} was modified after it was signed.`, 'Import the kit again from an unmodified copy.');
  const folder = join(programsDir, `${version}-${sha256.slice(0, 12)}`);
  progress(`Unpacking Blackstart ${version}`);
  await putInPlace(folder, async (into) => {
    await unpackProgramArchive(file, into, signal);
    if (isOlder) await requireKnownEvents(programIn(into, version), journal, change);
    await tryProgram(programIn(into, version), change);
  });
  const current = programIn(folder, version);
  const earlier = running === null ? [] : [...earlierPrograms(programsDir, running), running];
  choose(change, { current, earlier }, { sha256, reason: isOlder ? (olderBecause ?? '').trim() : null });
  return current;
}

/**
 * @throws EngineError `not-found` if there is no earlier version, `refused` if that version cannot read the audit log,
 * `bad` or `disk`.
 */
export async function rollBackProgram(change: ProgramChange, reason: string): Promise<Program> {
  const earlier = earlierPrograms(change.programsDir, change.running);
  const current = earlier.pop();
  if (current === undefined || !isOnDisk(current))
    throw new EngineError('not-found', 'No earlier version of Blackstart is available for rollback.', {
      hint: 'Import a recovery kit that contains one, then run: blackstart kit update --allow-older REASON --by NAME',
    });
  await requireKnownEvents(current, change.journal, change);
  await tryProgram(current, change);
  choose(change, { current, earlier }, { sha256: null, reason });
  return current;
}

function choose(
  { journal, programsDir, running, by }: ProgramChange,
  choice: Omit<ProgramChoice, 'newest'>,
  about: { sha256: string | null; reason: string | null },
): void {
  const to = choice.current.version;
  const versions = [to, running?.version ?? to, readProgramChoice(programsDir)?.newest ?? to];
  const newest = versions.toSorted(compareVersions).at(-1) ?? to;
  const data = { from: running?.version ?? null, to, by, ...about };
  journal.append({ type: 'program.changing', run: null, actor: 'engine', data });
  withDiskErrors('switching versions', () => {
    createPrivateFolder(programsDir);
    writeFileDurably(choiceFile(programsDir), `${JSON.stringify({ ...choice, newest }, null, 2)}\n`);
  });
  journal.append({ type: 'program.changed', run: null, actor: 'engine', data: { to } });
}

// Smoke-tests another version before it gets access to the audit log. It runs with a temporary home folder, so it
// cannot delegate to another installed version.

const TRIAL_MS = 10 * 60_000;
const ProgramAnswer = z.object({ event_types: z.array(z.string()) });

interface Trial {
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
async function tryProgram(program: Program, trial: Trial): Promise<void> {
  const said = await ask(program, ['--version'], trial);
  if (said !== program.version) failTrial(program, `it reports version "${said.slice(0, 40)}"`);
  trial.progress('Running the demo in a separate data folder');
  await ask(program, ['exercises', 'first'], trial);
}

/**
 * An older version would skip unknown events and show the wrong state for runs and keys.
 * @throws EngineError `refused` if the audit log contains such events.
 */
async function requireKnownEvents(program: Program, journal: JournalReader, trial: Trial): Promise<void> {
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
