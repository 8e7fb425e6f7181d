/**
 * Central table of file extensions. An extension only selects candidates and sets the severity of a fault. The file
 * type is determined by content.
 */

const ENDINGS = {
  dump: 'p?sql|dump|pgdump|pgc',
  /** Files that a server or application uses directly. */
  database: 'sqlite3?|rdb',
  archive: 'tar|tgz|zip|7z|bundle',
  /** Extensions used by backups and by many other files. */
  ambiguous: 'dmp|backup|bak|db|snap|archive',
  compression: 'gz|zst|zstd|xz|bz2|lz4|lz|lzma',
  /** Archive formats that are often used to compress a single file. */
  zip: 'zip|7z',
  encryption: 'age|gpg|pgp|enc',
  /** Disk images, and backups from unsupported tools. */
  foreign: 'vbk|vib|tibx?|qcow2|vmdk|vhdx?|img|wim|bkf|bkp|fbk|trn|bacpac|mdf|aof|ldif|rar|xb|xbstream',
  /** User documents and media. Some of these formats are zip files internally. */
  document:
    'pdf|txt|md|rtf|csv|json|xml|html?|eml|docx?|xlsx?|pptx?|od[tspg]|epub|jpe?g|png|gif|webp|heic|tiff?|svg|psd|mp[34]|mov|mkv|flac|wav',
  source: 'py|rb|php|[cm]?[jt]sx?|go|rs|java|kt|cs|c|cpp|swift|exs?',
  /** Files that a backup job leaves next to its backups. */
  job: 'log|err|out|md5|sha\\d+|lock|pid|sh|bat|cmd|ps1|cron|conf|service|timer',
} as const;

export type ExtensionKind = keyof typeof ENDINGS;

/** Returns regex source that matches one extension of these kinds, including the dot. */
export const anyExtension = (...kinds: ExtensionKind[]): string =>
  String.raw`\.(?:${kinds.map((kind) => ENDINGS[kind]).join('|')})`;

export const endsIn = (...kinds: ExtensionKind[]): RegExp => new RegExp(`${anyExtension(...kinds)}$`, 'iu');

const WRAPPINGS = `(?:${anyExtension('compression', 'zip', 'encryption')})*$`;
const STREAM_WRAPPINGS = new RegExp(`(?:${anyExtension('compression', 'encryption')})+$`, 'iu');
const BELOW_WRAPPINGS = (['dump', 'database', 'ambiguous', 'archive'] as const).map(
  (kind) => [kind, new RegExp(anyExtension(kind) + WRAPPINGS, 'iu')] as const,
);

export const ANY_BACKUP_ENDING = anyExtension('dump', 'database', 'archive', 'ambiguous', 'compression', 'encryption');
/** Matches a sequence of backup extensions, such as `.sql.gz.age`. */
export const BACKUP_ENDINGS = new RegExp(`(?:${ANY_BACKUP_ENDING})+$`, 'iu');

/** Classifies a file by its extension, ignoring compression and encryption suffixes. */
export function kindOfExtension(name: string): 'dump' | 'database' | 'ambiguous' | 'archive' | null {
  return BELOW_WRAPPINGS.find(([, ending]) => ending.test(name))?.[0] ?? null;
}

/** Strips compression and encryption suffixes: `shop.json.gz.age` becomes `shop.json`. */
export const withoutWrapping = (name: string): string => name.replace(STREAM_WRAPPINGS, '');

export const COMPRESSION_ENDINGS = ENDINGS.compression.split('|');

export const hasBackupName = (name: string): boolean => BACKUP_ENDINGS.test(name);
