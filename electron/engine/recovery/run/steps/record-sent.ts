/** Journals how fast a task's input reached the target, for the measured link speed. */
import type { ToolOutcome, ToolRequest } from '../../../base/tool/tool.ts';
import type { RunContext } from './run-context.ts';

const SMALLEST_BYTES = 1e6;

/** The time ends with the last byte, because the target may then work for long without the link. */
export async function recordSent(
  context: RunContext,
  stdin: ToolRequest['stdin'],
  run: (stdin: ToolRequest['stdin']) => Promise<ToolOutcome>,
): Promise<ToolOutcome> {
  if (stdin === undefined || !('stream' in stdin)) return run(stdin);
  const { clock } = context;
  const data = { bytes: 0, ms: 0, until: 0 };
  async function* measure(stream: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    const begun = clock.uptime();
    for await (const chunk of stream) {
      data.bytes += chunk.length;
      yield chunk;
    }
    data.ms = Math.ceil(clock.uptime() - begun);
    data.until = Math.round(clock.now());
  }
  const outcome = await run({ ...stdin, stream: measure(stdin.stream) });
  if (outcome.ok && data.until > 0 && data.bytes >= SMALLEST_BYTES)
    await context.record(() => [{ type: 'run.sent', data }]);
  return outcome;
}
