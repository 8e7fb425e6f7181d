/** The index of what `kit pack` put into a kit. It is not encrypted, so it has only names and addresses. */
import { join, resolve } from 'node:path';
import { z } from 'zod';
import { KitKey } from '../../../contract/kit.ts';
import { SeenDatabases } from '../../../contract/rds.ts';
import { RecoveryTime } from '../../../contract/recovery-time.ts';
import { Id } from '../../../contract/scalars.ts';
import { Suspicion } from '../../../contract/suspicion.ts';
import { isFolder, tryReadText } from '../../base/files/file-access.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { toSlashes } from '../../base/platform/paths.ts';
import { KIT_PATHS, staysOnDrive, storeOf } from './kit-layout.ts';
import { isRepositoryAddress } from '../../../contract/repository-address.ts';

const SecretFile = z.string().regex(/^secrets\/[a-z][a-z0-9-]*\/\w[\w.-]*\.age$/u);

/** Systems that share a repository or an archive have the same `path`, which is relative to the kit. */
export const CopiedBackup = z.object({
  system: Id,
  /** Its name in the system file, or else the id of its check. */
  backup: z.string(),
  path: z
    .string()
    .refine((path) => staysOnDrive(path) && path.split(/[/\\]/u).every((part) => !['', '.', '..'].includes(part))),
  made_at: z.iso.datetime(),
  bytes: z.int(),
});
export type CopiedBackup = z.infer<typeof CopiedBackup>;

/** The recovery script of a server or cluster. Kits from earlier releases have none. */
export const KitScript = z.object({ file: z.string(), sha256: z.string(), systems: z.array(z.string()) });

export const KitContents = z.object({
  format: z.literal(1),
  /** The public key of the encrypted files, or null if there are none. */
  recipient: z
    .string()
    .regex(/^age1[a-z0-9]+$/u)
    .nullable(),
  /** A laptop that still uses one of these public keys switches to the kit's when it opens the kit. */
  replaced_recipients: z.array(z.string()).optional(),
  opened_by: KitKey.nullable(),
  systems: z.array(z.object({ system: Id, runbooks: z.array(z.string()) })),
  /** Two runbooks of a system can use one name for different secrets. */
  secrets: z.array(z.object({ system: Id, name: z.string(), runbooks: z.array(z.string()), file: SecretFile })),
  storage: z.array(z.object({ system: Id, at: z.string(), file: SecretFile })),
  backups: z.array(CopiedBackup).default([]),
  scripts: z.array(KitScript).default([]),
  /** Measured on the laptop that packed the kit. `step_ms` is keyed by the digest of a step, `rebuild_ms` by its ID. */
  timings: z
    .object({
      recoveries: z.array(
        z.object({ system: z.string(), time: RecoveryTime, rebuild_ms: z.record(z.string(), z.int()).optional() }),
      ),
      step_ms: z.record(z.string(), z.number().nonnegative()),
    })
    .catch({ recoveries: [], step_ms: {} }),
  /** Where the nightly server publishes, and the key that signs its kits. */
  nightly_server: z.object({ repository: z.string(), vkey: z.string() }).optional(),
  /** The last known IP address of each backup store, by its name. */
  store_addresses: z.record(z.string(), z.string()).optional(),
  /** The jump hosts through which the packing laptop has reached a store. */
  store_jump_hosts: z.record(z.string(), z.array(z.string())).optional(),
  /** The recorded settings of each database on RDS. A nightly server's kit has none. */
  rds: z.record(z.string(), SeenDatabases).optional(),
  /** The ransomware alarms of each system. */
  alarms: z.record(z.string(), z.array(Suspicion)).optional(),
  /** What a recovery needs and the kit did not get. */
  missing: z.array(z.string()).default([]),
  /** The files that the next pack may replace or delete. Image layers and backups are not listed. */
  files: z.array(z.string()),
});
export type KitContents = z.infer<typeof KitContents>;

export const parseKitContents = (text: string): KitContents | null =>
  KitContents.safeParse(parseJson(text)).data ?? null;

/** Returns null for a kit without a valid index. Earlier releases wrote none, and a user's file may have its name. */
export function readKitContents(kit: string): KitContents | null {
  return parseKitContents(tryReadText(join(kit, KIT_PATHS.contents)) ?? '');
}

export interface KitBackup extends CopiedBackup {
  /** An address like that of any other backup. The snapshot key comes from the credential store. */
  location: string;
}

/**
 * Lists the backups on a kit's drive, or nothing if it is not connected.
 * @param contents Pass those of the imported kit, whose signature has been verified.
 */
export function listKitBackups(
  drive: string,
  contents: Pick<KitContents, 'backups'> | null = readKitContents(drive),
): KitBackup[] {
  return (contents?.backups ?? [])
    .filter(({ path }) => isFolder(join(drive, ...path.split('/', 2))))
    .map((backup) => ({ ...backup, location: toSlashes(resolve(drive, backup.path)) }));
}

/** A runbook that the kit does not know gets the secret of its system. */
export function findSecretFile(
  { systems, secrets }: Pick<KitContents, 'systems' | 'secrets'>,
  runbook: { id: string; system: string },
  name: string,
): string | null {
  const isKnown = systems.some(({ runbooks }) => runbooks.includes(runbook.id));
  const found = secrets.find(
    (one) => one.name === name && one.system === runbook.system && (!isKnown || one.runbooks.includes(runbook.id)),
  );
  return found?.file ?? null;
}

const GLOB = /[*?[{].*$/su;

function folderOfAddress(written: string): string {
  // Both meanings of an sftp:// URL have the same login.
  const at = written.replace(/^(sftp:\/\/[^/]+\/)\.?\//u, '$1');
  return GLOB.test(at) && !isRepositoryAddress(at)
    ? at.replace(GLOB, '').replace(/[^/]*$/u, '')
    : at.replace(/\/*$/u, '/');
}

/** Credentials may be limited to a prefix, so the entry with the longest matching prefix wins. */
export function findStorageFile({ storage }: Pick<KitContents, 'storage'>, at: string): string | null {
  if (storeOf(at) === null) return null;
  const wanted = folderOfAddress(at);
  const fitting = storage
    .map(({ at: address, file }) => ({ folder: folderOfAddress(address), file }))
    .filter(({ folder }) => wanted.startsWith(folder) || folder.startsWith(wanted))
    .map(({ folder, file }) => ({ file, fit: wanted.startsWith(folder) ? folder.length : 0 }));
  return fitting.toSorted((a, b) => b.fit - a.fit)[0]?.file ?? null;
}
