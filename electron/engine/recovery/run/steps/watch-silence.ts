/** Journals a warning when a tool produces no output for too long, once per period of silence. */
import type { StepState } from '../state/state.ts';
import { durationSeconds } from '../../../../contract/scalars.ts';
import type { ToolInput } from '../../../base/tool/tool.ts';
import type { RunContext } from './run-context.ts';

export interface SilenceWatch {
  noteOutput(): void;
  /** Reading input counts as activity. */
  watchInput(input: ToolInput): ToolInput;
  end(): void;
}

export function watchSilence(context: RunContext, step: StepState): SilenceWatch {
  const alarm = step.plan.block.quiet_alarm;
  if (alarm === undefined) return { noteOutput: () => {}, watchInput: (input) => input, end: () => {} };
  const limit = durationSeconds(alarm) * 1000;
  const stop = new AbortController();
  let last = context.clock.uptime();
  let reported = false;
  const watch = async (): Promise<void> => {
    while (!stop.signal.aborted) {
      const left = last + limit - context.clock.uptime();
      if (left > 0 || reported) {
        await context.clock.sleep(Math.max(left, reported ? limit : 1), stop.signal);
        continue;
      }
      reported = true;
      const silent_ms = Math.round(context.clock.uptime() - last);
      await context.record(() => [{ type: 'step.quiet', data: { step: step.plan.path, silent_ms } }], stop.signal);
    }
  };
  watch().catch((thrown: unknown) => context.fault(thrown));
  const noteOutput = (): void => {
    last = context.clock.uptime();
    reported = false;
  };
  async function* watchStream(stream: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of stream) {
      noteOutput();
      yield chunk;
    }
  }
  return {
    noteOutput,
    watchInput: (input) => ('stream' in input ? { ...input, stream: watchStream(input.stream) } : input),
    end: () => stop.abort(),
  };
}
