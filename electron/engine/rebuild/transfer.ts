/** Prints the progress of a stream that is sent to the host. */
import { formatTransfer } from '../../contract/transfer-progress.ts';
import type { TaskContext } from './task.ts';

const EVERY_MS = 2_000;

/** A transfer that ends before its first line is due prints nothing. */
export async function* withProgress(
  { clock, print }: Pick<TaskContext, 'clock' | 'print'>,
  total: number,
  stream: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const begun = clock.uptime();
  let sent = 0;
  let shown = begun;
  const show = (bytes: number): void => {
    shown = clock.uptime();
    print(formatTransfer(bytes, total, (shown - begun) / 1000));
  };
  for await (const chunk of stream) {
    yield chunk;
    sent += chunk.length;
    if (clock.uptime() - shown >= EVERY_MS) show(sent);
  }
  if (shown > begun) show(total);
}
