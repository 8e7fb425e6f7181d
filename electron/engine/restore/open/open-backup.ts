/**
 * Opens a backup and all nested backups once, into a tree. It collects counts and query results, which `judge` then
 * evaluates.
 */
import { collectGarbage } from '../../base/platform/free-buffers.ts';
import { type AppliedRules, applyRules } from './apply-rules.ts';
import type { QueryAssertion } from '../../../contract/assertion.ts';
import type { CountedTable } from '../../../contract/restore-test.ts';
import type { Tally } from '../../comparison/previous/tally.ts';
import { SQLITE_TABLES } from '../../databases/sqlite/file/dialect.ts';
import { toDisplayName, type RestoredQuery } from '../../backups/contents/count-tables.ts';
import { fileReadBy } from '../../backups/contents/folder-query.ts';
import { concatenate } from '../../backups/core/file-list.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import type { DeferredRead } from '../../backups/core/deferred-read.ts';
import { isAtLeast } from '../../backups/core/levels.ts';
import type { RestoredFiles } from '../../backups/core/restored-files.ts';
import { type RestoredContent, QueryFailed, NoSuchFile } from '../../backups/core/restored.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import { FORMATS } from '../../detection/formats/registry.ts';
import { withUnusedArchive } from '../../databases/postgres/base-backup/unused-archive.ts';
import { judgeParts } from '../judge/judge-parts.ts';
import { judgeNode } from '../judge/judge-node.ts';
import type { WantedPaths } from '../judge/judge-demands.ts';
import { findGapsInFiles } from '../../detection/parts/gaps-in-files.ts';
import { checkMainFiles } from '../../detection/parts/main-files.ts';
import { readBackup } from '../read/read-backup.ts';
import { InventoryTaker } from '../consistency/inventory-taker.ts';
import type { Inventory } from '../consistency/inventory.ts';
import type { BackupNode, NodeContent, PartNode, QueryAnswer, QueryResult } from '../read/node.ts';
import { EVERY_PATH, filterForFiles, type PathFilter } from '../../backups/core/restore-scope.ts';
import { dataTimeOf } from '../../backups/core/reading.ts';
import type { ContentOrigin } from '../../backups/core/content-origin.ts';
import { matchesPath } from '../../backups/names/selection.ts';
import { type DumpSummary, isCountedExactly } from '../../backups/core/dump-summary.ts';
import { isNoSuchObject } from '../../backups/core/without-values.ts';
import { answerOrError, askQuery } from './ask-queries.ts';
import { chooseDatabase } from './choose-database.ts';
import { countContent } from './count-content.ts';
import { openParts, type PartOpener } from './open-parts.ts';
import { tryKeyOn } from './try-key.ts';
import { type Enclosure, originOf } from './origin-of.ts';
import { countUnloaded, unloadedContent } from './unloaded-content.ts';
import { withoutKeptCopies } from '../../databases/core/kept-copies.ts';

const BLOCK_BYTES = 4096;
const MANY_FILES = 100_000;

export interface RestoredQuestions {
  /** Defaults to the spec's assertions, if its level requires them. */
  assert?: readonly QueryAssertion[] | undefined;
  /** The subset of `assert` that is newer than the backup. These are skipped if the queried data does not exist. */
  laterChecks?: readonly QueryAssertion[] | undefined;
  /** True if the caller queries the nested dumps, so none is left to a rehearsal. */
  loadsDumps?: boolean | undefined;
  /** Called while the backup can be queried. Its results are treated like those of `assert`. */
  whileRestored?:
    | ((
        query: RestoredContent['query'],
        tables: readonly CountedTable[],
        files?: RestoredFiles,
      ) => Promise<readonly QueryResult[] | void>)
    | undefined;
}

