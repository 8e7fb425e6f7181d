/**
 * Size and nesting limits for user input. Each limit is above what a valid file needs, and applies wherever the file
 * is read: in the linter, in readiness checks and in a run. Keep the table in docs/dev/limits.md in sync.
 */
const KIB = 1024;
const MIB = 1024 * KIB;

/** Maximum size in bytes, by file type. */
export const SIZE_LIMITS = {
  /** Counts included files too. In the built-in runbooks, a step with its prose takes 1.3 KiB. */
  runbook: 2 * MIB,
  /** One YAML block of a runbook. */
  block: 256 * KIB,
  /** A single value in user-written YAML. */
  value: 16 * KIB,
  message: 256 * KIB,
  /**
   * Default for text files with no limit of their own, such as answers, report details, fingerprints, certificates and
   * logins.
   */
  text: 4 * MIB,
  /**
   * Enough for 45,000 complete contacts. Parsing YAML takes 100 times the file size in memory, so the limit is not
   * higher.
   */
  contacts: 8 * MIB,
  /** People exported from another laptop, a page to import, a Compose file or a manifest. */
  document: 16 * MIB,
  /** A key file or password file. */
  secret: MIB,
  /** A passphrase, a verifier key, a checkpoint in text form or a canary definition. */
  short: 64 * KIB,
  picture: 64 * MIB,
  report: 128 * MIB,
  /** Enough for a million files with long paths. */
  checksums: 256 * MIB,
  attachment: 512 * MIB,
} as const;

export const COUNT_LIMITS = {
  steps: 500,
  lines: 50_000,
  /** Markdown parsers take quadratic time on a long paragraph inside a block quote. */
  paragraphLines: 2_000,
  /** Maximum length of the text that an import keeps. */
  importedCharacters: 200_000,
  /** The headings, paragraphs and commands of an import. */
  importedRows: 2_000,
} as const;

/** Maximum nesting depths. */
export const DEPTH_LIMITS = {
  /** User-written YAML, conditions, and Markdown lists and block quotes. */
  written: 32,
  /** Markdown emphasis and brackets. A title between two runs of asterisks counts as one level per two asterisks. */
  markup: 100,
  /** JSON, YAML and HTML from other programs. Browsers use the same limit. */
  foreign: 512,
} as const;

/** Formats a limit as text, such as "4 MiB". */
export function formatSizeLimit(bytes: number): string {
  return bytes >= MIB ? `${bytes / MIB} MiB` : `${bytes / KIB} KiB`;
}
