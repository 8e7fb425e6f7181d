/** Reads the jobs of a host with everything that they need. Paused jobs read the same as released ones. */
import { posix } from 'node:path';
import { compareCodeUnits } from '../../../../contract/compare-code-units.ts';
import type { HostJob } from '../../../../contract/host-jobs.ts';
import type { SnapshotGap, Workload } from '../../../../contract/snapshot.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import type { SettingsOf } from '../../../runbooks/system-file/platforms/platform-model.ts';
import { gap, sortGaps } from '../../../snapshots/sources/gaps.ts';
import { readHostFacts } from '../../../snapshots/sources/host-facts.ts';
import { isInside } from '../../../snapshots/sources/host-files.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { secretsAmong } from '../../../snapshots/sources/secrets.ts';
import type { ConfigFile, JobRepository, PrivateValues, Reading } from '../../../snapshots/store/source.ts';
import { readAccounts } from '../../systemd/read/accounts.ts';
import { CRON_FILE } from '../../systemd/read/operating-system.ts';
import { listPackages, type PackageList } from '../../systemd/read/packages.ts';
import { identifyProgram, type Program } from '../../systemd/read/programs.ts';
import { isUserCrontab, withoutPauses } from '../crontab.ts';
import { PausedRecord, recordOf, releasedPathOf } from '../paused-state.ts';
import { passwordSecretOf } from '../repositories.ts';
import { describeBackup } from './backup-commands.ts';
import { UNKNOWN } from './expand-word.ts';
import { JobFiles, type Surroundings } from './job-files.ts';
import { entryOf, JobHost } from './job-host.ts';
import { listJobs } from './list-jobs.ts';
import type { ListedJob } from './listed-job.ts';
import { type PathUse, ScriptWalk } from './script-walk.ts';
import { readNetworkMounts } from '../../../snapshots/sources/network-mounts.ts';
import { readTimeZone } from '../../compose/time-zone.ts';
import { NO_LINKS } from '../../../../contract/links.ts';
import { mergeNeeds } from '../../links/merge-needs.ts';
import { findGlobalModules, moduleAt } from './global-modules.ts';
import { withOutsideAddresses } from '../../links/outside-addresses.ts';
import { readFileTimes } from '../../systemd/read/start-times.ts';

type Walked = ListedJob & { walk: ScriptWalk; recorded?: Pick<HostJob, 'programs' | 'mounts'> | undefined };

/** A shorter secret is likely to be part of an address by chance. */
const SHORTEST_SECRET = 8;

export async function readJobs(
  host: ProductionHost,
  { exclude = {}, include = [] }: SettingsOf<'jobs'>,
): Promise<{ reading: Reading; programs: Program[] }> {
  const on = new JobHost(host);
  const [facts, listing, installed, zone] = await Promise.all([
    readHostFacts(host),
    listJobs(host, on),
    host.ask('packages'),
    readTimeZone(on.files),
  ]);
  const excludedPaths = Object.keys(exclude).flatMap((key) => /^file:(\/.+)/u.exec(key)?.[1] ?? []);
  const isExcluded = (path: string): boolean => excludedPaths.some((one) => isInside(path, one));
  const walked = listing.jobs
    .filter(({ name, file }) => !Object.hasOwn(exclude, name) && !isExcluded(file))
    .map((job): Walked => ({ ...job, walk: new ScriptWalk(on, isExcluded) }));
  for (const job of walked) {
    await job.walk.run(job, facts.name);
    if (job.isPaused) job.recorded = PausedRecord.safeParse(parseJson((await on.text(recordOf(job.name))) ?? '')).data;
  }
  const collected = new JobFiles(on, await readSurroundings(on, walked));
  const packagesAmong = (names: readonly string[]): PackageList =>
    listPackages(installed.stdout.toString(), { programs: new Set(names), libraries: new Set(), optional: new Set() });
  const jobs: HostJob[] = [];
  for (const job of walked) jobs.push(await describeJob(on, collected, job, packagesAmong));
  await Promise.all(include.map((path) => collected.config.add(posix.resolve('/', path))));
  const files = await listFiles(on, collected, walked);
  const stored = files.flatMap(({ kind, path }) => (kind === 'file' ? path : []));
  const identified = await Promise.all(
    outermost([...collected.programs]).map((path) => {
      const without = [...stored, ...excludedPaths].filter((one) => one !== path && isInside(one, path));
      return identifyProgram(host, { path, without }, facts.platform);
    }),
  );
  const programs = identified.filter((one) => 'image' in one);
  const owners = [...files, ...programs.flatMap((one) => one.owners)];
  const accounts = await readAccounts(host, {
    runAs: walked.flatMap(({ walk }) => [...walk.users]),
    owners: owners.map(({ uid }) => uid),
    groups: [...walked.flatMap(({ groups = [] }) => groups), ...owners.map(({ gid }) => gid)],
  });
  const gaps = [
    ...[listing, collected, collected.config].flatMap((one) => one.gaps),
    ...identified.filter((one) => 'severity' in one),
    ...walked.flatMap((job) => gapsOfWalk(job)),
    ...jobs.flatMap(gapsOfModules),
    ...(await findUserTimers(host, isExcluded)),
  ];
  const needs = walked.flatMap(({ name, walk }) =>
    walk.needs.map((need) => ({ ...need, settings: [`the job ${name}`] })),
  );
  const backups = walked.flatMap(({ isPaused, walk }) => (isPaused ? [] : walk.backups));
  const crontabs = new Set(walked.filter(({ kind }) => kind === 'crontab').map(({ file }) => file));
  const reading: Reading = {
    deployment: {
      runtime: { kind: 'jobs', jobs, ...accounts, package_manager: packagesAmong([]).package_manager, time_zone: zone },
      host: facts,
      workloads: jobs.map((job) => toWorkload(job, programs)),
      images: programs.map(({ image }) => image),
      certificates: [],
      data: [],
      database_servers: [],
      gaps: sortGaps(gaps.filter(({ exclusion = '' }) => !Object.hasOwn(exclude, exclusion))),
      ...(needs.length > 0 && { links: { ...NO_LINKS, job_needs: mergeNeeds(needs) } }),
    },
    files,
    fileTimes: new Map([...collected.config.times(), ...(await readFileTimes(host, [...crontabs]))]),
    values: describeValues(walked),
    backupNames: backups.flatMap(({ hostName }) => hostName ?? []),
    repositories: walked.flatMap(repositoriesOf),
  };
  return { reading: withOutsideAddresses(reading), programs };
}

