/** Builds a probe context with real tools, real files and a real redactor. The wall clock can be adjusted. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import type { z } from 'zod';
import { Probe } from '../../electron/contract/check.ts';
import type { ProbeResult } from '../../electron/contract/readiness.ts';
import { systemClock, type Clock } from '../../electron/engine/base/platform/clock.ts';
import { withToolbox } from '../../electron/engine/checks/readiness/readiness.ts';
import { runProbe } from '../../electron/engine/checks/readiness/run-probe.ts';
import { createSecretStore } from '../../electron/engine/base/secrets/secret-store.ts';
import { createRedactor } from '../../electron/engine/base/secrets/create-redactor.ts';
import { toolEnvironment } from '../../electron/engine/base/tool/environment.ts';
import { runTool } from '../../electron/engine/base/tool/run-tool.ts';
import type { ProbeContext } from '../../electron/engine/checks/readiness/probe.ts';

/** Allows `as const` literals where the format expects arrays. */
type Written<T> = T extends readonly (infer One)[]
  ? readonly Written<One>[]
  : T extends object
    ? { readonly [K in keyof T]: Written<T[K]> }
    : T;

export interface Bench {
  folder: string;
  /** Runs a probe given in runbook syntax. Paths are relative to `folder`. */
  probe(probe: Written<z.input<typeof Probe>>, more?: Partial<ProbeContext>): Promise<ProbeResult>;
  context(more?: Partial<ProbeContext>): ProbeContext;
  remove(): void;
}

/** Creates a temporary folder with a data folder in it, and everything needed to run probes there. */
export function makeBench(secrets: Readonly<Record<string, string>> = {}): Bench {
  const folder = mkdtempSync(join(tmpdir(), 'probe-'));
  const dataDir = join(folder, 'data');
  const scratchDir = join(folder, 'data', 'scratch');
  mkdirSync(join(dataDir, 'toolbox'), { recursive: true });
  mkdirSync(scratchDir);
  const store = createSecretStore();
  for (const [name, value] of Object.entries(secrets)) store.put(name, Buffer.from(value), 'a test');
  const context = (more: Partial<ProbeContext> = {}): ProbeContext => ({
    clock: systemClock(),
    runTool,
    dataDir,
    scratchDir,
    secrets: store,
    redactor: createRedactor(store.all()),
    resolve: (path) => (isAbsolute(path) ? path : join(folder, path)),
    env: withToolbox(toolEnvironment(process.env, []), dataDir),
    nodePath: process.execPath,
    marker: `test/${folder}`,
    progress: () => {},
    signal: new AbortController().signal,
    ...more,
  });
  return {
    folder,
    context,
    probe: (probe, more) => runProbe(Probe.parse(probe), context(more)),
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}

/** Returns the system clock with the wall time shifted by `seconds`. */
export function clockAhead(seconds: number): Clock {
  const clock = systemClock();
  return { ...clock, now: () => clock.now() + seconds * 1000 };
}

/** Returns a clock whose wall time is frozen at `instant`. */
export function clockAt(instant: string): Clock {
  return { ...systemClock(), now: () => Date.parse(instant) };
}
