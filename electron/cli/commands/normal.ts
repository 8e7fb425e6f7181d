import { isIP } from 'node:net';
import { requireBackupJobs, runBackupJobs } from '../../engine/features/return-to-normal/run-backup-jobs.ts';
import { describeError, EngineError } from '../../contract/errors.ts';
import { EXIT, type ExitStatus } from '../../contract/exit-codes.ts';
import { nameSystems } from '../../contract/incident-open-items.ts';
import { describeReboot, isRoutineJob, type ReturnToNormal } from '../../contract/return-to-normal.ts';
import { compareWithGit } from '../../engine/features/return-to-normal/compare-with-git.ts';
import { confirmItem } from '../../engine/features/return-to-normal/confirm-item.ts';
import {
  findItem,
  findJob,
  findNormalList,
  listItems,
  viewNormalList,
} from '../../engine/features/return-to-normal/find-item.ts';
import { refreshNewSite, verifyNewBackups } from '../../engine/features/return-to-normal/protect-site.ts';
import { releaseJob } from '../../engine/features/return-to-normal/release-job.ts';
import type { SiteJournal } from '../../engine/recovery/incident/new-sites.ts';
import { CliCommand } from '../cli-command.ts';
import { actorName } from '../keys-input.ts';
import { interruptible, STOP_SIGNALS } from '../interruptible.ts';
import { printNormalList, withCommands } from '../normal-text.ts';
import { BY_OPTION, typedDuration } from '../option-values.ts';
import type { Session } from '../session.ts';
import { isInteractiveSession } from '../terminal.ts';
import { agrees, needsConsent, YES_OPTION } from '../consent.ts';
import { MOVE_CAUTION } from '../../contract/image-server.ts';
import { moveServedImages } from '../../engine/features/return-to-normal/move-served-images.ts';
import { listOwnSystemFiles, listWholeServers } from '../../engine/data-folder/open/own-system-files.ts';
import { describeServerKeys } from '../../contract/server-key.ts';
import type { ListSource } from '../../engine/features/return-to-normal/list-preparation.ts';
import { testReboot } from '../../engine/features/return-to-normal/test-reboot.ts';
import { durationSeconds } from '../../contract/scalars.ts';
import { DNS_ITEM, rebootItem } from '../../engine/recovery/incident/normal-list.ts';
import { describeFailback, describeSeeding, type FailoverPair } from '../../contract/failover.ts';
import { failBack } from '../../engine/features/return-to-normal/failback/fail-back.ts';
import { seedOldPrimary } from '../../engine/features/return-to-normal/failback/seed-old-primary.ts';
import { findFailover } from '../../engine/features/return-to-normal/failback/server-pair.ts';
import { verifyDns } from '../../engine/features/return-to-normal/verify-dns.ts';

const INCIDENT_OPTION = ['--incident <id>', 'incident ID (default: the latest one with open items)'] as const;
const NO_LIST = 'No recovery has left anything to do.';

interface Options {
  incident?: string;
  by?: string;
  yes?: boolean;
}

interface ReleaseOptions extends Options {
  all?: boolean;
  routine?: boolean;
}

export function normalCommand(): CliCommand {
  return new CliCommand('normal')
    .description('return to normal after a recovery: release paused jobs, and protect the new site')
    .addCommand(listCommand(), { isDefault: true })
    .addCommand(verifyDnsCommand())
    .addCommand(releaseCommand())
    .addCommand(moveImagesCommand())
    .addCommand(refreshCommand())
    .addCommand(verifyCommand())
    .addCommand(seedStandbyCommand())
    .addCommand(failBackCommand())
    .addCommand(rebootCommand())
    .addCommand(confirmCommand());
}

function listCommand(): CliCommand {
  return new CliCommand('list')
    .description('list what remains to be done, with the command for each item')
    .option(...INCIDENT_OPTION)
    .example('blackstart normal list')
    .handle((session, { incident }: Options) => report(session, session.reader(), incident));
}

