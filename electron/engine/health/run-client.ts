/** Runs a maker's client program, and tells its absence from its answer. */
import type { ToolOutcome } from '../base/tool/tool.ts';
import type { Client, Command } from './client.ts';
import { ANSWER_SECONDS, CONNECT_SECONDS } from '../rebuild/page-request.ts';

const TIMEOUT_MS = 2 * (ANSWER_SECONDS + CONNECT_SECONDS) * 1000;
/** The status of a shell or of nsenter that cannot find a program. */
const NOT_FOUND = 127;

/** curl's status if the server's address or port cannot be reached. A refusal is one cause. */
export const CURL_NOT_CONNECTED = 7;
export const CURL_TIMED_OUT = 28;

export const inBrackets = (address: string): string => (address.includes(':') ? `[${address}]` : address);

export interface ClientAnswer extends ToolOutcome {
  /** Null if it was stopped. */
  status: number | null;
}

/** Returns null if the program is not installed. */
export async function runClient(client: Client, command: Omit<Command, 'timeoutMs'>): Promise<ClientAnswer | null> {
  const outcome = await client.run({ ...command, timeoutMs: TIMEOUT_MS });
  const status = outcome.stages[0]?.exitCode ?? null;
  const isMissing = status === NOT_FOUND || (outcome.how === 'not-started' && outcome.ssh === undefined);
  return isMissing ? null : { ...outcome, status };
}
