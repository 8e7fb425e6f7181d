/**
 * How large and how deep what people bring may be. Each limit stands above what a sound file needs, and counts wherever such a
 * file is read: in the linter, in readiness and in the run. The table in docs/command-line.md says the same.
 */
const KIB = 1024;
const MIB = 1024 * KIB;

/** Bytes, by kind of file. */
export const SIZE_LIMITS = {
  /** With its includes. A step with its prose takes 1.3 KiB in the shipped runbooks. */
  runbook: 2 * MIB,
  /** One YAML block of a runbook. */
  block: 256 * KIB,
  /** One value in YAML that people write for Blackstart. */
  value: 16 * KIB,
  message: 256 * KIB,
  /** Answers, facts of a report, commitments, certificates, logins: every text without a line of its own here. */
  text: 4 * MIB,
  /** 45,000 people with every field. YAML takes a hundred times its size in memory, so this is not higher. */
  contacts: 8 * MIB,
  /** The people of another laptop, a page to import, a Compose file or a manifest. */
  document: 16 * MIB,
  /** A key or a password in a file. */
  secret: MIB,
  /** A passphrase, a verifier key, a checkpoint as text, a known answer. */
  short: 64 * KIB,
  picture: 64 * MIB,
  report: 128 * MIB,
  /** A million files with long paths. */
  checksums: 256 * MIB,
  attachment: 512 * MIB,
} as const;

export const COUNT_LIMITS = {
  steps: 500,
  lines: 50_000,
  /** Markdown parsers take quadratic time over one long paragraph in a quote. */
  paragraphLines: 2_000,
  /** Of the text that an import keeps. */
  importedCharacters: 200_000,
} as const;

/** Levels inside each other. */
export const DEPTH_LIMITS = {
  /** In what people write for Blackstart: YAML, conditions, the lists and quotes of Markdown. */
  written: 32,
  /** Emphasis and brackets in Markdown. A title between two rows of stars has half as many levels as stars. */
  markup: 100,
  /** JSON, YAML and HTML of other programs. Browsers stop at the same depth. */
  foreign: 512,
} as const;

/** "4 MiB" */
export function formatSizeLimit(bytes: number): string {
  return bytes >= MIB ? `${bytes / MIB} MiB` : `${bytes / KIB} KiB`;
}
