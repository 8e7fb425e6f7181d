/** IPC handlers for the audit log and reports, across all open data folders and imported runs. */
import type { LongTasks } from './long-tasks.ts';
import { capitalize } from '../../contract/wording.ts';
import { EngineError } from '../../contract/errors.ts';
import { SIZE_LIMITS } from '../../contract/limits.ts';
import type { AuditLogMatch } from '../../contract/audit-log.ts';
import type { ReplicationProgress } from '../../contract/replication.ts';
import { iso } from '../../contract/wording.ts';
import { readPrintedCheckpoint } from '../audit-log/witnesses/read-paper.ts';
import { checkpointPaper } from '../reports/signed-pages/checkpoint-paper.ts';
import { signPaper } from '../reports/signed-pages/paper.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { readNamedFile } from '../base/files/read-text-file.ts';
import type { Clock } from '../base/platform/clock.ts';
import { exportReport } from '../features/after-incident/export-report.ts';
import type { Handlers } from './serve-page.ts';

export interface AuditLogHandlerDeps {
  real: DataFolder;
  clock: Clock;
  /** Returns null if no data folder contains the run, for example because it was imported from another laptop. */
  folderOfRun(run: string): DataFolder | null;
  /** Returns the main folder first, then the demo's. */
  folders(): readonly DataFolder[];
  tasks: LongTasks;
}

/** Allows one replication at a time. Only the main audit log is replicated, never the demo's. */
function replicationHandlers({ real, tasks }: AuditLogHandlerDeps) {
  const isRunning = (): boolean => tasks.find('replicate') !== undefined;
  return {
    'record.replications': () => ({ replications: real.record.replications(), running: isRunning() }),
    'record.replicate': async (request) => {
      if (isRunning())
        throw new EngineError('refused', 'Audit log replication is already in progress.', {
          hint: 'Wait for it to finish, or cancel it.',
        });
      return tasks.run({ kind: 'replicate', title: 'Replicating the audit log', stages: ['Connect'] }, (task) => {
        const onProgress = ({ doing, done, total }: ReplicationProgress): void =>
          task.report({ stage: capitalize(doing), doing: total === 0 ? '' : `${done} of ${total} objects` });
        task.report({});
        return real.record.replicate(request, { signal: task.signal, onProgress });
      });
    },
  } satisfies Partial<Handlers>;
}

export function auditLogHandlers(host: AuditLogHandlerDeps) {
  const { real, clock, folderOfRun } = host;
  const own = (run: string): DataFolder => {
    const folder = folderOfRun(run);
    if (folder === null)
      throw new EngineError('not-found', `Run ${run} was not executed on this laptop.`, {
        hint: 'Complete and sign the report on the laptop that executed the run.',
      });
    return folder;
  };
  return {
    'record.verify': async ({ anchors, run }) => {
      const folder = run === undefined ? real : folderOfRun(run);
      return folder === null ? real.imported.verification(run ?? '') : folder.record.verify(anchors ?? []);
    },
    'record.checkpoint': () => {
      const checkpoint = { ...real.journal.checkpoint('requested from the window'), at: iso(clock.now()) };
      return { ...checkpoint, html: signPaper(real.journal, checkpointPaper(checkpoint), checkpoint) };
    },
    'record.export': async ({ run, path }) => own(run).record.exportRun(run, path),
    'record.match': async ({ text, path }) => matchAny(host, paperText(text, path)),
    ...replicationHandlers(host),
    'record.import': async ({ path }) => real.imported.add(path),
    'record.imported': async () => ({ runs: (await real.imported.list()).map(({ imported }) => imported) }),
    'report.status': ({ run }) => own(run).reports.status(own(run).runs.view(run)),
    'report.complete': ({ run, ...completion }) => own(run).reports.complete(own(run).runs.view(run), completion),
    'report.sign': async ({ run, ...request }) => own(run).reports.sign(own(run).runs.view(run), request),
    'report.verify': ({ path }) => real.reports.verify(readNamedFile(path, SIZE_LIMITS.picture)),
    'report.html': async ({ run }) => ({
      html: (await exportReport(folderOfRun(run) ?? real, { run, format: 'html' })).text,
    }),
    'report.write': async ({ run, format, path }) => {
      await exportReport(folderOfRun(run) ?? real, { run, format, path });
      return { path };
    },
  } satisfies Partial<Handlers>;
}

/** The demo has its own audit log, so a printed checkpoint may belong to either one. */
async function matchAny({ folders }: AuditLogHandlerDeps, text: string): Promise<AuditLogMatch> {
  const matches: AuditLogMatch[] = [];
  for (const folder of folders()) {
    const match = await folder.record.match(text);
    if (match.answer === 'matches') return match;
    matches.push(match);
  }
  const [best] = [...matches.filter(({ answer }) => answer !== 'other-record'), ...matches];
  if (best === undefined)
    throw new EngineError('not-found', 'No audit log exists yet.', {
      hint: 'Start a run or a check to create it.',
    });
  return best;
}

function paperText(text: string | undefined, path: string | undefined): string {
  if (text !== undefined && path === undefined) return text;
  if (path !== undefined && text === undefined) return readPrintedCheckpoint(readNamedFile(path, SIZE_LIMITS.picture));
  throw new EngineError('usage', 'Provide either the checkpoint words or a file, not both.', {
    hint: 'Remove one of them.',
  });
}