const outermost = (paths: readonly string[]): string[] =>
  paths.filter((path) => !paths.some((other) => other !== path && isInside(path, other))).sort();

/** Of two items with one key, the later is kept. */
const distinct = <T>(items: readonly T[], keyOf: (item: T) => string): T[] =>
  [...new Map(items.map((item) => [keyOf(item), item])).values()].sort((a, b) => compareCodeUnits(keyOf(a), keyOf(b)));

async function readSurroundings(on: JobHost, jobs: readonly Walked[]): Promise<Surroundings> {
  const mounted = await readNetworkMounts(on.host);
  const traceOf = await on.tracer.trace(jobs.flatMap(({ walk }) => [...walk.paths.keys()]));
  const usedAs = (use: PathUse): string[] =>
    jobs.flatMap(({ walk }) => walk.pathsUsedAs(use)).map((path) => entryOf(traceOf(path))?.path ?? path);
  return {
    // The empty mount point of a paused job is no working folder.
    mounts: [...mounted, ...jobs.flatMap(({ recorded }) => recorded?.mounts ?? [])],
    output: usedAs('output'),
    source: usedAs('source'),
    repository: usedAs('repository'),
    scripts: jobs.flatMap(({ kind, file }) => (kind === 'periodic' ? file : [])),
  };
}

async function describeJob(
  on: JobHost,
  collected: JobFiles,
  job: Walked,
  packagesAmong: (names: readonly string[]) => PackageList,
): Promise<HostJob> {
  const { name, kind, line, unit, user, schedule, walk, recorded } = job;
  const needs = await collected.collect(walk);
  // Every server has the base packages, so they are not among these.
  const { packages, package_manager: manager } = packagesAmong(needs.programs.flatMap((one) => one.package ?? []));
  const programs = needs.programs.filter(
    (one) => one.package === null || packages.some((listed) => listed.name === one.package),
  );
  for (const path of await findGlobalModules(on, walk, needs.files)) programs.push({ name: path, package: null });
  if (kind !== 'timer') programs.push({ name: 'crontab', package: manager === 'rpm' ? 'cronie' : 'cron' });
  const secrets = secretsOf(job).flatMap(([, { value }]) => (value.length < SHORTEST_SECRET ? [] : value));
  return {
    name,
    kind,
    // systemd reports a unit in /usr/lib under /lib.
    file: kind === 'timer' ? (entryOf(await on.trace(job.file))?.path ?? job.file) : job.file,
    line,
    unit,
    user,
    schedule,
    files: distinct(needs.files.map(releasedPathOf), String),
    programs: distinct([...programs, ...(recorded?.programs ?? [])], (program) => program.name),
    mounts: distinct([...needs.mounts, ...(recorded?.mounts ?? [])], ({ path }) => path),
    backup: describeBackup(name, walk.backups, {
      isOpaque: walk.foreignScripts.size + walk.unresolved.size > 0,
      secrets,
    }),
  };
}

