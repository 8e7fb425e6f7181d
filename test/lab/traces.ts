/** Finds processes, mounts and files that were left behind after the lab was shut down. */
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import type { LabPlace } from './unit.ts';

/** Returns a description of each leftover that still refers to this lab's state folder. */
export function tracesOf({ state }: LabPlace): string[] {
  return [
    ...processesIn(state),
    ...mountsBelow(state),
    ...(existsSync(state) ? [`the folder ${state}: ${readdirSync(state).join(', ')}`] : []),
  ];
}

/** Returns running processes that have the folder in their command line, working directory or executable path. */
function processesIn(folder: string): string[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/u.test(name) && Number(name) !== process.pid)
    .flatMap((pid) => {
      const words = read(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8'))
        .replaceAll('\0', ' ')
        .trim();
      const places = [
        words,
        read(() => readlinkSync(`/proc/${pid}/cwd`)),
        read(() => readlinkSync(`/proc/${pid}/exe`)),
      ];
      return words !== '' && places.some((text) => text.includes(`${folder}/`) || text.endsWith(folder))
        ? [`process ${pid}: ${words.slice(0, 160)}`]
        : [];
    });
}

function mountsBelow(folder: string): string[] {
  return readFileSync('/proc/mounts', 'utf8')
    .split('\n')
    .map((line) => line.split(' ')[1] ?? '')
    .filter((path) => path.startsWith(`${folder}/`))
    .map((path) => `mount ${path}`);
}

/** A process may exit while it is being inspected. */
function read(look: () => string): string {
  try {
    return look();
  } catch {
    return '';
  }
}
