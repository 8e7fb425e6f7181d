/** Collects facts about the organisation for use in scenario templates. Built-in examples are excluded. */
import { isComplete } from '../../../contract/recovery-time.ts';
import { sourcesOf } from '../../detection/recognise/recognise-named.ts';
import { z } from 'zod';
import { isKnownGap } from '../../../contract/after-action.ts';
import { DEMO_ID } from '../../../contract/demo.ts';
import type { RecoveryKeyView } from '../../../contract/key-register.ts';
import type { SystemRow } from '../../../contract/home.ts';
import { isMeasuredRecovery, type RunSummary } from '../../../contract/run/summary.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { withParts } from '../../audit-log/action-items/runbook-parts.ts';
import type { Facts, GivenFacts } from '../../../contract/scenario/facts.ts';
import type { CompanyView } from '../../../contract/scenario/scenario.ts';
import { joinWithAnd, formatDuration, systemName, truncate } from '../../../contract/wording.ts';
import { accountName } from '../../base/platform/account-name.ts';
import { isRestoredLevel } from '../../backups/core/levels.ts';
import { createContactBooks } from '../../recovery/comms/contact-cards.ts';
import { runbookFolder } from '../../recovery/run/manager/start.ts';
import { isExample, ownRunbooksIn } from '../../runbooks/format/examples.ts';
import type { DataFolderOptions } from '../../data-folder/open/folder-options.ts';
import { type DataFolderReader, readDataFolder } from '../../data-folder/open/read-data-folder.ts';
import { valuesFor } from '../../data-folder/open/run-readiness-checks.ts';
import { listSystemBackups, type PlacedSystemBackup } from '../../data-folder/open/system-backups.ts';
import { isEmulatedRun } from '../../data-folder/exercises/due-exercises.ts';
import { loadHome } from '../status/collect-home.ts';
import { readOrganisation } from '../recovery-plan/organisation.ts';
import { readPreparation } from '../../recovery/tabletop/scenario/preparation.ts';
import { movesDueDate } from '../../../contract/tabletop/result.ts';
import { nameKey } from '../../audit-log/people/person-name.ts';
import { fillForDisplay } from '../../runbooks/format/fill-for-display.ts';

interface OwnSystem {
  name: string;
  row: SystemRow;
  runbooks: Runbook[];
  /** Live recoveries and rehearsals that restored this system, latest first. */
  recoveries: RunSummary[];
}

const SEVERITIES = ['critical', 'high', 'medium', 'low'];
const MAX_NAMED = { systems: 4, items: 3, places: 2, people: 24 };
const Operated = z.object({ operator: z.object({ name: z.string() }) });
const Seated = z.object({ name: z.string(), role: z.string() });

interface RecordedTask {
  /** Completes the phrase "the only person who has …". */
  done: string;
  /** Everyone who has performed the task. */
  by: readonly string[];
}

const MAX_TASKS = 3;

/**
 * Finds tasks that only one person has ever performed, according to the audit log. No side effects.
 * If several people qualify, returns the one with the most tasks.
 */
function findOnlyPerson(tasks: readonly RecordedTask[]): Facts {
  const alone = tasks.flatMap(({ done, by: [name, ...others] }) =>
    name !== undefined && others.every((other) => nameKey(other) === nameKey(name)) ? [{ done, name }] : [],
  );
  const [most = []] = [...Map.groupBy(alone, ({ name }) => nameKey(name)).values()].sort((a, b) => b.length - a.length);
  if (most[0] === undefined) return {};
  return { only_person: most[0].name, only_done: joinWithAnd(most.slice(0, MAX_TASKS).map(({ done }) => done)) };
}

/** Throws the same errors as `readDataFolder`. */
export async function readCompany(options: DataFolderOptions, more: GivenFacts = {}): Promise<CompanyView> {
  const folder = readDataFolder(options);
  try {
    const preparation = readPreparation(options.dataDir);
    const given = withoutBlanks({ ...preparation.given, ...more });
    const runs = folder.runs.summaries();
    const systems = await listOwnSystems(folder, runs, options.clock.now());
    const examples = listExampleIds(folder);
    const { keys } = folder.escrow().view;
    const people = listPeople(folder, systems, keys, options.clock.now());
    const wanted = given.system?.toLowerCase();
    const main = systems.find(({ name, row }) => [undefined, name.toLowerCase(), row.system].includes(wanted));
    const backups = listSystemBackups({ dataDir: options.dataDir, options, library: folder.library }).filter(
      ({ runbook }) => runbook.front.system === main?.row.system,
    );
    const only = findOnlyPerson(listTasks(folder, systems, people));
    const system = main?.name ?? given.system;
    const facts = withoutBlanks({
      ...only,
      ...describeKey(keys, backups),
      ...(main === undefined ? {} : describeSystem(main, backups, options)),
      organisation: readOrganisation(folder) ?? undefined,
      administrator: only.only_person,
      open_items: describeOpenItems(folder, examples),
      ...given,
      system,
      systems: joinFirst([...new Set([system ?? [], systems.map(({ name }) => name)].flat())], MAX_NAMED.systems),
    });
    const last = runs.find(
      ({ tabletop, runbook }) => tabletop !== undefined && movesDueDate(tabletop.outcome) && !examples.has(runbook.id),
    );
    return {
      facts,
      systems: systems.map(({ name, row }) => ({ id: row.system, name })),
      people: people.slice(0, MAX_NAMED.people),
      last_tabletop_at: last?.finished_at ?? null,
      preparation,
    };
  } finally {
    folder.close();
  }
}