function verifyDnsCommand(): CliCommand {
  return new CliCommand('verify-dns')
    .description(
      'resolve the names of the new site, and run its safe health checks; the exit status is 1 until all pass',
    )
    .option('--server <address>', "the DNS server that your clients use (default: this laptop's)")
    .option(...INCIDENT_OPTION)
    .example('blackstart normal verify-dns')
    .handle(async (session, options: Options & { server?: string }) => {
      const { server } = options;
      if (server !== undefined && isIP(server) === 0)
        throw new EngineError('usage', '--server is not an IP address.', { hint: 'Use the form 192.0.2.53.' });
      const folder = session.writer();
      const { incident } = requireList(folder.journal, options);
      await untilInterrupted((signal) => verifyDns(folder, { incident, server, signal }));
      return report(session, folder, incident, [DNS_ITEM]);
    });
}

function releaseCommand(): CliCommand {
  return new CliCommand('release')
    .description('start paused jobs on the new site')
    .argument('[job...]', 'jobs, as SYSTEM/NAME')
    .option('--routine', 'release the cron jobs and timers that are known to write no backup')
    .option('--all', 'release every paused job, the backup jobs last')
    .option(...YES_OPTION)
    .option(...INCIDENT_OPTION)
    .option(...BY_OPTION)
    .example('blackstart normal release shop/worker')
    .handle(release);
}

async function release(session: Session, ids: string[], options: ReleaseOptions): Promise<ExitStatus> {
  const { terminal } = session;
  const { all = false, routine = false } = options;
  const selections = [all, routine, ids.length > 0].filter(Boolean).length;
  if (selections !== 1)
    throw new EngineError(
      'usage',
      selections > 1 ? 'The jobs are selected in more than one way.' : 'No job is named.',
      {
        hint: 'Name the jobs to release, or use --routine or --all. To list them, run: blackstart normal',
      },
    );
  const folder = session.writer();
  const { incident, items } = requireList(folder.journal, options);
  const selected = items.filter((item) => (all ? item.kind === 'job' : routine && isRoutineJob(item)));
  const wanted = [...ids, ...selected.map(({ id }) => id)];
  const jobs = wanted.map((id) => findJob(folder, incident, id));
  const paused = jobs.filter(({ rebuild }) => rebuild !== undefined);
  if (routine && paused.length === 0)
    terminal.progress('Nothing was released, because no paused job is known to be routine. Release the jobs by name.');
  const agreed: string[] = [];
  const comparisons = await interruptible(STOP_SIGNALS, (signal) =>
    compareWithGit(
      { env: folder.options.env, signal },
      paused.map(({ job }) => job),
    ),
  );
  for (const [index, { id, job }] of paused.entries()) {
    terminal.progress(`${id} on ${job.site}. ${job.caution}`);
    for (const { text } of comparisons[index] ?? []) terminal.progress(text);
    // The release of a held job fails with the reason, so nobody is asked.
    if (job.hold !== undefined || routine || (await agrees(session, options, 'Release it?'))) agreed.push(id);
  }
  if (routine && agreed.length > 0 && !(await agrees(session, options, 'Release them?'))) throw needsConsent();
  if (agreed.length < paused.length && !isInteractiveSession(session)) throw needsConsent();
  await untilInterrupted(async (signal) => {
    for (const item of agreed) {
      try {
        await releaseJob(folder, { incident, item, by: actorName(options.by), signal });
      } catch (thrown) {
        // One job that fails must not keep the others paused.
        if (!(thrown instanceof EngineError) || thrown.code !== 'bad') throw thrown;
        terminal.progress(describeError(thrown));
      }
    }
  });
  return report(session, folder, incident, agreed);
}

function moveImagesCommand(): CliCommand {
  return new CliCommand('move-images')
    .description('push the images that this laptop serves to a registry, switch the cluster to it, and stop serving')
    .requiredOption('--registry <address>', 'HOST[:PORT][/PREFIX], or http://… for plain HTTP')
    .option(...YES_OPTION)
    .option(...INCIDENT_OPTION)
    .option(...BY_OPTION)
    .example('blackstart normal move-images --registry registry.example.com')
    .handle(async (session, options: Options & { registry: string }) => {
      const folder = session.writer();
      const { incident } = requireList(folder.journal, options);
      const print = (line: string): void => session.terminal.progress(line);
      if (findItem(folder, incident, 'images').sites.length > 0) {
        print(MOVE_CAUTION);
        if (!(await agrees(session, options, 'Continue?'))) throw needsConsent();
      }
      const request = { incident, registry: options.registry, by: actorName(options.by), print };
      await untilInterrupted((signal) => moveServedImages(folder, { ...request, signal }));
      return report(session, folder, incident, ['images']);
    });
}

