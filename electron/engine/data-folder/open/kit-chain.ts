/**
 * Follows a colleague's way from the share sheets to a system's backup: the kit, the secrets in it, and the backup.
 * Nothing comes from this laptop's credential store, which that colleague would not have.
 */
import { EngineError } from '../../../contract/errors.ts';
import { readKitFile } from '../../runbooks/kit/kit-files.ts';
import { openKitManifest, readKitManifestNote } from '../../runbooks/kit/kit-manifest.ts';
import { readTrustedKeys } from './trusted-keys.ts';
import { join } from 'node:path';
import type { ChainStep } from '../../../contract/key-register.ts';
import { SNAPSHOT_CREDENTIAL } from '../../../contract/snapshot.ts';
import { missPlace, viewBackupsAt } from '../../restore/key-trial/try-key.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import { isFile } from '../../base/files/file-access.ts';
import type { Keychain } from '../../base/secrets/keychain.ts';
import { createSecretStore } from '../../base/secrets/secret-store.ts';
import type { StoredLocation, CopyPosition, KeyToTry, TriedKey } from '../../keys/register/backup-access.ts';
import { afterSteps, endOfChain } from '../../keys/register/chain-steps.ts';
import { readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { readLastPacked } from '../../runbooks/kit/kit-events.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { unlockKit } from '../../snapshots/store/kit-keys.ts';
import { createKitSecrets } from './kit-secrets.ts';
import {
  type AccessSources,
  atAnyLocation,
  findSystemBackup,
  type Reach,
  tryAtAnyLocation,
  withDetour,
} from './reach-backup.ts';
import type { PlacedSystemBackup } from './system-backups.ts';

interface Kit {
  name: string;
  root: string;
}

/** A kit that was packed here is later than the imported one. */
function findKit({ journal, dataDir }: AccessSources): Kit | undefined {
  const packed = readLastPacked(journal);
  if (packed !== null) return { name: `Recovery kit ${packed.number}`, root: packed.folder };
  const root = kitRoot(dataDir);
  return readKitContents(root) === null ? undefined : { name: 'Imported recovery kit', root };
}

/** Anyone can encrypt to the kit's key, and storage settings can name a program. So these files must be the signed ones. */
async function findAlteration({ dataDir, journal }: AccessSources, root: string): Promise<string | null> {
  try {
    const { files } = openKitManifest(readKitManifestNote(root), readTrustedKeys(dataDir, journal.device.vkey));
    const contents = readKitContents(root);
    const secrets = [...(contents?.secrets ?? []), ...(contents?.storage ?? [])].map(({ file }) => file);
    const used = [KIT_PATHS.contents, KIT_PATHS.knownHosts, ...secrets].filter((path) => isFile(join(root, path)));
    for (const path of used) {
      const { sha256 } = await readKitFile(root, path, {});
      if (!files.some((file) => file.path === path && file.sha256 === sha256))
        return `${path} differs from the signed file`;
    }
    return null;
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    return thrown.message.replace(/\.$/u, '');
  }
}

async function tryKit(folder: AccessSources, { name, root }: Kit, system: string, key: Uint8Array): Promise<ChainStep> {
  const step = (verdict: ChainStep['verdict'], detail: string): ChainStep => ({ name, verdict, detail });
  const contents = readKitContents(root);
  if (contents === null) return step('cannot-tell', `it is not at ${root}. Connect its drive`);
  const alteration = await findAlteration(folder, root);
  if (alteration !== null) return step('refused', `${alteration}. Pack it again`);
  const { recipient, systems } = contents;
  if (recipient === null || !systems.some((one) => one.system === system))
    return step('cannot-tell', `it lacks the secrets of ${system}. Pack it again`);
  return unlockKit(root, recipient, key).then(
    (keys) =>
      keys === null ? step('refused', 'it is encrypted to another key') : step('opens', `the key opens it, at ${root}`),
    () => step('refused', 'it is corrupt. Pack it again'),
  );
}

function keychainOfKit({ credentials }: AccessSources, { root }: Kit, key: Uint8Array): Keychain {
  const read: Keychain['read'] = async (service, account) =>
    `${service}/${account}` === SNAPSHOT_CREDENTIAL ? { kind: 'found', bytes: Buffer.from(key) } : { kind: 'absent' };
  const repositories = credentials.repositories && {
    supplied: new Map(),
    isStored: () => false,
    acceptedHostKeys: () => [],
  };
  return { read, repositories, kit: createKitSecrets(root, { read }) };
}

/** Stores every secret that the kit has for the system. Returns the step for the backup's password, if it has one. */
async function takeSecrets({ runbook, check }: PlacedSystemBackup, { secrets, keychain }: Reach): Promise<ChainStep[]> {
  const steps: ChainStep[] = [];
  for (const secret of Object.keys(runbook.front.secrets ?? {})) {
    const answer = await keychain?.kit?.readSecret(runbook.front, secret);
    if (answer?.kind === 'found') secrets.put(secret, answer.bytes, 'recovery kit');
    if (secret !== check.cipher?.secret) continue;
    const name = `Secret ${secret} of ${runbook.front.system}`;
    if (answer?.kind === 'found') steps.push({ name, verdict: 'opens', detail: 'decrypted from the kit' });
    else if (answer?.kind === 'unavailable') steps.push({ name, verdict: 'refused', detail: answer.why });
    else steps.push({ name, verdict: 'cannot-tell', detail: 'it is not in the kit. Store it, and pack the kit again' });
  }
  return steps;
}

/** A backup without a password only has to be there. */
async function findUnencrypted(
  folder: AccessSources,
  reach: Reach,
  positions: readonly CopyPosition[],
): Promise<TriedKey> {
  const series = { ...reach, place: { ...reach.place, isOneBackup: true } };
  const { found, detour } = await atAnyLocation(folder, series, viewBackupsAt, ({ backups }) => backups.length > 0);
  const [backup] = found.backups;
  if (backup === undefined)
    return { copies: missPlace(reach.place.at, positions, found.obstacles[0] ?? 'it was not found'), warnings: [] };
  const result = {
    kind: 'none',
    verdict: 'opens',
    strength: 'none',
    detail: 'it was found, and needs no password',
  } as const;
  const copies = positions.map((which) => {
    const { name, size, made_at } = backup[which];
    return { ...result, which, name, ...(!backup.is_repository && { size, made_at }) };
  });
  return withDetour({ copies, warnings: [] }, detour);
}

/** The sheets have opened the kit, so they are not at fault. */
function blameStoredPassword(copy: TriedKey['copies'][number]): TriedKey['copies'][number] {
  const detail = 'the password in the kit is not its current one. Store that, and pack the kit again';
  return copy.verdict === 'refused' ? { ...copy, detail } : copy;
}

export async function tryThroughKit(
  folder: AccessSources,
  place: StoredLocation,
  positions: readonly CopyPosition[],
  { secret: key }: KeyToTry,
): Promise<TriedKey> {
  const system = findSystemBackup(folder, place);
  const kit = findKit(folder);
  if (kit === undefined || system === undefined)
    return endOfChain(
      [{ name: 'Recovery kit', verdict: 'cannot-tell', detail: 'none has been packed yet' }],
      place,
      positions,
    );
  const steps = [await tryKit(folder, kit, system.runbook.front.system, key)];
  const isBroken = (): boolean => steps.some(({ verdict }) => verdict !== 'opens');
  const reach = { place, system, secrets: createSecretStore(), keychain: keychainOfKit(folder, kit, key) };
  try {
    if (!isBroken()) steps.push(...(await takeSecrets(system, reach)));
    if (isBroken()) return endOfChain(steps, place, positions);
    const password = system.check.cipher?.secret;
    const tried =
      password === undefined
        ? await findUnencrypted(folder, reach, positions)
        : await tryAtAnyLocation(folder, reach, { positions, secrets: [password] });
    return afterSteps(steps, { ...tried, copies: tried.copies.map(blameStoredPassword) });
  } finally {
    reach.secrets.forgetAll();
  }
}
