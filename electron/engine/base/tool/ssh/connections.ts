/** Connection pool with one connection per host, reused as long as it responds. */
import type { ConnectFailure } from './connect-failure.ts';
import { Connection, type ConnectionSetting } from './connection.ts';

/** Longer than OpenSSH's own timeouts, which do not cover a hung login shell or a blocked agent. */
const CONNECT_MS = 90_000;
/** Timeout for the liveness check. A rebooted or rebuilt host leaves a stale connection that still looks open. */
const LIVENESS_TIMEOUT_MS = 3_000;

export class Connections {
  readonly #open = new Map<string, Connection>();

  /** Returns a connection that has just responded. The caller must release it. */
  async reach(setting: ConnectionSetting, signal: AbortSignal): Promise<Connection | ConnectFailure> {
    const name = JSON.stringify([setting.program, setting.target.destination, setting.target.options]);
    const known = this.#open.get(name);
    const connection = known?.isUsable === true ? known : new Connection(setting);
    this.#open.set(name, connection);
    const wasUp = connection.hasAnswered;
    connection.hold();
    if ((await connection.ask(':', wasUp ? LIVENESS_TIMEOUT_MS : CONNECT_MS, signal)) !== null) return connection;
    if (!signal.aborted) connection.retire();
    connection.release();
    return wasUp && !signal.aborted ? this.reach(setting, signal) : connection.failure();
  }

  close(): void {
    for (const connection of this.#open.values()) connection.retire();
    this.#open.clear();
  }
}