function refreshCommand(): CliCommand {
  return new CliCommand('refresh')
    .description('take snapshots of the new site, after installing the read-only keys that the old site had')
    .option(...YES_OPTION)
    .option(...INCIDENT_OPTION)
    .option(...BY_OPTION)
    .example('blackstart normal refresh')
    .handle(async (session, options: Options) => {
      const { journal, dataDir, library } = session.reader();
      const { incident } = requireList(journal, options);
      const { needs_key: keys = [] } = findItem({ journal, dataDir }, incident, 'refresh').item;
      if (keys.length > 0) {
        session.terminal.progress(`This installs read-only access for ${nameSystems(keys)} on the new site.`);
        const servers = listWholeServers(listOwnSystemFiles(library)).filter((system) => keys.includes(system));
        if (servers.length > 0) session.terminal.progress(describeServerKeys(servers));
        if (!(await agrees(session, options, 'Continue?'))) throw needsConsent();
      }
      const folder = keys.length > 0 ? await session.signing() : session.writer();
      const onSystem = (system: string): void => session.terminal.progress(`Refreshing ${system}…`);
      const onCheck = (system: string): void => session.terminal.progress(`Checking the snapshot of ${system}…`);
      const by = actorName(options.by);
      await untilInterrupted((signal) => refreshNewSite(folder, { incident, by, signal, onSystem, onCheck }));
      return report(session, folder, incident, ['refresh']);
    });
}

function verifyCommand(): CliCommand {
  return new CliCommand('verify')
    .description('test the latest backups; the exit status is 1 until those of the new site are verified')
    .option('--back-up', 'first run the released backup jobs of the new site')
    .option(...YES_OPTION)
    .option(...INCIDENT_OPTION)
    .option(...BY_OPTION)
    .example('blackstart normal verify --back-up')
    .handle(async (session, options: Options & { backUp?: boolean }) => {
      session.shareFolder();
      const folder = session.writer();
      const { incident } = requireList(folder.journal, options);
      if (options.backUp === true) await backUp(session, incident, options);
      const onSystem = (system: string): void => session.terminal.progress(`Testing the backups of ${system}…`);
      const failed = await untilInterrupted((signal) => verifyNewBackups(folder, { incident, signal, onSystem }));
      const status = report(session, folder, incident, ['backup']);
      for (const line of new Set(failed.map(({ title, summary }) => `${title} did not pass: ${summary}`)))
        session.terminal.progress(line);
      return failed.length > 0 ? EXIT.bad : status;
    });
}

async function backUp(session: Session, incident: string, options: Options): Promise<void> {
  const { terminal } = session;
  const folder = session.writer();
  for (const { id, job } of requireBackupJobs(folder.journal, incident))
    terminal.progress(`${id}: ${job?.caution ?? ''}`);
  if (!(await agrees(session, options, 'Run now?'))) throw needsConsent();
  const onJob = (name: string): void => terminal.progress(`Running ${name}…`);
  await untilInterrupted((signal) => runBackupJobs(folder, { incident, by: actorName(options.by), signal, onJob }));
}

function seedStandbyCommand(): CliCommand {
  return pairCommand('seed-standby')
    .description('after a failover, make the old primary a standby of the promoted server; its data is kept')
    .handle((session, system: string, options: Options) =>
      changePair(session, system, options, describeSeeding, seedOldPrimary),
    );
}

function failBackCommand(): CliCommand {
  return pairCommand('fail-back')
    .description('make the seeded server the primary again')
    .option('--discard-unlogged', 'continue although unlogged tables lose their rows')
    .handle((session, system: string, options: Options & { discardUnlogged?: boolean }) =>
      changePair(session, system, options, describeFailback, async (folder, request) => {
        try {
          await failBack(folder, { ...request, discard_unlogged: options.discardUnlogged });
        } catch (thrown) {
          if (!(thrown instanceof EngineError) || thrown.reason !== 'unlogged-rows') throw thrown;
          await confirmRowLoss(session, thrown);
          await failBack(folder, { ...request, discard_unlogged: true });
        }
      }),
    );
}

