/**
 * RPC methods for restore tests. Long-running calls return immediately, and `prove.changed` signals when to fetch the
 * new state.
 */
import { z } from 'zod';
import { ErrorEnvelope } from './errors.ts';
import { Typed, id, none } from './method-shapes.ts';
import { NightlySetup, NightlyView, RestorePointSearch } from './nightly.ts';
import { ProposedCheck } from './proposed-check.ts';
import { RestoreTest, BackupSource, RecognisedBackup } from './restore-test.ts';
import { Size } from './scalars.ts';
import { OwnSystem, SystemPart } from './system-answers.ts';
import { ServerProposal } from './add-server.ts';

/** The window's restore test. It is kept after it ends, until a page has shown the result. */
export const RestoreTestActivity = z.object({
  task: z.enum(['restore', 'search']),
  name: z.string(),
  source: BackupSource,
  state: z.enum(['running', 'ended']),
  /** The id of the restore test that the task is using or has produced. */
  proof: z.string().nullable(),
  was_stopped: z.boolean(),
  error: ErrorEnvelope.nullable(),
});
export type RestoreTestActivity = z.infer<typeof RestoreTestActivity>;

const RestoreTestView = z.object({
  proof: RestoreTest,
  proposed: z.array(ProposedCheck),
  parts: z.array(SystemPart),
  /** Whether the rehearsal would run a database server outside a sandbox. */
  is_unisolated: z.boolean(),
  /** Existing systems that the backup's parts can be added to. */
  systems: z.array(OwnSystem),
  /** Default folder for saving a runbook. */
  folder: z.string(),
  nightly: ServerProposal.shape.nightly,
  /** The runbook that contains its checks, if that runbook is still on this laptop. */
  runbook: z.string().nullable(),
  search: RestorePointSearch.extend({ table: z.string().nullable() }).nullable(),
  /** Production rows selected by the auditor's seed words. They are held in memory only. */
  picked_rows: z.array(z.object({ title: z.string(), text: z.string() })),
  /** Who accepted the changes that the comparison found. */
  accepted_by: z.string().nullable(),
  starter: z.object({ name: z.string(), title: z.string() }).nullable(),
});
export type RestoreTestView = z.infer<typeof RestoreTestView>;

const Written = z.object({ path: z.string() });
const Filled = z.string().trim().min(1);

export const RESTORE_TEST_METHODS = {
  /** Returns true if the dropped path is a written procedure or a folder of runbooks rather than a backup. */
  'prove.is-runbook': { params: z.strictObject({ path: z.string() }), result: z.boolean() },
  /** A correct passphrase stays in memory for later calls. `by` is the name of the current user account. */
  'prove.recognise': {
    params: z.strictObject({ source: BackupSource, passphrase: Typed.optional() }),
    result: z.object({ backup: RecognisedBackup, by: z.string() }),
  },
  /** Tests the latest backup, unless `copy` names one or the auditor's `words` select one. */
  'prove.start': {
    params: z.strictObject({
      source: BackupSource,
      name: z.string(),
      by: Filled,
      copy: z.string().optional(),
      words: Filled.optional(),
      full_size: Size.optional(),
    }),
    result: none,
  },
  'prove.activity': { params: none, result: z.object({ activity: RestoreTestActivity.nullable() }) },
  'prove.dismiss': { params: none, result: none },
  /** Latest first. */
  'prove.list': {
    params: none,
    result: z.object({
      proofs: z.array(
        RestoreTest.pick({ id: true, copy: true, ended_at: true, outcome: true, level: true, summary: true }),
      ),
    }),
  },
  'prove.get': { params: id, result: RestoreTestView },
  /** Searches for the first backup that fails, or the first in which `table` is empty. */
  'prove.search': { params: id.extend({ table: z.string().nullable() }), result: none },
  /** `id` is a comparison id. */
  'prove.accept': { params: id.extend({ by: Filled }), result: none },
  'prove.page': { params: id, result: z.object({ copy: z.string(), html: z.string() }) },
  'prove.write': { params: id.extend({ path: z.string() }), result: Written },
  /** Writes a template to a folder. Existing files are never overwritten. */
  'prove.starter': { params: id.partial().extend({ name: z.string(), into: Filled }), result: Written },
  'timer.view': { params: none, result: NightlyView },
  /** Returns the problems of the steps that did not stop it from saving the schedule. */
  'timer.set': { params: NightlySetup, result: z.object({ problems: z.array(z.string()) }) },
  'timer.remove': { params: none, result: none },
} as const;