/** Collapses each fact to a single line and drops empty ones. */
function withoutBlanks(facts: Readonly<Record<string, string | undefined>>): Facts {
  return Object.fromEntries(
    Object.entries(facts).flatMap(([name, value = '']) => {
      const line = value.replace(/[\s\p{Cc}]+/gu, ' ').trim();
      return line === '' ? [] : [[name, line]];
    }),
  );
}

function joinFirst(names: readonly string[], most: number): string {
  return joinWithAnd(names.length > most + 1 ? [...names.slice(0, most), `${names.length - most} others`] : names);
}

function listExampleIds({ library }: DataFolderReader): Set<string> {
  const examples = library.list().flatMap((entry) => (isExample(entry) ? (entry.runbook ?? []) : []));
  return new Set([DEMO_ID, ...withParts(examples).map(({ front }) => front.id)]);
}

/** Sorts by severity, highest first, then by shortest RTO. */
async function listOwnSystems(
  folder: DataFolderReader,
  runs: readonly RunSummary[],
  now: number,
): Promise<OwnSystem[]> {
  const own = withParts(ownRunbooksIn(folder.library.list()));
  const systems = (await loadHome(folder, now)).systems.map((row) => {
    const runbooks = own.filter(({ front }) => front.system === row.system);
    const isRecovery = (run: RunSummary): boolean =>
      isMeasuredRecovery(run) && runbooks.some((one) => one.front.id === run.runbook.id && !isEmulatedRun(one, run));
    return { name: systemName(row.system), row, runbooks, recoveries: runs.filter(isRecovery) };
  });
  const severity = ({ runbooks }: OwnSystem): number =>
    Math.min(...runbooks.map(({ front }) => SEVERITIES.indexOf(front.severity)));
  const target = ({ row }: OwnSystem): number => row.rto_s ?? Number.MAX_SAFE_INTEGER;
  return systems.sort(
    (a, b) => severity(a) - severity(b) || target(a) - target(b) || a.name.localeCompare(b.name, 'en'),
  );
}

function describeSystem(
  { row, runbooks, recoveries: [last] }: OwnSystem,
  backups: readonly PlacedSystemBackup[],
  options: DataFolderOptions,
): Record<string, string | undefined> {
  const duration = (seconds: number | null): string => (seconds === null ? '' : formatDuration(seconds));
  const rehearsal = last?.coverage === undefined || isComplete(last.coverage) ? 'a' : 'an incomplete';
  const how = last?.mode === 'live' ? 'in a real incident' : `in ${rehearsal} rehearsal`;
  const places = backups.flatMap((backup) => sourcesOf(backup.check).flatMap(({ at }) => describePlace(at) ?? []));
  const regions = runbooks.flatMap((runbook) =>
    Object.values(runbook.system?.definition.places ?? {}).flatMap((place) => {
      if (place === 'laptop' || !('aws' in place)) return [];
      const { known } = valuesFor({ dataDir: options.dataDir, options }, runbook);
      return /^[a-z\d-]+$/u.exec(fillForDisplay(place.aws, { values: known })) ?? [];
    }),
  );
  return {
    copy_age: duration(row.lost_s),
    restore_time: last === undefined ? '' : `${duration(Math.max(1, last.rto.achieved_s ?? 0))} ${how}`,
    recovery_target: duration(row.rto_s),
    loss_target: duration(row.rpo_s),
    backup_place: joinFirst([...new Set(places)], MAX_NAMED.places),
    // With several regions, the files do not show which one is currently active.
    region: new Set(regions).size === 1 ? regions[0] : '',
  };
}

/**
 * Strips credentials, the query string and the file pattern. Returns null if the location has unresolved parameters.
 */
