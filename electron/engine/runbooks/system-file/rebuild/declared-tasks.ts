/** Declares each task of a rebuild once, for the code that compiles and runs it. */
import { z } from 'zod';
import { EngineError } from '../../../../contract/errors.ts';
import { SnapshotTask } from '../../../../contract/rebuild.ts';
import type { StepAction } from '../../../../contract/step.ts';

interface Declaration<Args = unknown> {
  args: z.ZodType<Args>;
  /**
   * Parallel rebuilds on one host take turns in a queue. Otherwise two could pick the same free id or subnet, import the
   * same layer at once, or compete for the package manager's lock.
   */
  queue?: 'packages' | 'accounts' | 'images' | 'networks';
}
type Declarations = Record<string, Declaration>;

const Text = z.string();
const TextOrEmpty = Text.default('');
/** The task does not read it. As a template, it makes the step depend on a parameter. */
const Unread = Text.optional();
const Which = z.enum(['database', 'others']);

/** Its output is unknown, because any name can be looked up in the inferred type. */
const None: z.ZodType<unknown, Record<string, never>> = z.object({});
const Place = z.object({ place: Text });
const Consent = z.object({ consent: Text });
const Folders = z.object({ folders: z.enum(['database', 'all']) });
const Images = z.object({ which: Which, databases: Text });
const Page = z.object({ status: Text, contains: Text, within: Text });

const ClusterArgs = z.object({
  context: Text,
  namespace: Text,
  /** The file that the operator named, if any. */
  kubeconfig: Text.exactOptional(),
  /** A value for KUBECONFIG. */
  kubeconfigs: Text.exactOptional(),
  requested: Unread,
});
export type ClusterArgs = z.infer<typeof ClusterArgs>;

/** The action's command reaches a host, so the cluster is empty there. */
const Site = ClusterArgs.extend({ context: TextOrEmpty, namespace: TextOrEmpty });
const Objects = ClusterArgs.extend({ servers: Unread });
const Claim = ClusterArgs.extend({ claim: Text });
const Velero = Claim.extend({ staged: Text, occupied: Text, previous: Text });

const COMMON = {
  'select-snapshot': {
    args: z.object({ snapshot: Text, restore_points: Unread, recovery_time: Unread }),
  },
  'check-target': {
    args: Site.extend({
      addresses: TextOrEmpty,
      hold_back: Unread,
      registry: TextOrEmpty,
      storage_classes: TextOrEmpty,
      ingress_classes: TextOrEmpty,
    }),
  },
  'old-site': { args: Site },
  'database-up': { args: Place },
  'database-accounts': { args: Place.extend({ keeps: z.literal('passwords').optional() }) },
  'database-settings': { args: Place },
  'database-restart': { args: Place },
  compare: { args: Site },
  'hand-over': { args: Site },
  'client-checks': { args: None },
  'move-site': { args: Site },
  // A restore in place needs the rest too, and has no snapshot that would select a platform.
  'claim-pod': { args: Claim },
  'claim-pod-dry-run': { args: Claim.extend({ stopped: Text, occupied: Unread, previous: Unread }) },
  'velero-find': { args: Velero },
  'velero-prepare': { args: Velero },
  'velero-clear': { args: Velero },
  'velero-restore': { args: Velero },
} satisfies Declarations;

const HOST = {
  'install-packages': { args: Consent, queue: 'packages' },
  'install-reviewed-packages': { args: Consent, queue: 'packages' },
  'start-tunnels': { args: z.object({ at: z.enum(['hand-over', 'cutover']) }) },
  'health-endpoint': { args: z.object({ url: Text }) },
  'health-request': { args: Page },
} satisfies Declarations;

const FILES = {
  folders: { args: None },
  'keep-files': { args: None },
  files: { args: None },
  'keep-files-in-data': { args: Folders },
  'files-in-data': { args: Folders },
} satisfies Declarations;

const COMPOSE = {
  'compose-project': { args: None },
  'compose-load': { args: Images, queue: 'images' },
  'compose-loaded': { args: Images },
  'compose-pause': { args: None },
  'compose-create-paused': { args: None },
  'compose-holds': { args: None },
  'compose-set-aside': { args: None },
  'compose-zone-files': { args: None },
  'compose-bridge': { args: None },
  'compose-remove': { args: None },
  'compose-archiving': { args: None },
  'compose-networks': { args: None, queue: 'networks' },
  'compose-volumes': { args: None },
  'compose-services': { args: None },
  'compose-preparers': { args: None },
  'compose-up': { args: z.object({ services: Text }) },
  'compose-remaining': { args: None },
  'compose-upstreams': { args: None },
  'compose-running': { args: None },
} satisfies Declarations;

/** Services and jobs share these. */
const PROGRAMS = {
  'systemd-groups': { args: None, queue: 'accounts' },
  'systemd-accounts': { args: None, queue: 'accounts' },
  'systemd-keep-programs': { args: None },
  'systemd-programs': { args: None },
} satisfies Declarations;

const SYSTEMD = {
  'systemd-pause': { args: None },
  'systemd-defaults': { args: None },
  'systemd-owners': { args: None },
  'systemd-tmpfiles': { args: None },
  'systemd-database': { args: None },
  'systemd-put-back': { args: None },
  'systemd-release': { args: None },
  'systemd-enable': { args: None },
  'systemd-start': { args: None },
  'systemd-running': { args: None },
} satisfies Declarations;

