/** `pgbackrest info --output=json`, read for what a check needs. */
import { z } from 'zod';
import { parseJson } from '../../../base/platform/attempt.ts';
import type { RepositoryCopy } from '../format.ts';
import { faultDamaged, faultEmpty, faultUnproven, type FoundFault } from '../../core/fault.ts';
import type { BackupSpec } from '../../core/spec.ts';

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
  label: string; // of the backup that is judged
  type: string; // full, diff, incr
  version: string; // of PostgreSQL
  major: number;
  size: number; // bytes of the database
  backups: number;
  stopMs: number; // when the judged backup ended, milliseconds since 1970
  copies: RepositoryCopy[]; // all backups, the oldest first
  isNewest: boolean;
  /** The folder of its WAL in the stanza's archive; an upgrade of PostgreSQL begins another. */
  archiveId: string;
  /** The segments that it needs itself; null for a backup of a stopped server. */
  wal: { first: string; last: string } | null;
  walMax: string | null;
}

const UNREADABLE = 'its index cannot be read: the passphrase is wrong or missing, or the index is damaged';

/** `restore.set` is the label of the wanted backup, default the newest. */
export function parsePgBackRestInfo(
  text: string,
  { stanza, restore, cipher }: BackupSpec,
): RepositoryInfo | FoundFault {
  const set = restore?.set;
  const unreadable: FoundFault = { fault: cipher === undefined ? 'damaged' : 'wrong-key', detail: UNREADABLE };
  const json = parseJson(text);
  if (json === undefined) return unreadable; // a message in it can quote bytes that JSON does not allow
  const stanzas = Info.parse(json);
  const names = stanzas.map((one) => one.name).join(', ');
  const found =
    stanza === undefined ? (stanzas.length === 1 ? stanzas[0] : undefined) : stanzas.find((one) => one.name === stanza);
  if (found === undefined)
    return stanzas.length > 1
      ? faultUnproven(`the repository has several stanzas (${names}): name one of them in the check, with \`stanza\``)
      : faultEmpty('the repository contains no stanza');
  // with a wrong passphrase the index decrypts to noise, which the message then quotes
  if (found.repo.some((one) => /FormatError|CryptoError|unable to flush|cipher/iu.test(one.status.message)))
    return unreadable;
  if (found.backup.length === 0)
    return faultEmpty(`the stanza ${found.name} contains no backup that can be read (${found.status.message})`);
  if (found.status.code !== 0) return faultDamaged(`the stanza ${found.name} has a problem: ${found.status.message}`);
  const backup = set === undefined ? found.backup.at(-1) : found.backup.find((one) => one.label === set);
  if (backup === undefined) return { fault: 'missing', detail: `the repository contains no backup ${set ?? ''}` };
  if (backup.error === true) return faultDamaged(`the backup ${backup.label} was taken with page checksum errors`);
  const version = found.db.find((one) => one.id === backup.database.id)?.version ?? '';
  const archive = found.archive.find((one) => one.database.id === backup.database.id);
  const { start, stop } = backup.archive ?? {};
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
    wal: start == null || stop == null ? null : { first: start, last: stop },
    walMax: archive?.max ?? null,
  };
}
