/** Runs the released backup jobs of the new site once, so that its first backup need not wait for their schedule. */
import { EngineError } from '../../../contract/errors.ts';
import { listBackupJobs, type NormalItem } from '../../../contract/return-to-normal.ts';
import { DAY_MS, joinWithAnd, toSentence } from '../../../contract/wording.ts';
import { findErrorLine } from '../../backups/core/run-program.ts';
import { maskFoundSecrets } from '../../base/secrets/typed-secrets.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readNewSites, recordSiteEvent, type SiteJournal } from '../../recovery/incident/new-sites.ts';
import { recordEvidence } from '../nightly/record-protection.ts';
import { findNormalList } from './find-item.ts';
import { createRequest, readOwnMessages } from './release-job.ts';

interface Request {
  incident: string;
  by: string;
  signal: AbortSignal;
  onJob(name: string): void;
}

/** @throws EngineError `refused` if there is no such job, or one is still paused */
export function requireBackupJobs(journal: SiteJournal, incident: string): NormalItem[] {
  const jobs = listBackupJobs(findNormalList(journal, incident) ?? { items: [] });
  if (jobs.length === 0)
    throw new EngineError('refused', 'The new site has no cron job or timer that is known to write backups.', {
      hint: 'Start the backup yourself, then verify it.',
    });
  const paused = jobs.filter(({ state }) => state !== 'done').map(({ id }) => id);
  if (paused.length > 0)
    throw new EngineError('refused', `No backup was made, because of the paused ${joinWithAnd(paused)}.`, {
      hint: 'Release the backup jobs first.',
    });
  return jobs;
}

/**
 * After a failure, a job of the same system that may prune is left out, because the backup that it relies on is missing.
 * @throws EngineError as `requireBackupJobs`, or `bad` once the other jobs have run
 */
export async function runBackupJobs(folder: DataFolder, { incident, by, signal, onJob }: Request): Promise<void> {
  const { journal } = folder;
  const sites = readNewSites(journal);
  const failures: { rebuild: string; text: string; hint: string }[] = [];
  for (const { id, job, systems } of requireBackupJobs(journal, incident)) {
    const site = sites.find(({ system }) => systems.includes(system));
    const command = job?.backup?.run;
    if (site === undefined || job === undefined || command === undefined) continue;
    const { rebuild } = site;
    if (job.backup?.may_prune !== false && failures.some((failure) => failure.rebuild === rebuild)) {
      failures.push({ rebuild, text: `${job.name} was not run, because it may prune.`, hint: '' });
      continue;
    }
    onJob(job.name);
    const request = createRequest(folder, rebuild, command);
    recordSiteEvent(journal, { type: 'normal.backing-up', data: { rebuild, item: id } }, by);
    const { ok, reason, stdout, stderr } = await folder.runTool({ ...request, timeoutMs: DAY_MS, signal });
    signal.throwIfAborted();
    if (ok) continue;
    const text = `${job.name} failed on ${job.site}. ${toSentence(reason ?? 'It was stopped')}`;
    recordEvidence(folder, site, { item: 'backup', state: 'failed', text });
    // The job's output can quote the site's secrets, so it is shown but not recorded.
    const error = findErrorLine(stderr.text) ?? findErrorLine(stdout.text);
    const cause = error === null ? '' : `Its error: ${toSentence(maskFoundSecrets(error, 'log'))} `;
    const hint =
      readOwnMessages(stderr.text).trim() || `${cause}To see all output, run “${command}” on ${job.site} as root.`;
    failures.push({ rebuild, text, hint });
  }
  if (failures.length === 0) return;
  const hints = failures.map(({ hint }) => hint).filter((hint) => hint !== '');
  throw new EngineError('bad', failures.map(({ text }) => text).join(' '), { hint: hints.join(' ') });
}
