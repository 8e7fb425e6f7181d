/** Checks the data against the software during a rebuild, before the application starts. */
import type { ProbeOf, RestoredTarget } from '../../../../contract/check.ts';
import { needsOf } from '../../../../contract/links.ts';
import { UNEXAMINED } from '../../../../contract/rebuild.ts';
import type { ProbeResult } from '../../../../contract/readiness.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { DatabaseId } from '../../../../contract/databases.ts';
import type { DumpToLoad } from '../../../backups/core/context.ts';
import { QueryFailed } from '../../../backups/core/restored.ts';
import { answerOrError } from '../../../restore/open/ask-queries.ts';
import type { ProbeContext } from '../../../checks/readiness/probe.ts';
import { queryTarget } from '../../../checks/readiness/query-target.ts';
import { engineOf } from '../../../databases/registry.ts';
import { databaseContentOf } from '../../../detection/formats/database-contents.ts';
import { CheckNotes } from '../check-notes.ts';
import { SnapshotStore } from '../../store/store.ts';
import { notChecked, passed, summarize, type Statement } from '../statement.ts';
import { findEncryptedValues } from '../master-key/find-values.ts';
import { type DataHost, judgeSecrets } from './judge-data.ts';
import { judgeServers } from './judge-servers.ts';
import { type RestoredSample, sampleBackup, samplesFor } from './sample-database.ts';

type Restored = NonNullable<ProbeOf<'snapshot'>['restored']>;

/** Returns the problems that would make loading this backup fail. The dump has not reached the target yet. */
export async function judgeBeforeLoading(
  { system, id }: Pick<Snapshot, 'system' | 'id'>,
  into: RestoredTarget,
  content: DumpToLoad,
  context: ProbeContext,
): Promise<Statement[]> {
  const store = new SnapshotStore(context.dataDir);
  const snapshot = store.find(system, id);
  if (snapshot === null) return [];
  const databases = samplesFor(into, await sampleBackup(content, null));
  const findings = await judgeServers(snapshot, databases, {
    store,
    context,
    notes: new CheckNotes(context.dataDir, system),
  });
  return findings.filter(({ outcome }) => outcome === 'fail');
}

/** Only evidence of a fault stops a rebuild, so what could not be checked is a warning. */
export async function verifyRestoredData(system: string, restored: Restored, host: DataHost): Promise<ProbeResult> {
  const snapshot = host.store.get(system, restored.snapshot || (host.store.latest(system)?.id ?? ''));
  const databases = await Promise.all(restored.databases.map((database) => sampleTarget(database, host)));
  const problems = databases.flatMap(({ into, encrypted: { error } }) =>
    error === undefined
      ? []
      : notChecked('not-read', `The restored database ${into.name} was not examined, because ${error}.`),
  );
  const hasOthers = needsOf(snapshot).some(({ kind }) => kind === 'database');
  const result = summarize([
    ...problems,
    ...(await judgeSecrets(snapshot, { databases, subject: 'the restored data' }, host)),
    ...(hasOthers ? [passed('The database that another system restores was not examined here.')] : []),
  ]);
  const outcome = result.outcome === 'unknown' ? 'warn' : result.outcome;
  const unexamined = problems.length > 0 && { [UNEXAMINED]: summarize(problems).summary };
  return { ...result, outcome, evidence: { ...result.evidence, ...unexamined, snapshot: snapshot.id } };
}

async function sampleTarget(
  { into, run }: Restored['databases'][number],
  { context, masterKey }: DataHost,
): Promise<RestoredSample> {
  const engine = DatabaseId.parse(into.kind);
  const catalog = engineOf(engine).sql?.catalog;
  const { dialect } = databaseContentOf(engine);
  if (catalog === undefined || dialect === undefined) throw new Error(`${engine} has no SQL server to examine`);
  const query = queryTarget(run, context);
  const [accounts, encrypted] = await Promise.all([
    // Only an administrator can read the hashes. Those in the snapshot are used otherwise.
    answerOrError(query, catalog.passwordHashes),
    findEncryptedValues(dialect, query, masterKey),
  ]);
  const rows = (accounts instanceof QueryFailed ? '' : accounts)
    .split('\n')
    .map((line) => line.split('\t').map((cell) => Buffer.from(cell, 'hex')));
  const byUser = Map.groupBy(rows, ([user]) => user?.toString('utf8') ?? '');
  const hashes = new Map(
    [...byUser].map(([user, all]) => [user, all.map(([, hash]) => hash?.toString('latin1') ?? '')]),
  );
  return { into, engine, part: '', name: into.name, dumpedFrom: undefined, extensions: [], hashes, encrypted };
}
