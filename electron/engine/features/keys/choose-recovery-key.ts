/**
 * The first step of creating an escrow: selects the key and the backups that it decrypts. Nothing is printed or
 * enrolled yet.
 */
import { isAbsolute } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { RecoveryKeyId, type BackupLocationOptions } from '../../../contract/key-register.ts';
import { KEY_ACTIONS, type NewKeyKind } from '../../../contract/share-sheets.ts';
import type { BackupSource, RecognisedBackup } from '../../../contract/restore-test.ts';
import { toSentence } from '../../../contract/wording.ts';
import { testKey } from '../../keys/quorum/ask-quorum.ts';
import type { ShareInput } from '../../keys/quorum/quorum.ts';
import { inspectNetwork } from '../../keys/register/network.ts';
import {
  type KeyVersion,
  type RegisteredKey,
  currentGeneration,
  currentVersion,
} from '../../keys/register/register-state.ts';
import { type KeyRegisterHost, requireKey, viewRecoveryKey } from '../../keys/register/register.ts';
import { obtainVerifiedKey, wholeFormat } from '../../keys/register/verify.ts';
import { trySheet } from '../../keys/sheet/read-sheet.ts';
import { KEY_FILE, type RestoreInstructions } from '../../keys/sheet/sheet-content.ts';
import { generateKey, keyOfFile, requirePrintableSize, warnOfWrapping } from '../../keys/sheet/split-key.ts';
import { describeStockRestore, kindOfKey } from '../../restore/staging/sheet-instructions.ts';
import { requireSnapshotKey } from '../refresh/snapshot-key.ts';
import { readNightlyServer } from '../../runbooks/kit/nightly-server-events.ts';
import { rotateKitKey } from '../refresh/stored-keys.ts';
import { findIdentity, generateSnapshotKey, snapshotRecipient } from '../../snapshots/store/key.ts';
import { SEALED_FILES } from '../../snapshots/store/paths.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { joinPages } from '../../../contract/join-pages.ts';
import { accountName } from '../../base/platform/account-name.ts';
import { isRemoteLocation } from '../../../contract/repository-address.ts';
import { describeBadShares } from '../../keys/register/verified-shares.ts';

export type BackupsLocation = Omit<BackupLocationOptions, 'system'> & { at: string };

export interface KeyChoice {
  key: string;
  /** Defaults to the enrolled key's title, or to one derived from the id. */
  title?: string | undefined;
  as: 'new' | 'rotate' | 'reshare';
  /** The key bytes are wiped after use. */
  from: { given: Uint8Array } | { generate: NewKeyKind } | { shares: readonly ShareInput[] } | { snapshots: true };
  /** If null, uses the enrolled key's backups, if any. */
  backups: BackupsLocation | null;
  /** Skips the decryption test, because no backup uses this key yet. */
  isUnused?: boolean | undefined;
  /** Hints name the controls of the window instead of flags. */
  isInWindow?: boolean;
  /** Recorded if the old shares are verified, or the snapshot key has to be created first. */
  by?: string;
}

type Controls = Record<keyof typeof KEY_ACTIONS, string>;

const FLAGS: Controls = { unused: 'add --unused-key', reshare: 'use --reshare', rotate: 'use --rotate' };
const WINDOW_CONTROLS: Controls = {
  unused: `select “${KEY_ACTIONS.unused}”`,
  reshare: `select “${KEY_ACTIONS.reshare}” in Keys`,
  rotate: `select “${KEY_ACTIONS.rotate}” in Keys`,
};
const controlsOf = ({ isInWindow }: Pick<KeyChoice, 'isInWindow'>): Controls =>
  isInWindow === true ? WINDOW_CONTROLS : FLAGS;

