/**
 * Keeps the printed steps of each system, because the start page asks on every refresh whether the kit and the plan are
 * out of date. A plan for printing is built from a new journal reader, so it never gets older steps.
 */
import { statSync } from 'node:fs';
import type { Runbook } from '../../../contract/runbook.ts';
import { systemFolder } from '../../snapshots/store/paths.ts';
import { readShapes } from '../../script-writer/backup-shape.ts';
import { type StepSources, type SystemSteps, systemSteps } from '../recovery-script/system-steps.ts';

export type PrintedSteps = Pick<SystemSteps, 'procedures' | 'snapshot'>;

interface Cached {
  at: number;
  /** Compared by identity. A runbook is only parsed again if one of its files has changed. */
  inputs: unknown[];
  steps: PrintedSteps;
}

/** The steps also read files that are not compared, such as a CA certificate. */
const MAX_AGE_MS = 10 * 60_000;
const CACHES = new WeakMap<object, Map<string, Cached>>();

/** @param runbooks All runbooks of one system. */
export function readPrintedSteps(sources: StepSources, runbooks: readonly Runbook[], now: number): PrintedSteps {
  const { dataDir, journal, suspicions = [] } = sources;
  const system = runbooks[0]?.front.system ?? '';
  // Snapshots and their notes are renamed into this folder, which changes its time.
  const snapshots = statSync(systemFolder(dataDir, system), { throwIfNoEntry: false })?.mtimeMs;
  const inputs = [snapshots, JSON.stringify(suspicions), ...runbooks, ...readShapes(journal)];
  const cache = CACHES.get(journal) ?? new Map<string, Cached>();
  CACHES.set(journal, cache);
  const found = cache.get(system);
  const isSame =
    found?.inputs.length === inputs.length && found.inputs.every((input, index) => input === inputs[index]);
  if (isSame && Math.abs(now - found.at) < MAX_AGE_MS) return found.steps;
  const { procedures, snapshot } = systemSteps(sources, runbooks);
  const steps = { procedures, snapshot };
  cache.set(system, { at: now, inputs, steps });
  return steps;
}
