/** The one table of file endings. An ending only says where to look and how much a fault counts; content decides what a file is. */

const ENDINGS = {
  dump: 'p?sql|dump|pgdump|pgc',
  /** A server or a program uses the file as it is. */
  database: 'sqlite3?|rdb',
  archive: 'tar|tgz|zip|7z|bundle',
  /** Backups have these endings, and so do many other files. */
  ambiguous: 'dmp|backup|bak|db|snap|archive',
  compression: 'gz|zst|zstd|xz|bz2|lz4|lz|lzma',
  /** An archive that often serves as the compression of one file. */
  zip: 'zip|7z',
  encryption: 'age|gpg|pgp|enc',
  /** Disk images, and the backups of programs that Blackstart does not know. */
  foreign: 'vbk|vib|tibx?|qcow2|vmdk|vhdx?|img|wim|bkf|bkp|fbk|trn|bacpac|mdf|aof|ldif|rar|xb|xbstream',
  /** What people work with. Some of these formats are zip files inside. */
  document:
    'pdf|txt|md|rtf|csv|json|xml|html?|eml|docx?|xlsx?|pptx?|od[tspg]|epub|jpe?g|png|gif|webp|heic|tiff?|svg|psd|mp[34]|mov|mkv|flac|wav',
  source: 'py|rb|php|[cm]?[jt]sx?|go|rs|java|kt|cs|c|cpp|swift|exs?',
  /** What a backup job leaves beside its backups. */
  job: 'log|err|out|md5|sha\\d+|lock|pid|sh|bat|cmd|ps1|cron|conf|service|timer',
} as const;

export type EndingKind = keyof typeof ENDINGS;

/** For a regular expression: one ending of these kinds, with its dot. */
export const anyEnding = (...kinds: EndingKind[]): string =>
  String.raw`\.(?:${kinds.map((kind) => ENDINGS[kind]).join('|')})`;

export const endsIn = (...kinds: EndingKind[]): RegExp => new RegExp(`${anyEnding(...kinds)}$`, 'iu');

const WRAPPINGS = `(?:${anyEnding('compression', 'zip', 'encryption')})*$`;
const STREAM_WRAPPINGS = new RegExp(`(?:${anyEnding('compression', 'encryption')})+$`, 'iu');
const BELOW_WRAPPINGS = (['dump', 'database', 'ambiguous', 'archive'] as const).map(
  (kind) => [kind, new RegExp(anyEnding(kind) + WRAPPINGS, 'iu')] as const,
);

export const ANY_BACKUP_ENDING = anyEnding('dump', 'database', 'archive', 'ambiguous', 'compression', 'encryption');
/** All of them in a row, as in `.sql.gz.age`. */
export const BACKUP_ENDINGS = new RegExp(`(?:${ANY_BACKUP_ENDING})+$`, 'iu');

/** What the ending below any compression and encryption suggests. */
export function kindOfEnding(name: string): 'dump' | 'database' | 'ambiguous' | 'archive' | null {
  return BELOW_WRAPPINGS.find(([, ending]) => ending.test(name))?.[0] ?? null;
}

/** `shop.json` for `shop.json.gz.age`. */
export const withoutWrapping = (name: string): string => name.replace(STREAM_WRAPPINGS, '');

export const COMPRESSION_ENDINGS = ENDINGS.compression.split('|');

export const hasBackupName = (name: string): boolean => BACKUP_ENDINGS.test(name);
