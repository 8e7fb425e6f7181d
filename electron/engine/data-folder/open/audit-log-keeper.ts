/** Operations on the whole audit log: verification, checkpoint comparison, witnessing, export and replication. */
import { resolve } from 'node:path';
import type { CosignedCheckpoint, AuditLogMatch, AuditLogVerification } from '../../../contract/audit-log.ts';
import type { Replication, ReplicationRequest } from '../../../contract/replication.ts';
import { cosignCheckpoint, recordWitnessedCheckpoint } from '../../audit-log/witnesses/cosign.ts';
import { exportBundle } from '../../audit-log/journal/export-bundle.ts';
import type { Journal, JournalReader } from '../../audit-log/journal/journal.ts';
import { cosignerVkey, parseVerifier } from '../../base/signed-note/note.ts';
import { readPeople, type People } from '../../audit-log/people/people.ts';
import { replicate, type ReplicateOptions } from '../../reports/replicate/replicate.ts';
import { readReplications } from '../../reports/replicate/replications.ts';
import { signPaper } from '../../reports/signed-pages/paper.ts';
import type { RunManager } from '../../recovery/run/manager/run-manager.ts';
import type { Credentials } from '../../audit-log/credentials/credentials.ts';
import { matchAuditLogInChild, verifyAuditLogInChild } from '../../audit-log/verify/verify-in-child.ts';
import { withIndexChecked } from './check-index.ts';
import type { DataFolderOptions } from './folder-options.ts';
import { exportReportFile, type ReportReader } from './read-reports.ts';
import { readTrustedKeys } from './trusted-keys.ts';

export interface AuditLogReader {
  verify(anchors: readonly string[]): Promise<AuditLogVerification>;
  /**
   * Compares an external checkpoint, given as words or as a signed note, with this audit log.
   * @throws EngineError `refused` if the text is in neither format.
   */
  match(text: string): Promise<AuditLogMatch>;
  /** Lists the replications of this audit log, latest first. */
  replications(): Replication[];
}

export interface AuditLogKeeper extends AuditLogReader {
  /** Writes a run's evidence bundle. */
  exportRun(run: string, file: string): Promise<{ path: string; sha256: string }>;
  /** Cosigns a checkpoint of another audit log with the device key or a registered person's key. */
  cosign(
    note: string,
    options: { trust?: readonly string[]; person?: { id: string; passphrase: string } | undefined },
  ): Promise<CosignedCheckpoint>;
  /** Stores a checkpoint of this audit log that a known witness has signed. */
  keepWitnessed(note: string): Promise<AuditLogMatch>;
  /** Replicates the audit log to a bucket with Object Lock. Throws the same errors as the `replicate` function. */
  replicate(request: ReplicationRequest, watch?: ReplicateOptions): Promise<Replication>;
}

export function createAuditLogReader({ dataDir, nodePath }: DataFolderOptions, reader: JournalReader): AuditLogReader {
  return {
    verify: async (anchors) =>
      withIndexChecked(
        await verifyAuditLogInChild(dataDir, { anchors: [...anchors] }, nodePath),
        dataDir,
        () => reader,
      ),
    match: async (text) => {
      const people = [...readPeople(reader).values()].map(({ vkey }) => parseVerifier(vkey));
      const cosigners = people.map(({ name, publicKey }) => cosignerVkey(name, Buffer.from(publicKey, 'hex')));
      return matchAuditLogInChild(dataDir, text, cosigners, nodePath);
    },
    replications: () => readReplications(reader),
  };
}

interface AuditLogSources {
  journal: Journal;
  people: People;
  runs: RunManager;
  reports: ReportReader;
  credentials: Credentials;
}

export function createAuditLogKeeper(
  options: DataFolderOptions,
  { journal, people, runs, reports, credentials }: AuditLogSources,
): AuditLogKeeper {
  const { dataDir, clock, env } = options;
  const reader = createAuditLogReader(options, journal);
  return {
    ...reader,
    exportRun: async (run, file) => {
      const html = await exportReportFile(reports, { run, format: 'html' }, (paper) => signPaper(journal, paper));
      const papers = [
        { name: 'report.html', bytes: Buffer.from(html.text) },
        { name: 'report.json', bytes: Buffer.from(reports.fileOfRun(run, 'json').text) },
      ];
      return exportBundle(journal, { run: runs.resolveId(run), file, reports: papers });
    },
    cosign: async (note, { trust = [], person }) => {
      const trusted = [...readTrustedKeys(dataDir, null), ...trust.map((vkey) => parseVerifier(vkey))];
      return cosignCheckpoint({ journal, people, clock }, { note, person, trusted });
    },
    keepWitnessed: async (note) => recordWitnessedCheckpoint(journal, note, await reader.match(note)),
    replicate: async (request, watch) => {
      const fromCaller = (path: string): string => resolve(options.base ?? process.cwd(), path);
      return replicate({ journal, dataDir, clock, keychain: credentials, env, resolve: fromCaller }, request, watch);
    },
  };
}
