/** Input and result types for probes. A probe examines one thing and is read-only. */
import type { CheckKind, ProbeOf } from '../../../contract/check.ts';
import type { RecoveryKeyView } from '../../../contract/key-register.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { SystemFile } from '../../../contract/system.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { Acceptances } from '../../findings/acceptances.ts';

/** A person's confirmation of an `attest` check. */
export interface Attestation {
  by: string;
  note: string;
  at: string; // RFC 3339 UTC
}

/** The last clock reading in the journal. The `clock` probe compares it with the wall clock. */
export interface LastClockReading {
  wall: number; // Unix time in milliseconds.
  up: number; // Milliseconds since boot.
  boot: string;
}

export interface ProbeContext extends BackupContext {
  attestation?: Attestation;
  /** The latest reading in the journal, or null in a new data folder. */
  lastClock?: LastClockReading | null;
  /** Looks up a recovery key in the register. Returns null if it is not enrolled. */
  escrow?: (key: string) => RecoveryKeyView | null;
  /** Runs a `snapshot` check. The caller provides it, because snapshots belong to a higher layer. */
  snapshot?: ProbeRunner<'snapshot'>;
  /** Returns the differences from production that people have accepted for a system. */
  acceptances?: (system: string) => Acceptances;
  /** Returns the backup checks of all other systems. */
  otherBackups?: () => ProbeOf<'backup'>[];
  /** Returns the runbooks of all systems. */
  runbooks?: (() => readonly Runbook[]) | undefined;
  /** Runs the work with the Backups check, the secrets and the paths of another system. Returns null if it has no such check. */
  asSystem?: <T>(system: string, work: SystemWork<T>) => Promise<T | null>;
  /** Pinned tool digests (SHA-256, hex), keyed by tool name. */
  pinned?: ReadonlyMap<string, { sha256: string }>;
}

export type SystemWork<T> = (probe: ProbeOf<'snapshot'>, context: ProbeContext, definition: SystemFile) => Promise<T>;

export type ProbeRunner<K extends CheckKind> = (probe: ProbeOf<K>, context: ProbeContext) => Promise<ProbeResult>;

/** Runs `snapshot` checks, and lets them share the restores of the backup checks. */
export interface SnapshotProber {
  probe(probe: ProbeOf<'snapshot'>, context: ProbeContext, runbook: Pick<Runbook, 'system'>): Promise<ProbeResult>;
  /** Runs a backup check, and keeps what the `snapshot` checks need to know about its data. */
  probeBackup(
    check: string,
    probe: ProbeOf<'backup'>,
    context: ProbeContext,
    runbook: Pick<Runbook, 'system'>,
    /** The runbook's check of the Backups prerequisite, which says what each step restores. */
    coverage?: ProbeOf<'snapshot'>,
  ): Promise<ProbeResult>;
}
