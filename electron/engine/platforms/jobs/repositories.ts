/** The addresses and passwords with which the backup jobs of a host open their repositories. */
import type { JobRepository, Reading } from '../../snapshots/store/source.ts';
import { jobsOf } from './paused-state.ts';

export const passwordSecretOf = (job: string, index: number): string =>
  `${job}/repository password${index === 0 ? '' : ` ${index + 1}`}`;

export function listRepositoryPasswords({ deployment, values }: Reading): { job: string; password: string }[] {
  return jobsOf(deployment).flatMap(({ name: job }) =>
    Object.entries(values.secrets)
      .filter(([name]) => name.startsWith(passwordSecretOf(job, 0)))
      .map(([, { value }]) => ({ job, password: value })),
  );
}

/**
 * @param login USER@HOST[:PORT]
 * @param path Absolute, or relative to the home folder.
 */
export function sshAddressOf(program: JobRepository['program'], login: string, path: string): string {
  const explicit = /^(?:\.?\/|~)/u.test(path) ? path : `./${path}`;
  if (program === 'borg') return `ssh://${login}/${explicit.replace(/^\//u, '')}`;
  return /:\d+$|\[/u.test(login) ? `sftp://${login}/${explicit}` : `sftp:${login}:${path}`;
}
