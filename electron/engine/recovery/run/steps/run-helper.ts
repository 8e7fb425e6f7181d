/** Runs a program that is not a step's own work: a poll, an assertion's program, a stop command. Its output is not kept. */
import { toDiskError } from '../../../base/files/durable-file.ts';
import type { OutputSink, StoredOutput, ToolOutcome } from '../../../base/tool/tool.ts';
import type { RunContext } from './run-context.ts';
import { messageOf } from '../../../../contract/errors.ts';

export interface HelperRequest {
  argv: readonly string[];
  cwd: string;
  env: Readonly<Record<string, string>>;
  marker: string;
  timeoutMs?: number;
  signal?: AbortSignal;
}

export function runHelper(context: RunContext, { argv, ...request }: HelperRequest): Promise<ToolOutcome> {
  return context.runTool({
    ...request,
    stages: [argv],
    okExitCodes: [0],
    redactor: context.redactor(),
    output: discardOutput(),
  });
}

export function discardOutput(): OutputSink {
  return {
    write: () => {},
    ready: () => Promise.resolve(),
    finish: () => Promise.resolve({ sha256: EMPTY_SHA256, size: 0 }),
  };
}

/** SHA-256 of nothing. */
export const EMPTY_SHA256 = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';

/**
 * Keeps what a step's program prints, in a blob that is opened at the first byte: many programs say nothing, and nothing is
 * the same blob every time. A disk that cannot keep it does not end the program: what it did stands, and the record says
 * that its output is missing.
 */
export function storeOutput(host: Pick<RunContext, 'journal' | 'record' | 'fault'>, step: string): OutputSink {
  let sink: OutputSink | null = null;
  let refusal: unknown = null;
  const lost = async (thrown: unknown): Promise<StoredOutput> => {
    const why = messageOf(thrown);
    const reason = `What step ${step} printed could not be kept: ${why}`.slice(0, 2000);
    let nothing: StoredOutput = { sha256: EMPTY_SHA256, size: 0 };
    await host.record(() => {
      nothing = host.journal.blobs.put(new Uint8Array()); // the result names it, so it has to be there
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
