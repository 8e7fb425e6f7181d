/** What a probe is given and what it gives back. A probe examines one thing and changes nothing. */
import type { BackupEngine, CheckKind, ProbeOf } from '../../../contract/check.ts';
import type { EscrowKeyView } from '../../../contract/escrow-register.ts';
import type { BackupFault, Evidence, ProbeResult } from '../../../contract/readiness.ts';
import type { Clock } from '../../base/platform/clock.ts';
import type { Keychain } from '../../base/secrets/keychain.ts';
import type { SecretStore, SecretHandle } from '../../base/secrets/secret.ts';
import type { Redactor } from '../../base/secrets/redactor.ts';
import type { RunTool } from '../../base/tool/tool.ts';
import type { StoredCredentials } from './credential-lookup.ts';
import type { ProofLevel } from '../../../contract/vocabulary.ts';
import type { RestoredFiles } from './restored-files.ts';

/** A person's word for an `attest` check. */
export interface Attestation {
  by: string;
  note: string;
  at: string; // RFC 3339 UTC
}

/** What the journal last saw of the clocks; the `clock` probe compares the wall clock with it. */
export interface LastClockReading {
  wall: number; // milliseconds since 1970
  up: number; // milliseconds since boot
  boot: string;
}

/** One proof level: it holds, it cannot be proven here (`ok: null`), or it failed, with the code of its fault. */
export type LevelResult = {
  /** What proves it: "sha256 in SHA256SUMS", "pg_restore --list". */
  by: string;
  detail: string;
  /** What a person should know although the proof level holds, as a sentence without its full stop. */
  warning?: string | undefined;
} & ({ ok: true | null } | { ok: false; fault: BackupFault; detailWithData?: string });

/** What the dumps, databases and archives inside a backup mean for it. `notRestored` counts the databases that stayed closed. */
export type PartsVerdict =
  | { outcome: 'pass' }
  | { outcome: 'warn' | 'unknown' | 'fail'; text: string; fault: BackupFault; reason: string; notRestored: number };

/** One of the databases of a restored server. */
export interface RestoredDatabase {
  name: string;
  /** Every server of its kind has it. */
  isMaintenance: boolean;
  query: (sql: string) => Promise<string>;
}

/** How data leaves a scratch copy of a database. */
export interface DatabaseExport {
  /** The one that takes the queries. */
  database: string;
  /** The backup creates its databases by itself, so it cannot be loaded under another name as it is. */
  isNamed: boolean;
  /** What the scratch copy of this database does not have as the backup has it; null for nothing. */
  findMissing?(database: string): Promise<string | null>;
  /** As SQL that creates only what the database has, and replaces no table; of SQLite, as a database file. */
  write(file: string, database: string, table: string | null): Promise<void>;
}

/** For a caller that wants to know more of a backup than the result of its check. */
export interface BackupObserver {
  /** The backup lies inside another. */
  isPart?: boolean;
  /** The caller shows each proof level, so the summary need not say which could not be proven. */
  showsLevels?: boolean;
  /** The work on this proof level begins. */
  began?(level: ProofLevel): void;
  /** The rows of a table begin to load, or are loaded. */
  loading?(table: string, isDone: boolean): void;
  /** @param databases all that were restored, the largest first @returns the one that takes the queries */
  chooseDatabase?(databases: readonly RestoredDatabase[]): string | undefined;
  /**
   * Judges the restored copy, in place of the check's `assert`.
   * @returns the proof level `asserted`, or null when nothing was asked
   */
  judge?(query: (sql: string) => Promise<string>, files: RestoredFiles | undefined): Promise<LevelResult | null>;
  /** What will probably be asked of a file that streams by: all of it, its first bytes, or nothing. */
  foresee?(name: string): 'content' | 'head' | null;
  /** The decrypted backup has been read without a fault. It stays at this path until its proof ends. */
  inspected?(path: string): Promise<void>;
  /** PostgreSQL has replayed its log and has been shut down. Nothing else has been changed in these files yet. */
  recovered?(dataDir: string): Promise<void>;
  restored?(exported: DatabaseExport, query: (sql: string) => Promise<string>): Promise<void>;
  /** Proves the backups that lie among restored files. */
  openParts?(files: RestoredFiles): Promise<PartsVerdict>;
}

