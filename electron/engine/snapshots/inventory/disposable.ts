/** The rule for volumes and folders that need no backup: caches, sockets, logs and backup output. In doubt, it is data. */
import { declaredImageOf, type DataItem, type Deployment } from '../../../contract/snapshot.ts';
import type { Application, DisposableKind } from '../../applications/application.ts';
import { baseNameOf, detectApplications } from '../../applications/detect.ts';
import { isOn } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';

export interface Storage {
  /** The name of the volume, or the path of the folder. */
  name: string;
  users: readonly { service: string; image: string; target: string; isReadOnly: boolean; isJob: boolean }[];
}

const REASONS: Readonly<Record<DisposableKind, string>> = {
  cache: 'Cache',
  sockets: 'Sockets',
  logs: 'Log files',
  backups: 'Output of a backup job',
};

/** These endings of a name say nothing about the content, as in cache-data or socket-vol-1. */
const FILLER = /^(?:data|vol|volume|dir|pvc|\d*)$/u;
const CACHE = /^(?:caches?|te?mp)$/u;
const DATA = /^(?:uploads?|media|attachments|documents|files|storage|repositories|secrets?|keys?|certs?)$/u;
/** A backup job keeps the key of its repository in such a folder. */
const JOB_SETTINGS = /^(?:conf(?:ig)?|secrets?|keys?|ssh|gnupg|gpg)$/u;
const RUNTIME_FOLDER = /^(?:\/var)?\/run(?:\/(?:mysqld|postgresql|redis|php|php-fpm))?$/u;
/** Message brokers and databases call their data a log too. */
const DATA_LOG = /(?:kafka|kraft|combined|commit|bin|wal|txn?|raft|audit|transaction|redo)[-_/]logs?(?![a-z])/u;
const LOG_STORE = /loki|victoria-?logs|syslog|kafka|zookeeper|redpanda|mssql/u;
const CACHE_SERVER = /^(?:redis|valkey|keydb)/u;

function lastWordOf(path: string): string {
  const name = path.toLowerCase().split(/[\\/]/u).findLast(Boolean) ?? '';
  return name.split(/[_.-]/u).findLast((word) => !FILLER.test(word)) ?? '';
}

function isCache({ name, users }: Storage): boolean {
  if (CACHE.test(lastWordOf(name)) || name.endsWith('node_modules')) {
    // People keep data in a folder named tmp, and Unraid calls its fast disk the cache.
    return users.every(
      ({ image, target }) => CACHE_SERVER.test(baseNameOf(image)) || /cache|te?mp(?!late)|node_modules/iu.test(target),
    );
  }
  return users.length > 0 && users.every(({ target }) => /\/\.?cache$/u.test(target));
}

function isLog({ name, users }: Storage): boolean {
  if (name.startsWith('/var/log/')) return true;
  const isLogStore = users.some(({ image, target }) => LOG_STORE.test(baseNameOf(image)) || DATA_LOG.test(target));
  if (isLogStore || DATA_LOG.test(name)) return false;
  if (/^logs?$/u.test(lastWordOf(name))) return users.every(({ target }) => /(?<![a-z])logs?(?![a-z])/iu.test(target));
  return users.length > 0 && users.every(({ target }) => /^\/var\/log(?:\/|$)/u.test(target));
}

function holdsSockets({ name, users }: Storage): boolean {
  const isNamed = /^sock(?:ets?)?$/u.test(lastWordOf(name));
  const fits = (target: string): boolean => RUNTIME_FOLDER.test(target) || (isNamed && /run|sock|tmp/u.test(target));
  return users.length > 0 && users.every(({ target }) => fits(target));
}

/** A restore of the folder that a job writes its backups to would overwrite them. */
function isBackupOutput({ name, users }: Storage): boolean {
  if (JOB_SETTINGS.test(lastWordOf(name))) return false;
  const writers = users.filter(({ isReadOnly }) => !isReadOnly);
  const owners = writers.length > 0 ? writers : users;
  const isNamed = /(?<![a-z])(?:db|pg)?(?:backups?|dumps?)(?![a-z])/iu.test(name);
  return isNamed && owners.length > 0 && owners.every(({ isJob }) => isJob);
}

function kindOf(storage: Storage, applications: readonly Application[]): DisposableKind | null {
  const described = new Map(applications.flatMap(({ disposable }) => Object.entries(disposable)));
  const writers = storage.users.filter(({ isReadOnly }) => !isReadOnly);
  const [kind, ...otherKinds] = new Set(
    writers.map(({ target }) => described.get(storage.name) ?? described.get(target)),
  );
  if (kind !== undefined && otherKinds.length === 0) return kind;
  if (isBackupOutput(storage)) return 'backups';
  if (DATA.test(lastWordOf(storage.name))) return null;
  if (isLog(storage)) return 'logs';
  if (holdsSockets(storage)) return 'sockets';
  return isCache(storage) ? 'cache' : null;
}

/** Returns why a volume or folder needs no backup, or null if it does. */
export function disposableReason(
  storage: Storage,
  applications: readonly Application[] = detectApplications(storage.users.map(({ image }) => image)),
): string | null {
  const kind = kindOf(storage, applications);
  return kind === null ? null : REASONS[kind];
}

/** Returns where each workload mounts a volume or folder. An anonymous volume is named after its mount point. */
export function usersOf({ workloads }: Pick<Deployment, 'workloads'>, item: DataItem): Storage['users'] {
  const users = workloads.filter(({ name }) => item.workloads.includes(name));
  return users.flatMap((workload) => {
    const { name, role, mounts } = workload;
    const own = mounts.filter(({ source, target }) =>
      source === '' ? item.name.endsWith(target) : `${source}/`.startsWith(`${item.name}/`),
    );
    const user = { service: name, image: declaredImageOf(workload), isJob: role === 'job' };
    return own.map(({ target, is_read_only }) => ({ ...user, target, isReadOnly: is_read_only }));
  });
}

/** Returns the reason for each data item that needs no backup, keyed by its id. */
export function proposeExclusions(deployment: Deployment): Record<string, string> {
  const { data, workloads } = deployment;
  // The rules judge by images and mount points.
  if (!modelOf(deployment).hasContainers) return {};
  const applications = detectApplications(workloads.map(declaredImageOf));
  const reasons: Record<string, string> = {};
  for (const item of data.filter(({ kind }) => kind !== 'database')) {
    const reason = disposableReason({ name: item.name, users: usersOf(deployment, item) }, applications);
    if (reason !== null) reasons[item.id] = reason;
  }
  for (const database of data.filter(({ kind }) => kind === 'database')) {
    const files = data.filter(({ files_of: server }) => server !== null && isOn(database, server));
    if (files.length > 0 && files.every(({ id }) => reasons[id] === REASONS.cache))
      reasons[database.id] = REASONS.cache;
  }
  return reasons;
}
