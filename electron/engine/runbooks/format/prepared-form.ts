/** The form in which runbooks that were parsed at build time are stored. */
import { z } from 'zod';
import type { Runbook } from '../../../contract/runbook.ts';
import type { RunbookReadResult } from './parse.ts';

/** The steps are most of the data and are not needed to list a runbook, so they stay JSON text until they are read. */
type PreparedRunbook = Omit<Runbook, 'steps'> & { steps: string };
type Prepared = Omit<RunbookReadResult, 'runbook' | 'parts'> & { runbook: PreparedRunbook; parts: PreparedRunbook[] };

/** Keyed by the hex SHA-256 of the file. Paths are empty, because identical content can be stored anywhere. */
export type PreparedRunbooks = Readonly<Record<string, Prepared>>;

/** The steps were validated by the build that stored them. */
const Steps = z.custom<Runbook['steps']>();

export function toPrepared(read: RunbookReadResult, runbook: Runbook): Prepared {
  const pack = (one: Runbook): PreparedRunbook => ({ ...one, steps: JSON.stringify(one.steps) });
  return { ...read, runbook: pack(runbook), parts: read.parts.map(pack) };
}

export function fromPrepared(prepared: Prepared, path: string): RunbookReadResult {
  const unpack = (one: PreparedRunbook): Runbook => {
    let steps: Runbook['steps'] | undefined;
    return {
      ...one,
      path,
      get steps() {
        return (steps ??= Steps.parse(JSON.parse(one.steps)));
      },
    };
  };
  return { ...prepared, runbook: unpack(prepared.runbook), parts: prepared.parts.map(unpack) };
}
