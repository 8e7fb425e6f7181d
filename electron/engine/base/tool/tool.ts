/**
 * Types for running a tool or pipeline. The outcome has the same shape whether the tool succeeded, failed, timed out,
 * was killed or never started.
 */
import type { HostKey } from '../../../contract/host-key.ts';
import type { Redactor } from '../secrets/redactor.ts';
import type { RefusedLogin } from '../../../contract/host-address.ts';

/** Reference to the content-addressed blob that holds the masked output. */
export interface StoredOutput {
  sha256: string;
  size: number; // In bytes.
}

/** Stores masked output as it arrives. The journal's blob store implements this. */
export interface OutputSink {
  /** The buffer is reused, so copy anything that must be kept. */
  write(bytes: Uint8Array): void;
  /** Resolves when the sink can accept more. This backpressure keeps memory use constant. */
  ready(): Promise<void>;
  finish(): Promise<StoredOutput>;
}

/**
 * If a stream throws, the tool is killed before it sees the end of its input, and the run rejects with that error. A
 * stream may reuse its buffer, because each chunk is written before the next one is read.
 */
export type ToolInput =
  | { file: string }
  | { bytes: Uint8Array }
  | {
      stream: AsyncIterable<Uint8Array>;
      /** The tool itself rejects input that is cut off at any byte, so a remote tool may read it without an end marker. */
      isSelfChecking?: boolean;
    };

/**
 * Waits for a host that has answered on this occasion, before anything is started. Any other host is probably down or
 * has another address, which the operator should learn at once. The wait does not count towards `timeoutMs`.
 */
export interface HostWait {
  withinMs: number;
  /** The caller knows that the host has answered, perhaps before this process started. */
  hasAnswered: boolean;
  onAway(): void;
  onBack(): void;
}

export interface ToolRequest {
  /** One argv per pipeline stage, in order. */
  stages: readonly (readonly string[])[];
  /** A command that starts each stage, such as a sandbox. Its program is an absolute path. */
  wrapper?: readonly string[];
  /** Stage names for messages. Defaults to the program names. */
  names?: readonly string[];
  /**
   * Lock name for remote commands. The tool does not start while another with the same name is running on that host.
   */
  exclusive?: string;
  /** Further lock names of the same kind. */
  alsoExclusive?: readonly string[] | undefined;
  /** An SSH stage logs in again instead of sharing the open connection. Later commands share the new one. */
  isNewLogin?: boolean | undefined;
  /**
   * How long an SSH stage keeps trying to start while an earlier attempt is still running, or after the connection
   * dropped before anything was started. By default it fails at once.
   */
  startWithinMs?: number;
  /** Names the run or incident, for which the transport remembers the hosts that have answered. */
  occasion?: string;
  /** By default, an SSH stage fails at once if its host does not answer. */
  hostWait?: HostWait | undefined;
  /**
   * A host may never notice that a link was cut, and a transfer there would wait for its input forever. So the next
   * command with the same `exclusive` name and the same owner stops it.
   */
  owner?: { name: string; isTransfer: boolean };
  cwd: string;
  /** The complete environment. Nothing is inherited, but `BLACKSTART_STEP` is set to `marker`. */
  env: Readonly<Record<string, string>>;
  /** `RUN/STEP/ATTEMPT`. Leftover processes are identified by this value in their environment. */
  marker: string;
  stdin?: ToolInput;
  /** With `hangsUp`, the tool is stopped by a terminal hangup, so daemons that the user started in it keep running. */
  tty?: { columns: number; rows: number; hangsUp?: boolean };
  timeoutMs?: number;
  okExitCodes: readonly number[];
  redactor: Redactor;
  /** Receives the masked stdout and stderr, interleaved in order of arrival. */
  output: OutputSink;
  /** Maximum bytes of masked stdout to keep in memory for assertions and captures. Defaults to 16 MiB. */
  keepBytes?: number;
  /** Stops the tool once its stdout exceeds `keepBytes`. */
  stopsWhenFull?: boolean | undefined;
  /** When the tool exits, the processes that it has left are killed too. They may hold its secrets, or its output open. */
  endsLeftovers?: boolean | undefined;
  onSpawn?: (process: ToolProcess) => void;
  /** The buffer is reused, so copy anything that must be kept. */
  onOutput?: (bytes: Uint8Array) => void;
  /** Like `onOutput`, but without the error output. */
  onStdout?: ((bytes: Uint8Array) => void) | undefined;
  /** Receives stdout unmasked, which is then neither captured nor stored. The buffer is reused. */
  takeStdout?: ((bytes: Uint8Array) => void) | undefined;
  signal?: AbortSignal;
  /** Abort this signal to detach the tool. It keeps running, and its further output is discarded. */
  letGo?: AbortSignal;
}

export interface ToolProcess {
  stage: number;
  pid: number;
  /** Start time in the format of `ProcessEntry`, or null if unknown. */
  startTime: string | null;
  /** Sends the operator's keystrokes. Only available with `tty`. */
  type?: (text: string) => void;
}

export interface StageOutcome {
  /** Absolute path of the program, or null if it was not found. */
  program: string | null;
  exitCode: number | null;
  signal: string | null;
}

export interface ToolOutcome {
  how: 'exited' | 'timed-out' | 'killed' | 'not-started';
  /** True if every stage exited with an allowed exit code. */
  ok: boolean;
  /** Failure message for the operator, such as "pg_restore exited with code 1". Null on success. */
  reason: string | null;
  stages: StageOutcome[];
  durationMs: number;
  stdout: CapturedText;
  stderr: CapturedText;
  output: StoredOutput;
  /** PIDs that survived the kill. Normally empty. */
  survivors: number[];
  /** The SSH failure, if any. `reason` contains the message. */
  ssh?: SshProblem;
  /** After a success over SSH, the connection's control socket. Each login has its own, and another `ssh` can share it. */
  sshSocket?: string;
}

/**
 * `lost` means that the command started and its outcome is unknown; it may still be running. All other kinds mean that
 * it did not start.
 */
export type SshProblem =
  | { kind: 'unreachable' | 'busy'; refused?: RefusedLogin }
  /** `event` says what happened, for a caller that knows the outcome. */
  | { kind: 'lost'; event?: string }
  | { kind: 'host-key'; key: HostKey };

/** Masked output kept in memory for assertions. `truncated` is true if it exceeded `keepBytes`. */
export interface CapturedText {
  text: string;
  truncated: boolean;
}

export type RunTool = (request: ToolRequest) => Promise<ToolOutcome>;
