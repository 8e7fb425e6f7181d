/** Exposes the `known-answer` checks of the user's runbooks to key ceremonies. */
import { resolve } from 'node:path';
import { nullIfRefused } from '../../../contract/errors.ts';
import { escrowSourcesOf } from '../../../contract/front-matter.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { isFile } from '../../base/files/file-access.ts';
import { type SampleTrial, toSampleTrial } from '../../keys/register/trials.ts';
import { runbookFolder } from '../../recovery/run/manager/start.ts';
import { fillCheck, valuesFor } from './run-readiness-checks.ts';
import { listOwnRunbooks, type SystemSources } from './system-backups.ts';

/** Canaries without a file are left out, so a ceremony never passes the key to a runbook's command unasked. */
export function listCanaries(folder: SystemSources, key: string): SampleTrial[] {
  const trials = listOwnRunbooks(folder).flatMap((runbook) => canariesOfRunbook(folder, runbook, key));
  const readable = trials.filter(({ path }) => path !== null && isFile(path));
  return [...new Map(readable.map((trial) => [trial.path, trial])).values()];
}

function canariesOfRunbook(folder: SystemSources, runbook: Runbook, key: string): SampleTrial[] {
  return runbook.checks.flatMap(({ block }) => {
    if (block.kind !== 'known-answer') return [];
    const sources = escrowSourcesOf(runbook.front.secrets?.[block.secret]);
    if (!sources.some(({ escrow, vault }) => escrow === key && vault === undefined)) return [];
    const check = nullIfRefused(() => fillCheck(block, valuesFor(folder, runbook)));
    if (check?.kind !== 'known-answer') return [];
    return nullIfRefused(() => toSampleTrial(check.answer, (path) => resolve(runbookFolder(runbook), path))) ?? [];
  });
}
