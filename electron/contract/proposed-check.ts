/** What is saved from a restore test: the checks proposed from its counts, and the runbook that contains them. */
import { z } from 'zod';
import { RestoreTest } from './restore-test.ts';
import { Timestamp } from './scalars.ts';
import { pluralize } from './wording.ts';

export const ProposedCheck = z.object({
  id: z.string(),
  /**
   * For `rows` and `tables`, `limit` is a minimum count. For `entry-age` (relative to the backup time) and `copy-age`,
   * it is a maximum in hours.
   */
  kind: z.enum(['rows', 'tables', 'entry-age', 'copy-age']),
  table: z.string().nullable(),
  unit: z.string(),
  /** The user can edit `limit` and `ticked`. */
  limit: z.int().min(1),
  ticked: z.boolean(),
  /** The value found in the tested backup, in the same unit. */
  found: z.number(),
});
export type ProposedCheck = z.infer<typeof ProposedCheck>;

/** Without `key_file` this is a canary row: `value` appears verbatim in the data and is written to the runbook. */
export const KnownSecret = z.object({
  /** `TABLE.COLUMN`, or the path of a file in an archive. */
  place: z.string().min(1),
  /** The application key that must decrypt the stored value: `FILE`, or `FILE#VARIABLE` for a `.env` file. */
  key_file: z.string().min(1).optional(),
  /** With `key_file`, the expected plaintext of a stored value. It is compared once and never saved. */
  value: z.string().min(1).optional(),
});
export type KnownSecret = z.infer<typeof KnownSecret>;

const KeptStep = z.object({
  id: z.string(),
  title: z.string(),
  /** Contains the runbook's unresolved `{{templates}}`. */
  command: z.string(),
  /** Whether the step has succeeded in a rehearsal. */
  tried: z.boolean(),
  took_ms: z.number().nullable(),
});

export const KeptRunbook = z.object({
  id: z.string(),
  title: z.string(),
  path: z.string(),
  /** The saved system file and runbook. */
  files: z.array(z.object({ path: z.string(), text: z.string() })),
  /** The path to pass to `runbook add` to sign the files: the runbook, or the folder that was added with it. */
  sign_path: z.string(),
  steps: z.array(KeptStep),
  /** Why some steps are untested, or null if all succeeded. */
  untried: z.string().nullable(),
  /** Null if no rehearsal was started. */
  rehearsal: z.object({ run: z.string(), ok: z.boolean(), server_isolated: z.boolean().optional() }).nullable(),
  /** The restore test that ran the saved checks, or the original test if they were not run. */
  proof: RestoreTest,
  /** The restore tests of the system's other backups. */
  other_proofs: z.array(RestoreTest),
  /** When the check results expire, or null if any check did not pass. */
  good_until: Timestamp.nullable(),
});
export type KeptRunbook = z.infer<typeof KeptRunbook>;

/** Returns text such as "1,200 rows" or "2 days". */
export function formatAmount(amount: number, unit: ProposedCheck['unit']): string {
  const whole = Math.round(amount);
  if (unit === 'hour' && whole > 0 && whole % 24 === 0) return pluralize(whole / 24, 'day', 'days');
  return `${whole.toLocaleString('en-US')} ${unit}${whole === 1 ? '' : 's'}`;
}

/** Returns the label text before and after the limit, so that a form can put an input field between them. */
export function labelAroundLimit({ kind, table }: ProposedCheck): [before: string, after: string] {
  if (kind === 'copy-age') return ['Latest backup newer than', ''];
  if (kind === 'entry-age') return [`Latest record in ${table ?? ''} at most`, 'older than the backup'];
  return ['At least', table === null ? '' : `in ${table}`];
}

export function describeCheck(check: ProposedCheck): string {
  if (check.kind === 'rows' && check.limit === 1) return `${check.table ?? ''} is not empty`;
  const [before, after] = labelAroundLimit(check);
  return `${before} ${formatAmount(check.limit, check.unit)} ${after}`.trim();
}

export function passesNow({ unit, found, limit }: ProposedCheck): boolean {
  return unit === 'hour' ? found <= limit : found >= limit;
}