export interface ChosenKey extends Pick<KeyChoice, 'key' | 'as' | 'backups'> {
  title: string;
  secret: Buffer;
  /** Set if Blackstart generated the key. */
  made: { kind: NewKeyKind; recipient: string | null } | null;
  restore: RestoreInstructions;
  opensKit?: true;
  /** Set for a new key of the kit. Makes it the key that later kits are encrypted to. */
  activate?: (() => Promise<void>) | undefined;
  /** This laptop's verifier key, if the key opens the kits that it signs. */
  kitSigner?: string | undefined;
  /** Each warning is a full sentence. */
  warnings: string[];
  /** Why splitting this key makes longer sheets, or null. It does not apply to a sealed copy. */
  wrapping: string | null;
}

/**
 * @throws EngineError `bad` if the key does not decrypt the backups, or `refused` or `usage` if it conflicts with the
 * register.
 */
export async function chooseRecoveryKey(folder: DataFolder, choice: KeyChoice): Promise<ChosenKey> {
  const { from } = choice;
  const isOfKit = choice.as === 'rotate' && folder.escrow.host.registerState().keys.get(choice.key)?.opensKit === true;
  return isOfKit || 'snapshots' in from ? chooseKitKey(folder, choice) : chooseKey(folder, { ...choice, from });
}

type GivenChoice = KeyChoice & { from: Exclude<KeyChoice['from'], { snapshots: true }> };

async function chooseKey(folder: DataFolder, choice: GivenChoice): Promise<ChosenKey> {
  const { host } = folder.escrow;
  try {
    const before = requireKeyForAction(host, choice);
    if (choice.backups !== null && !isAbsolute(choice.backups.at) && !isRemoteLocation(choice.backups.at))
      throw new EngineError('usage', `"${choice.backups.at}" is not an absolute path.`, {
        hint: 'Specify an absolute path.',
      });
    const { secret, made } = await obtainSecret(host, choice, before);
    requirePrintableSize(secret);
    const place = choice.backups ?? placeOfKey(before);
    const isInUse = choice.as !== 'reshare' && made === null && choice.isUnused !== true;
    const controls = controlsOf(choice);
    const backup = place === null ? null : await recognise(folder, place, secret, isInUse, controls);
    const warnings = place !== null && isInUse ? await requireOpens(host, place, secret, controls) : [];
    if (backup === null)
      warnings.push('Blackstart has not seen a backup, so the share sheets only include generic restore commands.');
    warnings.push(...warnOfExposure(host, choice));
    const wrapping = warnOfWrapping(secret);
    return {
      key: choice.key,
      as: choice.as,
      backups: choice.backups,
      title: choice.title ?? before?.title ?? `${choice.key} backups`,
      secret,
      made,
      restore: describeStockRestore(place, backup, kindOfKey(secret)),
      kitSigner: await findKitSigner(folder, secret),
      warnings,
      wrapping,
    };
  } finally {
    if ('given' in choice.from) choice.from.given.fill(0);
    if ('shares' in choice.from) for (const { bytes } of choice.from.shares) bytes.fill(0);
  }
}

/** New shares of the same key do not help once outsiders can reconstruct it. */
function warnOfExposure({ journal, clock }: KeyRegisterHost, { key, as }: KeyChoice): string[] {
  const alarms = as === 'reshare' ? (viewRecoveryKey(journal, key, clock.now())?.alarms ?? []) : [];
  return alarms.filter(({ remedy }) => remedy === 'rotate').map(({ words }) => toSentence(words));
}

async function findKitSigner({ dataDir, journal }: DataFolder, secret: Buffer): Promise<string | undefined> {
  const recipient = snapshotRecipient(dataDir);
  return recipient !== null && (await findIdentity(secret, recipient)) !== null ? journal.device.vkey : undefined;
}

