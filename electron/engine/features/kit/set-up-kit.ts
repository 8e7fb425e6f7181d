/** Sets up a laptop from a kit, and opens the kit with key shares. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { InstalledKit, OpenedKit } from '../../../contract/kit.ts';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { SNAPSHOT_CREDENTIAL } from '../../../contract/snapshot.ts';
import { capitalize, toSentence } from '../../../contract/wording.ts';
import { listAddedServers } from '../../backups/servers/added-servers.ts';
import { listBuildsIn, SERVER_NAMES, SERVERS } from '../../backups/servers/pinned-builds.ts';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { activeKitName, kitRoot } from '../../base/files/kit-folder.ts';
import { readTextFile } from '../../base/files/read-text-file.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import type { ShareInput } from '../../keys/quorum/quorum.ts';
import { inspectNetwork } from '../../keys/register/network.ts';
import { obtainVerifiedKey, examineEnrolledKey } from '../../keys/register/verify.ts';
import { joinPages } from '../../../contract/join-pages.ts';
import { trySheet } from '../../keys/sheet/read-sheet.ts';
import { importPeople, PEOPLE_FILE, type PeopleImport } from '../../audit-log/people/people-file.ts';
import { type KitContents, readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { KIT_OPENED, readAdoption } from '../../runbooks/kit/kit-events.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { readKitState } from '../../runbooks/kit/kit-state.ts';
import type { KitManager } from '../../runbooks/kit/kits.ts';
import { listAddedEntries } from '../../runbooks/own-runbooks/added-entries.ts';
import {
  decryptWithKey,
  findIdentity,
  identitiesIn,
  readSnapshotCredential,
  saveSnapshotRecipient,
  snapshotRecipient,
} from '../../snapshots/store/key.ts';
import { saltPath, snapshotsFolder } from '../../snapshots/store/paths.ts';
import { adoptKit } from '../../data-folder/open/adopt-kit.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { adoptBaselines } from '../../snapshots/store/kit-baselines.ts';
import { decryptKit, decryptWithStoredKey } from './decrypt-kit.ts';
import { SnapshotSecrets } from './seal-secrets.ts';
import { locateKitBackups } from '../test-and-restore/locate-backups.ts';
import { checkImportedSigner } from './kit-signer.ts';
import { PLATFORM_STEPS } from '../../platforms/steps.ts';
import { recordVerification } from '../../keys/register/record-verification.ts';
import { currentGeneration, currentVersion } from '../../keys/register/register-state.ts';
import { type KeyRegisterHost, toKeyEvent } from '../../keys/register/register.ts';
import { lockedStoreError } from '../../audit-log/credentials/locked-store.ts';
import { describeBadShares } from '../../keys/register/verified-shares.ts';

export interface KitSetup {
  kit: InstalledKit;
  people: PeopleImport | null;
  /** The database servers that were installed from the kit. */
  servers: { title: string; version: string }[];
  /** The ids of this laptop's own runbooks that the kit overrides. Their files are not changed. */
  overridden: string[];
}

/** Imports the kit, enrolls and revokes people to match it, and installs its database servers. */
export async function setUpKit(folder: DataFolder, request: Parameters<KitManager['import']>[0]): Promise<KitSetup> {
  const { journal, dataDir, options } = folder;
  const kit = await folder.kits.import(request);
  await decryptWithStoredKey(folder);
  locateKitBackups(folder, kit.from);
  const root = kitRoot(dataDir);
  const file = join(root, PEOPLE_FILE);
  const people = existsSync(file)
    ? importPeople(journal, readTextFile(file, { largest: SIZE_LIMITS.document }).text, kit.sheet.root)
    : null;
  const present = SERVER_NAMES.flatMap((name) => listAddedServers(dataDir, name)).map(({ version }) => version);
  const builds = listBuildsIn(root).filter(({ version }) => !present.includes(version));
  for (const build of builds) {
    const { addServer } = await import('../../backups/servers/add-server.ts');
    const signal = request.signal ?? new AbortController().signal;
    await addServer(build, {
      dataDir,
      from: join(root, 'servers'),
      env: options.env,
      progress: () => undefined,
      signal,
    });
  }
  const listed = new Set(folder.library.list().map(({ path }) => path));
  const own = options.withKit === false ? [] : listAddedEntries({ platforms: PLATFORM_STEPS, journal, dataDir });
  return {
    kit,
    people,
    servers: builds.map(({ name, version }) => ({ title: SERVERS[name].title, version })),
    overridden: own.flatMap(({ id, path }) => (id === null || listed.has(path) ? [] : id)),
  };
}

export interface OpenRequest {
  by: string;
  /** Zeroed by this call. If it is null, the credential store must already have the kit's key. */
  brought: { shares: readonly ShareInput[] } | { whole: Uint8Array } | null;
}

/**
 * Adds the kit's key to the credential store. A key that is already there stays, and stays first.
 * @throws EngineError `bad` if the shares or the key do not fit, `waiting` if the credential store is locked or the
 * shares are needed, or `not-found` if there is nothing to open
 */