/** A crontab that is a link is stored as a file, so that pausing it does not change what it points to. */
async function listFiles(on: JobHost, { config }: JobFiles, jobs: readonly Walked[]): Promise<ConfigFile[]> {
  const found = (await config.finish()).map((file) => ({ ...file, path: releasedPathOf(file.path) }));
  const files = found.filter(({ path }) => !CRON_FILE.test(path) || jobs.some(({ file }) => file === path));
  for (const { file: path } of jobs.filter(({ kind }) => kind === 'crontab')) {
    const entry = entryOf(await on.trace(path));
    const content = await on.files.read(entry?.path ?? path);
    if (entry === null || 'fault' in content) continue;
    // The crontab command sets the group, which only exists once cron is installed.
    const owner = isUserCrontab(path) ? { gid: 0, mode: 0o600 } : { gid: entry.gid, mode: entry.mode };
    files.push({ path, kind: 'file', uid: entry.uid, ...owner, content: withoutPauses(content) });
  }
  return distinct(files, ({ path }) => path);
}

function gapsOfModules({ name, programs }: HostJob): SnapshotGap[] {
  const modules = programs.flatMap((program) => (program.package === null ? (moduleAt(program.name) ?? []) : []));
  if (modules.length === 0) return [];
  const id = `modules:${name}`;
  const text = `The job ${name} uses globally installed modules, which are not stored: ${modules.join(', ')}. Install them in the script's own virtual environment or node_modules. If you can install them after a rebuild, exclude "${id}".`;
  return [gap('config', 'warn', text, id)];
}

function gapsOfWalk({ name, walk }: Walked): SnapshotGap[] {
  const id = `computed-paths:${name}`;
  const fix = `Add what it needs to "snapshot.include", then exclude "${id}".`;
  const [file] = walk.unresolved;
  if (walk.isTruncated) return [gap('config', 'warn', `The job ${name} names too many files to follow. ${fix}`, id)];
  if (file === undefined) return [];
  return [
    gap(
      'config',
      'warn',
      `The job ${name} runs a file or an image whose name is computed in ${releasedPathOf(file)}. ${fix}`,
      id,
    ),
  ];
}

async function findUserTimers(host: ProductionHost, isExcluded: (path: string) => boolean): Promise<SnapshotGap[]> {
  const { stdout } = await host.ask('user_timers');
  return (stdout.toString().match(/^\/.+$/gmu) ?? [])
    .filter((path) => !isExcluded(path))
    .map((path) => {
      const fix = `Convert it to a system timer, or exclude "file:${path}".`;
      return gap('config', 'warn', `The user timer ${posix.basename(path)} is not stored. ${fix}`, `file:${path}`);
    });
}

const isKnown = (password = ''): boolean => password !== '' && !password.includes(UNKNOWN);

export function repositoriesOf({ name: job, walk }: Pick<Walked, 'name' | 'walk'>): JobRepository[] {
  return walk.backups.flatMap(({ access, password }) =>
    access === undefined ? [] : { ...access, job, password: isKnown(password) ? password : undefined },
  );
}

function secretsOf({ name: job, walk }: Walked): [string, PrivateValues['secrets'][string]][] {
  const passwords = new Map(walk.backups.map(({ password = '', passwordIn }) => [password, passwordIn]));
  const ofRepositories = [...passwords]
    .filter(([value]) => isKnown(value))
    .map(([value, file], index) => ({ name: passwordSecretOf(job, index), value, file }));
  const ofVariables = walk.assignments.flatMap(({ name, value, file }) =>
    secretsAmong([[name, value]])
      .filter((secret) => !passwords.has(secret.value) && !walk.paths.has(secret.value))
      .map((secret) => ({ name: `${job}/${name}`, value: secret.value, file })),
  );
  return [...ofRepositories, ...ofVariables].map(({ name, value, file }) => [
    name,
    { value, found_in: releasedPathOf(file) },
  ]);
}

function describeValues(jobs: readonly Walked[]): PrivateValues {
  const workloads = jobs.map(
    ({ name, commands, variables }) =>
      [name, { command: commands.map(releasedPathOf), environment: variables }] as const,
  );
  return {
    secrets: Object.fromEntries(jobs.flatMap(secretsOf)),
    workloads: Object.fromEntries(workloads),
    database_accounts: {},
  };
}

function toWorkload({ name, user, files }: HostJob, programs: readonly Program[]): Workload {
  const program = programs.find(({ request }) => files.includes(request.path));
  return {
    name,
    role: 'job',
    is_running: false,
    image: program === undefined ? null : { id: program.image.id, name: program.request.path },
    user,
    ports: [],
    mounts: [],
    privileges: [],
  };
}
