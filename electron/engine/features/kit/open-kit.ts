/** Opens the imported kit with key shares or the whole key. */
import { existsSync } from 'node:fs';
import { EngineError } from '../../../contract/errors.ts';
import { joinPages } from '../../../contract/join-pages.ts';
import type { KitKey, OpenedKit } from '../../../contract/kit.ts';
import { ShareScheme } from '../../../contract/recovery-keys.ts';
import { SNAPSHOT_CREDENTIAL } from '../../../contract/snapshot.ts';
import { capitalize, toSentence } from '../../../contract/wording.ts';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { activeKitName, kitRoot } from '../../base/files/kit-folder.ts';
import { adoptKit } from '../../data-folder/open/adopt-kit.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { obtainKey } from '../../keys/quorum/ask-quorum.ts';
import type { ShareInput } from '../../keys/quorum/quorum.ts';
import { inspectNetwork } from '../../keys/register/network.ts';
import { recordVerification } from '../../keys/register/record-verification.ts';
import { currentGeneration, currentVersion } from '../../keys/register/register-state.ts';
import { type KeyRegisterHost, toKeyEvent } from '../../keys/register/register.ts';
import { describeBadShares } from '../../keys/register/verified-shares.ts';
import { examineEnrolledKey, obtainVerifiedKey } from '../../keys/register/verify.ts';
import { trySheet } from '../../keys/sheet/read-sheet.ts';
import { type KitContents, readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { KIT_OPENED, readAdoption } from '../../runbooks/kit/kit-events.ts';
import { readKitState } from '../../runbooks/kit/kit-state.ts';
import { findIdentity, saveSnapshotRecipient, snapshotRecipient } from '../../snapshots/store/key.ts';
import { adoptBaselines } from '../../snapshots/store/kit-baselines.ts';
import { type KitKeys, unlockKit } from '../../snapshots/store/kit-keys.ts';
import { saltPath, snapshotsFolder } from '../../snapshots/store/paths.ts';
import { decryptKit } from './decrypt-kit.ts';
import { checkImportedSigner } from './kit-signer.ts';
import { readStoredKeys, rotateKitKey, storeKeys } from '../refresh/stored-keys.ts';

export interface OpenRequest {
  by: string;
  /** Zeroed by this call. If it is null, the credential store must already have the kit's key. */
  brought: { shares: readonly ShareInput[] } | { whole: Uint8Array } | null;
}

interface Lock {
  recipient: string;
  /** The key as this laptop's register has it. */
  opener: KitKey | null;
}

interface ObtainedKey {
  key: Uint8Array;
  badShares: string[];
  sealedCopy?: Uint8Array;
}

/**
 * Adds the kit's key to the credential store. This laptop's own key stays its own, unless the kit's has replaced it.
 * @throws EngineError `bad` if the shares or the key do not fit, `waiting` if the credential store is locked or the
 * shares are needed, or `not-found` if there is nothing to open
 */
export async function openKit(folder: DataFolder, { by, brought }: OpenRequest): Promise<OpenedKit> {
  const { journal, dataDir, escrow } = folder;
  try {
    const contents = readKitContents(kitRoot(dataDir));
    const number = readKitState(journal).inPlace?.number;
    if (contents?.recipient == null || number === undefined)
      throw new EngineError('not-found', 'This laptop has no imported kit with encrypted content.', {
        hint: 'To import a kit, run: blackstart kit setup FOLDER',
      });
    const { recipient } = contents;
    const match = checkImportedSigner(folder, bytesOf(brought));
    adoptKit(journal, dataDir);
    const { identities } = await readStoredKeys(folder);
    const opener = readAdoption(journal, activeKitName(dataDir) ?? '')?.opened_by ?? null;
    if (opener !== null) markKitKey(escrow.host, opener.key);
    const { key, badShares, sealedCopy }: ObtainedKey =
      brought === null
        ? { key: Buffer.from(identities.join('\n')), badShares: [] }
        : await obtainKitKey(escrow.host, { recipient, opener }, brought, by);
    const keys = await unlockKit(kitRoot(dataDir), recipient, key).finally(() => key.fill(0));
    if (keys === null) throw wrongKey(brought, recipient);
    if (sealedCopy !== undefined && opener !== null)
      await recordSealedCopy(escrow.host, { key: opener.key, sheet: sealedCopy, by });
    await keepKeys(folder, keys, { ...contents, recipient }, by);
    await decryptKit(folder, keys.identity);
    for (const { system } of contents.systems) await adoptBaselines(dataDir, system, keys.identity);
    journal.append({ type: KIT_OPENED, run: null, actor: 'engine', data: { number, recipient, by } });
    return {
      number,
      systems: contents.systems.map(({ system }) => system),
      bad_shares: badShares,
      ...(match === 'unknown' ? {} : { is_signer_on_sheets: match === 'match' }),
      secrets: new Set([...contents.secrets, ...contents.storage].map(({ file }) => file)).size,
    };
  } finally {
    for (const bytes of bytesOf(brought)) bytes.fill(0);
  }
}

export function bytesOf(brought: OpenRequest['brought']): Uint8Array[] {
  if (brought === null) return [];
  return 'whole' in brought ? [brought.whole] : brought.shares.map(({ bytes }) => bytes);
}

function wrongKey(brought: OpenRequest['brought'], recipient: string): EngineError {
  if (brought === null)
    return new EngineError('waiting', 'The kit must be opened with key shares.', {
      hint: 'Run: blackstart kit open --shares FILE…',
    });
  const hint =
    'shares' in brought
      ? 'The key was rotated. Use the sheets from the time at which this kit was packed, or another kit.'
      : `Provide the age key whose public key is ${recipient}, or its shares.`;
  return new EngineError('bad', 'This key does not open the kit.', { hint });
}

async function obtainKitKey(
  host: KeyRegisterHost,
  lock: Lock,
  brought: NonNullable<OpenRequest['brought']>,
  by: string,
): Promise<ObtainedKey> {
  const shares = 'whole' in brought ? [{ label: 'key', bytes: brought.whole }] : joinPages(brought.shares);
  for (const { bytes } of shares) {
    const printed = trySheet(bytes)?.key;
    if (printed != null) return { key: printed, badShares: [], sealedCopy: bytes };
  }
  return 'whole' in brought ? { key: brought.whole, badShares: [] } : combineShares(host, lock, shares, by);
}

/** Opening a kit also tests the shares that the register knows. It learns nothing from those of another split. */
async function combineShares(
  host: KeyRegisterHost,
  lock: Lock,
  shares: readonly ShareInput[],
  operator: string,
): Promise<ObtainedKey> {
  const { opener } = lock;
  const network = inspectNetwork(host.clock.now());
  const asked = { brought: { shares }, trials: [], purpose: 'transfer', operator, network } as const;
  const isSplit = opener !== null && ShareScheme.safeParse(opener.scheme).success;
  const request = isSplit ? { ...asked, key: opener.key } : null;
  const known = request && (await examineEnrolledKey(host, request)).findings;
  const ofOtherSplit = known?.quorum?.state === 'match' ? null : await combineUnknownShares(host, lock, shares);
  if (ofOtherSplit !== null) return { key: ofOtherSplit, badShares: [] };
  const refuse = (...reasons: string[]): EngineError =>
    new EngineError('bad', ['The key shares do not open the kit.', ...reasons].join(' '), {
      reason: 'wrong-shares',
      hint: 'Provide a quorum of sheets that were printed together. Sheets from after a key rotation open only later kits.',
    });
  if (request === null || known === null) throw refuse();
  const purpose = { secret: SNAPSHOT_CREDENTIAL, for: 'opening the recovery kit' };
  const { key, record } = await obtainVerifiedKey(host, { ...request, version: known.version }, purpose, false);
  const badShares = describeBadShares(record.shares);
  if (key !== null) return { key, badShares };
  throw refuse(...badShares, capitalize(toSentence(record.quorum?.detail ?? record.result)));
}

/**
 * A later split may have another threshold, and one of the sheets may be a stray. The kit's public key proves the result.
 * @returns Null if no attempt gives the key.
 */
async function combineUnknownShares(
  { nodePath }: KeyRegisterHost,
  { recipient }: Lock,
  all: readonly ShareInput[],
): Promise<Uint8Array | null> {
  const withAll = all.map((_, fewer) => ({ shares: all, threshold: all.length - fewer }));
  const withoutOne = all.map((_, at) => ({ shares: all.toSpliced(at, 1), threshold: all.length - 1 }));
  for (const set of [...withAll, ...withoutOne].filter(({ threshold }) => threshold > 1)) {
    const { key } = await obtainKey({ ...set, scheme: 'ssss' }, {}, { acceptUnproven: true }, { nodePath });
    if (key !== null && (await findIdentity(key, recipient)) !== null) return key;
    key?.fill(0);
  }
  return null;
}

/** With the kit's key and salt, this laptop continues the same snapshots, and the same shares open its own kits. */
async function keepKeys(
  folder: DataFolder,
  { identity, others, salt }: KitKeys,
  { recipient, replaced_recipients: replaced = [] }: KitContents & { recipient: string },
  by: string,
): Promise<void> {
  const { dataDir } = folder;
  await storeKeys(folder, { last: [identity, ...others] }, by);
  const own = snapshotRecipient(dataDir);
  if (own === null) saveSnapshotRecipient(dataDir, recipient);
  else if (replaced.includes(own)) await rotateKitKey(folder, identity, by);
  if (salt !== null && !existsSync(saltPath(dataDir)))
    withDiskErrors('opening the kit', () => {
      createPrivateFolder(snapshotsFolder(dataDir));
      writeFileDurably(saltPath(dataDir), salt);
    });
}

function markKitKey(host: KeyRegisterHost, key: string): void {
  if (host.registerState().keys.get(key)?.opensKit === false)
    host.journal.append(toKeyEvent('escrow.kit-key', { key }));
}

/**
 * Records that the printed sealed copy has opened the kit. A sheet from before a rotation or a split says nothing about
 * the current one, so it is recorded neither as a pass nor as a failure.
 */
async function recordSealedCopy(
  host: KeyRegisterHost,
  { key, sheet, by }: { key: string; sheet: Uint8Array; by: string },
): Promise<void> {
  const registered = host.registerState().keys.get(key);
  if (registered === undefined || currentGeneration(currentVersion(registered)).enrolled.sheets?.share_lines !== 0)
    return;
  const { findings } = await examineEnrolledKey(host, {
    key,
    brought: { whole: sheet },
    purpose: 'transfer',
    operator: by,
    trials: [],
    network: inspectNetwork(host.clock.now()),
  });
  if (findings.quorum?.state === 'match') recordVerification(host, findings);
}