function describePlace(at: string): string | null {
  if (at.includes('{{')) return null;
  return at
    .replace(/(?<=:\/\/).*@|[^/:@]+@/u, '')
    .replace(/(?<=:\/\/.*)\?.*$/u, '')
    .replace(/\/[^/]*[*?[].*$/u, '');
}

function listCustodians({ versions }: RecoveryKeyView): { name: string; role: string }[] {
  const shares = versions.find(({ state }) => state === 'current')?.shares ?? [];
  return shares.flatMap(({ custody, revoked }) =>
    custody === null || revoked ? [] : [{ name: custody.custodian, role: custody.role ?? '' }],
  );
}

/** Describes the key for the system's backups, falling back to the first key that has a custodian. */
function describeKey(keys: readonly RecoveryKeyView[], backups: readonly PlacedSystemBackup[]): Facts {
  const held = keys.filter((one) => listCustodians(one).length > 0);
  const key = held.find((one) => backups.some((backup) => backup.routes.has(one.key))) ?? held[0];
  const version = key?.versions.find(({ state }) => state === 'current');
  if (key === undefined || version === undefined) return {};
  const holders = [...new Set(listCustodians(key).map(({ name }) => name))];
  return {
    key: key.title,
    key_holders: joinWithAnd(holders),
    key_holder: holders[0] ?? '',
    key_quorum: version.total > 1 ? `${version.threshold} of ${version.total}` : '',
  };
}

/** Lists the most overdue items first. */
function describeOpenItems(folder: DataFolderReader, examples: ReadonlySet<string>): string {
  const open = folder
    .improvementPlan()
    .findings.filter((item) => !item.closed && !isKnownGap(item) && !examples.has(item.runbook));
  const named = open.map(({ title, owner }) => {
    const short = truncate(title.replace(/\.$/u, ''), 200);
    return `“${short}”${owner === null ? '' : ` (${owner})`}`;
  });
  return joinFirst(named, MAX_NAMED.items);
}

/**
 * The automatic rehearsal after saving a restore test runs under the OS user name, which is not counted as a person.
 */
function listOperators(folder: DataFolderReader): { run: string | null; name: string }[] {
  const account = accountName();
  const isEnrolled = folder.people().some(({ name }) => nameKey(name) === nameKey(account));
  return [...folder.journal.events({ types: ['run.created', 'run.resumed'] })].flatMap(({ run, data }) => {
    const name = Operated.safeParse(data).data?.operator.name;
    return name === undefined || (name === account && !isEnrolled) ? [] : [{ run, name }];
  });
}

function listTasks(
  folder: DataFolderReader,
  systems: readonly OwnSystem[],
  people: CompanyView['people'],
): RecordedTask[] {
  const operators = listOperators(folder);
  const recovered = systems.map(({ name, recoveries }) => ({
    done: `restored ${name}`,
    by: recoveries.flatMap(({ id, taken_over }) => [
      ...operators.filter(({ run }) => run === id).map((operator) => operator.name),
      ...(taken_over?.operator == null ? [] : [taken_over.operator]),
    ]),
  }));
  const provers = folder.proofs.list().flatMap(({ level, by }) => (isRestoredLevel(level) ? [by] : []));
  // A restore test may be attributed to an OS user name rather than a person.
  const known = new Set(people.map(({ name }) => nameKey(name)));
  const isPerson = provers.every((name) => known.has(nameKey(name)));
  return [...recovered, { done: 'tested a backup', by: isPerson ? provers : [] }];
}

/** Lists participants of the latest tabletop exercises first, with the roles they had there. */
function listPeople(
  folder: DataFolderReader,
  systems: readonly OwnSystem[],
  keys: readonly RecoveryKeyView[],
  now: number,
): CompanyView['people'] {
  const roster = folder.people();
  const located = systems.flatMap(({ runbooks }) =>
    runbooks.map((runbook) => ({ runbook, folder: runbookFolder(runbook) })),
  );
  const all = [
    ...[...folder.journal.events({ types: ['exercise.person'] })]
      .flatMap(({ data }) => Seated.safeParse(data).data ?? [])
      .reverse(),
    ...roster.map(({ name, roles }) => ({ name, role: roles[0] ?? '' })),
    ...keys.flatMap(listCustodians),
    ...listOperators(folder).map(({ name }) => ({ name, role: '' })),
    ...createContactBooks(located, now)
      .flatMap(({ groups }) => groups.flatMap((group) => group.people))
      .map(({ name, role }) => ({ name, role: role ?? '' })),
  ];
  const revoked = roster.filter(({ revoked_at }) => revoked_at !== null).map(({ name }) => nameKey(name));
  return [...Map.groupBy(all, ({ name }) => nameKey(name))].flatMap(([id, [first]]) =>
    first === undefined || revoked.includes(id) ? [] : [first],
  );
}
