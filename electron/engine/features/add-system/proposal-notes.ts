/** What a person should know before accepting a proposal: guesses, and what a rebuild cannot prevent. */
import { declaredImageOf, type Deployment } from '../../../contract/snapshot.ts';
import { joinWithAnd } from '../../../contract/wording.ts';
import { applicationOfImage } from '../../applications/detect.ts';
import { isOn } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import type { Reading } from '../../snapshots/store/source.ts';
import { describeExports } from '../system-plan/offer-imports.ts';
import type { TestedBackup } from '../system-plan/backup-contents.ts';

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
  return unasked.flatMap(({ id }) =>
    deployment.data
      .filter((item) => isOn(item, id) && item.is_whole_server !== true && !stated.includes(item.name))
      .map(
        ({ name }) => `The name of the database ${name} in ${id} is a guess. Read the running server to confirm it.`,
      ),
  );
}

export function listNotes(reading: Reading, backups: readonly TestedBackup[]): string[] {
  return [
    ...describeExports(reading.deployment, backups),
    ...describeGuessedNames(reading),
    ...describeInnerJobs(reading.deployment),
  ];
}
