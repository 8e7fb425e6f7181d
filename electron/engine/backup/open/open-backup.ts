/** The one way to prove a backup, which each archive also takes for its parts. */
import { basename } from 'node:path';
import type { QueryAssertion } from '../../../contract/assertion.ts';
import type { ProofNode } from '../../../contract/proof-tree.ts';
import type { BackupProof } from '../../../contract/prove.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import { toSlashes } from '../../base/platform/paths.ts';
import { guardProbe } from '../core/guard-probe.ts';
import type { BackupObserver, BackupContext } from '../core/context.ts';
import { forPeople } from '../contents/count-tables.ts';
import { RestoredContent, type RestoredQuestions } from './examine-restored.ts';
import { fileReadBy } from '../contents/folder-query.ts';
import { isSubjectAbsent, warnOfLeftOut } from './later-checks.ts';
import { findCopies } from '../copies/find-copies.ts';
import { isProven } from '../../../contract/nightly.ts';
import { backupFailed } from '../core/fault.ts';
import { describeFewRows, WantedPaths } from '../judge/judge-demands.ts';
import { FORMATS } from '../formats/formats.ts';
import { proveBackupFile } from '../read/read-file.ts';
import { proveNewestBackup } from '../read/read-newest.ts';
import { foreseePart } from '../parts/find-parts.ts';
import { judgeParts } from '../judge/judge-parts.ts';
import { openParts, type PartOpener } from './open-parts.ts';
import { proveRemoteBackup } from '../read/read-remote.ts';
import { isRemoteAddress } from '../sources/remote/remote-address.ts';
import { proveS3Backup } from '../read/read-in-s3.ts';
import { isS3Address } from '../sources/s3/s3-address.ts';
import { takeLocalCopy } from '../read/taken-copy.ts';
import { THIS_LAPTOP } from '../copies/this-laptop.ts';
import type { Inventory } from '../together/inventory.ts';
import { InventoryTaker } from '../together/inventory-taker.ts';
import { type Judged, judgeLayouts, judgeTogether, withProblems } from '../together/judge-together.ts';
import type { ProgressTracker } from '../core/track-progress.ts';
import type { Tally } from '../comparison/tally.ts';
import type { Content } from '../contents/content.ts';
import { ONLY_SERVERS_OWN } from '../contents/servers-own.ts';
import { unknown } from '../core/outcome.ts';
import type { BackupSpec } from '../core/spec.ts';

/** For a proof that counts what came back. A runbook's check asks only its own queries, and counts only the parts. */
export interface Counting extends RestoredQuestions {
  name: string;
  madeMs: number;
  /** Those of `assert` that are newer than the copy. Where it lacks their subject, that is a warning. */
  laterChecks?: readonly QueryAssertion[] | undefined;
  progress?: ProgressTracker | undefined;
  /** For a caller that judges it together with other backups, or other parts. */
  onInventory?: ((inventory: Inventory) => void) | undefined;
}

export interface BackupResult extends ProbeResult, Pick<BackupProof, 'tables' | 'checks'> {
  /** "3 tables with 1,204 rows" */
  amount: string;
  /** Whether it is a database with rows, or holds one. */
  hasRows: boolean;
  parts: ProofNode[];
  /** That was counted, where the backup names it. */
  database: string | undefined;
}

type Nesting = Pick<PartOpener, 'depth' | 'opened'> & {
  tally?: Tally | undefined;
  /** With the path of this part, and its slash. */
  wanted?: { paths: WantedPaths; above: string };
};