/** `--yes` does not answer this, because it was given before the tables were named. */
async function confirmRowLoss(session: Session, loss: EngineError): Promise<void> {
  session.terminal.progress(describeError(loss));
  if (await agrees(session, {}, 'Discard their rows?')) return;
  throw new EngineError('waiting', 'Nothing was changed, because unlogged tables would lose their rows.', {
    reason: 'unlogged-rows',
    hint: 'To discard those rows, add --discard-unlogged.',
  });
}

function pairCommand(name: string): CliCommand {
  return new CliCommand(name)
    .argument('<system>', 'the system of the old primary')
    .option(...YES_OPTION)
    .option(...BY_OPTION)
    .example(`blackstart normal ${name} db1`);
}

async function changePair(
  session: Session,
  system: string,
  options: Options,
  caution: (pair: FailoverPair) => string,
  work: typeof seedOldPrimary,
): Promise<ExitStatus> {
  const folder = session.writer();
  const { incident, standby } = findFailover(folder, system);
  session.terminal.progress(caution({ primary: system, standby: standby.system }));
  if (!(await agrees(session, options, 'Continue?'))) throw needsConsent();
  const onStage = (stage: string): void => session.terminal.progress(`${stage}…`);
  await untilInterrupted((signal) => work(folder, { system, by: actorName(options.by), signal, onStage }));
  return report(session, folder, incident);
}

function rebootCommand(): CliCommand {
  return new CliCommand('reboot')
    .description('reboot the new server, and check that its services start by themselves')
    .argument('<server>', 'its address, as shown in the list')
    .option('--wait <duration>', 'how long to wait for the server and its services (default: 10m)', typedDuration)
    .option(...YES_OPTION)
    .option(...INCIDENT_OPTION)
    .option(...BY_OPTION)
    .example('blackstart normal reboot root@new.example.com')
    .handle(async (session, server: string, options: Options & { wait?: string }) => {
      const waitMs = options.wait === undefined ? undefined : durationSeconds(options.wait) * 1000;
      const folder = session.writer();
      const { incident } = requireList(folder.journal, options);
      const { item } = findItem(folder, incident, rebootItem(server));
      if (item.state !== 'done') {
        session.terminal.progress(describeReboot(server));
        if (!(await agrees(session, options, 'Reboot it?'))) throw needsConsent();
        session.terminal.progress('Rebooting, and waiting for its services…');
      }
      const request = { incident, server, waitMs, by: actorName(options.by) };
      await untilInterrupted((signal) => testReboot(folder, { ...request, signal }));
      return report(session, folder, incident, [item.id]);
    });
}

function confirmCommand(): CliCommand {
  return new CliCommand('confirm')
    .description('mark an item as done without evidence, for example after rotating the secrets')
    .argument('<item>', 'item ID, from "normal list"')
    .requiredOption('--reason <text>', 'what was done, recorded in the audit log')
    .option(...INCIDENT_OPTION)
    .option(...BY_OPTION)
    .example('blackstart normal confirm rotation --reason "All passwords and certificates are new"')
    .handle((session, item: string, options: Options & { reason: string }) => {
      const folder = session.writer();
      const { incident } = requireList(folder.journal, options);
      confirmItem(folder, { incident, item, by: actorName(options.by), reason: options.reason });
      return report(session, folder, incident);
    });
}

const untilInterrupted = <T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> =>
  interruptible(STOP_SIGNALS, work);

function requireList(journal: SiteJournal, { incident }: Options): ReturnToNormal {
  const list = findNormalList(journal, incident);
  if (list !== null) return list;
  throw new EngineError('not-found', NO_LIST, { hint: 'To list all incidents, run: blackstart incident list' });
}

/** @param attempted The items that must be done for exit status 0. */
function report(
  session: Session,
  source: ListSource,
  incident: string | undefined,
  attempted: readonly string[] = [],
): ExitStatus {
  const list = viewNormalList(source, incident);
  session.terminal.document({ normal: list && withCommands(session, list) });
  if (list === null) session.terminal.line(NO_LIST);
  else printNormalList(session, source.journal, list);
  return listItems(list).some(({ id, state }) => attempted.includes(id) && state !== 'done') ? EXIT.bad : EXIT.good;
}
