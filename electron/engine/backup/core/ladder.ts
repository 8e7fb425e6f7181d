/**
 * The proof levels of one backup: which one holds, by what, and which is the highest.
 *
 * A proof level that cannot be proven (`ok: null`) does not count, but does not bar the higher ones: an uncompressed dump has no
 * checksum of its own, and yet its content can be restored and asserted. A proof level that failed (`ok: false`) ends the proof.
 */
import { toSentence } from '../../../contract/wording.ts';
import { type Evidence, type ProbeResult, BackupFault } from '../../../contract/readiness.ts';
import { ProofLevel } from '../../../contract/vocabulary.ts';
import type { BackupContext } from './context.ts';
import { backupFailed, describeFault, type FoundFault } from './fault.ts';
import { warn, pass } from './outcome.ts';
import type { BackupSpec } from './spec.ts';

export const PROOF_LEVELS = ProofLevel.options;

/** The lower levels only look at a backup. */
export function isRestoredLevel(level: unknown): boolean {
  return level === 'restored' || level === 'asserted' || level === 'key-proven';
}

/** One proof level: it holds, it cannot be proven here (`ok: null`), or it failed, with the code of its fault. */
export type LevelResult = {
  /** What proves it: "sha256 in SHA256SUMS", "pg_restore --list". */
  by: string;
  detail: string;
  /** What a person should know although the proof level holds, as a sentence without its full stop. */
  warning?: string | undefined;
} & ({ ok: true | null } | { ok: false; fault: BackupFault; detailWithData?: string });

export type FailedLevel = LevelResult & { ok: false };

export const levelProven = (by: string, detail: string): LevelResult => ({ ok: true, by, detail });
export const levelFailed = (by: string, found: FoundFault): FailedLevel => ({ ...found, ok: false, by });
export const levelUnprovable = (by: string, detail: string): LevelResult => ({ ok: null, by, detail });

/** The evidence of a backup that was not even seen. */
export function nothingProven({ at, level }: BackupSpec, path = at): Evidence {
  return { path, level: null, wanted: level, rungs: [] };
}

/** Each completes "The backup is …". */
const levelWords = (done: string): Readonly<Record<ProofLevel, string>> => ({
  seen: 'there',
  listed: 'readable as an archive',
  intact: 'intact',
  restored: done,
  asserted: `${done}, and its content is as expected`,
  'key-proven': `${done}, its content is as expected, and the key opens it`,
});

type LadderContext = Pick<BackupContext, 'clock' | 'hidesData' | 'observer'>;

export class ProofLadder {
  readonly wanted: ProofLevel;
  readonly #results = new Map<ProofLevel, LevelResult & { ms: number }>();
  readonly #context: LadderContext;
  #since: number;

  constructor(wanted: ProofLevel, context: LadderContext) {
    this.wanted = wanted;
    this.#context = context;
    this.#since = context.clock.uptime();
  }

  /** The time since the proof level before counts for this one. @returns whether the proof may go on */
  set(level: ProofLevel, result: LevelResult): boolean {
    const now = this.#context.clock.uptime();
    const withData = result.ok === false && this.#context.hidesData !== true ? result.detailWithData : undefined;
    this.#results.set(level, { ...result, detail: withData ?? result.detail, ms: Math.round(now - this.#since) });
    this.#since = now;
    return result.ok !== false;
  }

  fail(level: ProofLevel, by: string, found: FoundFault): void {
    this.set(level, levelFailed(by, found));
  }

  /** Adds to what a person should know of a level that is set. */
  warn(level: ProofLevel, text: string): void {
    const result = this.#results.get(level);
    if (result !== undefined)
      result.warning = result.warning === undefined ? text : `${toSentence(result.warning)} ${text}`;
  }

  /** Takes back this level and all above it. */
  withdraw(from: ProofLevel): void {
    for (const level of PROOF_LEVELS.slice(PROOF_LEVELS.indexOf(from))) this.#results.delete(level);
  }

  wants(level: ProofLevel): boolean {
    return PROOF_LEVELS.indexOf(this.wanted) >= PROOF_LEVELS.indexOf(level);
  }

  /** Highest proof level that holds with no failed one below it; null when nothing was even seen. */
  get level(): ProofLevel | null {
    const firstBroken = PROOF_LEVELS.findIndex((level) => this.#results.get(level)?.ok === false);
    const open = firstBroken < 0 ? PROOF_LEVELS : PROOF_LEVELS.slice(0, firstBroken);
    return open.findLast((level) => this.#results.get(level)?.ok === true) ?? null;
  }

  holds(level: ProofLevel): boolean {
    return this.#results.get(level)?.ok === true;
  }

  get isBroken(): boolean {
    return [...this.#results.values()].some((result) => result.ok === false);
  }

  get rungs(): Evidence[string][] {
    return PROOF_LEVELS.flatMap((level) => {
      const result = this.#results.get(level);
      return result === undefined
        ? []
        : [{ level, ok: result.ok, by: result.by, detail: result.detail.slice(0, 300), ms: result.ms }];
    });
  }

  /** Pass, or a warning, when the wanted proof level holds and none failed; else fail with what stopped the proof. */
  finding(name: string, evidence: Evidence): ProbeResult {
    const level = this.level;
    const found: Evidence = { ...evidence, level, wanted: this.wanted, rungs: this.rungs };
    const failed = PROOF_LEVELS.map((one) => this.#results.get(one)).find((result) => result?.ok === false);
    const shownName = this.#context.observer?.isPart === true ? null : name;
    if (failed !== undefined) return backupFailed(failed.fault, describeFault(shownName, failed.detail), found);
    const reached = level !== null && PROOF_LEVELS.indexOf(level) >= PROOF_LEVELS.indexOf(this.wanted);
    const warnings = [...this.#results.values()].flatMap(({ warning }) =>
      warning === undefined ? [] : [toSentence(warning)],
    );
    const notes = typeof evidence['note'] === 'string' ? [evidence['note']] : [];
    const words = levelWords(evidence['streamed'] === true ? 'read in full without a restore' : 'restored as a test');
    if (reached)
      return (warnings.length === 0 ? pass : warn)(
        [`${name} is ${words[level]}${this.#notes()}.`, ...warnings, ...notes].join(' '),
        found,
      );
    const short = this.#results.get(this.wanted);
    return backupFailed(
      level === null ? 'missing' : 'unproven',
      `${name} is ${level === null ? 'not there' : words[level]}, but not ${this.wanted}: ${toSentence(short?.detail ?? 'the proof was not reached')}`,
      found,
    );
  }

  /** What could not be proven on the way, for the summary of a pass. */
  #notes(): string {
    const missing = PROOF_LEVELS.filter((one) => this.#results.get(one)?.ok === null);
    // A proof that counts what came back shows its levels itself, and few backups have a checksum.
    const isUsual =
      this.#context.observer?.showsLevels === true &&
      missing.every((one) => one === 'intact' || this.#results.get(one)?.warning !== undefined);
    return missing.length === 0 || isUsual ? '' : ` (${missing.join(' and ')} could not be proven)`;
  }
}
