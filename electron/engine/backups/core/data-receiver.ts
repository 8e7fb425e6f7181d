/** The target's side of a restore. It takes the data while the backup is being read, so nothing is stored on this laptop. */
import type { StageFact } from '../../../contract/stage-request.ts';

export type StageFacts = Partial<Record<StageFact, string>>;

export interface SentData {
  /** If it throws, the receiving program is stopped and never sees the end of its input. */
  stream: AsyncIterable<Uint8Array>;
  /** A later action detects input that was cut off, so the transport needs no end marker. */
  isSelfChecking?: boolean;
  /** The stream answers the program's output, so it has no end of its own. */
  isDialogue?: boolean;
  /** A script on the target's host that reads the stream. The client's command follows its arguments. */
  feeder?: Pick<ReceiverCommand, 'script' | 'args' | 'onOutput'>;
  /** Receives the error output if the program fails. If it throws, that counts as an error of the stream. */
  explain?(printed: string): Promise<void>;
}

export interface ReceiverCommand {
  /** Journaled and shown, like the title of an action. */
  title: string;
  /** Passed to `sh -c` on the target's host, so it must not contain secrets. */
  script: string;
  args: readonly string[];
  input?: SentData | undefined;
  /** Receives the output unmasked, which is then neither stored nor shown. The buffer is reused. */
  onOutput?: ((bytes: Uint8Array) => void) | undefined;
}

/** The target has failed, or the link to it. This says nothing about the backup, and no fallback may follow it. */
export class ReceiverFailed extends Error {
  override readonly name = 'ReceiverFailed';
}

/**
 * The plan's actions after the one that reads the data only run once the whole backup has been verified. Each method
 * throws ReceiverFailed.
 */
export interface DataReceiver {
  /**
   * Runs the plan up to the action that reads the data. A second call cleans up and starts over, for another backup.
   * @param facts Those that these actions need. The others are captured when the read has ended.
   * @returns What the actions captured, by name without the step's prefix. It includes the facts.
   */
  open(facts: StageFacts): Promise<Readonly<Record<string, string>>>;
  /** Runs the action that reads the data. It can be repeated. */
  send(data: SentData): Promise<void>;
  /**
   * Runs SQL with the client of the action that counts the rows. Nothing is stored, and an error is not final.
   * @returns `printed` is the error output unless `ok` is true.
   */
  query?(sql: string): Promise<{ ok: boolean; printed: string }>;
  /** Absent if the target has no shell, such as a managed database. */
  run?(command: ReceiverCommand): Promise<void>;
  /** Records a folder that the target restores into, so that an aborted run can name it. */
  noteWorkFolder?(path: string): Promise<void>;
}
