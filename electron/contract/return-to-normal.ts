/** The list of what remains after a recovery, until the new site is protected again. */
import { z } from 'zod';
import { PausedJob, SiteHandover } from './rebuild.ts';
import { FailoverPair } from './failover.ts';
import { Finding } from './findings.ts';
import { GitComparison } from './gitops.ts';
import { SecretRotation } from './secret-rotation.ts';

export const NormalState = z.enum(['open', 'failed', 'done']);
export type NormalState = z.infer<typeof NormalState>;

export const NormalItem = z.object({
  /** The kind, SYSTEM/NAME for a job, reboot:SERVER, or NAME:SYSTEM after a failover. */
  id: z.string(),
  kind: z.enum([
    'differences',
    'dns',
    'job',
    'rotation',
    'images',
    'refresh',
    'backup',
    'reboot',
    'nightly',
    'new-standby',
    'kit',
    'standby',
    'failback',
    'manual',
  ]),
  systems: z.array(z.string()),
  title: z.string(),
  /** The evidence, or what is still missing. */
  detail: z.string(),
  state: NormalState,
  /** A person has marked it as done, and Blackstart has no evidence. */
  is_manual: z.boolean(),
  /** `caution` must be shown before it is released on `site`. `hold` says why it cannot be released yet. */
  job: PausedJob.extend({ site: z.string(), caution: z.string(), hold: z.string().optional() }).optional(),
  /** What the rebuilt systems carry, including what has been accepted since the hand-over. */
  findings: z.array(Finding).optional(),
  /** The address of the server to reboot. */
  server: z.string().optional(),
  pair: FailoverPair.optional(),
  dns: SiteHandover.shape.dns.optional(),
  dns_commands: SiteHandover.shape.dns_commands,
  /** The recovery has switched these records, so they only need a lookup. */
  is_switched: z.boolean().optional(),
  /** The action items that it stands for and that are open, as RUNBOOK/ID. */
  action_items: z.array(z.string()).optional(),
  /** The systems whose read-only key a refresh installs on the new site. */
  needs_key: z.array(z.string()).optional(),
});
export type NormalItem = z.infer<typeof NormalItem>;

/** A routine job is known to write no backup. A job whose code was not read may prune the old restore points. */
export const isRoutineJob = ({ job }: NormalItem): boolean => job?.is_routine === true;

/** Returns the backup jobs that Blackstart can run on request. */
export const listBackupJobs = ({ items }: Pick<ReturnToNormal, 'items'>): NormalItem[] =>
  items.filter(({ job }) => job?.backup?.run !== undefined);

export const findNextItem = (list: ReturnToNormal | null): NormalItem | undefined =>
  list?.items.find(({ state }) => state !== 'done');

export const ReturnToNormal = z.object({
  incident: z.string(),
  done: z.int(),
  total: z.int(),
  items: z.array(NormalItem),
  /** The last part of the list. It is separate, so that a script that works through `items` never reboots a server. */
  preparation: z.array(NormalItem).optional(),
});
export type ReturnToNormal = z.infer<typeof ReturnToNormal>;

export const describePreparation = (items: readonly NormalItem[]): string =>
  `Prepare for the next incident: ${items.filter(({ state }) => state === 'done').length} of ${items.length} done`;

export const describeReboot = (server: string): string =>
  `This reboots ${server} now. Its systems are down until it has started again.`;

const Request = z.strictObject({ incident: z.string(), by: z.string().trim().min(1).max(200) });
const Nothing = z.object({});

export const NORMAL_METHODS = {
  'normal.view': {
    params: Request.pick({ incident: true }),
    result: z.object({ normal: ReturnToNormal.nullable() }),
  },
  /** The secrets of these systems that may be stolen. */
  'normal.secrets': {
    params: z.strictObject({ incident: z.string(), systems: z.array(z.string()) }),
    result: SecretRotation,
  },
  /** Asks Git whether it has moved since the job's revisions were deployed. */
  'normal.compare-git': {
    params: z.strictObject({ incident: z.string(), item: z.string() }),
    result: z.object({ comparisons: z.array(GitComparison) }),
  },
  /** Runs the job's release command on the new site. */
  'normal.release': { params: Request.extend({ item: z.string() }), result: Nothing },
  'normal.confirm': { params: Request.extend({ item: z.string(), reason: z.string() }), result: Nothing },
  'normal.move-images': { params: Request.extend({ registry: z.string().max(300) }), result: Nothing },
  /** Resolves the names of the new sites. */
  'normal.verify-dns': { params: Request.pick({ incident: true }), result: Nothing },
  'normal.refresh': { params: Request, result: Nothing },
  'normal.reboot': { params: Request.extend({ server: z.string() }), result: Nothing },
  /** `system` is that of the old primary. */
  'normal.seed-standby': { params: Request.extend({ system: z.string() }), result: Nothing },
  'normal.fail-back': {
    params: Request.extend({ system: z.string(), discard_unlogged: z.boolean() }),
    result: Nothing,
  },
  'normal.verify': { params: Request.pick({ incident: true }), result: Nothing },
  /** Runs the released backup jobs, and then verifies. */
  'normal.back-up': { params: Request, result: Nothing },
} as const;