export interface ProbeContext {
  observer?: BackupObserver;
  clock: Clock;
  /** In a run: when the outage began. */
  outageMs?: number;
  runTool: RunTool;
  secrets: SecretStore;
  /** The secret that is tried on an archive with a password, and on those inside it. */
  passwordSecret?: string | undefined;
  redactor: Redactor;
  /** Absolute path of a path in the runbook, which is relative to the runbook's own folder. */
  resolve(path: string): string;
  dataDir: string;
  /** For large temporary data; on the same disk as the data folder. */
  scratchDir: string;
  /** The result quotes neither a damaged backup nor the answer to a query, except counts and ages. */
  hidesData?: boolean | undefined;
  /** Nobody needs the time of a restore, so files are read as a stream where their format allows it. */
  streamsFiles?: boolean | undefined;
  /** Restored files are going to stay, so they keep their modes and links, and under root their owners. */
  keepsFiles?: boolean;
  /** Whole environment of a tool; its PATH already begins with the kit's toolbox. */
  env: Readonly<Record<string, string>>;
  /** Where keys of an object store may stand (AWS_…, HOME): the engine's own environment; default `env`. */
  credentialsEnv?: Readonly<Record<string, string | undefined>>;
  /** The keyring and the credential file of this laptop. */
  keychain?: Keychain | undefined;
  /** What they hold for this probe, in the order in which they were asked. */
  stored?: readonly StoredCredentials[];
  /** Program that runs our own child processes: Node, never Electron's executable. */
  nodePath: string;
  /** Found again in the environment of a tool that outlives us. */
  marker: string;
  progress(doing: string, done?: number, total?: number, unit?: 'bytes' | 'items'): void;
  signal: AbortSignal;
  attestation?: Attestation;
  /** Newest mark in the journal, or null on a new data folder. */
  lastClock?: LastClockReading | null;
  /** What the register says of an escrowed key; null for one that it does not have. */
  escrow?: (key: string) => EscrowKeyView | null;
  /** Digests that tools are pinned to on this laptop, by name (SHA-256, hex). */
  pinned?: ReadonlyMap<string, { sha256: string }>;
}

/** Of a backup whose kind is known. */
export type BackupProbe = ProbeOf<'backup'> & { engine: BackupEngine };
export type ProbeRunner<K extends CheckKind> = (probe: ProbeOf<K>, context: ProbeContext) => Promise<ProbeResult>;

type FindingOf<O extends ProbeResult['outcome']> = (
  summary: string,
  evidence?: Evidence,
) => ProbeResult & { outcome: O };

export const pass: FindingOf<'pass'> = (summary, evidence = {}) => ({ outcome: 'pass', summary, evidence });
export const warn: FindingOf<'warn'> = (summary, evidence = {}) => ({ outcome: 'warn', summary, evidence });
export const fail: FindingOf<'fail'> = (summary, evidence = {}) => ({ outcome: 'fail', summary, evidence });
/** @param reason a word for machines: unreachable, tool-missing, no-space, cancelled, unsupported, … */
export const unknown = (reason: string, summary: string, evidence: Evidence = {}): ProbeResult => ({
  outcome: 'unknown',
  summary,
  evidence: { ...evidence, reason },
});

/** A restored copy refused a query, in the words of its server: an answer about the backup, not a fault of ours. */
export class QueryFailed extends Error {
  override readonly name = 'QueryFailed';
}

/** A query of a folder names a file that the copy does not have. The message quotes only that name. */
export class NoSuchFile extends QueryFailed {}

/** Thrown where a probe cannot tell: the scheduler turns it into `unknown` with this reason. */
export class InconclusiveError extends Error {
  override readonly name = 'InconclusiveError';
  readonly reason: string;
  readonly evidence: Evidence;

  constructor(reason: string, message: string, evidence: Evidence = {}) {
    super(message);
    this.reason = reason;
    this.evidence = evidence;
  }
}

/** @param so what follows when it is missing: "the repository cannot be opened" */
export function requireSecret({ secrets }: ProbeContext, name: string, so: string, evidence?: Evidence): SecretHandle {
  const secret = secrets.get(name);
  if (secret !== null) return secret;
  throw new InconclusiveError('secret-missing', `The secret ${name} is not available, so ${so}.`, {
    ...evidence,
    missing_secret: name,
  });
}

/** Reasons that lie with this laptop, its network, its credentials or this version of Blackstart. */
const NOT_THE_BACKUP =
  /^(?:\w+-missing|no-\w+|not-found|unreachable|tls|clock|credentials|login|denied|server-\w+|unsupported|tool-too-old|version)$/u;

export function isNotTheBackupsFault(kind: string, { reason }: Evidence): boolean {
  return kind === 'backup' && typeof reason === 'string' && NOT_THE_BACKUP.test(reason);
}