/** A rotation gets a new key, unless an interrupted one has left a key that was never on paper. */
async function obtainKitKey(folder: DataFolder, choice: KeyChoice, by: string): Promise<Uint8Array> {
  const { host } = folder.escrow;
  if (!('snapshots' in choice.from))
    throw new EngineError('usage', 'The key of the recovery kit can only be replaced by one that Blackstart stores.', {
      hint: 'Use --snapshot-key --rotate, which generates that key.',
    });
  const current = await requireSnapshotKey(folder, by);
  if (choice.as !== 'rotate') return current;
  for (const version of requireKey(host.registerState(), choice.key).versions)
    if ((await findEnrolledSpelling(host, version, [Buffer.from(current)])) !== null) {
      current.fill(0);
      return Buffer.from(await generateSnapshotKey());
    }
  return current;
}

async function chooseKitKey(folder: DataFolder, choice: KeyChoice): Promise<ChosenKey> {
  const by = choice.by ?? accountName();
  const given = await obtainKitKey(folder, choice, by);
  const title = choice.title ?? 'Recovery kit and snapshots';
  const chosen = await chooseKey(folder, { ...choice, title, backups: null, isUnused: true, from: { given } });
  const restore = {
    place: null,
    packages: ['age'],
    preferred:
      'With the recovery kit, follow the recovery plan (on paper, or recovery-plan.html in the kit) instead of the steps below.',
    advice: 'Each snapshot is a folder under snapshots/systems. In it, extract the configuration:',
    commands: [`mkdir config && age --decrypt -i ${KEY_FILE} ${SEALED_FILES.files} | tar -x -C config`],
  };
  return {
    ...chosen,
    restore,
    kitSigner: folder.journal.device.vkey,
    opensKit: true,
    activate: choice.as === 'rotate' ? () => rotateKitKey(folder, chosen.secret, by) : undefined,
    warnings: choice.as === 'rotate' ? adviseAfterRotation(folder) : warnOfExposure(folder.escrow.host, choice),
  };
}

const adviseAfterRotation = (folder: DataFolder): string[] => [
  'The old sheets still open every kit that exists now. Update each drive before you destroy them.',
  ...(readNightlyServer(folder) === null
    ? []
    : ['The nightly server keeps publishing kits with the old key until you remove it and set it up again.']),
];

/** Returns the enrolled key that is being reshared or rotated, or null for a new key. */
export function requireKeyForAction(
  host: KeyRegisterHost,
  { key, as, isInWindow = false }: Pick<KeyChoice, 'key' | 'as' | 'isInWindow'>,
): RegisteredKey | null {
  if (!RecoveryKeyId.safeParse(key).success)
    throw new EngineError('usage', `"${key}" is not a valid key id.`, {
      hint: 'Use up to 64 letters, digits and hyphens, for example "workshop".',
    });
  if (as !== 'new') return requireKey(host.registerState(), key);
  if (!host.registerState().keys.has(key)) return null;
  const { reshare, rotate } = controlsOf({ isInWindow });
  throw new EngineError('refused', `Key "${key}" is already escrowed.`, {
    hint: `Choose another ID. To split this key again, ${reshare}. To replace it with a new key, ${rotate}.`,
  });
}

async function obtainSecret(
  host: KeyRegisterHost,
  { key, as, from, by, isInWindow = false }: GivenChoice,
  before: RegisteredKey | null,
): Promise<Pick<ChosenKey, 'secret' | 'made'>> {
  const { reshare, rotate } = controlsOf({ isInWindow });
  if ('generate' in from) {
    if (as === 'reshare')
      throw new EngineError('usage', 'Resharing keeps the existing key and cannot generate a new one.', {
        hint: `Provide the old share sheets or the key. To replace the key, ${rotate}.`,
      });
    const made = await generateKey(from.generate);
    return { secret: Buffer.from(made.key), made: { kind: from.generate, recipient: made.recipient } };
  }
  if ('shares' in from) {
    if (as !== 'reshare')
      throw new EngineError('usage', 'Existing shares can only be used for resharing.', {
        hint: `To split the key again, ${reshare}.`,
      });
    return { secret: await fromOldShares(host, key, from.shares, by ?? null), made: null };
  }
  const secret = trySheet(from.given)?.key ?? keyOfFile(from.given);
  if (before === null) return { secret, made: null };
  const same = await findEnrolledSpelling(host, currentVersion(before), [secret, Buffer.from(from.given)]);
  if (as === 'reshare' && same === null)
    throw new EngineError('refused', `This key does not match the enrolled key ${key}.`, {
      hint: `Provide the enrolled key or its old share sheets. To replace it with this key, ${rotate}.`,
    });
  if (as === 'rotate' && same !== null)
    throw new EngineError('refused', `This key is already enrolled as ${key}.`, {
      hint: `Provide the new key. To print new share sheets for the same key, ${reshare}.`,
    });
  return { secret: same ?? secret, made: null };
}