/** Never throws: what cannot be told is `unknown`. */
export async function proveBackup(
  spec: BackupSpec,
  context: BackupContext,
  counting: Counting | null,
  {
    depth,
    opened,
    tally,
    wanted = { paths: new WantedPaths([...(spec.holds ?? []), spec.only]), above: '' },
  }: Nesting = { depth: 1, opened: { count: 0 } },
): Promise<BackupResult> {
  const progress = counting?.progress;
  const content = new RestoredContent(context, progress);
  const leftOut: QueryAssertion[] = [];
  const inside: Pick<BackupResult, 'parts' | 'tables' | 'hasRows'> = { parts: [], tables: [], hasRows: false };
  const passwordSecret = spec.cipher?.secret ?? context.passwordSecret;
  const taker = new InventoryTaker(counting?.name ?? spec.at, counting?.onInventory === undefined);
  const opener: PartOpener = {
    depth,
    opened,
    secret: passwordSecret,
    prove: (inner, { name, madeMs, mtimeMs }) =>
      proveBackup(
        inner,
        { ...context, passwordSecret, hidesData: true, streamsFiles: true },
        {
          name,
          madeMs: counting?.madeMs ?? madeMs,
          progress,
          onInventory: (part) => taker.inventory.addPart(part, name, mtimeMs),
        },
        {
          depth: depth + 1,
          opened,
          tally: tally?.part(context.redactor.text(forPeople(name))),
          wanted: { ...wanted, above: `${wanted.above}${name}/` },
        },
      ),
  };
  const questions = [...(counting?.assert ?? spec.assert ?? []), ...(spec.key === undefined ? [] : [spec.key])];
  const asked = new Set(questions.map(({ query }) => fileReadBy(query)));
  const observer: BackupObserver = {
    isPart: depth > 1,
    ...(counting === null
      ? tallyOnly(tally, FORMATS[spec.engine].content, context)
      : {
          showsLevels: true,
          began: (level) => progress?.begin(level),
          loading: (table, isDone) => progress?.table(forPeople(table), isDone),
          chooseDatabase: (databases) => {
            taker.databases = databases;
            return content.chooseDatabase(databases, spec.database, (counting.assert ?? []).length > 0);
          },
          async judge(query, files) {
            for (const one of counting.laterChecks ?? []) if (await isSubjectAbsent(one, query)) leftOut.push(one);
            const assert = counting.assert?.filter((one) => !leftOut.includes(one));
            const format = FORMATS[spec.engine];
            const asserted = await content.examine(format, { ...counting, query, files }, { ...counting, assert });
            if (files === undefined) tally?.noteTables(format.content, content.tables, content.databases[0]);
            if (asserted?.ok === false) return asserted;
            return (await taker.takeDatabase(format.content, query, content.tables)) ?? asserted;
          },
        }),
    foresee: (name) => (asked.has(name) ? 'content' : foreseePart(name)),
    async openParts(files) {
      wanted.paths.see(files.list, wanted.above);
      const parts = await openParts(files, await taker.takeFiles(files, context.signal), opener, context);
      const { nodes, verdict } = judgeParts(parts);
      inside.parts = nodes;
      inside.tables = parts.flatMap(({ tables }) => tables);
      inside.hasRows = parts.some(({ hasRows }) => hasRows);
      await tally?.noteFiles(
        files,
        nodes.map(({ name }) => name),
      );
      await taker.takeParts(files, parts, nodes);
      return verdict;
    },
  };
  const found = await guardProbe(spec, context, () =>
    proveByFormat(spec, { ...context, passwordSecret, observer }, depth > 1),
  );
  counting?.onInventory?.(taker.inventory);
  const judged = depth > 1 ? [] : await judgeInventory(taker.inventory, counting, context);
  const counted = counting === null ? found : warnOfLeftOut(withCounts(found, content), leftOut);
  const tables = [...content.tables, ...inside.tables];
  return {
    ...withProblems(
      depth > 1 ? counted : withMissing(counted, [describeFewRows(spec, tables), wanted.paths.describeMissing()]),
      judged.flatMap(({ problems }) => problems),
    ),
    amount: content.amount,
    tables,
    hasRows:
      FORMATS[spec.engine].content.isFiles === true
        ? inside.hasRows
        : !content.isOnlyRoles && content.tables.some(({ rows }) => rows > 0),
    checks: content.checks,
    parts: [...inside.parts, ...judged.map(({ node }) => node)],
    database: content.databases[0],
  };
}

