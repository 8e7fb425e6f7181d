import { EngineError } from '../../contract/errors.ts';
import { EXIT } from '../../contract/exit-codes.ts';
import { foldChanges, describeDrift, describeStopped } from '../../contract/snapshot-changes.ts';
import type { RefreshResult, Snapshot, SnapshotChange } from '../../contract/snapshot.ts';
import { formatAgo, formatBytes, formatUtcDateTime, pluralize } from '../../contract/wording.ts';
import { listOwnSystemFiles } from '../../engine/data-folder/open/own-system-files.ts';
import { readSystems } from '../../engine/data-folder/open/systems-reader.ts';
import { changesSinceAccepted } from '../../engine/rebuild/select-snapshot.ts';
import { acceptSnapshot, removeUnencrypted } from '../../engine/features/refresh/keep-snapshots.ts';
import { type SharedReads, withSharedReads } from '../../engine/backups/core/shared-reads.ts';
import { recheckSnapshot } from '../../engine/features/status/recheck-snapshot.ts';
import { refreshSystem } from '../../engine/features/refresh/refresh-system.ts';
import { SnapshotCatalog } from '../../engine/snapshots/store/catalog.ts';
import { compareSnapshots } from '../../engine/snapshots/store/changes.ts';
import { loadHome } from '../../engine/features/status/collect-home.ts';
import type { CopyProgress } from '../../engine/snapshots/store/write-snapshot.ts';
import { CliCommand } from '../cli-command.ts';
import { actorName } from '../keys-input.ts';
import { interruptible, STOP_SIGNALS } from '../interruptible.ts';
import { BY_OPTION } from '../option-values.ts';
import type { Session } from '../session.ts';
import { requireOwnSystem } from '../system-argument.ts';
import type { Terminal } from '../terminal.ts';
import { describeSuspicion, findSuspicion } from '../../contract/suspicion.ts';
import { readSuspicions } from '../../engine/data-folder/open/read-suspicions.ts';
import { modelOf, runtimeFacts } from '../../engine/runbooks/system-file/platforms/models.ts';
import { refreshInventories } from '../../engine/features/servers/refresh-inventory.ts';
import {
  describeUnencryptedData,
  ERASE_KITS,
  findUnencryptedData,
} from '../../engine/snapshots/store/unencrypted-data.ts';
import { nameCopied } from '../../contract/software.ts';
import { tryOnProduction } from '../../engine/features/health-checks/try-on-production.ts';

const MAX_CHANGES_SHOWN = 20;
const PROGRESS_MS = 5_000;

export function refreshCommand(): CliCommand {
  return new CliCommand('refresh')
    .description('read production, and store a new snapshot if it has changed')
    .argument('[system]', 'system name (default: every system that has snapshots)')
    .option('--check', 'only report drift; the exit status is 1 if there is any')
    .option('--skip-checks', 'do not check the prerequisites afterwards')
    .option(...BY_OPTION)
    .example('blackstart system refresh shop')
    .handle(
      async (session, name: string | undefined, options: { check?: boolean; skipChecks?: boolean; by?: string }) => {
        const { terminal } = session;
        session.shareFolder();
        const folder = session.writer();
        const systems =
          name === undefined
            ? listOwnSystemFiles(folder.library).filter(({ definition }) => definition.snapshot !== undefined)
            : [requireOwnSystem(folder.library, name)];
        if (systems.length === 0)
          throw new EngineError('not-found', 'No system has snapshots.', {
            hint: 'To add one, run: blackstart system add NAME --from ssh://USER@HOST',
          });
        const results: RefreshResult[] = [];
        const refreshAll = async (signal: AbortSignal, reads: SharedReads): Promise<void> => {
          for (const system of systems) {
            const request = { by: actorName(options.by), checkOnly: options.check, signal };
            const result = await refreshSystem(folder, system, { ...request, onProgress: copyProgress(terminal) });
            signal.throwIfAborted();
            printResult(terminal, result);
            results.push(result);
            if (options.skipChecks === true) continue;
            if (result.error === null && options.check !== true) await tryOnProduction(folder, [system], { signal });
            const onStart = (): void => terminal.progress(`Checking the prerequisites of ${result.system}…`);
            await recheckSnapshot(folder, system.runbooks, { signal, reads, onStart });
            signal.throwIfAborted();
            await printVerdict(session, result.system);
          }
          const reached = systems.filter((_, index) => results[index]?.error === null);
          if (options.check !== true) await refreshInventories(folder, reached, signal);
        };
        await interruptible(STOP_SIGNALS, (signal) =>
          withSharedReads(folder.dataDir, (reads) => refreshAll(signal, reads)),
        );
        terminal.document({ systems: results });
        const good = options.check === true ? ['unchanged'] : ['unchanged', 'stored', 'stopped'];
        return results.every(({ outcome }) => good.includes(outcome)) ? EXIT.good : EXIT.bad;
      },
    );
}

