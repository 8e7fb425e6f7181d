/** A piece of infrastructure that the lab can start, such as a server, a cluster or a CA. */

export interface LabUnit {
  readonly name: string;
  /** One-line description. */
  readonly what: string;
  /**
   * `real` is the actual program, `emulated` is a third-party program with the same interface, and `stand-in` is the
   * lab's own implementation of the documented behaviour.
   */
  readonly fidelity: 'real' | 'emulated' | 'stand-in';
  /** Names of the units that must be started first. */
  readonly needs: readonly string[];
  /**
   * Returns why the unit cannot run on this machine, or null if it can. Has no side effects. Anything that `up` can
   * install does not count as missing.
   */
  missing(): Promise<string | null>;
  /**
   * Starts the unit unless it is already running. On failure, stops whatever it started and rejects with the reason.
   */
  up(place: LabPlace): Promise<void>;
  /** Stops the unit, even if it only partly started, and removes its state. Does nothing if the unit is not running. */
  down(place: LabPlace): Promise<void>;
  /** Returns the unit's addresses and files, or null if it is down. */
  status(place: LabPlace): Promise<Readonly<Record<string, string>> | null>;
}

export interface LabPlace {
  /** State folder of this lab, removed by `down`. Each unit uses a subfolder with its own name. */
  state: string;
  /** Persistent cache outside the checkout (~/.cache/blackstart-lab or BLACKSTART_LAB_CACHE). */
  cache: string;
}

export type Fidelity = LabUnit['fidelity'];
