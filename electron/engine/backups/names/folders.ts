/** Central table of folder names that indicate where their files come from. */

const FOLDERS = {
  /** Users upload arbitrary files here, including corrupt ones. */
  users: String.raw`uploads?|attachments?|filestore|media|documents|downloads|originals?|sends|lfs|wp-content`,
  /** Installed packages, sample files and test data. */
  programs: String.raw`node_modules|vendor|(?:site|dist)-packages|usr/(?:local/)?(?:share|lib\w*|src)|nix/store|pkg/mod|gems|\.git|\.terraform|mocks|migrations?|tests?|specs?|fixtures?|examples?|samples?|contrib|test[_-]?data|__\w+__`,
  /** Caches, search indexes and desktop application profiles. They are copied while in use, and rebuilt if lost. */
  state: String.raw`\.?cache|caches|[^/]+\.bleve|\.?trash[^/]*|\.mozilla|\.thunderbird|firefox|[^/]+\.default(?:-[\w-]+)?|google-chrome|chromium|BraveSoftware|User Data|AppData/(?:Local|LocalLow|Roaming)|Application Support|\.config/Code|\.vscode[\w-]*|\.pki|\.local/share/(?:tracker\w*|zeitgeist|gvfs-metadata)`,
} as const;

export type FolderKind = keyof typeof FOLDERS;

/** Returns a pattern that matches paths containing a folder of one of these kinds. */
export const inFolderOf = (...kinds: FolderKind[]): RegExp =>
  new RegExp(`(?:^|/)(?:${kinds.map((kind) => FOLDERS[kind]).join('|')})/`, 'iu');

/** Files in these folders were not produced by the backup job. */
export const FOREIGN_FOLDERS = inFolderOf('users', 'programs', 'state');

/** Files in these folders may be intentionally invalid, or may have been corrupt before the backup. */
export const NOT_OWN_DATA = inFolderOf('programs', 'state');
