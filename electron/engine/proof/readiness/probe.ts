/** What a probe is given and what it returns. A probe examines one thing and changes nothing. */
import type { CheckKind, ProbeOf } from '../../../contract/check.ts';
import type { EscrowKeyView } from '../../../contract/escrow-register.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import type { BackupContext } from '../../backup/core/context.ts';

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

export interface ProbeContext extends BackupContext {
  attestation?: Attestation;
  /** Newest mark in the journal, or null on a new data folder. */
  lastClock?: LastClockReading | null;
  /** What the register says of an escrowed key; null for one that it does not have. */
  escrow?: (key: string) => EscrowKeyView | null;
  /** Digests that tools are pinned to on this laptop, by name (SHA-256, hex). */
  pinned?: ReadonlyMap<string, { sha256: string }>;
}

export type ProbeRunner<K extends CheckKind> = (probe: ProbeOf<K>, context: ProbeContext) => Promise<ProbeResult>;
