/** Runs an auxiliary command, such as a poll, an assertion or a stop command. Its output is not stored. */
import { toDiskError } from '../../../base/files/durable-file.ts';
import type { HostWait, OutputSink, StoredOutput, ToolOutcome } from '../../../base/tool/tool.ts';
import type { StepState } from '../state/state.ts';
import { runForStep } from './confinement.ts';
import type { RunContext } from './run-context.ts';
import { errorMessage } from '../../../../contract/error-message.ts';

export interface HelperRequest {
  argv: readonly string[];
  /** The step that the command is written in. */
  step?: StepState;
  cwd: string;
  env: Readonly<Record<string, string>>;
  marker: string;
  timeoutMs?: number;
  signal?: AbortSignal;
  hostWait?: HostWait | undefined;
}

export function runHelper(context: RunContext, { argv, step, ...settings }: HelperRequest): Promise<ToolOutcome> {
  const request = {
    ...settings,
    stages: [argv],
    okExitCodes: [0],
    redactor: context.redactor(),
    output: discardOutput(),
  };
  return step === undefined ? context.runTool(request) : runForStep(context, step, request);
}

export function discardOutput(): OutputSink {
  return {
    write: () => {},
    ready: () => Promise.resolve(),
    finish: () => Promise.resolve({ sha256: EMPTY_SHA256, size: 0 }),
  };
}

/** SHA-256 of empty input. */
const EMPTY_SHA256 = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';

/**
 * Stores a command's output in a blob. The blob is opened lazily, because many commands print nothing and can share the
 * empty blob. A disk error does not stop the command; the audit log notes that the output is missing.
 */
export function storeOutput(host: Pick<RunContext, 'journal' | 'record' | 'fault'>, step: string): OutputSink {
  let sink: OutputSink | null = null;
  let refusal: unknown = null;
  const lost = async (thrown: unknown): Promise<StoredOutput> => {
    const why = errorMessage(thrown);
    const reason = `The output of step ${step} could not be stored: ${why}`.slice(0, 2000);
    let nothing: StoredOutput = { sha256: EMPTY_SHA256, size: 0 };
    await host.record(() => {
      nothing = host.journal.blobs.put(new Uint8Array()); // The result references this blob, so it must exist.
      return [{ type: 'run.fault', data: { reason } }];
    });
    return nothing;
  };
  return {
    write(bytes) {
      if (refusal !== null) return;
      try {
        (sink ??= host.journal.blobs.sink()).write(bytes);
      } catch (thrown) {
        refusal = toDiskError(thrown, 'storing output');
      }
    },
    ready: () => sink?.ready() ?? Promise.resolve(),
    async finish() {
      if (refusal !== null) return lost(refusal);
      try {
        return await (sink?.finish() ?? host.journal.blobs.put(new Uint8Array()));
      } catch (thrown) {
        return lost(thrown);
      }
    },
  };
}
