/** Polls during a rebuild. */
import type { RebuildContext } from './context.ts';

/**
 * Repeats `look` until it returns null, at short intervals at first.
 * @returns The last reason that `look` gave if the time ran out or waiting is hopeless, otherwise null.
 */
export async function waitUntil(
  { clock, signal, print }: Pick<RebuildContext, 'clock' | 'signal' | 'print'>,
  seconds: number,
  look: () => Promise<string | null>,
  isHopeless?: () => Promise<boolean>,
): Promise<string | null> {
  const begun = clock.uptime();
  const shown = new Set<string>();
  for (;;) {
    const reason = await look();
    const waited = clock.uptime() - begun;
    if (reason === null || signal.aborted || waited >= seconds * 1000) return reason;
    if ((await isHopeless?.()) === true) return reason;
    if (waited > 4_000 && shown.size < 5 && !shown.has(reason)) {
      shown.add(reason);
      print(`Not ready yet: ${reason}`);
    }
    await clock.sleep(Math.min(2_000, 150 + waited / 20), signal);
  }
}
