/** Enrolls the five shares of the demo's master key in the demo's own escrow register, once per generated data set. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pluralize } from '../../../contract/wording.ts';
import { defineBackupSet } from '../../escrow/register/backup-sets.ts';
import { setShareFolder, retireKeyVersion, setCustody } from '../../escrow/register/custodians.ts';
import { enrollFromShares } from '../../escrow/register/enroll.ts';
import { readShareFiles, shareFilesIn } from '../../escrow/register/escrow-access.ts';
import { currentVersion, currentGeneration } from '../../escrow/register/register-state.ts';
import type { EscrowRegisterHost } from '../../escrow/register/register.ts';
import { verifyKey } from '../../escrow/register/verify.ts';
import { FIRST_DRILL_CUSTODIANS, FIRST_DRILL_THRESHOLD, MATERIAL_ID_FILE, SHARES_FOLDER } from './first-drill.ts';

export const FIRST_DRILL_KEY = 'lanterns-master';
const BY = 'First drill';

/**
 * Corrupt shares of an enrolled data set are not repaired, so readiness checks and the demo can report them.
 * @param material The demo's `lanterns` folder.
 * @returns Whether this call enrolled the shares.
 */
export async function enrollDrillKey(host: EscrowRegisterHost, material: string): Promise<boolean> {
  const making = readFileSync(join(material, 'kit', MATERIAL_ID_FILE), 'utf8').trim();
  const known = host.registerState().keys.get(FIRST_DRILL_KEY);
  const before = known === undefined ? null : currentVersion(known);
  if (before !== null && currentGeneration(before).enrolled.fingerprint === making) return false;
  const folder = join(material, SHARES_FOLDER);
  const shares = readShareFiles(shareFilesIn(folder), 'vault');
  const { shares: enrolled } = await enrollFromShares(
    host,
    {
      key: FIRST_DRILL_KEY,
      title: 'Lanterns master key',
      purpose: 'seals the gate codes of the wardens',
      algorithm: 'AES-256-GCM',
      fingerprint: making,
      by: BY,
      as: before === null ? 'new' : 'rotate',
    },
    {
      set: { scheme: 'vault', shares, threshold: FIRST_DRILL_THRESHOLD },
      total: FIRST_DRILL_CUSTODIANS.length,
      method: 'sha256',
    },
  );
  for (const { x, file } of enrolled) {
    const who = FIRST_DRILL_CUSTODIANS[Number(file.split('-')[0]) - 1];
    if (who !== undefined)
      setCustody(host, { key: FIRST_DRILL_KEY, x }, { custodian: who.name, role: who.role, place: who.place }, BY);
  }
  setShareFolder(host, FIRST_DRILL_KEY, folder, BY);
  if (before !== null)
    retireKeyVersion(host, FIRST_DRILL_KEY, before.version, 'the sample service was created again', BY);
  await proveOnCanary(host, material, shares);
  return true;
}

/** Starts the key at verification level L4 by decrypting the canary that was encrypted when the kit was built. */
async function proveOnCanary(
  host: EscrowRegisterHost,
  material: string,
  shares: ReturnType<typeof readShareFiles>,
): Promise<void> {
  const canary = join(material, 'kit', 'canary.txt');
  defineBackupSet(
    host,
    FIRST_DRILL_KEY,
    {
      id: 'canary',
      title: 'The canary in the kit',
      samples: null,
      oldest: canary,
      newest: canary,
      answer: {
        kind: 'aead',
        alg: 'aes-256-gcm',
        prefix: 'enc:v1:',
        encoding: 'base64url',
        key: { encoding: 'utf8', kdf: 'sha256' },
        layout: 'nonce:12,ct,tag:16',
      },
    },
    BY,
  );
  await verifyKey(host, {
    key: FIRST_DRILL_KEY,
    brought: { shares },
    trials: [],
    backups: true,
    purpose: 'routine',
    operator: BY,
    network: null,
    deviations: [
      `Made by the drill itself for ${pluralize(FIRST_DRILL_CUSTODIANS.length, 'invented custodian', 'invented custodians')}; nobody watched`,
    ],
  });
  for (const { bytes } of shares) bytes.fill(0);
}
