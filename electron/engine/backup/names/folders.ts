/** The one table of folder names that say whose files are in them. */

const FOLDERS = {
  /** People put files of any kind here, also broken ones. */
  users: String.raw`uploads?|attachments?|filestore|media|documents|downloads|originals?|sends|lfs|wp-content`,
  /** Installed packages, and the samples and test data of programs. */
  programs: String.raw`node_modules|vendor|(?:site|dist)-packages|usr/(?:local/)?(?:share|lib\w*|src)|nix/store|pkg/mod|gems|\.git|\.terraform|mocks|migrations?|tests?|specs?|fixtures?|examples?|samples?|contrib|test[_-]?data|__\w+__`,
  /** Caches, and the profiles of browsers and desktop programs. They are copied while in use, and rebuilt when lost. */
  state: String.raw`\.?cache|caches|\.?trash[^/]*|\.mozilla|\.thunderbird|firefox|[^/]+\.default(?:-[\w-]+)?|google-chrome|chromium|BraveSoftware|User Data|AppData/(?:Local|LocalLow|Roaming)|Application Support|\.config/Code|\.vscode[\w-]*|\.pki|\.local/share/(?:tracker\w*|zeitgeist|gvfs-metadata)`,
} as const;

export type FolderKind = keyof typeof FOLDERS;

/** Matches a path that passes through a folder of one of these kinds. */
export const inFolderOf = (...kinds: FolderKind[]): RegExp =>
  new RegExp(`(?:^|/)(?:${kinds.map((kind) => FOLDERS[kind]).join('|')})/`, 'iu');

/** What is in them is not the output of the backup job. */
export const FOREIGN_FOLDERS = inFolderOf('users', 'programs', 'state');

/** Their files may be broken on purpose, or were broken before the backup was made. */
export const NOT_OWN_DATA = inFolderOf('programs', 'state');
