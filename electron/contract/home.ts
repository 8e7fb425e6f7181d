/** What Home says of all systems. */
import { z } from 'zod';
import { IncidentView } from './incident-view.ts';
import { RunSummary } from './run/summary.ts';
import { DrillKind, ActionItemStatus, ProofLevel, ReadinessState } from './vocabulary.ts';
import { RansomwareAlarm } from './comparison.ts';

const DrillResult = z.object({
  run: z.string().nullable(),
  title: z.string(),
  kind: z.string(),
  at: z.string(),
  rto_s: z.number().nullable(),
  rto_target_s: z.number().nullable(),
  rpo_s: z.number().nullable(),
  rpo_target_s: z.number().nullable(),
  status: z.string(),
});
/** Could it be recovered now? `probably`: its backups are proven, and its runbook was never tried. */
export const Recoverable = z.enum(['down', 'no', 'unknown', 'probably', 'yes']);
export type Recoverable = z.infer<typeof Recoverable>;

export const SystemRow = z.object({
  system: z.string(),
  /** Its system file's, else the title of its first runbook. */
  title: z.string(),
  recoverable: Recoverable,
  /** In a few words, and why in a sentence or two. */
  answer: z.string(),
  because: z.string(),
  /** It is down, and its incident is closed. It stays down until it is recovered or marked as up. */
  is_left_down: z.literal(true).optional(),
  /** The latest test of one of its backups found signs of ransomware. */
  ransomware: RansomwareAlarm.optional(),
  /** As it was last measured, in a rehearsal or for real. */
  takes_s: z.number().nullable(),
  rto_s: z.number().nullable(),
  /** The age of the latest verified recoverable moment; of several backups, the oldest of those. */
  lost_s: z.number().nullable(),
  rpo_s: z.number().nullable(),
  runbooks: z.array(z.string()),
  state: ReadinessState,
  why: z.string(), // one sentence
  checked: z.boolean(), // whether any of its checks ever ran
  backup: z.object({ level: ProofLevel.nullable(), at: z.string().nullable(), summary: z.string() }).nullable(),
  key: z.object({ level: z.string(), at: z.string().nullable() }).nullable(),
  last_drill: DrillResult.nullable(), // the newest measured recovery: never a tabletop
  next_due: z.object({ title: z.string(), at: z.string(), overdue_days: z.int(), runbook: z.string() }).nullable(),
});
export type SystemRow = z.infer<typeof SystemRow>;

/** Whether it was brought back on this laptop, in a rehearsal or for real; what its runbook tells of the past does not count. */
export function isRehearsed({ last_drill }: SystemRow): boolean {
  return last_drill?.run != null;
}

export const HomeView = z.object({
  headline: z.string(),
  detail: z.string(),
  /** When a backup of one's own systems last passed or failed here; missing if none ever did. */
  last_tested: z.object({ at: z.string(), has_timer: z.boolean() }).optional(),
  /** How far the first things to do have come; the rest of that is in `systems`. */
  setup: z.object({
    first_drill_at: z.string().nullable(),
    people: z.array(z.string()),
    has_proven_backup: z.boolean().optional(),
  }),
  systems: z.array(SystemRow), // one's own
  /** `systems` is empty while they are hidden. */
  examples: z.object({ hidden: z.boolean(), names: z.array(z.string()), systems: z.array(SystemRow) }),
  dead: z.array(z.string()), // what is marked as down
  kit: z.array(z.object({ title: z.string(), value: z.string(), state: z.enum(['good', 'due', 'bad', 'unknown']) })),
  drills: z.array(
    z.object({
      title: z.string(),
      runbook: z.string(),
      kind: DrillKind.optional(),
      at: z.string(),
      overdue_days: z.int(),
    }),
  ),
  findings: z.array(
    z.object({
      id: z.string(),
      title: z.string(),
      runbook: z.string(),
      due: z.string().nullable(),
      severity: z.string(),
      status: ActionItemStatus,
      overdue_days: z.int(),
    }),
  ), // open ones, by date
  open_runs: z.array(RunSummary), // live ones first, then the newest
  incidents: z.array(IncidentView).optional(), // the open ones, live ones first, then the newest
});
export type HomeView = z.infer<typeof HomeView>;

/** What Home speaks of first, and opens: an incident before a run, but never a drill before what is live. */
export function mostUrgentWork<I extends { mode: string }, R extends { mode: string }>(
  incident: I | undefined,
  run: R | undefined,
): { incident: I } | { run: R } | null {
  if (incident !== undefined && (incident.mode === 'live' || run?.mode !== 'live')) return { incident };
  return run === undefined ? null : { run };
}

/** First of all, unasked: what every page wants to know. Null: it could not be said; `home.view` says why. */
export const Greeting = z.object({ event: z.literal('greeting'), home: HomeView.nullable() });
export type Greeting = z.infer<typeof Greeting>;
