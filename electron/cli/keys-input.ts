/**
 * Reads shares and keys for the `keys` commands. Secrets come from files or stdin, never from command-line arguments.
 */
import { openSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { EngineError } from '../contract/errors.ts';
import type { ShareFormat, ShareScheme } from '../contract/recovery-keys.ts';
import { SIZE_LIMITS } from '../contract/limits.ts';
import { readShareFile } from '../engine/keys/quorum/ask-quorum.ts';
import type { ShareInput } from '../engine/keys/quorum/quorum.ts';
import { readShareFiles, shareFilesIn } from '../engine/keys/register/recovery-key-access.ts';
import { readKnownAnswer } from '../engine/keys/register/known-answer-file.ts';
import type { SampleTrial } from '../engine/keys/register/trials.ts';
import type { Session } from './session.ts';
import { typeShareOrSheet, typeSheets } from './type-sheet.ts';
import { hintForMissing } from '../engine/base/files/path-hint.ts';
import { accountName } from '../engine/base/platform/account-name.ts';
import { readStdinSecret, readVariable } from './secret-input.ts';
import { askHidden } from './run-in-terminal/questions.ts';
import { readAt, withFile } from '../engine/base/files/file-access.ts';
import { attempt } from '../engine/base/platform/attempt.ts';
import { describeLockedFile, LOCKED_FILE_HEAD } from '../engine/keys/key/locked-file.ts';
import type { SheetLayout } from '../contract/share-sheets.ts';
import { typeEntries, typeKey } from './type-from-printout.ts';

/**
 * Reads the given share files, expanding folders.
 * @throws EngineError `not-found` or `refused`
 */
export function readShareInputs(session: Session, named: readonly string[], scheme: ShareScheme): ShareInput[] {
  return readShareFiles(listShareFiles(session, named), scheme);
}

/**
 * Like `readShareInputs`, but `-` prompts for additional shares.
 * @param printed Set if Blackstart has printed the sheets, so that only their lines are asked for.
 */
export async function readOrTypeShares(
  session: Session,
  named: readonly string[],
  scheme: ShareScheme,
  printed?: { layout: SheetLayout; wanted: number | null },
): Promise<ShareInput[]> {
  const files = named.filter((name) => name !== '-');
  const inputs = files.length === 0 ? [] : readShareInputs(session, files, scheme);
  if (!named.includes('-')) return inputs;
  if (!session.terminal.interactive) return [...inputs, await readShareInput(session, '-', scheme)];
  const typed =
    printed === undefined
      ? await typeShares(session, scheme)
      : await typeSheets(session, printed.layout, printed.wanted && printed.wanted - inputs.length);
  // Without any share, a test would be recorded as failed.
  if (inputs.length + typed.length === 0)
    throw new EngineError('usage', 'No share was entered.', { hint: 'Start again, and type the first share.' });
  return [...inputs, ...typed];
}

async function typeShares({ io }: Session, scheme: ShareScheme): Promise<ShareInput[]> {
  const entries = await typeEntries(io, scheme, undefined);
  return entries.map(({ label, text }) => ({ label, bytes: Buffer.from(text) }));
}

export function listShareFiles({ path }: Session, named: readonly string[]): string[] {
  const files = named.flatMap((name) => {
    const absolute = path(name);
    const state = statSync(absolute, { throwIfNoEntry: false });
    if (state === undefined)
      throw new EngineError('not-found', `Share file or folder ${name} not found.`, {
        hint: hintForMissing(absolute),
      });
    return state.isDirectory() ? shareFilesIn(absolute) : [absolute];
  });
  if (files.length === 0)
    throw new EngineError('not-found', `No share files found in ${named.join(', ')}.`, {
      hint: 'Save each share in a separate file.',
    });
  return files;
}

/** Reads a single share. `-` reads stdin, or prompts with hidden input in a terminal. */
export async function readShareInput(session: Session, named: string, scheme: ShareScheme): Promise<ShareInput> {
  if (named !== '-') return { label: basename(named), bytes: readShareFile(session.path(named), scheme) };
  if (scheme === 'ssss' && session.terminal.interactive)
    return { label: 'the share', bytes: await typeShareOrSheet(session.io) };
  return { label: 'the share', bytes: await fromStdin(session, 'Share (input hidden): ') };
}

/** Reads an unsplit key. `-` reads stdin. */
export async function readKeyInput(session: Session, named: string, format?: ShareFormat): Promise<Uint8Array> {
  if (named === '-' && session.terminal.interactive) return Buffer.from(await typeKey(session.io, format), 'utf8');
  if (named === '-') return readStdinSecret(session.io, 'Standard input', SIZE_LIMITS.secret);
  const path = session.path(named);
  const state = statSync(path, { throwIfNoEntry: false });
  if (state === undefined)
    throw new EngineError('not-found', `Secret file ${named} not found.`, { hint: hintForMissing(path) });
  if (!state.isFile() || state.size > SIZE_LIMITS.secret) {
    const locked = state.isFile() ? describeLockedFile(headOf(path)) : null;
    const why = state.isFile() ? `: ${locked ?? `its size is ${state.size} bytes`}` : '';
    throw new EngineError('refused', `${named} is not a valid key file${why}.`, {
      hint: locked === null ? 'Specify the file that contains the key.' : 'Do not modify the file.',
    });
  }
  return session.read(named, SIZE_LIMITS.secret);
}

/** Returns an empty buffer if the file is unreadable. */
function headOf(path: string): Buffer {
  return attempt(() => withFile(openSync(path, 'r'), (file) => readAt(file, 0, LOCKED_FILE_HEAD))) ?? Buffer.alloc(0);
}

async function fromStdin({ io, terminal }: Session, question: string): Promise<Uint8Array> {
  if (terminal.interactive) return Buffer.from(await askHidden(io, question), 'utf8');
  return readStdinSecret(io, 'Standard input', SIZE_LIMITS.secret);
}

/** @throws EngineError `usage` if the variable is not set */
export function passphraseFromVariable({ io }: Session, variable: string | undefined): Uint8Array | undefined {
  return variable === undefined ? undefined : Buffer.from(readVariable(io, variable, { mayBeEmpty: true }), 'utf8');
}

/** @throws EngineError `not-found` if a file is missing, or `refused` if it is not a valid canary definition */
export function readKnownAnswers(
  session: Session,
  files: readonly string[],
  of?: Pick<SampleTrial, 'set' | 'which'>,
): SampleTrial[] {
  return files.map((file) => readKnownAnswer(session.readText(file), session.path(file), session.io.cwd, of));
}

/** Returns the name to record in the audit log. */
export function actorName(by: string | undefined): string {
  return by ?? accountName();
}