export async function openKit(folder: DataFolder, { by, brought }: OpenRequest): Promise<OpenedKit> {
  const { journal, dataDir } = folder;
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
    const stored = await readStoredKeys(folder);
    const opener = readAdoption(journal, activeKitName(dataDir) ?? '')?.opened_by ?? null;
    if (opener !== null) markKitKey(folder.escrow.host, opener.key);
    const { key, badShares, sealedCopy } = await obtainKitKey(
      folder,
      { ...contents, opened_by: opener },
      { by, brought },
      stored.identities,
    );
    const identity = await findIdentity(key, recipient).finally(() => key.fill(0));
    if (identity === null) throw wrongKey(brought, recipient);
    if (sealedCopy !== undefined && opener !== null)
      await recordSealedCopy(folder.escrow.host, { key: opener.key, sheet: sealedCopy, by });
    await keepKeys(folder, { identity, recipient, stored, by });
    await decryptKit(folder, identity);
    for (const { system } of contents.systems) await adoptBaselines(dataDir, system, identity);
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
  return brought === null
    ? new EngineError('waiting', 'The kit must be opened with key shares.', {
        hint: 'Run: blackstart kit open --shares FILE…',
      })
    : new EngineError('bad', 'This key does not open the kit.', {
        hint: `Provide the age key whose public key is ${recipient}, or its shares.`,
      });
}

interface StoredKeys {
  identities: string[];
  /** Set if the credential exists, so that it is updated where it is. */
  place: 'vault' | 'keyring' | undefined;
}

/** A locked store may hold this laptop's own key, which a write would destroy. */
async function readStoredKeys({ credentials, dataDir }: DataFolder): Promise<StoredKeys> {
  const answer = await readSnapshotCredential(credentials);
  if (answer.kind === 'locked' || (answer.kind === 'absent-or-locked' && snapshotRecipient(dataDir) !== null))
    throw lockedStoreError('The credential store is locked, so the key of the kit cannot be stored.');
  if (answer.kind !== 'found') return { identities: [], place: undefined };
  const identities = identitiesIn(answer.bytes);
  answer.bytes.fill(0);
  if (identities.length === 0)
    throw new EngineError('refused', `Credential ${SNAPSHOT_CREDENTIAL} is not an age key.`, {
      hint: `Remove it with: blackstart credentials remove ${SNAPSHOT_CREDENTIAL}`,
    });
  return { identities, place: answer.where === undefined ? 'keyring' : 'vault' };
}

async function obtainKitKey(
  folder: DataFolder,
  contents: KitContents,
  { by, brought }: OpenRequest,
  stored: readonly string[],
): Promise<{ key: Uint8Array; badShares: string[]; sealedCopy?: Uint8Array }> {
  const { host } = folder.escrow;
  const opener = contents.opened_by;
  if (brought === null) return { key: Buffer.from(stored.join('\n')), badShares: [] };
  const shares = 'whole' in brought ? [{ label: 'key', bytes: brought.whole }] : joinPages(brought.shares);
  for (const { bytes } of shares) {
    const printed = trySheet(bytes)?.key;
    if (printed != null) return { key: printed, badShares: [], sealedCopy: bytes };
  }
  if ('whole' in brought) return { key: brought.whole, badShares: [] };
  if (opener === null)
    throw new EngineError('refused', 'The key of this kit had no key shares when the kit was packed.', {
      hint: 'Get a newer kit. If shares were printed later, combine them with "blackstart keys combine", and use --secret-file.',
    });
  const network = inspectNetwork(host.clock.now());
  const { key, record } = await obtainVerifiedKey(
    host,
    { key: opener.key, brought: { shares }, trials: [], purpose: 'transfer', operator: by, network },
    { secret: SNAPSHOT_CREDENTIAL, for: 'opening the recovery kit' },
    false,
  );
  const badShares = describeBadShares(record.shares);
  if (key !== null) return { key, badShares };
  const reason = capitalize(toSentence(record.quorum?.detail ?? record.result));
  throw new EngineError('bad', ['The key shares do not open the kit.', ...badShares, reason].join(' '), {
    reason: 'wrong-shares',
    hint: `Provide ${opener.threshold} current share sheets of the key ${opener.key}.`,
  });
}

async function keepKeys(
  { dataDir, credentials }: DataFolder,
  { identity, recipient, stored, by }: { identity: string; recipient: string; stored: StoredKeys; by: string },
): Promise<void> {
  const file = join(kitRoot(dataDir), KIT_PATHS.snapshotSecrets);
  const text = existsSync(file) ? (await decryptWithKey(readFileSync(file), identity, recipient)).toString() : '';
  const { salt = null, keys = [] } = SnapshotSecrets.safeParse(parseJson(text)).data ?? {};
  const all = [...new Set([...stored.identities, identity, ...keys.flatMap(identitiesIn)])];
  if (all.length > stored.identities.length)
    await credentials.set(SNAPSHOT_CREDENTIAL, Buffer.from(all.join('\n')), `person/${by}`, stored.place);
  // With the kit's key and salt, this laptop continues the same snapshots, and the same shares open its own kits.
  if (snapshotRecipient(dataDir) === null) saveSnapshotRecipient(dataDir, recipient);
  if (salt !== null && !existsSync(saltPath(dataDir)))
    withDiskErrors('opening the kit', () => {
      createPrivateFolder(snapshotsFolder(dataDir));
      writeFileDurably(saltPath(dataDir), salt);
    });
}

// Opening a kit also tests its key shares, which the register must learn.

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
