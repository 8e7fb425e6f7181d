/** Reads the recovery keys that are in use from the register. */
import { judgeVerification } from '../../../contract/judge-verification.ts';
import { isReplaced } from '../../keys/register/key-problems.ts';
import {
  type KeyAlarm,
  type RecoveryKeyView,
  isUnusableShare,
  type KeyVersionView,
} from '../../../contract/key-register.ts';
import { judgeKeyOnBackup } from '../../keys/register/key-on-backup.ts';
import { readRegister } from '../../keys/register/register.ts';
import { keyView } from '../../keys/register/view-register.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { type EscrowedKey, hasEnrolledKey, type PaperKey } from './key-facts.ts';

export function readEscrowedKeys(journal: Pick<JournalReader, 'events'>, now: number): EscrowedKey[] {
  return hasEnrolledKey(journal) ? listEscrowedKeys(readRegister(journal), now) : [];
}

export function listEscrowedKeys(register: ReturnType<typeof readRegister>, now: number): EscrowedKey[] {
  return [...register.keys.values()].flatMap((key): EscrowedKey[] => {
    const view = keyView(register, key, now);
    const version = view.versions.find(({ state }) => state === 'current');
    if (version === undefined) return [];
    const paper = version.kms === null ? toPaperKey(view, version) : null;
    const faults = view.alarms.filter(isReplaced);
    const failure = findFailure(register, view, version);
    return [{ key: key.key, paper, faults, failure, judge: (backup) => judgeKeyOnBackup(key, backup) }];
  });
}

const FAILURES: ReadonlySet<KeyAlarm['kind']> = new Set(['silent-rotation', 'key-wrong', 'share-wrong']);

/** A ceremony can also fail without an alarm, because it could not test a backup. */
function findFailure(
  register: ReturnType<typeof readRegister>,
  view: RecoveryKeyView,
  current: KeyVersionView,
): EscrowedKey['failure'] {
  const alarm = view.alarms.find(({ kind, severity }) => severity === 'bad' && FAILURES.has(kind));
  if (alarm !== undefined) return { level: 'not-ready', text: alarm.words };
  const last = register.verifications.findLast(({ key, quorum }) => key === view.key && quorum !== null);
  if (last?.version !== current.version || last.generation !== current.generation || last.ok) return null;
  // Opening a kit or re-splitting is no ceremony. The alarms cover what it has found out about a share.
  if (last.purpose === 'transfer' && register.obtained.some(({ id }) => id === last.id)) return null;
  return judgeVerification(last) === 'failed'
    ? { level: 'not-ready', text: `The last ceremony failed. ${last.result}` }
    : { level: 'not-checked', text: `The last ceremony did not verify the key. ${last.result}` };
}

function toPaperKey({ key, alarms, opens_kit: opensKit }: RecoveryKeyView, version: KeyVersionView): PaperKey {
  const unseen = Array.from({ length: Math.max(0, version.total - version.shares.length) }, () => ({
    person: null,
    place: null,
  }));
  const shares = version.shares
    .filter(({ state }) => !isUnusableShare(state))
    .map(({ custody }) => ({ person: custody?.custodian ?? null, place: custody?.place ?? null }));
  // What follows the kit's key are other links, with their own evidence.
  const own = alarms.filter(({ kind }) => opensKit !== true || kind !== 'never-proven');
  return { key, threshold: version.threshold, shares: [...shares, ...unseen], doubt: doubtOf(version, own) };
}

function doubtOf({ version, quorum, sheets }: KeyVersionView, alarms: readonly KeyAlarm[]): string | null {
  const has = (kind: KeyAlarm['kind'], severity: KeyAlarm['severity']): boolean =>
    alarms.some((one) => one.kind === kind && one.severity === severity && (one.version ?? version) === version);
  if (has('key-wrong', 'bad')) return 'its shares did not reconstruct the enrolled key';
  if (has('silent-rotation', 'bad')) return 'it does not decrypt one of the latest backups';
  if (has('other-key', 'warning')) return 'a later restore test used a different key';
  if (quorum.verified.length < quorum.threshold)
    return quorum.total === 1 ? 'the escrowed copy is not verified' : 'too few of its shares are verified';
  return has('never-proven', 'warning') || sheets?.is_proven === false ? 'it has not decrypted a backup yet' : null;
}