/** What seems to be missing may lie in a part that this laptop could not open. */
function withMissing(found: ProbeResult, missing: readonly (string | null)[]): ProbeResult {
  const sentences = missing.filter((one) => one !== null);
  if (sentences.length === 0 || !isProven(found.outcome)) return found;
  const summary = [found.summary, 'But it is not as its check demands.', ...sentences].join(' ');
  return 'databases_not_restored' in found.evidence
    ? unknown('part-not-opened', summary, found.evidence)
    : backupFailed('wrong-content', summary, found.evidence);
}

/** A runbook's check chooses its database by itself, and its rows are counted only for the comparison. */
function tallyOnly(tally: Tally | undefined, content: Content, { clock }: BackupContext): BackupObserver {
  if (tally === undefined) return {};
  return {
    chooseDatabase: (databases) => void tally.noteDatabases(databases),
    async judge(query, files) {
      if (files === undefined) await tally.countTables(content, { query, files, madeMs: 0, now: clock.now() });
      return null;
    },
  };
}

async function judgeInventory(
  inventory: Inventory,
  counting: Counting | null,
  context: BackupContext,
): Promise<Judged[]> {
  if (context.signal.aborted) return [];
  return counting?.onInventory === undefined ? judgeTogether(inventory, [], context) : judgeLayouts(inventory);
}

/** Refuses what makes no sense or is not supported before anything is read; everything else is said by the ladder. */
export async function proveByFormat(spec: BackupSpec, context: BackupContext, isPart: boolean): Promise<ProbeResult> {
  const senseless = senselessLevel(spec);
  if (senseless !== null) return unknown('refused', senseless);
  const format = FORMATS[spec.engine];
  if (isRemoteAddress(spec.at)) return proveRemoteBackup(spec, format, context);
  const scheme = /^([a-z][a-z0-9+.-]+):\/\//iu.exec(spec.at)?.[1];
  if (scheme !== undefined && !isS3Address(spec.at))
    return unknown(
      'unsupported',
      `Blackstart cannot read backups at ${scheme}:// addresses. Copy the backup to this laptop first.`,
    );
  if ('repository' in format) return format.repository.prove(spec, context);
  if (isS3Address(spec.at)) return proveS3Backup(spec, format, context);
  const found = await findCopies(toSlashes(context.resolve(spec.at)), THIS_LAPTOP, spec.engine);
  // A part has no other copies, and nobody is still writing it.
  const [part] = isPart ? found.copies : [];
  if (part === undefined)
    return proveNewestBackup(spec, { place: THIS_LAPTOP, found, take: takeLocalCopy }, format, context);
  const taken = { ...part, ...takeLocalCopy(part), name: basename(part.at), others: [] };
  return (await proveBackupFile(spec, taken, format, context)).finding;
}

/** Passing a level that nothing was asked for would prove nothing. */
function senselessLevel(spec: BackupSpec): string | null {
  if (spec.level === 'asserted' && spec.assert === undefined)
    return 'The check asks for the proof level "asserted", but gives no queries. Add `assert`.';
  if (spec.level === 'key-proven' && spec.key === undefined)
    return 'The check asks for the proof level "key-proven", but names no key. Add `key`.';
  return null;
}

function withCounts(
  found: ProbeResult,
  { amount, isOnlyRoles, databases, roots, amountsByDatabase }: RestoredContent,
): ProbeResult {
  if (found.evidence['reason'] === 'cancelled') return { ...found, summary: 'The proof was cancelled.' };
  if (found.outcome === 'unknown') return found;
  const sentences = [
    found.summary,
    ...(found.outcome === 'fail' ? [] : [`${amount} came back.`]),
    ...(isOnlyRoles ? [ONLY_SERVERS_OWN] : []),
    ...(amountsByDatabase === '' ? [] : [amountsByDatabase]),
  ];
  return {
    outcome: isOnlyRoles && found.outcome === 'pass' ? 'warn' : found.outcome,
    summary: sentences.join(' '),
    evidence: {
      ...found.evidence,
      ...(databases.length <= 1 ? {} : { databases: [...databases] }),
      ...(roots.length === 0 ? {} : { roots: [...roots] }),
    },
  };
}
