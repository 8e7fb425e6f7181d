/** Rehearses a newly saved runbook. The rehearsal never prompts and never leaves a run open. */
import { describeDataOnly } from '../../../contract/rebuild.ts';
import { describeError, EngineError } from '../../../contract/errors.ts';
import type { KeptRunbook } from '../../../contract/proposed-check.ts';
import type { BackupProof } from '../../../contract/prove.ts';
import { isFinalRunStatus } from '../../../contract/run/final-status.ts';
import { stageRequestOf } from '../../../contract/step.ts';
import { isOnServer } from '../../../contract/system-answers.ts';
import { toSentence } from '../../../contract/wording.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { runWithAnswers } from '../../recovery/run/manager/run-with-answers.ts';
import { canIsolateRehearsal } from '../../recovery/run/manager/scratch-resources.ts';
import { offerParts } from './offer-parts.ts';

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
export function isRehearsalUnisolated({ options }: DataFolder, proofs: readonly BackupProof[]): boolean {
  const needsServer = (proof: BackupProof): boolean => offerParts(proof).some(isOnServer);
  return proofs.some(needsServer) && !canIsolateRehearsal(options.env, options.dataDir);
}

export async function rehearseSaved(folder: DataFolder, request: RehearsalRequest): Promise<Rehearsed> {
  try {
    return await rehearse(folder, request);
  } catch (thrown) {
    if (thrown instanceof EngineError) return notRehearsed(`The rehearsal failed to start. ${describeError(thrown)}`);
    throw thrown;
  }
}

async function rehearse(
  { runs, people, dataDir, library }: DataFolder,
  { path, by, typed, signal }: RehearsalRequest,
): Promise<Rehearsed> {
  const abort = { reason: 'The initial rehearsal of the saved runbook did not complete', by };
  // Confirming automatically is safe, because a rehearsal only restores to temporary targets and sandboxes.
  const restores = library.find(path).runbook.steps.filter(({ block }) => stageRequestOf(block) !== undefined);
  const answers = {
    secrets: Object.fromEntries(Object.keys(typed).map((name) => [name, { env: name }])),
    point_of_no_return: Object.fromEntries(restores.map(({ id }) => [id, id])),
  };
  const options = { people, folder: dataDir, env: typed };
  const live = await runs.start({ id: path, mode: 'rehearsal', params: {}, operator: by }, 'auto', answers);
  const { state, why } = await runWithAnswers(live, answers, { ...options, signal });
  const { steps, server_isolated, rebuild } = runs.view(live.id);
  if (!isFinalRunStatus(state)) await runWithAnswers(await runs.resume(live.id, { pace: 'auto', abort }), {}, options);
  const failed = steps.find((step) => step.state === 'failed');
  const lacking = rebuild?.lacking === undefined ? null : describeDataOnly(rebuild.lacking);
  const missing = steps.flatMap((step) => step.missing);
  const reason =
    missing.length > 0
      ? `Install ${missing.join(' and ')}, then rehearse the runbook.`
      : toSentence(failed?.reason ?? why);
  return {
    rehearsal: {
      run: live.id,
      ok: state === 'succeeded',
      ...(server_isolated === undefined ? {} : { server_isolated }),
    },
    untried:
      state === 'succeeded'
        ? lacking
        : `The rehearsal stopped${failed === undefined ? '' : ` at "${failed.title}"`}. ${reason}`,
    worked: new Map(
      steps
        .filter((step) => step.state === 'succeeded' && !step.simulated)
        .map((step) => [step.id, Math.round(step.tool_s * 1000)]),
    ),
  };
}
