/**
 * Read access to the key register, which processes each journal event once. Writes go through the other modules in
 * this folder.
 */
import { z } from 'zod';
import {
  type RecoveryKeyView,
  type KeysView,
  type VerificationRow,
  VerificationRecord,
} from '../../../contract/key-register.ts';
import { EngineError } from '../../../contract/errors.ts';
import type { Clock } from '../../base/platform/clock.ts';
import type { Journal, JournalReader, NewEvent } from '../../audit-log/journal/journal.ts';
import { type EnrolledPerson, type People, readPeople } from '../../audit-log/people/people.ts';
import type { RunTool } from '../../base/tool/tool.ts';
import { KEY_EVENT_TYPES, KEY_EVENTS, type KeyEventType } from './events.ts';
import { type RegisteredKey, type KeyVersion, type KeyRegisterState, currentVersion } from './register-state.ts';
import { emptyRegisterState, reduceRegisterEvents } from './reduce-register.ts';
import { verifyRecordSignature } from './sign-record.ts';
import { keysView, keyView } from './view-register.ts';
import type { BackupAccess } from './backup-access.ts';

/** Dependencies of the register operations. */
export interface KeyRegisterHost {
  journal: Journal;
  people: People;
  clock: Clock;
  runTool: RunTool;
  nodePath: string;
  /** Environment for gpg and canary commands. */
  env: Readonly<Record<string, string>>;
  backups: BackupAccess;
  /** Returns the state as of the latest event. */
  registerState(): KeyRegisterState;
}

/** Returns an incremental reader that resumes from the last entry it processed. */
export function createRegisterReader(journal: Pick<JournalReader, 'events' | 'head'>): () => KeyRegisterState {
  const registerState = emptyRegisterState();
  let seen = 0;
  return () => {
    const { size } = journal.head;
    if (size > seen) reduceRegisterEvents(journal.events({ after: seen, types: KEY_EVENT_TYPES }), registerState);
    seen = size;
    return registerState;
  };
}

export function readRegister(journal: Pick<JournalReader, 'events'>, asOf = Infinity): KeyRegisterState {
  const events = [...journal.events({ types: KEY_EVENT_TYPES })];
  // The clock may have been set back, so the log is cut at one entry instead of being filtered.
  return reduceRegisterEvents(events.slice(0, events.findLastIndex(({ wall }) => Date.parse(wall) <= asOf) + 1));
}

export function viewKeyRegister(
  register: KeyRegisterState,
  journal: Pick<JournalReader, 'events' | 'blobs'>,
  now: number,
): Omit<KeysView, 'ceremony'> {
  return keysView(register, now, historyOf(register, readPeople(journal)));
}

/** Returns the verifications, latest first. A signature is valid if that person made it over exactly that record. */
function historyOf(register: KeyRegisterState, people: ReadonlyMap<string, EnrolledPerson>): VerificationRow[] {
  return register.verifications
    .toReversed()
    .map(
      ({ id, at, key, version, purpose, level, ok, in_doubt, is_untested, result, operator, record, signatures }) => ({
        id,
        at,
        key,
        version,
        purpose,
        level,
        ok,
        ...(in_doubt === true ? { in_doubt } : {}),
        ...(is_untested && { is_untested }),
        result,
        ...(operator == null ? {} : { operator: people.get(operator)?.name ?? operator }),
        record,
        signatures: signatures.map(({ person, role, note, at: signedAt }) => {
          const enrolled = people.get(person);
          return {
            person,
            name: enrolled?.name ?? person,
            role,
            at: signedAt,
            holds:
              enrolled !== undefined &&
              verifyRecordSignature(note, { id, person, role, record: record.sha256 }, enrolled.vkey),
          };
        }),
      }),
    );
}

/**
 * @param wanted a verification ID, or `last`
 * @throws EngineError `not-found`
 */
export function requireVerification(
  register: KeyRegisterState,
  wanted: string,
): KeyRegisterState['verifications'][number] {
  const found =
    wanted === 'last' ? register.verifications.at(-1) : register.verifications.find(({ id }) => id === wanted);
  if (found === undefined)
    throw new EngineError(
      'not-found',
      wanted === 'last' ? 'No verifications have been recorded yet.' : `Verification ${wanted} not found.`,
      { hint: 'To list verifications, run: blackstart keys status' },
    );
  return found;
}

/** @throws EngineError `not-found` if the verification is unknown or its record is missing */
export function readVerificationRecord(
  register: KeyRegisterState,
  journal: Pick<JournalReader, 'blobs'>,
  wanted: string,
): VerificationRecord {
  const found = requireVerification(register, wanted);
  return VerificationRecord.parse(JSON.parse(Buffer.from(journal.blobs.read(found.record.sha256)).toString('utf8')));
}

/** Returns the view of one key, or null if the ID is unknown. */
export function viewRecoveryKey(
  journal: Pick<JournalReader, 'events'>,
  key: string,
  now: number,
): RecoveryKeyView | null {
  const registerState = readRegister(journal);
  const found = registerState.keys.get(key);
  return found === undefined ? null : keyView(registerState, found, now);
}

/** Whether a recovery key has opened a Vault snapshot with this seal. It then opens every other one. */
export function isSealOpened(journal: Pick<JournalReader, 'events'>, seal: string): boolean {
  const versions = [...readRegister(journal).keys.values()].flatMap((key) => key.versions);
  return versions.some(({ openedSeals }) => openedSeals.has(seal));
}

/** @throws EngineError `not-found` */
export function requireKey(register: KeyRegisterState, key: string): RegisteredKey {
  const found = register.keys.get(key);
  if (found !== undefined) return found;
  const known = [...register.keys.keys()].sort().join(', ');
  throw new EngineError('not-found', `Recovery key "${key}" was not found on this laptop.`, {
    hint: known === '' ? 'To enroll a key, run: blackstart keys enroll' : `Recovery keys: ${known}.`,
  });
}

/**
 * @param version defaults to the current version
 * @throws EngineError `not-found`
 */
export function requireKeyVersion(key: RegisteredKey, version: number | undefined): KeyVersion {
  if (version === undefined) return currentVersion(key);
  const found = key.versions.find((one) => one.version === version);
  if (found !== undefined) return found;
  throw new EngineError('not-found', `Key ${key.key} has no version ${version}.`, {
    hint: `Available versions: ${key.versions.map((one) => one.version).join(', ')}.`,
  });
}

/** Builds a journal event, parsing `data` with the schema for its type. */
export function toKeyEvent<T extends KeyEventType>(
  type: T,
  data: z.input<(typeof KEY_EVENTS)[T]>,
  actor = 'engine',
  run: string | null = null,
): NewEvent {
  return { type, run, actor, data: Json.parse(JSON.parse(JSON.stringify(KEY_EVENTS[type].parse(data)))) };
}

/** `undefined` values are omitted. */
const Json = z.record(z.string(), z.json());
