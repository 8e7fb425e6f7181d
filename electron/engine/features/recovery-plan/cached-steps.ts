/**
 * Keeps the printed steps of each system, because the start page asks on every refresh whether the kit and the plan are
 * out of date. A plan for printing is built from a new journal reader, so it never gets older steps.
 */
import { statSync } from 'node:fs';
import type { Runbook } from '../../../contract/runbook.ts';
import { systemFolder } from '../../snapshots/store/paths.ts';
import { readShapes } from '../printed-steps/backup-shape.ts';
import { type StepSources, type SystemSteps, systemSteps } from '../printed-steps/system-steps.ts';

export type PrintedSteps = Pick<SystemSteps, 'procedures' | 'snapshot'>;

interface Cached {
  at: number;
  /** Compared by identity. A runbook is only parsed again if one of its files has changed. */
  inputs: unknown[];
  /** The answers of `isLost` that the steps depend on. */
  lost: Map<string, boolean>;
  steps: PrintedSteps;
}

/** The steps also read files that are not compared, such as a CA certificate. */
const MAX_AGE_MS = 10 * 60_000;
/** The kit and the plan have different steps if a backup is on this laptop. */
const VARIANTS = 2;

const CACHES = new WeakMap<object, Map<string, Cached[]>>();

/** @param runbooks All runbooks of one system. */
export function readPrintedSteps(sources: StepSources, runbooks: readonly Runbook[], now: number): PrintedSteps {
  const { dataDir, journal, suspicions = [], isLost = () => false } = sources;
  const system = runbooks[0]?.front.system ?? '';
  // Snapshots and their notes are renamed into this folder, which changes its time.
  const snapshots = statSync(systemFolder(dataDir, system), { throwIfNoEntry: false })?.mtimeMs;
  const inputs = [snapshots, JSON.stringify(suspicions), ...runbooks, ...readShapes(journal)];
  const cache = CACHES.get(journal) ?? new Map<string, Cached[]>();
  CACHES.set(journal, cache);
  const current = (cache.get(system) ?? []).filter(
    (one) =>
      Math.abs(now - one.at) < MAX_AGE_MS &&
      one.inputs.length === inputs.length &&
      one.inputs.every((input, index) => input === inputs[index]),
  );
  const found = current.find((one) => [...one.lost].every(([at, was]) => isLost(at) === was));
  if (found !== undefined) return found.steps;
  const lost = new Map<string, boolean>();
  const noteLost = (at: string): boolean => lost.set(at, isLost(at)).get(at) === true;
  const { procedures, snapshot } = systemSteps({ ...sources, isLost: noteLost }, runbooks);
  const steps = { procedures, snapshot };
  cache.set(system, [{ at: now, inputs, lost, steps }, ...current].slice(0, VARIANTS));
  return steps;
}
