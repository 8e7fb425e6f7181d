/** Wrappers on PATH that count the calls of real programs, and make one call fail, hang or print nothing. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const FAULT_KINDS = ['fail', 'empty', 'hang'] as const;

export interface Fault {
  program: string;
  /** The first call is 1. */
  call: number;
  kind: (typeof FAULT_KINDS)[number];
}

/** This outlasts the minute after which a stalled listing is given up. The connection then counts as dropped. */
const HANG_SECONDS = 75;

/** Creating a folder is atomic, so parallel calls get different numbers. */
const wrapperOf = (real: string, calls: string): string => `#!/bin/sh
call=1
until mkdir '${calls}'/$call 2>/dev/null; do call=$((call + 1)); done
case $(cat '${calls}'.$call 2>/dev/null) in
  fail) echo 'Input/output error' >&2; exit 255 ;;
  hang) sleep ${HANG_SECONDS}; exit 255 ;;
  empty) exit 0 ;;
esac
exec '${real}' "$@"
`;

export function wrapPrograms(folder: string, programs: readonly string[]) {
  const bin = join(folder, 'bin');
  const state = join(folder, 'calls');
  mkdirSync(bin, { recursive: true });
  for (const program of programs) {
    const real = execFileSync('sh', ['-c', 'command -v "$0"', program], { encoding: 'utf8' }).trim();
    writeFileSync(join(bin, program), wrapperOf(real, join(state, program)), { mode: 0o755 });
  }
  /** Counts from 1 again. */
  const reset = (fault?: Fault): void => {
    rmSync(state, { recursive: true, force: true });
    for (const program of programs) mkdirSync(join(state, program), { recursive: true });
    if (fault !== undefined) writeFileSync(join(state, `${fault.program}.${fault.call}`), fault.kind);
  };
  reset();
  return {
    PATH: `${bin}:${process.env['PATH'] ?? ''}`,
    reset,
    /** Lists every fault that the calls since the last reset could have had. */
    listFaults: (): Fault[] =>
      programs.flatMap((program) =>
        readdirSync(join(state, program)).flatMap((_, index) =>
          FAULT_KINDS.map((kind) => ({ program, call: index + 1, kind })),
        ),
      ),
  };
}
