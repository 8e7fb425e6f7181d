/** What a person should know before accepting a proposal: guesses, and what a rebuild cannot prevent. */
import { awaitsUnsealKeys, isSound } from './usable-contents.ts';
import { declaredImageOf, type Deployment } from '../../../contract/snapshot.ts';
import { joinWithAnd } from '../../../contract/wording.ts';
import { applicationOfImage } from '../../applications/detect.ts';
import { isOn } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import type { Reading } from '../../snapshots/store/source.ts';
import { describeExports } from '../system-plan/offer-imports.ts';
import { isVeleroPath } from '../../../contract/velero.ts';
import type { TestedBackup } from '../system-plan/backup-contents.ts';
import type { OfferedBackup } from '../system-plan/offer-backups.ts';
import { describeSharedSource } from '../../snapshots/checks/judge-shared-sources.ts';
import { isDataUnknown } from '../../snapshots/checks/judge-unknown-data.ts';
import { lostServerOf } from '../../../contract/lost-server.ts';
import { jobsOf } from '../../platforms/jobs/paused-state.ts';
import { excludeRulesOf } from '../../snapshots/checks/unrestored/exclude-rules.ts';

const UNKNOWN_DATA =
  'No data was found. The system is not Ready until you name its data folders in its settings, or state that it needs no backups.';

function describeInnerJobs({ workloads }: Deployment): string[] {
  const main = workloads.filter(({ role, is_running }) => role === 'application' && is_running);
  const known = main.filter((workload) => applicationOfImage(declaredImageOf(workload))?.runs_jobs_inside);
  if (known.length > 0) {
    const names = joinWithAnd(known.map(({ name }) => name));
    return [`Background jobs, such as sending mail, run inside ${names}. A rebuild cannot pause them.`];
  }
  if (main.length === 0 || workloads.some(({ role }) => role === 'job')) return [];
  return ['No job service was found. If the application sends mail or runs jobs itself, a rebuild cannot pause them.'];
}

/** A server that could not be asked is assumed to have a default database, unless a variable names one. */
function describeGuessedNames({ deployment, values }: Reading): string[] {
  const settings = Object.values(values.workloads).flatMap(({ environment }) => Object.entries(environment));
  const stated = settings.flatMap(([name, value]) => {
    if (/(?:DB|DATABASE)(?:_*NAME)?$/iu.test(name)) return value;
    return /^[\w+:]+:\/\/[^/]*\/([^/?]+)/u.exec(value)?.[1] ?? [];
  });
  const unasked = deployment.database_servers.filter(({ version, placement }) => version === null && !placement);
  return unasked.flatMap(({ id, databases }) =>
    deployment.data
      .filter((item) => isOn(item, id) && item.is_whole_server !== true && !stated.includes(item.name))
      // Only a measurement or a dump shows whether a database is empty, and that confirms its name.
      .filter((item) => databases.find(({ name }) => name === item.name)?.is_empty === undefined)
      .map(
        ({ name }) => `The name of the database ${name} in ${id} is a guess. Read the running server to confirm it.`,
      ),
  );
}

type Covers = readonly { item: string; offer: OfferedBackup }[];

function describeCovers(covers: Covers): string[] {
  const shared = [...Map.groupBy(covers, ({ offer }) => offer.id).values()].flatMap((group) => {
    const items = group.map(({ item }) => item);
    return group[1] === undefined ? [] : describeSharedSource(items, group[1].offer.title);
  });
  const partial = covers.flatMap(
    ({
      offer: {
        tested: { proof, velero },
      },
    }) =>
      isSound(proof) || velero !== undefined || awaitsUnsealKeys(proof.evidence)
        ? []
        : `Only some parts of the backup ${proof.backup.name} can be used. ${proof.summary}`,
  );
  return [...new Set([...shared, ...partial])];
}

function describeVelero(covers: Covers): string[] {
  if (!covers.some(({ item, offer }) => item.startsWith('database:') && isVeleroPath(offer.only))) return [];
  return ['A file system backup of a running database can be inconsistent. Prefer a dump or a volume snapshot.'];
}

/** A lost server is compared with its own backup, so no comparison shows what the job has left out. */
function describeLostExclusions({ deployment, files }: Reading): string[] {
  if (lostServerOf(deployment) === undefined) return [];
  return jobsOf(deployment).flatMap((job) => {
    const patterns = [...new Set(excludeRulesOf([job], files).map(({ pattern }) => pattern))];
    if (patterns.length === 0) return [];
    return `The backup job ${job.name} excludes ${joinWithAnd(patterns)}. Those files are lost, unless a dump or another backup has them.`;
  });
}

export function listNotes(reading: Reading, backups: readonly TestedBackup[], covers: Covers): string[] {
  return [
    ...(isDataUnknown(reading.deployment, []) ? [UNKNOWN_DATA] : []),
    ...describeCovers(covers),
    ...describeVelero(covers),
    ...describeExports(reading.deployment, backups),
    ...describeGuessedNames(reading),
    ...describeLostExclusions(reading),
    ...describeInnerJobs(reading.deployment),
  ];
}
