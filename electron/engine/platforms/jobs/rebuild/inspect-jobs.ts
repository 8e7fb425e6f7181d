/** Checks a target for the jobs of a host. They come back paused, so what they lack is only a warning. */
import type { HostJob } from '../../../../contract/host-jobs.ts';
import type { RebuildFinding } from '../../../../contract/rebuild.ts';
import type { Inspected, PlatformReport } from '../../../rebuild/platform.ts';
import { jobsOf, pausedPathOf } from '../paused-state.ts';
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import { failed, orPassed, warning } from '../../../rebuild/findings.ts';
import { judgeTimeZone } from '../../../rebuild/time-zone.ts';

export function inspectJobs(snapshot: Snapshot): string[] {
  return [
    'PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin:/snap/bin',
    'require useradd',
    'if zone=$(readlink /etc/localtime || cat /etc/timezone); then echo "zone ${zone##*/zoneinfo/}"; fi',
    '[ ! -d /run/systemd/system ] || echo systemd',
    ...jobsOf(snapshot).flatMap(inspectJob),
    ...snapshot.images.map(({ names: [path = '/'] }, index) => `disk program-${index} ${shellWord(path)}`),
  ];
}

function inspectJob({ kind, file, programs, mounts }: HostJob, job: number): string[] {
  const isPresent =
    kind === 'crontab'
      ? `grep -v run-parts ${shellWord(file)} | grep -Eq '^[[:space:]]*([0-9*@]|#blackstart-paused)'`
      : `[ -e ${shellWord(file)} ] || [ -e ${shellWord(pausedPathOf(file))} ]`;
  return [
    `if ${isPresent}; then echo configured ${job}; fi`,
    ...programs.map(({ name }, index) => {
      const test = name.startsWith('/') ? 'test -e' : 'command -v --';
      return `${test} ${shellWord(name)} >/dev/null || echo uninstalled ${job} ${index}`;
    }),
    ...mounts.map(({ path }, index) => `is_mounted ${shellWord(path)} || echo unmounted ${job} ${index}`),
  ];
}

function judgeNeeds({ snapshot, facts }: Inspected): RebuildFinding[] {
  const jobs = jobsOf(snapshot);
  /** Groups what the target lacks, with the words that name the jobs which need it. */
  const lacking = <Need>(key: string, needsOf: (job: HostJob) => readonly Need[]): [Need, string][] => {
    const found = facts.all(key).flatMap(([at, index]) => {
      const job = jobs[Number(at)];
      const need = job && needsOf(job)[Number(index)];
      return job === undefined || need === undefined ? [] : [{ need, name: job.name }];
    });
    return [...Map.groupBy(found, ({ need }) => JSON.stringify(need)).values()].flatMap((same) =>
      same.slice(0, 1).map(({ need }): [Need, string] => [need, same.map(({ name }) => name).join(', ')]),
    );
  };
  const timers = jobs.filter(({ kind }) => kind === 'timer').map(({ name }) => name);
  return [
    ...lacking('uninstalled', ({ programs }) => programs).map(([program, names]) => ({
      ...warning(
        'software',
        `${program.package ?? program.name} is not installed.`,
        `Install it before you release ${names}.`,
      ),
      packages: program.package === null ? undefined : [program.package],
    })),
    ...lacking('unmounted', ({ mounts }) => mounts).map(([{ path, type, source }, names]) =>
      warning('disk', `Nothing is mounted at ${path}.`, `Mount ${source} (${type}) there before you release ${names}.`),
    ),
    ...(timers.length === 0 || facts.all('systemd').length > 0
      ? []
      : [warning('software', 'The target does not run systemd.', `Schedule ${timers.join(', ')} with cron instead.`)]),
  ];
}

export function judgeJobs(inspected: Inspected): PlatformReport {
  const { snapshot, facts, isLive } = inspected;
  const notRoot = failed(
    'login',
    'The login is not root, so jobs cannot be installed.',
    'Log in as root, or allow sudo without a password.',
  );
  const present = facts.all('configured').flatMap(([index]) => jobsOf(snapshot)[Number(index)]?.file ?? []);
  return {
    findings: [
      ...(facts.isRoot ? [] : [notRoot]),
      // A rehearsal releases no job.
      ...(isLive
        ? [
            ...orPassed(judgeNeeds(inspected), 'software', 'The programs that the jobs run are installed.'),
            ...judgeTimeZone(inspected, 'jobs'),
          ]
        : []),
    ],
    present: [...new Set(present)],
    remote: [],
    ownPorts: [],
    diskNeeds: Object.fromEntries(snapshot.images.map(({ size }, index) => [`program-${index}`, size])),
  };
}