export interface OpenRequest extends RestoredQuestions {
  /** Display name of the backup. Defaults to its address. */
  name?: string | undefined;
  /** A runbook check must specify the database if the backup has several. */
  isCheck?: boolean | undefined;
  /**
   * True if other backups are tested along with this one, so the inventory needs the file names and keys from its rows.
   */
  isOneOfSeveral?: boolean | undefined;
  /** Collects the counts for the comparison with the previous backup. */
  tally?: Tally | undefined;
  /** Receives every file path at every nesting depth. */
  wantedPaths?: WantedPaths | undefined;
  /** The paths that `restore` steps select. Unlike `wantedPaths`, they may be empty folders. */
  restoredPaths?: WantedPaths | undefined;
}

export interface OpenedBackup {
  tree: BackupNode;
  /** Contains file names, values and keys, so it must never be persisted. */
  inventory: Inventory;
  /** The tree leaves out the parts that this rejects. */
  isInScope: PathFilter;
}

interface Nesting extends Pick<PartOpener, 'depth' | 'opened'> {
  /** Path of this part within the outermost backup, with a trailing slash. */
  above: string;
  /** Creation time of the outermost backup. */
  madeMs?: number;
  enclosure?: Enclosure;
  isInScope: PathFilter;
}

interface Opening extends Nesting {
  spec: BackupSpec;
  context: BackupContext;
  request: OpenRequest;
  assertions: readonly QueryAssertion[];
  taker: InventoryTaker;
  madeMs: number;
  origin: ContentOrigin;
  deferred: DeferredRead | undefined;
}

/** Never throws. Errors are recorded in the tree. */
export async function openBackup(
  spec: BackupSpec,
  given: BackupContext,
  request: OpenRequest = {},
  nesting: Nesting = { depth: 1, opened: { count: 0 }, above: '', isInScope: EVERY_PATH },
): Promise<OpenedBackup> {
  const context = { ...withUnusedArchive(spec, given), passwordSecret: spec.cipher?.secret ?? given.passwordSecret };
  const assertions = request.assert ?? (isAtLeast(spec.level, 'asserted') ? spec.assert : undefined) ?? [];
  const taker = new InventoryTaker(request.name ?? spec.at, request.isOneOfSeveral !== true);
  let content: NodeContent | null = null;
  let { isInScope } = nesting;
  const node = await readBackup({
    spec,
    context,
    isPart: nesting.depth > 1,
    wantedFiles: new Set([...assertions, spec.key ?? []].flat().map(({ query }) => fileReadBy(query))),
    async use({ input, restored: whole, dump, deferred }, reading) {
      const restored = whole?.databases
        ? { ...whole, databases: withoutKeptCopies(whole.databases, spec.database) }
        : whole;
      const read = restored ?? dump;
      if (read === undefined) return;
      const madeMs = nesting.madeMs ?? dataTimeOf(reading.timing) ?? context.clock.now();
      if (restored?.files !== undefined) reading.note({ files_bytes: diskSpaceOf(restored.files) });
      if (nesting.depth === 1 && restored?.files !== undefined)
        isInScope = filterForFiles(context.scope?.paths ?? [], restored.files);
      const origin = originOf(reading, nesting.enclosure, madeMs);
      const opening = { ...nesting, origin, isInScope, spec, context, request, assertions, taker, madeMs, deferred };
      freeCopiesOfList(restored?.files);
      content = 'query' in read ? await examine(opening, read) : examineUnloaded(opening, read);
      freeCopiesOfList(restored?.files);
      const name = nesting.above === '' ? (request.name ?? spec.at) : nesting.above.slice(0, -1);
      await context.onOpened?.({
        name,
        isPart: nesting.depth > 1,
        origin,
        engine: spec.engine,
        input,
        restored,
        dump,
        counts: 'error' in content.counts ? undefined : content.counts,
        madeMs,
        dumpedFrom: reading.facts.dumped_from,
      });
    },
  });
  const isComplete = node.state === 'opened' && node.levels.restored !== undefined;
  return { tree: isComplete ? { ...node, content } : node, inventory: taker.inventory, isInScope };
}

/** Each stage of a test leaves copies of the file list behind. */
function freeCopiesOfList(files: RestoredFiles | undefined): void {
  if (files !== undefined && files.list.length >= MANY_FILES) collectGarbage();
}

const diskSpaceOf = ({ list }: RestoredFiles): number =>
  list.reduce((sum, { size }) => sum + Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES, 0);