async function fromOldShares(
  host: KeyRegisterHost,
  key: string,
  shares: readonly ShareInput[],
  operator: string | null,
): Promise<Buffer> {
  const network = inspectNetwork(host.clock.now());
  const done = await obtainVerifiedKey(
    host,
    { key, brought: { shares: joinPages(shares) }, trials: [], purpose: 'transfer', operator, network },
    { secret: key, for: 'resharing' },
    false,
  );
  if (done.key !== null) return Buffer.from(done.key.buffer, done.key.byteOffset, done.key.length);
  const faults = describeBadShares(done.record.shares);
  throw new EngineError(
    'bad',
    [`The old shares do not reconstruct the key: ${done.record.quorum?.detail ?? ''}.`, ...faults].join(' '),
    {
      hint: 'Provide a quorum of current shares, or the key itself.',
    },
  );
}

async function findEnrolledSpelling(
  host: KeyRegisterHost,
  version: KeyVersion,
  spellings: readonly Buffer[],
): Promise<Buffer | null> {
  const { scheme, commitment } = currentGeneration(version).enrolled;
  for (const bytes of spellings) {
    const { key } = await testKey(
      { format: wholeFormat(scheme), bytes },
      { keyCommitment: commitment },
      { nodePath: host.nodePath },
    );
    if (key.state === 'match') return bytes;
  }
  return null;
}

function placeOfKey(key: RegisteredKey | null): BackupsLocation | null {
  const [set] = key?.sets.values() ?? [];
  const at = set?.samples ?? set?.newest ?? null;
  return at === null
    ? null
    : {
        at,
        endpoint: set?.endpoint,
        region: set?.region,
        credentials: set?.credentials,
        ca: set?.ca,
        stanza: set?.stanza,
      };
}

/** A wrong location would be printed on every share sheet, so it is an error unless the key is unused. */
async function recognise(
  folder: DataFolder,
  source: BackupSource,
  secret: Buffer,
  isInUse: boolean,
  { unused }: Controls,
): Promise<RecognisedBackup | null> {
  try {
    return await folder.proofs.recognise(source, { passphrase: secret });
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    if (!isInUse || thrown.code !== 'not-found') return null;
    throw new EngineError('not-found', thrown.message, {
      hint: `Check that the location is correct and mounted. If no backup uses this key yet, ${unused}.`,
      cause: thrown,
    });
  }
}

/**
 * Prevents printing and distributing share sheets for the wrong key.
 * @returns Warnings for backups that the key did not decrypt.
 */
async function requireOpens(
  { backups }: KeyRegisterHost,
  place: BackupsLocation,
  secret: Buffer,
  { unused }: Controls,
): Promise<string[]> {
  const { copies } = await backups.tryKey(place, ['newest'], { secret });
  const refused = copies.find(({ verdict }) => verdict === 'refused');
  if (refused !== undefined && !copies.some(({ verdict }) => verdict === 'opens'))
    throw new EngineError('bad', `The key does not decrypt ${refused.name}: ${toSentence(refused.detail)}`, {
      hint: `Nothing was printed. Provide the correct key, or ${unused} if no backup uses this key yet.`,
    });
  return copies
    .filter(({ verdict }) => verdict !== 'opens')
    .map(({ name, detail }) => `The key was not verified against ${name}: ${toSentence(detail)}`);
}