const JOBS = {
  'jobs-stop-timers': { args: None },
  'jobs-pause-scripts': { args: None },
  'jobs-verify': { args: None },
} satisfies Declarations;

const SERVER = {
  'server-extent': { args: None },
  'server-job-programs': { args: None },
  'server-conflicts': { args: None },
  'server-accounts': { args: None },
  'server-backup-programs': { args: z.object({ revert: Unread }) },
  'server-copy-software': { args: z.object({ revert: Unread }) },
  'server-software': { args: None },
  'server-folders': { args: None },
  'server-copy-settings': { args: z.object({ revert: Unread }) },
  'server-settings': { args: None },
  'server-complete-data': { args: None },
  'server-compare-disk': { args: None },
  'server-standbys': { args: None },
  'server-site': { args: None },
  'server-renew': { args: z.object({ renew: Unread }) },
  'server-host-keys': { args: z.object({ host_keys: Unread }) },
  'server-dns': { args: z.object({ correct_dns: Unread }) },
  'server-dns-caches': { args: None },
  'server-user-units': { args: None },
  'server-databases': { args: None },
  'server-support': { args: None },
} satisfies Declarations;

const CLUSTER = {
  // The other arguments are the parameters for the hosts.
  'cluster-database-hosts': { args: z.object({ addresses: Text }).catchall(Text) },
  // The arguments are the new hosts, keyed by the old ones.
  'cluster-managed-hosts': { args: z.record(Text, Text) },
  'cluster-database': { args: z.object({ capture: Text }) },
  'cluster-push': { args: ClusterArgs.extend({ which: Which, servers: Text, registry: Unread }) },
  'cluster-confine': { args: Objects },
  'cluster-isolate': { args: Objects },
  'cluster-config': { args: Objects },
  'cluster-system-roles': { args: Objects },
  'cluster-remove': { args: Objects },
  'cluster-pull': { args: Objects },
  'cluster-finished-jobs': { args: Objects },
  'cluster-stopped': { args: Objects },
  'cluster-start-database': { args: ClusterArgs.extend({ servers: Text }) },
  'cluster-operators': { args: Objects },
  'cluster-filled': { args: Place },
  'cluster-start': { args: Objects },
  'cluster-running': { args: Objects },
  'cluster-expose': { args: Objects },
  'cluster-endpoint': { args: ClusterArgs.extend({ url: Text }) },
  'cluster-request': { args: ClusterArgs.extend(Page.shape) },
} satisfies Declarations;

/** Each group has a table of runners, which the compiler requires to be complete. */
export interface TaskGroups {
  common: keyof typeof COMMON;
  host: keyof typeof HOST;
  files: keyof typeof FILES;
  compose: keyof typeof COMPOSE;
  programs: keyof typeof PROGRAMS;
  systemd: keyof typeof SYSTEMD;
  jobs: keyof typeof JOBS;
  server: keyof typeof SERVER;
  cluster: keyof typeof CLUSTER;
}
export type TaskName = TaskGroups[keyof TaskGroups];

const DECLARED = { ...COMMON, ...HOST, ...FILES, ...COMPOSE, ...PROGRAMS, ...SYSTEMD, ...JOBS, ...SERVER, ...CLUSTER };
type Declared = typeof DECLARED;
type CompiledArgs = { [Name in TaskName]: z.input<Declared[Name]['args']> };
export type TaskArgs = { [Name in TaskName]: z.output<Declared[Name]['args']> };

/** The tasks that require no other arguments than these. */
export type TaskTaking<Args> = { [Name in TaskName]: Args extends CompiledArgs[Name] ? Name : never }[TaskName];

export const TASKS: { readonly [Name in TaskName]: Declaration<TaskArgs[Name]> } = DECLARED;

export const isTaskName = (name: string): name is TaskName => Object.hasOwn(TASKS, name);

/** The part of an action that names its task. */
export interface WithTask {
  task: SnapshotTask;
}

/** The arguments are templates. They are stored in the given order, and without defaults. */
export function task(name: TaskTaking<Record<string, never>>): WithTask;
export function task<Name extends TaskName>(name: Name, args: CompiledArgs[Name]): WithTask;
export function task(name: TaskName, args: unknown = {}): WithTask {
  return { task: SnapshotTask.parse({ name, args }) };
}

export const hasTask = (action: StepAction | undefined, name: TaskName): boolean => action?.task?.name === name;

/** Changes the action if it has this task. */
export function addTaskArgs<Name extends TaskName>(
  action: StepAction,
  name: Name,
  args: Partial<CompiledArgs[Name]>,
): void {
  if (action.task?.name === name) Object.assign(action.task.args, args);
}

export const unsupportedTask = (name: string): EngineError =>
  new EngineError('refused', `This version of Blackstart does not support the task ${name} as the run stores it.`, {
    hint: 'Resume with the version that started the run, or do this step manually.',
  });

/** @throws EngineError `refused` */
export function parseTaskArgs<Name extends TaskName>(name: Name, stored: unknown): TaskArgs[Name] {
  const { args }: Declaration<TaskArgs[Name]> = TASKS[name];
  const parsed = args.safeParse(stored);
  if (!parsed.success) throw unsupportedTask(name);
  return parsed.data;
}
