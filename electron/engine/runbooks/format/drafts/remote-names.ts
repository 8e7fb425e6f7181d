/** Finds the hosts and buckets that a command's text names. */

const HOST = String.raw`(?:\[[\da-f:]+\]|[a-z\d][\w.-]*)`;
const WORD_START = String.raw`(?<=^|[\s="'(,])`;
const VALUE = String.raw`["']?(?:[\w.-]+@)?(${HOST})(?=["'\s:/,;)]|$)`;

/** The first group of each pattern is the name. */
const PATTERNS: readonly RegExp[] = [
  // A URL, whose host may be a bucket.
  new RegExp(String.raw`(?<!\w)(?!file:)[a-z][\w+.-]*://(?:[^\s/@"']*@)?(${HOST})`, 'giu'),
  // restic's forms of a repository.
  new RegExp(String.raw`${WORD_START}(?:sftp|s3|b2|gs|azure|swift|rclone):(?!https?:)${VALUE}`, 'giu'),
  // A path on another host or in an rclone remote, and a host with its port.
  new RegExp(
    String.raw`${WORD_START}(?:[\w.-]+@)?(?!(?:sftp|s3):)([a-z][\w.-]*):(?:/(?!/)|~|[\w.-]+/|\d{2,5}(?![\w.-])|(?=\s*$))`,
    'gimu',
  ),
  new RegExp(String.raw`(?<=^|[\s"'])(?:ssh|sftp)(?: -\w+)* ${VALUE}`, 'giu'),
  new RegExp(String.raw`(?<![\w.-])(\d{1,3}(?:\.\d{1,3}){3})(?![\w.-])`, 'gu'),
  // A domain that cannot be mistaken for a file name.
  /(?<=^|[\s="'@])((?:[a-z\d-]+\.)+(?:com|net|org|io|dev|cloud|internal|local|lan|corp|example))(?![\w.-])/giu,
  new RegExp(String.raw`(?<=^|\s)--(?:[\w-]+-)?(?:host(?:name)?|server|bucket|endpoint)[ =](?!\w+://)${VALUE}`, 'giu'),
  // A variable such as PGHOST, or a field of a connection string.
  new RegExp(String.raw`(?<![\w-])\w*(?:host|hostname|server|addr|bucket|endpoint)=(?!\w+://)${VALUE}`, 'giu'),
  new RegExp(
    String.raw`(?<![\w-])(?:psql|pg_\w+|\w+db|mysql\w*|mariadb[\w-]*|mongo\w*|redis-cli) (?:[^|;&\n]* )?-h ?${VALUE}`,
    'gu',
  ),
];

export function findRemoteNames(text: string): string[] {
  const names = PATTERNS.flatMap((pattern) => [...text.matchAll(pattern)].flatMap(([, name]) => name ?? []));
  return [...new Set(names)];
}