function examineUnloaded({ spec, request, assertions }: Opening, dump: DumpSummary): NodeContent {
  const { content } = FORMATS[spec.engine];
  const counts = countUnloaded(dump, content, spec.database);
  if (isCountedExactly(dump)) request.tally?.noteTables(content, counts.tables, counts.databases[0]?.name);
  const hasQueries = assertions.length > 0 || (spec.key ?? spec.stored_data) !== undefined;
  return unloadedContent(request.name ?? spec.at, counts, hasQueries);
}

async function examine(opening: Opening, whole: RestoredContent): Promise<NodeContent> {
  const { spec, context, request, assertions, taker, madeMs } = opening;
  const { content } = FORMATS[spec.engine];
  const { files, databases = [], unproven } = whole;
  const start = context.clock.uptime();
  context.tracker?.begin('asserted');
  const choice = { wanted: spec.database, hasQueries: assertions.length > 0, mustBeClear: request.isCheck === true };
  const name = chooseDatabase(databases, choice);
  const { query } = databases.find((one) => one.name === name) ?? whole;
  const chosen = name === undefined ? null : { name, isNamed: spec.database !== undefined };
  const counts = await countContent({ content, restored: { ...whole, query }, chosen, madeMs }, context);
  const tables = 'error' in counts ? [] : counts.tables;
  if (files === undefined && !('error' in counts)) request.tally?.noteTables(content, tables, name);
  await request.tally?.noteRows(content, { query, databases }, context.signal);
  const { answers, leftOut } = await askQueries(opening, query);
  answers.push(...((await request.whileRestored?.(query, tables, files)) ?? []));
  const { stored_data: rules, key: ownKey } = spec;
  const { dialect } = content;
  const applied: AppliedRules =
    rules && dialect ? await applyRules(rules, { dialect, query }, context) : { answers: [] };
  answers.push(...applied.answers);
  const cut = await taker.takeDatabase(content, { query, databases }, tables);
  const isJudged: PathFilter = (path) => path === '.' || opening.isInScope(`${opening.above}${path}`);
  const parts = files === undefined ? [] : await openInner(opening, files, isJudged);
  const gaps = files === undefined ? [] : await findGapsInFiles(files, context, isJudged);
  if (applied.warning !== undefined) gaps.push({ warning: applied.warning });
  const tested = parts.map(({ found }) => found.name);
  const mainFiles = files && (await checkMainFiles(files, tested, context, isJudged));
  const ms = Math.round(context.clock.uptime() - start);
  const mayTryKey = isAtLeast(spec.level, 'asserted') && answers.every(({ ok }) => ok);
  const key =
    ownKey !== undefined && mayTryKey
      ? await tryKeyOn(ownKey, () => answerOrError(query, ownKey.query), context)
      : (applied.key ?? null);
  const needsNoKey = rules !== undefined && key === null;
  return {
    name: request.name ?? spec.at,
    counts,
    answers,
    leftOut,
    cut,
    key,
    needsNoKey,
    gaps,
    mainFiles,
    parts,
    unproven,
    ms,
  };
}

/**
 * Matches a count of a folder, a collection or a single value. An SQL table that exists but is empty is always a fault.
 */
const COUNTS_PRESENCE = /^count |\bWHERE\s+(?:[\w.]|"[^"]*"|`[^`]*`)+\s*=\s*(?:'(?:[^']|'')*'|\d+)[\s;]*$/iu;

/** A backup that predates a check may lack the table or canary that the check queries, and still be valid. */
async function isSubjectAbsent({ query, number, stdout }: QueryAssertion, ask: RestoredQuery): Promise<boolean> {
  try {
    const answer = await ask(query);
    if (query.startsWith('read ')) return !answer.includes(stdout?.contains ?? '');
    if (answer === '') return COUNTS_PRESENCE.test(query) && stdout?.equals !== '';
    return answer === '0' && (number?.min ?? number?.equals ?? 0) > 0 && COUNTS_PRESENCE.test(query);
  } catch (thrown) {
    if (thrown instanceof QueryFailed) return thrown instanceof NoSuchFile || isNoSuchObject(thrown);
    throw thrown;
  }
}

