/** Rehearses a text before it is saved, so that a crash cannot leave a file that calls untried commands tried. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeError, EngineError } from '../../../contract/errors.ts';
import type { KeptRunbook } from '../../../contract/proposed-check.ts';
import { isFinalRunStatus } from '../../../contract/run/final-status.ts';
import { toSentence } from '../../../contract/wording.ts';
import type { DataFolder } from '../data-folder/open-data-folder.ts';
import { runWithAnswers } from '../../recovery/run/manager/run-with-answers.ts';
import { createTemporaryFolder, removeAfter } from '../../base/tool/temporary-folder.ts';

export interface Rehearsed extends Pick<KeptRunbook, 'rehearsal' | 'untried'> {
  /** Milliseconds by the id of each step that worked. */
  worked: ReadonlyMap<string, number>;
}

interface RehearsalRequest {
  file: string;
  text: string;
  by: string;
  /** A passphrase that a person typed, and its name in the runbook. */
  typed: { name: string; value: string } | null;
  signal: AbortSignal;
}

export const notRehearsed = (untried: string): Rehearsed => ({ rehearsal: null, untried, worked: new Map() });

export function rehearseDraft(folder: DataFolder, request: RehearsalRequest): Promise<Rehearsed> {
  return removeAfter(createTemporaryFolder(join(folder.dataDir, 'scratch')), async (temporary) => {
    const path = join(temporary, request.file);
    writeFileSync(path, request.text);
    try {
      return await rehearse(folder, path, request);
    } catch (thrown) {
      if (thrown instanceof EngineError) return notRehearsed(`The rehearsal could not start. ${describeError(thrown)}`);
      throw thrown;
    }
  });
}

async function rehearse(
  { runs, people, dataDir, library }: DataFolder,
  path: string,
  { by, typed, signal }: RehearsalRequest,
): Promise<Rehearsed> {
  const { runbook } = library.find(path);
  const abort = { reason: 'The first rehearsal of a draft did not reach its end', by };
  const isAsked = typed !== null && runbook.front.secrets?.[typed.name] !== undefined;
  const answers = isAsked ? { secrets: { [typed.name]: { env: 'typed' } } } : {};
  const options = { people, folder: dataDir, env: { typed: typed?.value } };
  const live = await runs.start({ id: path, mode: 'rehearsal', params: {}, operator: by }, 'auto', answers);
  const { state, why } = await runWithAnswers(live, answers, { ...options, signal });
  const { steps } = runs.view(live.id);
  if (!isFinalRunStatus(state)) await runWithAnswers(await runs.resume(live.id, { pace: 'auto', abort }), {}, options);
  const failed = steps.find((step) => step.state === 'failed');
  const missing = steps.flatMap((step) => step.missing);
  const reason =
    missing.length > 0
      ? `Install ${missing.join(' and ')}, then rehearse the runbook.`
      : toSentence(failed?.reason ?? why);
  return {
    rehearsal: { run: live.id, ok: state === 'succeeded' },
    untried:
      state === 'succeeded'
        ? null
        : `The rehearsal stopped${failed === undefined ? '' : ` at "${failed.title}"`}. ${reason}`,
    worked: new Map(
      steps
        .filter((step) => step.state === 'succeeded' && !step.simulated)
        .map((step) => [step.id, Math.round(step.tool_s * 1000)]),
    ),
  };
}
