/** Rehearses a newly saved runbook, to learn which of its steps work and how long they take. */
import type { KeptRunbook } from '../../../contract/proposed-check.ts';
import type { RestoreTest } from '../../../contract/restore-test.ts';
import { isOnServer } from '../../../contract/system-answers.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { canIsolateRehearsal } from '../../recovery/run/manager/sandbox-resources.ts';
import { offerParts } from './offer-parts.ts';
import { rehearseSystems } from '../rehearsal/rehearse-systems.ts';

export interface Rehearsed extends Pick<KeptRunbook, 'rehearsal' | 'untried'> {
  /** Duration in milliseconds of each successful step, keyed by step id. */
  worked: ReadonlyMap<string, number>;
}

interface RehearsalRequest {
  path: string;
  by: string;
  /** Passphrases entered by the user, keyed by their names in the system file. */
  typed: Readonly<Record<string, string>>;
  signal: AbortSignal;
}

export const notRehearsed = (untried: string): Rehearsed => ({ rehearsal: null, untried, worked: new Map() });

/** Returns true if rehearsing these backups would run a database server without isolation. */
export function isRehearsalUnisolated({ options }: DataFolder, proofs: readonly RestoreTest[]): boolean {
  const needsServer = (proof: RestoreTest): boolean => offerParts(proof).some(isOnServer);
  return proofs.some(needsServer) && !canIsolateRehearsal(options.env, options.dataDir);
}

export async function rehearseSaved(
  folder: DataFolder,
  { path, by, typed, signal }: RehearsalRequest,
): Promise<Rehearsed> {
  const { system } = folder.library.find(path).runbook.front;
  const results = await rehearseSystems(folder, { systems: [path], by, signal, secrets: { [system]: typed } });
  const { run = null, ok = false, problem = null } = results.find((one) => one.system === system) ?? {};
  if (run === null) return notRehearsed(problem ?? '');
  const { steps, server_isolated } = folder.runs.view(run);
  const worked = steps.filter((step) => step.state === 'succeeded' && !step.simulated);
  return {
    rehearsal: { run, ok, ...(server_isolated === undefined ? {} : { server_isolated }) },
    untried: problem,
    worked: new Map(worked.map((step) => [step.id, Math.round(step.tool_s * 1000)])),
  };
}