async function askQueries(
  { context, request, assertions, madeMs }: Opening,
  query: RestoredContent['query'],
): Promise<Pick<NodeContent, 'answers' | 'leftOut'>> {
  const answers: QueryAnswer[] = [];
  const leftOut: string[] = [];
  for (const [index, assertion] of assertions.entries()) {
    context.progress('checking the restored data', index, assertions.length, 'items');
    if (request.laterChecks?.includes(assertion) === true && (await isSubjectAbsent(assertion, query)))
      leftOut.push(assertion.title ?? assertion.query);
    else answers.push(await askQuery(assertion, query, madeMs, context));
  }
  return { answers, leftOut };
}

interface OpenedPart {
  tree: BackupNode;
  counts: Tally['counts'];
}

/** Tests that share a read get the same files. They need not load the dumps of other systems again. */
const OPENED_PARTS = new WeakMap<RestoredFiles, Map<string, OpenedPart>>();

/** Parts that are not judged are still counted, because all systems share the stored counts of a backup. */
async function openInner(opening: Opening, files: RestoredFiles, isJudged: PathFilter): Promise<PartNode[]> {
  const { context, request, taker, depth, opened, above, madeMs, isInScope } = opening;
  const { tally, wantedPaths, restoredPaths } = request;
  wantedPaths?.see(files.list, above);
  restoredPaths?.see(files.list, above);
  if (restoredPaths !== undefined && restoredPaths.missing.length > 0)
    restoredPaths.see(
      [...files.folders()].map((name) => ({ name })),
      above,
    );
  const list = async () => concatenate(files.list, (await context.lfsStore?.list()) ?? []);
  const known = OPENED_PARTS.get(files) ?? new Map<string, OpenedPart>();
  OPENED_PARTS.set(files, known);
  const isOfOthers = (name: string): boolean =>
    !isJudged(name) && context.scope?.ofOthers?.some((only) => matchesPath(only, `${above}${name}`)) === true;
  const open: PartOpener['open'] = async (spec, found) => {
    const { name, mtimeMs } = found;
    const key = JSON.stringify([name, spec.stanza]);
    const earlier = known.get(key);
    if (earlier !== undefined && isOfOthers(name)) {
      tally?.counts.parts.push(earlier.counts);
      return earlier.tree;
    }
    const enclosure = { outer: opening.origin, found };
    const partTally = tally?.part(context.redactor.text(toDisplayName(name)));
    const defersLoad = request.loadsDumps !== true && opening.deferred?.defersLoad(found);
    const { tree, inventory } = await openBackup(
      spec,
      { ...context, hidesData: true, streamsFiles: true, defersLoad, lfsStore: { isPart: true, list } },
      {
        name,
        isOneOfSeveral: true,
        tally: partTally,
        wantedPaths,
        restoredPaths,
      },
      { depth: depth + 1, opened, above: `${above}${name}/`, madeMs, isInScope, enclosure },
    );
    if (isJudged(name)) taker.inventory.addPart(inventory, name, mtimeMs);
    if (partTally !== undefined && !context.signal.aborted) known.set(key, { tree, counts: partTally.counts });
    return tree;
  };
  const layouts = await taker.takeFiles(files, context.signal, isJudged);
  const parts = await openParts(files, layouts, { depth, opened, open }, context);
  const { listed } = judgeParts(parts, judgeNode);
  const names = listed.flatMap(({ found, shown }) => (found.role === 'listed' ? [] : shown.name));
  // A zero-byte database is not opened, but must still be reported as emptied if it had rows before.
  for (const { found, name, node } of listed)
    if (found.mayBeUnused && node.state === 'broken' && node.fault === 'empty')
      tally?.part(name).noteTables(SQLITE_TABLES, []);
  await tally?.noteFiles(files, names);
  const isOwn = ({ found }: PartNode): boolean => isJudged(found.name);
  await taker.takeParts(files, listed.filter(isOwn));
  return parts.filter(isOwn);
}
