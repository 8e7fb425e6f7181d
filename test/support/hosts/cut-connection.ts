/** Ends a host's SSH sessions in the middle of a command, as a restarted firewall or VPN does. */
import type { Host } from './host.ts';

const CUTS = '/run/cuts';
const END_SESSIONS = String.raw`kill -KILL $(grep -ls "^PPid:\s*$(cat /run/sshd.pid)$" /proc/[0-9]*/status | cut -d/ -f3)`;

/**
 * Wraps a program in `/usr/bin`. The first time that its arguments match, the sessions end after it has read some of
 * its input. The program then runs on, as it would after a real loss.
 * @param patterns Shell patterns. Each causes one cut.
 */
export async function cutConnectionOnce(host: Host, program: string, patterns: readonly string[]): Promise<void> {
  const cut = `{ head -c 2048; ${END_SESSIONS}; sleep 3; cat; } | /usr/bin/${program} "$@"; exit`;
  const cases = patterns.map(
    (pattern, index) => `  ${pattern}) if mkdir ${CUTS}/${program}-${index} 2>/dev/null; then ${cut}; fi ;;`,
  );
  const script = ['#!/bin/sh', 'case $* in', ...cases, 'esac', `exec /usr/bin/${program} "$@"`, ''];
  await host.run(`mkdir -p ${CUTS}`);
  await host.write(`/usr/local/bin/${program}`, script.join('\n'), '755');
}

/** Unplugs the host for a moment. Its sessions are gone afterwards, so the laptop need not wait for a timeout. */
export async function cutLink(host: Host): Promise<void> {
  await host.setLink('down');
  await host.run(`${END_SESSIONS}; sleep 2`);
  await host.setLink('up');
}

export const countCuts = async (host: Host): Promise<number> => Number(await host.run(`ls ${CUTS} | wc -l`));
