/** The connections of this process: one for each host, for as long as it answers. */
import type { ConnectFailure } from './connect-failure.ts';
import { Connection, type ConnectionSetting } from './connection.ts';

/** Above OpenSSH's own limits, which cover neither a login shell that hangs nor an agent that waits. */
const CONNECT_MS = 90_000;
/** A host that was rebooted or rebuilt leaves a connection behind that only looks alive. */
const STILL_THERE_MS = 3_000;

export class Connections {
  readonly #open = new Map<string, Connection>();

  /** @returns a connection that has just answered, and that the caller has to release */
  async reach(setting: ConnectionSetting, signal: AbortSignal): Promise<Connection | ConnectFailure> {
    const name = JSON.stringify([setting.program, setting.target.destination, setting.target.options]);
    const known = this.#open.get(name);
    const connection = known?.isUsable === true ? known : new Connection(setting);
    this.#open.set(name, connection);
    const wasUp = connection.hasAnswered;
    connection.hold();
    if ((await connection.ask(':', wasUp ? STILL_THERE_MS : CONNECT_MS, signal)) !== null) return connection;
    if (!signal.aborted) connection.retire();
    connection.release();
    return wasUp && !signal.aborted ? this.reach(setting, signal) : connection.failure();
  }

  close(): void {
    for (const connection of this.#open.values()) connection.retire();
    this.#open.clear();
  }
}
