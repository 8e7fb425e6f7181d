/** Collects the data folder state that the kit overview and kit import need. */
import { hostname } from 'node:os';
import type { KitOverview } from '../../../contract/kit.ts';
import type { ReadinessReport } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import { hashToWords } from '../../audit-log/journal/hash-to-words.ts';
import { buildKitOverview } from '../../runbooks/kit/kit-overview.ts';
import { viewInstalledKit, type InstalledKitSources } from '../../runbooks/kit/kits.ts';
import { readPinnedTools } from '../../runbooks/kit/pins.ts';
import { findWindowContext } from '../installation/find-window.ts';
import { listProgramRows } from '../installation/program-rows.ts';
import { readRestoreTests } from '../../checks/restore-test/read-restore-tests.ts';
import { listNeededServers } from '../../checks/readiness/needed-servers.ts';
import { withToolbox } from '../../checks/readiness/readiness.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import type { DataFolderOptions } from './folder-options.ts';
import { readDeviceVkey, readTrustedKeys } from './trusted-keys.ts';
import type { RunbookLibrary } from './runbook-library.ts';

/** Builds the kit overview. */
export function viewKit(
  options: DataFolderOptions,
  { journal, library }: { journal: JournalReader; library: RunbookLibrary },
  readiness: (runbook: Runbook) => ReadinessReport,
): KitOverview {
  const { size, hash } = journal.head;
  const runbooks = library.inUse
    .list()
    .flatMap(({ runbook, signature }) =>
      runbook === null ? [] : [{ runbook, signature, report: withOwnChecks(readiness(runbook)) }],
    );
  // For each backup series, use the latest backup that recorded its source server.
  const proofs = readRestoreTests(journal)
    .filter(({ evidence }) => 'dumped_from' in evidence)
    .toSorted((a, b) => Date.parse(a.copy.made_at) - Date.parse(b.copy.made_at));
  const backups = [
    ...new Map(proofs.map(({ backup, evidence }) => [backup.pattern, { name: backup.name, evidence }])).values(),
    ...runbooks.flatMap(({ runbook, report }) =>
      report.checks.map(({ evidence }) => ({ name: runbook.front.system, evidence })),
    ),
  ];
  const { dataDir, env, clock } = options;
  const place = kitPlaceFacts(options, journal, readDeviceVkey(dataDir));
  return buildKitOverview({
    laptop: hostname(),
    now: clock.now(),
    runbooks,
    software: [...listProgramRows(journal, dataDir, findWindowContext(env)), ...listNeededServers(backups, place)],
    pins: [...readPinnedTools(journal).values()],
    imported: viewInstalledKit(
      place,
      runbooks.map(({ runbook }) => runbook),
    ),
    words: size === 0 ? null : hashToWords(hash),
  });
}

/** Called runbooks are listed separately in the overview, so their checks are excluded here. */
function withOwnChecks(report: ReadinessReport): ReadinessReport {
  return { ...report, checks: report.checks.filter(({ runbook }) => runbook === undefined) };
}

export function kitPlaceFacts(
  { dataDir, env, launcher }: DataFolderOptions,
  journal: InstalledKitSources['journal'],
  device: string | null,
): InstalledKitSources {
  return {
    journal,
    dataDir,
    verifiers: readTrustedKeys(dataDir, device),
    env: withToolbox(toolEnvironment(env, []), dataDir),
    launcher,
  };
}
