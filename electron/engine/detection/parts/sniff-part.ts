/** Classifies a restored file by its first bytes, without writing to disk. */
import type { BackupFormatId } from '../../../contract/check.ts';
import type { JoinedItem } from '../restore-points/join-folders.ts';
import { FILES } from '../../backups/contents/content.ts';
import { detectFormat, FORMATS } from '../formats/registry.ts';
import { detectUnopenedKind } from '../formats/unopened-kinds.ts';
import { detectCompression, uncompressedHead } from '../../backups/layers/compression.ts';
import type { RestoredFiles } from '../../backups/core/restored-files.ts';
import { endsIn, kindOfExtension } from '../../backups/names/extensions.ts';
import { BACKUP_WORD } from '../../backups/names/part-names.ts';

/**
 * - `database`: a file that a server or application uses directly.
 * - `failed-job`: an empty file, or the error message of a dump tool.
 * - `hidden`: encrypted, or compressed in a format that needs more than the first bytes.
 */
export type Sniffed = 'dump' | 'database' | 'archive' | 'failed-job' | 'text' | 'hidden' | 'other';

const DATABASE_FILES: ReadonlySet<BackupFormatId> = new Set(['sqlite', 'redis', 'etcd']);
const MESSAGE_OF_DUMP = /^(?:pg_|mysql|mariadb-|mongo)dump(?:all)?: /u;

const WRAPPED = endsIn('compression', 'zip', 'encryption');
const ENCRYPTED = endsIn('encryption');

export function sniffPart({ size, folder, split }: JoinedItem, name: string, files: RestoredFiles): Sniffed {
  if (folder !== undefined)
    return folder.engine !== null ? kindOf(folder.engine) : folder.unopened?.isDatabase === true ? 'dump' : 'archive';
  if (size === 0) return 'failed-job';
  const outer = files.head(name);
  // A streamed backup only keeps the first bytes of its largest files.
  if (outer === null) return WRAPPED.test(name) ? 'hidden' : 'text';
  const compression = detectCompression(outer);
  const whole = split?.name ?? name;
  // Office documents are zip files, and users encrypt their own files.
  if (ENCRYPTED.test(whole) || compression === 'zip' || compression === '7z' || compression === 'rar')
    return kindOfExtension(whole) !== null || (ENCRYPTED.test(whole) && BACKUP_WORD.test(whole)) ? 'hidden' : 'other';
  const head = uncompressedHead(outer);
  return head === null ? 'hidden' : sniffHead(head, size <= outer.length);
}

/** @param isAll whether `head` covers the whole file */
function sniffHead(head: Buffer, isAll: boolean): Sniffed {
  const text = head.toString('latin1');
  if (MESSAGE_OF_DUMP.test(text) || (text === '' && isAll)) return 'failed-job';
  const engine = detectFormat(head);
  // Servers have many LDIF files that are not backups, so they are only checked as files.
  if (engine !== null) return engine === 'ldif' ? 'text' : kindOf(engine);
  const unopened = detectUnopenedKind(head);
  if (unopened !== undefined) return unopened.isDatabase ? 'dump' : 'archive';
  if (text === '') return 'hidden';
  return /[\0-\x08\x0e-\x1a]/u.test(text) ? 'other' : 'text';
}

function kindOf(engine: BackupFormatId): Sniffed {
  if (FORMATS[engine].content === FILES) return 'archive';
  return DATABASE_FILES.has(engine) ? 'database' : 'dump';
}
