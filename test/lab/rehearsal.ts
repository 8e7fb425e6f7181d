/** An unattended rehearsal of one built-in runbook against the lab, run through the real CLI. */
import type { RunAnswer } from '../integration/command-line.ts';
import type { Fidelity, LabPlace } from './unit.ts';

export interface Rehearsal {
  /** Runbook ID. The file that exports the rehearsal is named after it. */
  readonly runbook: string;
  /** Short name of the path being tested, if the runbook is rehearsed more than once. */
  readonly variant?: string;
  /**
   * Runs in live mode, to cover steps that a rehearsal skips. Every address it uses must be set explicitly and belong
   * to the lab.
   */
  readonly isLive?: boolean;
  /** Units that the rehearsal uses. Their dependencies are started automatically. */
  readonly units: readonly string[];
  /**
   * Sets up the system's data and injects the failure. Files that the runbook reads must be readable by the lab
   * account.
   */
  prepare(place: RehearsalPlace): Promise<Prepared>;
  /**
   * Fidelity of each program that the runbook starts. A step gets the lowest fidelity of its programs, and an unlisted
   * program fails the rehearsal.
   */
  readonly programs: Readonly<Record<string, Fidelity>>;
  /**
   * People to enroll before the run. Each passphrase is generated and passed to the run in that person's environment
   * variable.
   */
  readonly people?: readonly LabPerson[];
  /** Called during a live run while the first approval is pending. */
  beforeApproval?(place: RehearsalPlace): void;
  /**
   * Inspects the system after the run and returns a message for each problem. The runbook's own assertions have already
   * been evaluated.
   */
  check?(place: RehearsalPlace, run: RunAnswer['run']): Promise<readonly string[]>;
  /** Removes what `prepare` added to the units. Also called if the run failed. */
  finish?(place: RehearsalPlace): Promise<void>;
}

/** Returns the name that identifies a rehearsal in tables and result files. */
export function nameOf({ runbook, variant }: Rehearsal): string {
  return variant === undefined ? runbook : `${runbook}, ${variant}`;
}

export interface RehearsalPlace extends LabPlace {
  /** This rehearsal's own folder under `state`. It is owned by the lab account and removed afterwards. */
  folder: string;
  /** Data folder passed to `blackstart`, available to runbooks as `data_dir`. */
  dataDir: string;
}

export interface Prepared {
  /** Only for parameters without a `rehearsal:` value, which always takes precedence in a rehearsal. */
  params: Record<string, string>;
  /** Fields to write into the system file of the example `name`, such as its `rehearsal` section. */
  system?: { name: string; fields: Record<string, unknown> };
  /** Path of the runbook, if it is not in the library. */
  file?: string;
  /** Path of answers.yaml. */
  answers: string;
  /** Added to the lab's PATH, HOME, LANG and TMPDIR. The run inherits nothing else from the caller's environment. */
  env?: Record<string, string>;
  /** Time of the injected failure (RFC 3339, UTC). The RTO clock starts here. */
  outageAt?: string;
  /** Extra options for `recover` or `rehearse`, if the runbook needs them. */
  options?: readonly string[];
}

export interface LabPerson {
  name: string;
  roles: readonly string[];
  credentialEnv: string;
}
