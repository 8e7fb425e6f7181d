/** Turns the reports of a backup reader into lines of the step's output. */
import type { BackupContext } from '../../../backups/core/context.ts';
import type { Clock } from '../../../base/platform/clock.ts';
import { TransferMeter } from '../../../base/tool/transfer-meter.ts';

/** A pass that has been silent for this long gives way to a smaller one. */
const SILENT_MS = 10_000;

/** Passes can overlap, such as those over an archive and a dump in it. Only the largest is measured. */
export function printProgress(
  clock: Pick<Clock, 'uptime'>,
  printText: (text: string) => void,
): BackupContext['progress'] {
  const print = (line: string): void => printText(`${line}\n`);
  const announced = new Set<string>();
  let pass: { doing: string; meter: TransferMeter; at: number } | undefined;
  return (doing, done, total, unit) => {
    if (!announced.has(doing)) print(`… ${doing}`);
    announced.add(doing);
    if (unit !== 'bytes' || done === undefined || total === undefined) return;
    const at = clock.uptime();
    if (pass !== undefined) {
      const { meter } = pass;
      const isSame = doing === pass.doing && total === meter.total;
      if (isSame && done >= meter.done) {
        pass.at = at;
        return meter.report(done);
      }
      const isActive = meter.done < meter.total && at - pass.at < SILENT_MS;
      if (!isSame && isActive && total <= meter.total) return;
    }
    pass = { doing, at, meter: new TransferMeter({ clock, print }, total, done) };
  };
}
