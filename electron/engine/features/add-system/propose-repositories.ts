/** Turns the repositories of a server's jobs into addresses for this laptop. Nothing is contacted. */
import type { ProposedBackup } from '../../../contract/add-server.ts';
import { formatHostAddress } from '../../../contract/host-address.ts';
import { isOverSsh, parseRepositoryAddress, splitRestLogin } from '../../../contract/repository-address.ts';
import type { Target } from '../../../contract/system.ts';
import { joinWithAnd } from '../../../contract/wording.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { hasSecret } from '../../backups/sources/repository/login-text.ts';
import { jobsOf } from '../../platforms/jobs/paused-state.ts';
import { sshAddressOf } from '../../platforms/jobs/repositories.ts';
import { isLoopback } from '../../runbooks/system-file/site-of.ts';
import { excludeRulesOf } from '../../snapshots/checks/unrestored/exclude-rules.ts';
import { isInside } from '../../snapshots/sources/host-files.ts';
import type { JobRepository, Reading } from '../../snapshots/store/source.ts';

export interface ProposedRepository extends JobRepository, ProposedBackup {
  /** The operator's own SSH key for the server. */
  identity?: string | undefined;
}

type Route = Pick<ProposedRepository, 'at' | 'login' | 'identity'>;

/** An address must have no computed part, and nothing that could disguise it in the question. */
const SHOWN_AS_IT_IS = /^[\p{L}\p{N} _.,:/@~+%[\]-]{1,300}$/u;
/** An rclone remote and a Swift container do not name their server in the address. */
const SERVER_IN_LOGIN = /^(?:(?:host|url|endpoint) = |https?:\/\/)(?:\w+:\/\/)?(?:[^\s/]*@)?([\w.:-]+)/gmu;

export function proposeRepositories(reading: Reading, server: Target): ProposedRepository[] {
  return (reading.repositories ?? []).flatMap((repository) => {
    const route = findRoute(repository, server);
    if (route === null || !SHOWN_AS_IT_IS.test(route.at)) return [];
    const routed = { ...repository, ...route };
    return { ...routed, description: describeRepository(routed, reading) };
  });
}

function findRoute({ program, address, login: own }: JobRepository, server: Target): Route | null {
  const { at, variables } = splitRestLogin(address);
  const login = { ...own, ...variables };
  const remote = parseRepositoryAddress(at);
  if (remote?.program !== program && !at.startsWith('/')) return null;
  if (server === 'laptop' || (remote !== null && !isLoopback(remote.host.toLowerCase()))) return { at, login };
  if (!('ssh' in server)) return null;
  if (remote === null)
    return {
      at: sshAddressOf(program, formatHostAddress(server.ssh, String(server.port ?? '')), at),
      login: server.sudo === true ? { BORG_REMOTE_PATH: 'sudo -n borg' } : {},
      identity: server.identity,
    };
  // For the job, a loopback address is the server.
  const host = formatHostAddress(server.ssh, '').replace(/^.*@/u, '');
  const prefix = isOverSsh(remote) ? '@' : '';
  return { at: at.replace(prefix + remote.host, prefix + host), login };
}

function describeRepository(repository: JobRepository, { deployment, files }: Reading): string {
  const { job: name, program, address, password, keys, login } = repository;
  const jobs = jobsOf(deployment).filter((job) => job.name === name);
  const isOnShare = jobs.flatMap(({ mounts }) => mounts).some(({ path }) => isInside(address, path));
  const servers = [...Object.values(login).join('\n').matchAll(SERVER_IN_LOGIN)].map(([, host = '']) => host);
  const excluded = [...new Set(excludeRulesOf(jobs, files).map(({ pattern }) => pattern))];
  const found = [
    password !== undefined && 'password',
    keys.length > 0 && 'key file',
    hasSecret(login) && ('SSH_PRIVATE_KEY' in login ? 'SSH key' : 'storage credentials'),
  ].filter((one) => one !== false);
  const sentences = [
    `The job ${name} writes to this ${program === 'borg' ? 'Borg' : program} repository.`,
    servers.length > 0 && `It connects to ${listSome(servers)}.`,
    address.startsWith('/') && !isOnShare && 'It is on the production server, and would be lost with it.',
    isOnShare && 'It is on a network share. To recover without the server, mount the share here and use that path.',
    excluded.length > 0 && `The job excludes ${listSome(excluded)}.`,
    found.length > 0 && `Blackstart will use the job's ${joinWithAnd(found)}, and save a copy with the system.`,
    password === undefined && 'No password was found in the job.',
  ];
  return sentences.filter(Boolean).join(' ');
}
