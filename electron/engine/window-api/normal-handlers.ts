/** IPC handlers for the list "Return to normal". */
import type { LongTasks, Task } from './long-tasks.ts';
import { systemName } from '../../contract/wording.ts';
import { runBackupJobs } from '../features/return-to-normal/run-backup-jobs.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { confirmItem } from '../features/return-to-normal/confirm-item.ts';
import { compareWithGit } from '../features/return-to-normal/compare-with-git.ts';
import { findJob, viewNormalList } from '../features/return-to-normal/find-item.ts';
import { refreshNewSite, verifyNewBackups } from '../features/return-to-normal/protect-site.ts';
import { releaseJob } from '../features/return-to-normal/release-job.ts';
import type { EventPublisher, Handlers } from './serve-page.ts';
import { moveServedImages } from '../features/return-to-normal/move-served-images.ts';
import { listStolenSecrets } from '../audit-log/action-items/listed-secrets.ts';
import { testReboot } from '../features/return-to-normal/test-reboot.ts';
import { failBack } from '../features/return-to-normal/failback/fail-back.ts';
import { seedOldPrimary } from '../features/return-to-normal/failback/seed-old-primary.ts';
import { verifyDns } from '../features/return-to-normal/verify-dns.ts';

const inTask = (task: Task) => ({ signal: task.signal, onStage: (stage: string) => task.report({ stage }) });

export function normalHandlers(folder: DataFolder, publisher: EventPublisher, tasks: LongTasks, signal: AbortSignal) {
  const changing = async (work: () => Promise<void> | void) => {
    try {
      await work();
      return {};
    } finally {
      publisher.emitWithHomeChange({ event: 'folder.changed' });
    }
  };
  const asTask = (subject: string, title: string, work: (task: Task) => Promise<void>) =>
    changing(() => tasks.run({ kind: 'normal', subject, title, stages: [] }, work));
  const verify = async (incident: string, task: Task): Promise<void> => {
    const onSystem = (system: string): void => task.report({ stage: `Test the backups of ${systemName(system)}` });
    await verifyNewBackups(folder, { incident, signal: task.signal, onSystem });
  };
  return {
    'normal.secrets': ({ incident, systems }) => listStolenSecrets(folder, incident, systems),
    'normal.view': ({ incident }) => ({ normal: viewNormalList(folder, incident) }),
    'normal.compare-git': async ({ incident, item }) => {
      const { job } = findJob(folder, incident, item);
      return { comparisons: (await compareWithGit({ env: folder.options.env, signal }, [job])).flat() };
    },
    'normal.release': (request) => changing(() => releaseJob(folder, { ...request, signal })),
    'normal.confirm': (request) => changing(() => confirmItem(folder, request)),
    'normal.move-images': (request) => changing(() => moveServedImages(folder, { ...request, signal })),
    'normal.verify-dns': ({ incident }) => changing(() => verifyDns(folder, { incident, signal })),
    'normal.refresh': (request) =>
      asTask(request.incident, 'Refreshing from the new site', (task) => {
        const onSystem = (system: string): void => task.report({ stage: `Read ${systemName(system)}` });
        const onCheck = (system: string): void =>
          task.report({ stage: 'Check the snapshots', doing: systemName(system) });
        return refreshNewSite(folder, { ...request, signal: task.signal, onSystem, onCheck });
      }),
    'normal.reboot': (request) => changing(() => testReboot(folder, { ...request, signal })),
    'normal.seed-standby': (request) =>
      asTask(request.incident, 'Seeding the standby', (task) =>
        seedOldPrimary(folder, { ...request, ...inTask(task) }),
      ),
    'normal.fail-back': (request) =>
      asTask(request.incident, 'Failing back', (task) => failBack(folder, { ...request, ...inTask(task) })),
    'normal.verify': ({ incident }) => asTask(incident, 'Verifying the new backups', (task) => verify(incident, task)),
    'normal.back-up': (request) =>
      asTask(request.incident, 'Backing up the new site', async (task) => {
        const onJob = (name: string): void => task.report({ stage: `Run ${name}` });
        await runBackupJobs(folder, { ...request, signal: task.signal, onJob });
        await verify(request.incident, task);
      }),
  } satisfies Partial<Handlers>;
}
