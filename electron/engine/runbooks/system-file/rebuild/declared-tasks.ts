/** Declares each task of a rebuild once, for the code that compiles, runs and prints it. */
import { z } from 'zod';
import { EngineError } from '../../../../contract/errors.ts';
import { SnapshotTask } from '../../../../contract/rebuild.ts';
import type { StepAction } from '../../../../contract/step.ts';

interface Declaration<Args = unknown> {
  args: z.ZodType<Args>;
  /**
   * - `recorded`: its command and input are written into a script, so it must not send an archive or judge an output.
   * - `substitute`: a function prints shell lines in its place.
   * - `steps`: the printed steps do its work with commands of their own.
   * - `never`: only a run does it.
   */
  printed: 'recorded' | 'substitute' | 'steps' | 'never';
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
    printed: 'never',
  },
  'check-target': {
    args: Site.extend({
      addresses: TextOrEmpty,
      hold_back: Unread,
      registry: TextOrEmpty,
      storage_classes: TextOrEmpty,
      ingress_classes: TextOrEmpty,
    }),
    printed: 'steps',
  },
  'old-site': { args: Site, printed: 'steps' },
  'database-up': { args: Place, printed: 'substitute' },
  'database-accounts': { args: Place.extend({ keeps: z.literal('passwords').optional() }), printed: 'substitute' },
  'database-settings': { args: Place, printed: 'substitute' },
  'database-restart': { args: Place, printed: 'substitute' },
  compare: { args: Site, printed: 'steps' },
  'hand-over': { args: Site, printed: 'steps' },
  'client-checks': { args: None, printed: 'steps' },
  'move-site': { args: Site, printed: 'never' },
  // A restore in place needs the rest too, and has no snapshot that would select a platform.
  'claim-pod': { args: Claim, printed: 'substitute' },
  'claim-pod-dry-run': { args: Claim.extend({ stopped: Text, occupied: Unread, previous: Unread }), printed: 'steps' },
  'velero-find': { args: Velero, printed: 'steps' },
  'velero-prepare': { args: Velero, printed: 'steps' },
  'velero-clear': { args: Velero, printed: 'steps' },
  'velero-restore': { args: Velero, printed: 'steps' },
} satisfies Declarations;

const HOST = {
  'install-packages': { args: Consent, printed: 'never', queue: 'packages' },
  'install-reviewed-packages': { args: Consent, printed: 'never', queue: 'packages' },
  'start-tunnels': { args: z.object({ at: z.enum(['hand-over', 'cutover']) }), printed: 'steps' },
  'health-endpoint': { args: z.object({ url: Text }), printed: 'steps' },
  'health-request': { args: Page, printed: 'steps' },
} satisfies Declarations;

const FILES = {
  folders: { args: None, printed: 'recorded' },
  'keep-files': { args: None, printed: 'steps' },
  files: { args: None, printed: 'steps' },
  'keep-files-in-data': { args: Folders, printed: 'steps' },
  'files-in-data': { args: Folders, printed: 'steps' },
} satisfies Declarations;

const COMPOSE = {
  'compose-project': { args: None, printed: 'recorded' },
  'compose-load': { args: Images, printed: 'steps', queue: 'images' },
  'compose-loaded': { args: Images, printed: 'steps' },
  'compose-pause': { args: None, printed: 'recorded' },
  'compose-create-paused': { args: None, printed: 'recorded' },
  'compose-holds': { args: None, printed: 'recorded' },
  'compose-set-aside': { args: None, printed: 'recorded' },
  'compose-zone-files': { args: None, printed: 'recorded' },
  'compose-bridge': { args: None, printed: 'recorded' },
  'compose-remove': { args: None, printed: 'recorded' },
  'compose-archiving': { args: None, printed: 'recorded' },
  'compose-networks': { args: None, printed: 'recorded', queue: 'networks' },
  'compose-volumes': { args: None, printed: 'recorded' },
  'compose-services': { args: None, printed: 'recorded' },
  'compose-preparers': { args: None, printed: 'recorded' },
  'compose-up': { args: z.object({ services: Text }), printed: 'recorded' },
  'compose-remaining': { args: None, printed: 'recorded' },
  'compose-upstreams': { args: None, printed: 'recorded' },
  'compose-running': { args: None, printed: 'steps' },
} satisfies Declarations;

