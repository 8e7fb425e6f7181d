/** Detects the backup format of a file from its first decompressed bytes. */
import type { BackupFormatId } from '../../../contract/check.ts';
import { ByteSource } from '../../backups/layers/byte-source.ts';
import { openContent } from '../../backups/layers/open-content.ts';
import { detectFormat, FORMATS } from '../formats/registry.ts';
import { isBaseTar } from '../../databases/postgres/base-backup/backup-label.ts';
import { detectOtherContent } from './detect-other-content.ts';
import { readOrDescribeFault } from '../../backups/layers/read-compressed.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { detectCompression } from '../../backups/layers/compression.ts';
import { firstBytes } from '../../backups/layers/detect-encryption.ts';
import { wrapsOneFile } from '../../backups/layers/unpack-zip.ts';
import { BACKUP_SECRET } from '../../backups/core/spec.ts';
import type { FoundFault } from '../../backups/core/fault.ts';
import { claimedType } from '../../backups/file-types/file-types.ts';
import { withoutWrapping } from '../../backups/names/extensions.ts';
import { detectUnopenedKind } from '../formats/unopened-kinds.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';
import type { UnopenedKind } from '../../backups/formats/unopened-kind.ts';

const HEAD_BYTES = 64 * 1024;

export interface DetectedContent {
  engine: BackupFormatId | null;
  /** For example "PostgreSQL 16 dump". */
  title: string;
  version: string | null;
  layers: string[];
  /** Creation time according to the source machine's clock. */
  madeMs?: number | undefined;
  /** Set if the file is definitely not a usable backup. */
  fault?: FoundFault | undefined;
  /** Advice for a format that is recognised but not supported. */
  advice?: string;
  isDatabase?: boolean;
  /** True for the main archive of a pg_basebackup backup. */
  isBaseTar?: true;
  needs?: 'passphrase' | 'key';
}

export const UNKNOWN_CONTENT: DetectedContent = {
  engine: null,
  title: 'Unsupported backup format',
  version: null,
  layers: [],
};

/**
 * A zip with a single dump is treated as compression. Any other zip is a file archive, whose parts are found after
 * extraction.
 */
export async function detectContent(path: string, context: BackupContext): Promise<DetectedContent> {
  if (detectCompression(firstBytes(path)) === 'zip' && (await wrapsOneFile(path))) {
    const inside = await detectByHead(path, context, false).catch((thrown: unknown) => {
      if (thrown instanceof InconclusiveError && thrown.reason === 'unsupported') return UNKNOWN_CONTENT;
      throw thrown;
    });
    if (inside.engine !== null || inside.fault !== undefined) return inside;
  }
  return withPassword(await detectByHead(path, context, true), path, context);
}

async function withPassword(found: DetectedContent, path: string, context: BackupContext): Promise<DetectedContent> {
  const format = found.engine === null ? null : FORMATS[found.engine];
  if (format === null || 'repository' in format || found.layers.length > 0) return found;
  const fault = await format.tryPassword?.(path, context).catch((thrown: unknown) => {
    // The restore test will hit the same error and record it.
    if (thrown instanceof InconclusiveError) return null;
    throw thrown;
  });
  if (fault == null) return found;
  if (fault.fault !== 'wrong-key') return faultyContent(fault);
  const isGiven = context.secrets.get(context.passwordSecret ?? BACKUP_SECRET) !== null;
  return {
    ...UNKNOWN_CONTENT,
    title: `Encrypted ${found.title}`,
    needs: 'passphrase',
    fault: isGiven ? fault : undefined,
  };
}

async function detectByHead(path: string, context: BackupContext, keepsArchive: boolean): Promise<DetectedContent> {
  const read = await readOrDescribeFault(
    async () => {
      const { content, wrapping } = await openContent(path, context, { keepsArchive });
      const source = new ByteSource(content);
      const head = await source.peek(HEAD_BYTES).finally(() => source.close());
      return { head, layers: wrapping === 'none' ? [] : wrapping.split(' and ') };
    },
    context.signal,
    'backup',
  );
  if ('fault' in read) return faultyContent(read);
  const { head, layers } = read;
  const engine = detectFormat(head);
  if (engine === null) {
    const unopened = detectUnopenedKind(head);
    if (unopened !== undefined) return { ...unopenedContent(unopened), layers };
    const other = await detectOtherContent(path, 'tar', context);
    if (other !== null && other.fault !== 'wrong-key') return { ...faultyContent(other), layers };
    const isImage = claimedType(withoutWrapping(path))?.family === 'disk-image';
    return { ...UNKNOWN_CONTENT, ...(isImage ? { title: 'Disk image' } : {}), layers };
  }
  const { server, madeMs } = (await FORMATS[engine].origin?.(head)) ?? { server: '' };
  const version = /^\d+(?:\.\d+)*/u.exec(server)?.[0] ?? null;
  const found = { engine, version, layers, madeMs, title: backupTitle(engine, server) };
  return engine === 'tar' && isBaseTar(head.toString('latin1', 0, 100)) ? { ...found, isBaseTar: true } : found;
}

/** With a WAL archive, base.tar is the backup itself, not an archive that contains a data folder. */
export function withWalArchive<T extends DetectedContent>(found: T, wal: string | undefined): T {
  if (found.isBaseTar !== true || wal === undefined) return found;
  return { ...found, engine: 'postgres-files', title: backupTitle('postgres-files') };
}

export function faultyContent(fault: FoundFault): DetectedContent {
  return { ...UNKNOWN_CONTENT, title: 'Empty or corrupt file', fault };
}

export function unopenedContent({ title, advice, isDatabase }: UnopenedKind): DetectedContent {
  return { ...UNKNOWN_CONTENT, title, advice, isDatabase };
}

/** @param text server version as stated in the backup, or an empty string */
export function backupTitle(engine: BackupFormatId, text = ''): string {
  const [major = '', series = ''] = [/^(?:\d\.\d+|\d+)/u, /^\d+\.\d+/u].map((part) => part.exec(text)?.[0]);
  return FORMATS[engine].title({ text, major, series }).replace('  ', ' ').trim();
}
