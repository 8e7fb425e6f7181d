/** `npm run lab:up [unit…] | lab:down [unit…] | lab:status` starts, stops or lists the lab's services. */
import { existsSync, readdirSync, rmdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { createRedactor } from '../../electron/engine/base/secrets/create-redactor.ts';
import { labPlace, say } from './place.ts';
import { allUnits, inOrder } from './registry.ts';
import { tracesOf } from './traces.ts';
import type { LabPlace, LabUnit } from './unit.ts';

export interface Started {
  /** Units that this call started, in order. */
  started: LabUnit[];
  /** Units that were skipped because they or a dependency cannot run on this machine, with the reason. */
  left: Map<string, string>;
  /** Units that should run here but failed to start, and their dependants. */
  failed: Map<string, string>;
}

/** Most failures are transient, such as a busy mirror or a dropped connection. */
const TRIES = 3;
const PAUSE_MS = 10_000;

/**
 * Starts the units in order. A unit that cannot run here is reported and skipped, along with its dependants. A unit
 * that fails is retried. If it still fails, its dependants are not started, but all other units are.
 */
export async function bringUp(place: LabPlace, units: readonly LabUnit[], pauseMs = PAUSE_MS): Promise<Started> {
  const started: LabUnit[] = [];
  const left = new Map<string, string>();
  const failed = new Map<string, string>();
  for (const unit of units) {
    const broken = unit.needs.find((name) => failed.has(name));
    const reason = await reasonToLeave(unit, left);
    if (broken !== undefined) {
      failed.set(unit.name, `it needs ${broken}, which did not come up`);
      say(`not started: ${unit.name} needs ${broken}`);
    } else if (reason !== null) {
      left.set(unit.name, reason);
      say(`LEFT OUT ${unit.name}: ${reason}`);
    } else if ((await unit.status(place)) !== null) say(`${unit.name} is up already`);
    else {
      say(`starting ${unit.name} (${unit.fidelity}): ${unit.what}`);
      const before = Date.now();
      started.push(unit);
      const fault = await startUnit(unit, place, pauseMs);
      if (fault === null) say(`${unit.name} is up after ${((Date.now() - before) / 1000).toFixed(1)} s`);
      else failed.set(unit.name, fault);
    }
  }
  return { started, left, failed };
}

/** @returns null if the unit started, otherwise the error from the last attempt */
async function startUnit(unit: LabUnit, place: LabPlace, pauseMs: number): Promise<string | null> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      await unit.up(place);
      return null;
    } catch (error) {
      const reason = reasonOf(error);
      say(`${unit.name} did not come up (try ${attempt} of ${TRIES}): ${reason}`);
      if (attempt === TRIES) return reason;
      await pause(pauseMs * attempt);
    }
  }
}

/** Redacts the proxy password, which some programs print when they cannot connect. */
function reasonOf(error: unknown): string {
  return createRedactor([], process.env).text(error instanceof Error ? error.message.trim() : String(error));
}

async function reasonToLeave(unit: LabUnit, left: ReadonlyMap<string, string>): Promise<string | null> {
  const need = unit.needs.find((name) => left.has(name));
  return need === undefined ? unit.missing() : `it needs ${need}, which is left out`;
}

/**
 * Stops the units in reverse order. Failures are logged and returned, and do not prevent the remaining units from
 * stopping.
 */
export async function takeDown(place: LabPlace, units: readonly LabUnit[]): Promise<string[]> {
  const failed: string[] = [];
  for (const unit of [...units].reverse()) {
    try {
      await unit.down(place);
    } catch (error) {
      failed.push(`${unit.name} could not be ended: ${error instanceof Error ? error.message : String(error)}`);
    }
  }
  for (const line of failed) say(line);
  // Only remove the folder if it is empty. Any other files may not belong to the lab, and `tracesOf` reports them.
  if (existsSync(place.state) && readdirSync(place.state).length === 0) rmdirSync(place.state);
  return failed;
}

async function up(place: LabPlace, units: readonly LabUnit[]): Promise<number> {
  const { failed } = await bringUp(place, units);
  await show(place, units);
  for (const [name, reason] of failed) say(`${name} is not up: ${reason}`);
  if (failed.size > 0) say('what is up stays up; run the same command again to start the rest');
  return failed.size === 0 ? 0 : 1;
}

/** If no units are named, stops everything and checks that nothing is left behind. */
async function down(place: LabPlace, units: readonly LabUnit[], whole: boolean): Promise<number> {
  // Remove leftovers from interrupted rehearsals.
  if (whole) rmSync(join(place.state, 'rehearsals'), { recursive: true, force: true });
  const failed = await takeDown(place, units);
  const traces = whole ? tracesOf(place) : [];
  for (const trace of traces) say(`left behind: ${trace}`);
  say(
    failed.length + traces.length === 0
      ? `down: ${units.map(({ name }) => name).join(', ')}`
      : 'not everything went; see above',
  );
  return failed.length + traces.length === 0 ? 0 : 1;
}

async function show(place: LabPlace, units: readonly LabUnit[]): Promise<void> {
  for (const unit of units) {
    const offers = await unit.status(place);
    const reason = offers === null ? await unit.missing() : null;
    process.stdout.write(
      `${unit.name.padEnd(14)} ${offers === null ? 'down' : 'up  '}  ${unit.fidelity.padEnd(9)} ${unit.what}${reason === null ? '' : ` (cannot run here: ${reason})`}\n`,
    );
    for (const [name, value] of Object.entries(offers ?? {}))
      process.stdout.write(`${' '.repeat(21)}${name}: ${value}\n`);
  }
}

/** Returns the named units and their dependants, because stopping a unit also stops everything that depends on it. */
function withDependants(units: readonly LabUnit[], names: readonly string[]): LabUnit[] {
  const chosen = inOrder(units, names).filter(({ name }) => names.includes(name));
  for (const unit of units)
    if (!chosen.includes(unit) && unit.needs.some((need) => chosen.some(({ name }) => name === need)))
      chosen.push(unit);
  return units.filter((unit) => chosen.includes(unit));
}

async function main([verb, ...names]: readonly string[]): Promise<number> {
  const place = labPlace();
  const units = await allUnits();
  switch (verb) {
    case 'up':
      return up(place, names.length === 0 ? units : inOrder(units, names));
    case 'down':
      return down(place, names.length === 0 ? units : withDependants(units, names), names.length === 0);
    case 'status':
      await show(place, names.length === 0 ? units : inOrder(units, names));
      return 0;
    default:
      say('usage: lab up [unit…] | lab down [unit…] | lab status [unit…]');
      return 2;
  }
}

if (import.meta.main) {
  main(process.argv.slice(2)).then(
    (status) => {
      process.exitCode = status;
    },
    (error: unknown) => {
      say(error instanceof Error ? error.message : String(error));
      process.exitCode = 1;
    },
  );
}
