/** What is kept of a proof: the checks that were proposed from its numbers, and the runbook that holds them. */
import { z } from 'zod';
import { BackupProof } from './prove.ts';
import { Timestamp } from './scalars.ts';
import { pluralize } from './wording.ts';

export const ProposedCheck = z.object({
  id: z.string(),
  /** `rows`, `tables`: at least `limit`. `entry-age` (when the copy was made), `copy-age`: at most `limit` hours. */
  kind: z.enum(['rows', 'tables', 'entry-age', 'copy-age']),
  table: z.string().nullable(),
  unit: z.string(),
  /** A person may change this and `ticked`. */
  limit: z.int().min(1),
  ticked: z.boolean(),
  /** In the copy that was proven, in the same unit. */
  found: z.number(),
});
export type ProposedCheck = z.infer<typeof ProposedCheck>;

/** Without `key_file` it is a planted row: `value` stands in the data as it is, and is written into the runbook. */
export const KnownSecret = z.object({
  /** `TABLE.COLUMN`, or the path of a file in an archive. */
  place: z.string().min(1),
  /** The application's key, which must open what is stored there: `FILE`, or `FILE#VARIABLE` of a `.env`. */
  key_file: z.string().min(1).optional(),
  /** With a key: what a stored value must open to. It is compared once and never written. */
  value: z.string().min(1).optional(),
});
export type KnownSecret = z.infer<typeof KnownSecret>;

export const KeptStep = z.object({
  id: z.string(),
  title: z.string(),
  /** With the runbook's `{{templates}}`. */
  command: z.string(),
  /** Whether it has worked in a rehearsal. */
  tried: z.boolean(),
  took_ms: z.number().nullable(),
});
export type KeptStep = z.infer<typeof KeptStep>;

export const KeptRunbook = z.object({
  id: z.string(),
  title: z.string(),
  path: z.string(),
  /** The system file and the runbook, as they were saved. */
  files: z.array(z.object({ path: z.string(), text: z.string() })),
  /** What `runbook add` takes to sign them: the runbook, or the folder that was added with it. */
  sign_path: z.string(),
  steps: z.array(KeptStep),
  /** Why some steps are untried; null when all have worked. */
  untried: z.string().nullable(),
  /** Null when no rehearsal began. */
  rehearsal: z.object({ run: z.string(), ok: z.boolean(), server_isolated: z.boolean().optional() }).nullable(),
  /** The proof with the kept checks; the first one when they were not tried. */
  proof: BackupProof,
  /** The same of the system's further backups. */
  other_proofs: z.array(BackupProof),
  /** When the result of the checks expires; null when one has not passed. */
  good_until: Timestamp.nullable(),
});
export type KeptRunbook = z.infer<typeof KeptRunbook>;

/** Where the rehearsal has succeeded. */
export function describeTried({ steps }: KeptRunbook): string {
  return steps.every(({ tried }) => tried)
    ? 'The commands of these steps have just worked on this laptop.'
    : 'The data came back in temporary places on this laptop. The other steps act on the live system, which a rehearsal never reaches.';
}

/** "1,200 rows", "2 days" */
export function formatAmount(amount: number, unit: ProposedCheck['unit']): string {
  const whole = Math.round(amount);
  if (unit === 'hour' && whole > 0 && whole % 24 === 0) return pluralize(whole / 24, 'day', 'days');
  return `${whole.toLocaleString('en-US')} ${unit}${whole === 1 ? '' : 's'}`;
}

/** The words around the limit, for a form that puts a field between them. */
export function wordsAroundLimit({ kind, table }: ProposedCheck): [before: string, after: string] {
  if (kind === 'copy-age') return ['Newest copy younger than', ''];
  if (kind === 'entry-age') return [`Newest entry in ${table ?? ''} at most`, 'older than the copy'];
  return ['At least', table === null ? '' : `in ${table}`];
}

export function describeCheck(check: ProposedCheck): string {
  if (check.kind === 'rows' && check.limit === 1) return `${check.table ?? ''} is not empty`;
  const [before, after] = wordsAroundLimit(check);
  return `${before} ${formatAmount(check.limit, check.unit)} ${after}`.trim();
}

export function holdsNow({ unit, found, limit }: ProposedCheck): boolean {
  return unit === 'hour' ? found <= limit : found >= limit;
}
