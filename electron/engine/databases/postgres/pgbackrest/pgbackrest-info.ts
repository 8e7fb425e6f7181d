/** Parses the output of `pgbackrest info --output=json`. */
import { z } from 'zod';
import { parseJson } from '../../../base/platform/attempt.ts';
import type { BaseBackup } from '../replay/read-coverage.ts';
import type { RepositoryRestorePoint } from '../../../backups/formats/format.ts';
import { faultCorrupt, faultEmpty, faultNotVerified, type FoundFault } from '../../../backups/core/fault.ts';
import type { BackupSpec } from '../../../backups/core/spec.ts';

const Status = z.object({ code: z.int(), message: z.string() });
const Backup = z.object({
  label: z.string(),
  type: z.string(),
  error: z.boolean().optional(),
  timestamp: z.object({ stop: z.int() }),
  info: z.object({ size: z.int() }),
  database: z.object({ id: z.int() }),
  archive: z.object({ start: z.string().nullish(), stop: z.string().nullish() }).optional(),
});
type Backup = z.infer<typeof Backup>;
const Info = z.array(
  z.object({
    name: z.string(),
    status: Status,
    repo: z.array(z.object({ status: Status })).default([]),
    backup: z.array(Backup).default([]),
    db: z.array(z.object({ id: z.int(), version: z.string() })).default([]),
    archive: z
      .array(z.object({ id: z.string(), database: z.object({ id: z.int() }), max: z.string().nullish() }))
      .default([]),
  }),
);

export interface RepositoryInfo {
  stanza: string;
  label: string; // Label of the tested backup.
  type: string; // full, diff or incr.
  version: string; // PostgreSQL version.
  major: number;
  size: number; // Database size in bytes.
  backups: number;
  stopMs: number; // End time of the tested backup, in epoch milliseconds.
  copies: RepositoryRestorePoint[]; // All backups, oldest first.
  isNewest: boolean;
  /** WAL directory in the stanza's archive. A PostgreSQL upgrade starts a new one. */
  archiveId: string;
  /** The WAL range required for consistency, or null for an offline backup. */
  wal: { first: string; last: string } | null;
  walMax: string | null;
  /** The online backups, latest first. */
  bases: (BaseBackup & { archiveId: string })[];
}

const UNREADABLE =
  'the repository index cannot be read: the passphrase is incorrect or missing, or the index is corrupt';

const walOf = ({ archive }: Backup): RepositoryInfo['wal'] =>
  archive?.start == null || archive.stop == null ? null : { first: archive.start, last: archive.stop };

/** `restore.set` selects a backup by label and defaults to the latest. */
export function parsePgBackRestInfo(
  text: string,
  { stanza, restore, cipher }: BackupSpec,
): RepositoryInfo | FoundFault {
  const set = restore?.set;
  const unreadable: FoundFault = { fault: cipher === undefined ? 'damaged' : 'wrong-key', detail: UNREADABLE };
  const json = parseJson(text);
  if (json === undefined) return unreadable; // An embedded message can contain bytes that are invalid in JSON.
  const stanzas = Info.parse(json);
  const names = stanzas.map((one) => one.name).join(', ');
  const found =
    stanza === undefined ? (stanzas.length === 1 ? stanzas[0] : undefined) : stanzas.find((one) => one.name === stanza);
  if (found === undefined)
    return stanzas.length > 1
      ? faultNotVerified(`the repository has several stanzas (${names}): set \`stanza\` in the check to select one`)
      : faultEmpty('the repository contains no stanzas');
  // With a wrong passphrase, the index decrypts to garbage, which the message then quotes.
  if (found.repo.some((one) => /FormatError|CryptoError|unable to flush|cipher/iu.test(one.status.message)))
    return unreadable;
  if (found.backup.length === 0)
    return faultEmpty(`stanza ${found.name} contains no readable backup (${found.status.message})`);
  if (found.status.code !== 0) return faultCorrupt(`stanza ${found.name} reports an error: ${found.status.message}`);
  const backup = set === undefined ? found.backup.at(-1) : found.backup.find((one) => one.label === set);
  if (backup === undefined) return { fault: 'missing', detail: `backup ${set ?? ''} was not found in the repository` };
  if (backup.error === true) return faultCorrupt(`backup ${backup.label} was taken with page checksum errors`);
  const version = found.db.find((one) => one.id === backup.database.id)?.version ?? '';
  const archiveOf = ({ database }: Backup) => found.archive.find((one) => one.database.id === database.id);
  const archive = archiveOf(backup);
  return {
    stanza: found.name,
    label: backup.label,
    type: backup.type,
    version,
    major: Number.parseInt(version, 10),
    size: backup.info.size,
    backups: found.backup.length,
    stopMs: backup.timestamp.stop * 1000,
    copies: found.backup.map((one) => ({
      name: one.label,
      size: one.info.size,
      madeMs: one.timestamp.stop * 1000,
      series: [found.name],
    })),
    isNewest: backup === found.backup.at(-1),
    archiveId: archive?.id ?? '',
    wal: walOf(backup),
    walMax: archive?.max ?? null,
    bases: found.backup.toReversed().flatMap((one) => {
      const wal = walOf(one);
      const archiveId = archiveOf(one)?.id ?? '';
      return wal === null ? [] : [{ name: one.label, endedMs: one.timestamp.stop * 1000, wal, archiveId }];
    }),
  };
}