/** Services and jobs share these. */
const PROGRAMS = {
  'systemd-groups': { args: None, printed: 'recorded', queue: 'accounts' },
  'systemd-accounts': { args: None, printed: 'recorded', queue: 'accounts' },
  'systemd-keep-programs': { args: None, printed: 'steps' },
  'systemd-programs': { args: None, printed: 'steps' },
} satisfies Declarations;

const SYSTEMD = {
  'systemd-pause': { args: None, printed: 'recorded' },
  'systemd-defaults': { args: None, printed: 'recorded' },
  'systemd-owners': { args: None, printed: 'recorded' },
  'systemd-tmpfiles': { args: None, printed: 'recorded' },
  'systemd-database': { args: None, printed: 'recorded' },
  'systemd-put-back': { args: None, printed: 'steps' },
  'systemd-release': { args: None, printed: 'recorded' },
  'systemd-enable': { args: None, printed: 'recorded' },
  'systemd-start': { args: None, printed: 'recorded' },
  'systemd-running': { args: None, printed: 'steps' },
} satisfies Declarations;

const JOBS = {
  'jobs-stop-timers': { args: None, printed: 'recorded' },
  'jobs-pause-scripts': { args: None, printed: 'recorded' },
  'jobs-verify': { args: None, printed: 'steps' },
} satisfies Declarations;

const SERVER = {
  'server-extent': { args: None, printed: 'never' },
  'server-job-programs': { args: None, printed: 'never' },
  'server-conflicts': { args: None, printed: 'steps' },
  'server-accounts': { args: None, printed: 'steps' },
  'server-backup-programs': { args: z.object({ revert: Unread }), printed: 'steps' },
  'server-copy-software': { args: z.object({ revert: Unread }), printed: 'steps' },
  'server-software': { args: None, printed: 'steps' },
  'server-folders': { args: None, printed: 'steps' },
  'server-copy-settings': { args: z.object({ revert: Unread }), printed: 'steps' },
  'server-settings': { args: None, printed: 'steps' },
  'server-complete-data': { args: None, printed: 'steps' },
  'server-compare-disk': { args: None, printed: 'never' },
  'server-standbys': { args: None, printed: 'recorded' },
  'server-site': { args: None, printed: 'never' },
  'server-renew': { args: z.object({ renew: Unread }), printed: 'never' },
  'server-host-keys': { args: z.object({ host_keys: Unread }), printed: 'never' },
  'server-dns': { args: z.object({ correct_dns: Unread }), printed: 'never' },
  'server-dns-caches': { args: None, printed: 'never' },
  'server-user-units': { args: None, printed: 'steps' },
  'server-databases': { args: None, printed: 'recorded' },
  'server-support': { args: None, printed: 'recorded' },
} satisfies Declarations;

const CLUSTER = {
  // The other arguments are the parameters for the hosts.
  'cluster-database-hosts': { args: z.object({ addresses: Text }).catchall(Text), printed: 'never' },
  // The arguments are the new hosts, keyed by the old ones.
  'cluster-managed-hosts': { args: z.record(Text, Text), printed: 'never' },
  'cluster-database': { args: z.object({ capture: Text }), printed: 'never' },
  'cluster-push': { args: ClusterArgs.extend({ which: Which, servers: Text, registry: Unread }), printed: 'steps' },
  'cluster-confine': { args: Objects, printed: 'never' },
  'cluster-isolate': { args: Objects, printed: 'never' },
  'cluster-config': { args: Objects, printed: 'steps' },
  'cluster-system-roles': { args: Objects, printed: 'steps' },
  'cluster-remove': { args: Objects, printed: 'never' },
  'cluster-pull': { args: Objects, printed: 'never' },
  'cluster-finished-jobs': { args: Objects, printed: 'never' },
  'cluster-stopped': { args: Objects, printed: 'steps' },
  'cluster-start-database': { args: ClusterArgs.extend({ servers: Text }), printed: 'steps' },
  'cluster-operators': { args: Objects, printed: 'never' },
  'cluster-filled': { args: Place, printed: 'never' },
  'cluster-start': { args: Objects, printed: 'steps' },
  'cluster-running': { args: Objects, printed: 'steps' },
  'cluster-expose': { args: Objects, printed: 'steps' },
  'cluster-endpoint': { args: ClusterArgs.extend({ url: Text }), printed: 'steps' },
  'cluster-request': { args: ClusterArgs.extend(Page.shape), printed: 'steps' },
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
export type SubstitutedTask = {
  [Name in TaskName]: Declared[Name]['printed'] extends 'substitute' ? Name : never;
}[TaskName];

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