export function snapshotsCommand(): CliCommand {
  return new CliCommand('snapshots')
    .description('list the snapshots of a system, and what changed in each')
    .argument('<system>', 'system name')
    .option('--accept', 'record that you have reviewed the changes up to the latest snapshot')
    .option('--remove-unencrypted', 'delete the snapshots in which an earlier release stored data as a program')
    .option(...BY_OPTION)
    .example('blackstart system snapshots shop')
    .handle(async (session, name: string, options: { accept?: boolean; removeUnencrypted?: boolean; by?: string }) => {
      const { terminal } = session;
      const { system } = requireOwnSystem(session.reader().library, name).definition;
      if (options.removeUnencrypted === true) {
        const { length } = await removeUnencrypted(session.writer(), system, actorName(options.by));
        terminal.line(`Removed ${pluralize(length, 'snapshot', 'snapshots')}.`, ...(length > 0 ? [ERASE_KITS] : []));
      }
      const catalog = new SnapshotCatalog(session.dataDir);
      const all = catalog.list(system);
      const latest = catalog.latest(system);
      if (latest === null)
        throw new EngineError('not-found', `System ${system} has no snapshots.`, {
          hint: `To take one, run: blackstart system add ${system} --from ssh://USER@HOST`,
        });
      if (options.accept === true) acceptSnapshot(session.writer(), system, latest.id, actorName(options.by));
      const { accepted, confirmed } = catalog.history(system);
      const suspicions = readSuspicions(session.reader()).get(system) ?? [];
      const suspicionOf = (takenAt: string) => findSuspicion(suspicions, Date.parse(takenAt));
      // The digests of a nightly server's snapshots are only its claims.
      const isFetched = catalog.fetched(system) !== null;
      const snapshots = all.map((snapshot, index) => ({
        id: snapshot.id,
        taken_at: snapshot.taken_at,
        confirmed_at: confirmed[snapshot.id] ?? snapshot.taken_at,
        is_accepted: snapshot.id === accepted,
        folder: catalog.folderOf(snapshot),
        contents: contentsOf(snapshot),
        ...(suspicionOf(snapshot.taken_at) === undefined ? {} : { is_suspect: true }),
        changes:
          (isFetched ? changesSinceAccepted(catalog, snapshot) : null) ??
          compareSnapshots(all[index - 1] ?? snapshot, snapshot),
      }));
      const corrupt = catalog.ids(system).filter((id) => !all.some((one) => one.id === id));
      terminal.document({ system, snapshots, corrupt });
      for (const { id, taken_at, confirmed_at, is_accepted, contents, changes } of snapshots) {
        const seen = `last matched production ${formatUtcDateTime(confirmed_at)}`;
        terminal.line(`${terminal.paint('bold', id)}  ${contents}; ${seen}${is_accepted ? '; accepted' : ''}`);
        const suspicion = suspicionOf(taken_at);
        if (suspicion !== undefined)
          terminal.line(terminal.paint('amber', `  This snapshot is suspect. ${describeSuspicion(suspicion)}`));
        if (catalog.isStopped(system, id))
          terminal.line('  The system was stopped, so a rebuild uses an earlier snapshot.');
        printChanges(terminal, changes);
      }
      for (const id of corrupt) terminal.line(terminal.paint('red', `${id}  corrupt`));
      const unencrypted = findUnencryptedData(catalog, system);
      if (unencrypted !== null) terminal.line(terminal.paint('amber', describeUnencryptedData(system, unencrypted)));
      if (accepted !== latest.id)
        terminal.line(`To accept these changes, run: ${session.command(['system', 'snapshots', system, '--accept'])}`);
    });
}

function contentsOf({ runtime, images, files, secrets }: Snapshot): string {
  const { software } = modelOf({ runtime });
  const { storedPackages } = runtimeFacts({ runtime });
  return [
    pluralize((storedPackages ?? images).length, software, `${software}s`),
    pluralize(files.filter(({ kind }) => kind === 'file').length, 'file', 'files'),
    pluralize(secrets.length, 'secret', 'secrets'),
  ].join(', ');
}

function copyProgress(terminal: Terminal): (progress: CopyProgress) => void {
  let printedAt = Date.now();
  return ({ software, done, total }) => {
    if (Date.now() - printedAt < PROGRESS_MS) return;
    printedAt = Date.now();
    terminal.progress(`Copying ${nameCopied(software)}: ${formatBytes(done)} of at most ${formatBytes(total)}`);
  };
}

function printChanges(terminal: Terminal, changes: readonly SnapshotChange[]): void {
  const lines = foldChanges(changes);
  for (const line of lines.slice(0, MAX_CHANGES_SHOWN)) terminal.line(`  ${line}`);
  const more = lines.length - MAX_CHANGES_SHOWN;
  if (more > 0) terminal.line(`  ${pluralize(more, 'more change', 'more changes')}; use --json to list all.`);
}

function printResult(terminal: Terminal, result: RefreshResult): void {
  const { system, outcome, snapshot, changes, stored_bytes, error } = result;
  const headlines = {
    unchanged: terminal.paint('green', `✓ ${system}: production has not changed.`),
    stored: terminal.paint(
      'green',
      `✓ ${system}: stored a new snapshot, with ${formatBytes(stored_bytes)} of new layers.`,
    ),
    drifted: terminal.paint('amber', `! ${system}: drift. ${describeDrift(changes) || 'This laptop has no snapshot.'}`),
    stopped: terminal.paint('amber', `! ${system}: no snapshot was stored. ${describeStopped(result.stopped)}`),
    failed: terminal.paint('red', `× ${system}: the refresh failed.`),
  };
  terminal.line(headlines[outcome]);
  if (outcome === 'stored' || changes.length > 1) printChanges(terminal, changes);
  if (error !== null) terminal.line(`  ${error}`);
  if (result.baseline_error !== undefined)
    terminal.line(terminal.paint('amber', `  Production was not measured. ${result.baseline_error}`));
  if (error !== null && snapshot !== null)
    terminal.line(
      `  Snapshot ${snapshot.id} was kept. It last matched production ${formatAgo(snapshot.confirmed_at, Date.now())}.`,
    );
}

async function printVerdict({ terminal, folderOptions }: Session, system: string): Promise<void> {
  const reader = readSystems(folderOptions);
  try {
    const row = (await loadHome(reader, Date.now())).systems.find((one) => one.system === system);
    if (row !== undefined) terminal.line(`  ${row.answer}: ${row.because}`);
  } finally {
    reader.close();
  }
}
