/** Parses the values of RESTIC_REPOSITORY and BORG_REPO that name a remote repository. */
const BACKENDS = ['ssh', 'sftp', 's3', 'rest', 'rclone', 'b2', 'azure', 'gs', 'swift'] as const;
export type RepositoryBackend = (typeof BACKENDS)[number];

export interface RepositoryAddress {
  program: 'restic' | 'borg';
  backend: RepositoryBackend;
  user: string | undefined;
  /** The server, or else the bucket or rclone remote. An IPv6 address keeps its brackets. */
  host: string;
  port: string | undefined;
  /** The end of the address, as written. */
  path: string;
}

const USER = String.raw`(?:(?<user>\w[^\s:/]*)@)?`;
/** restic would split its `sftp.command` at a quote, a backslash or a comma, and so pass more options to ssh. */
const SFTP_USER = String.raw`(?:(?<user>\w[^\s:/"'\\,]*)@)?`;
/** Any scheme counts, or none, because the password of an unusable address must not be shown either. */
const REST_SCHEME = String.raw`rest:(?:[\w+]*:?//|(?![\w+]*:?//))`;
/** The colon of a port or of an IPv6 address does not start a password. */
const WITHOUT_PASSWORD = String.raw`(?:[^:/]*@)?(?:\[[^/@]*|[^:/@]*:\d+)/`;
/**
 * As in restic, the login ends at the last "@" before the path, which may have an "@" too. Unlike there, the password
 * may have an unescaped "/". That explains `@WORD/…@HOST:PORT`, because a path has no port.
 */
const END_OF_LOGIN = String.raw`@(?=[^/@]*(?:/|$))(?![^/.:]*/[^@]*@[^/@]+:\d+(?:/|$))`;
const REST_LOGIN = new RegExp(`^(${REST_SCHEME})(?!${WITHOUT_PASSWORD})([^:/]*):(.*?)${END_OF_LOGIN}(.*)$`, 'su');
const HOST = String.raw`(?<host>\[[\da-fA-F:.]+\]|\w[\w.-]*)`;
const SERVER = String.raw`${HOST}(?::(?<port>\d{1,5}))?`;
const inBucket = (backend: string): string => String.raw`${backend}:(?<host>\w[\w. -]*)(?::|$)(?<path>.*)`;
/** A file name with a time, a pattern, a Windows drive and a URL also have a colon. */
const NOT_A_FILE = String.raw`(?![^:]*\d:\d\d|.*[*?]|\w:|[^:]*://|(?:local|file|${BACKENDS.join('|')}):)`;

const FORMS: Record<RepositoryBackend, string[]> = {
  ssh: [`ssh://${USER}${SERVER}(?<path>/.*)`, `${NOT_A_FILE}(?=[^:]*(?:@|:[/~.]))${USER}${HOST}:(?<path>.+)`],
  // Any other sftp:// URL is a location of files, whose path is absolute.
  sftp: [String.raw`sftp://${SFTP_USER}${SERVER}/(?<path>\.?/[^*?]*)`, `sftp:${SFTP_USER}${HOST}:(?<path>.*)`],
  s3: [`s3:(?:https?://)?${SERVER}/(?<path>.+)`],
  rest: [`rest:https?://(?:(?<user>[^:/]*)@)?${SERVER}(?<path>/.*|)`],
  rclone: [inBucket('rclone')],
  b2: [inBucket('b2')],
  azure: [inBucket('azure')],
  gs: [inBucket('gs')],
  swift: [inBucket('swift')],
};
const PATTERNS = BACKENDS.flatMap((backend) =>
  FORMS[backend].map((form) => ({ backend, pattern: new RegExp(`^${form}$`, 'u') })),
);
const WITHOUT_USER = new RegExp(`^${NOT_A_FILE}${HOST}:(?=.)`, 'u');

/** Returns null for a path, and for an `s3://`, `sftp://` or `rclone://` location of files. */
export function parseRepositoryAddress(at: string): RepositoryAddress | null {
  const plain = splitRestLogin(at).at;
  for (const { backend, pattern } of PATTERNS) {
    const { user, host, port, path = '' } = pattern.exec(plain)?.groups ?? {};
    if (host === undefined) continue;
    const program = backend === 'ssh' ? 'borg' : 'restic';
    return { program, backend, user: backend === 'rest' ? user && decode(user) : user, host, port, path };
  }
  return null;
}

export const isRepositoryAddress = (at: string): boolean => parseRepositoryAddress(at) !== null;
export const isOverSsh = ({ backend }: RepositoryAddress): boolean => backend === 'ssh' || backend === 'sftp';

/** False for a path on this laptop. */
export const isRemoteLocation = (at: string): boolean => /:\/\/|^rclone::|^rest:/u.test(at) || isRepositoryAddress(at);

export const withoutLocalScheme = (at: string): string => at.replace(/^(?:local:|file:\/\/(?=\/))/u, '');

/** Rewrites the values that would be misread in a system file: a local scheme, and Borg's HOST:RELATIVE_PATH. */
export function toBackupLocation(value: string): string {
  if (isRepositoryAddress(value)) return value;
  return withoutLocalScheme(value.replace(WITHOUT_USER, '$&./'));
}

/** True if typed text must not be resolved as a relative path. */
export const isTypedAsAddress = (text: string): boolean => isRemoteLocation(text) || toBackupLocation(text) !== text;

/** Separates the login of a `rest:` address. `at` is safe to record. */
export function splitRestLogin(text: string): { at: string; variables: Record<string, string> } {
  const [, scheme, user = '', password = '', rest = ''] = REST_LOGIN.exec(text) ?? [];
  if (scheme === undefined) return { at: text, variables: {} };
  const variables = { RESTIC_REST_USERNAME: decode(user), RESTIC_REST_PASSWORD: decode(password) };
  return { at: `${scheme}${rest}`, variables };
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
