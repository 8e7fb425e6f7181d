/**
 * The `clock` probe checks the wall clock against the three sources available offline: a time daemon, the hardware
 * clock and the journal.
 */
import { join } from 'node:path';
import type { Evidence } from '../../../../contract/readiness.ts';
import { durationSeconds } from '../../../../contract/scalars.ts';
import { formatDuration } from '../../../../contract/wording.ts';
import { namesInFolder, tryReadText } from '../../../base/files/file-access.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { runProgram } from '../../../backups/core/run-program.ts';
import { fail, unknown, pass } from '../../../backups/core/outcome.ts';
import type { ProbeContext, ProbeRunner } from '../probe.ts';
import { AUDIT_LOG_SOURCE, isAuditLogSource, timeSourceName } from '../../../../contract/time-sources.ts';

interface TimeSource {
  name: string;
  /** Wall clock time minus this source's time, in seconds. */
  skew_s: number;
}

export const probeClock: ProbeRunner<'clock'> = async (probe, context) => {
  const limit = durationSeconds(probe.max_skew);
  const behind = behindJournal(context);
  if (behind !== null)
    return fail(
      `The system clock was set back: it is ${formatDuration(behind)} behind the last audit log entry. Set the correct time.`,
      {
        behind_s: behind,
      },
    );
  const witnesses = [
    ...sinceJournal(context),
    ...readHardwareClocks('/sys/class/rtc', context.clock.now()),
    ...(await timeDaemon(context)),
  ];
  const evidence: Evidence = {
    max_skew_s: limit,
    witnesses: witnesses.map(({ name, skew_s }) => ({ name, skew_s: Math.round(skew_s) })),
  };
  const skewed = witnesses.find((witness) => Math.abs(witness.skew_s) > limit);
  if (skewed !== undefined)
    return fail(
      `The system clock is ${formatDuration(skewed.skew_s)} ${skewed.skew_s > 0 ? 'ahead of' : 'behind'} ${timeSourceName(skewed.name)}; the limit is ${formatDuration(limit)}.`,
      evidence,
    );
  const independent = witnesses.filter((witness) => !isAuditLogSource(witness.name));
  if (independent.length === 0)
    return unknown(
      'no-source',
      'No independent time source is available. Check the system clock manually and confirm it.',
      evidence,
    );
  return pass(`The system clock matches ${independent.map((witness) => witness.name).join(' and ')}.`, evidence);
};

/**
 * Returns how many seconds the wall clock is behind the latest entry, or null if it is not. Small corrections are
 * tolerated.
 */
function behindJournal({ lastClock, clock }: ProbeContext): number | null {
  if (lastClock === undefined || lastClock === null) return null;
  const behind = Math.floor((lastClock.wall - clock.now()) / 1000);
  return behind > 2 ? behind : null;
}

/** Within one boot, the wall clock must advance by the same amount as the uptime. */
function sinceJournal({ lastClock, clock }: ProbeContext): TimeSource[] {
  if (lastClock === undefined || lastClock === null || lastClock.boot !== clock.bootId()) return [];
  return [{ name: AUDIT_LOG_SOURCE, skew_s: (clock.now() - lastClock.wall - (clock.uptime() - lastClock.up)) / 1000 }];
}

/** Reads the hardware clocks (RTC). They have a resolution of one second, so a skew of up to one second is ignored. */
export function readHardwareClocks(folder: string, now: number): TimeSource[] {
  return namesInFolder(folder).flatMap((name) => {
    const seconds = tryReadText(join(folder, name, 'since_epoch'));
    if (seconds === null) return []; // Skip unreadable clocks.
    const skew = now / 1000 - Number(seconds);
    return [{ name: 'the hardware clock', skew_s: Math.abs(skew) <= 1 ? 0 : skew }];
  });
}

/** chrony reports the offset and whether it is synchronised. An unsynchronised chrony is ignored. */
async function timeDaemon(context: ProbeContext): Promise<TimeSource[]> {
  const chronyc = findProgramPath('chronyc', context.env);
  if (chronyc === null) return [];
  const outcome = await runProgram(context, {
    argv: [chronyc, '-n', '-c', 'tracking'],
    cwd: context.scratchDir,
    timeoutMs: 5_000,
  });
  return outcome.ok ? parseChronyTracking(outcome.stdout.text) : [];
}

/**
 * Parses `chronyc -c tracking`. The fields are reference id, address, stratum, time and system clock offset in seconds,
 * with the leap status last.
 */
export function parseChronyTracking(line: string): TimeSource[] {
  const fields = line.trim().split(',');
  const offset = Number(fields[4]);
  const leap = fields.at(-1);
  return fields.length < 13 || Number.isNaN(offset) || leap === 'Not synchronised'
    ? []
    : [{ name: "chrony's time servers", skew_s: offset }];
}
