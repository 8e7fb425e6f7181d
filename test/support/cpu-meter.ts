/** Samples the CPU time of this process and its descendants, which include the hosts of a lab. Linux only. */
import { readFileSync } from 'node:fs';
import { attempt } from '../../electron/engine/base/platform/attempt.ts';
import { livingProcesses } from '../../electron/engine/base/tool/process-table.ts';

const TICKS_PER_S = 100;
const SAMPLE_MS = 250;

/** Fields 14 to 17 of proc(5) are the process's own time, and that of its ended children. */
function ticksOf(pid: number): number {
  const stat = attempt(() => readFileSync(`/proc/${pid}/stat`, 'latin1')) ?? '';
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0);
}

function readCpuSeconds(): number {
  const children = Map.groupBy(livingProcesses(), ({ parent }) => parent);
  const pids = [process.pid];
  for (const pid of pids) pids.push(...(children.get(pid) ?? []).map((child) => child.pid));
  return pids.reduce((sum, pid) => sum + ticksOf(pid), 0) / TICKS_PER_S;
}

export class CpuMeter {
  readonly #samples: { at: number; seconds: number }[] = [];
  /** Reading the process table is not part of the measured work. */
  #ownSeconds = 0;

  constructor() {
    this.#sample();
    setInterval(() => this.#sample(), SAMPLE_MS).unref();
  }

  /** Returns the CPU seconds between two times of the wall clock. */
  between(fromMs: number, toMs: number): number {
    this.#sample();
    const first = this.#samples.findLast(({ at }) => at <= fromMs);
    const last = this.#samples.find(({ at }) => at >= toMs);
    return (last?.seconds ?? Number.NaN) - (first?.seconds ?? Number.NaN);
  }

  #sample(): void {
    const before = process.threadCpuUsage();
    this.#samples.push({ at: Date.now(), seconds: readCpuSeconds() - this.#ownSeconds });
    const { user, system } = process.threadCpuUsage(before);
    this.#ownSeconds += (user + system) / 1e6;
  }
}
