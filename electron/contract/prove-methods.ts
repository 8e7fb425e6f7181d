/** What the window asks to prove a backup. Long work answers at once; `prove.changed` says when to ask for its state. */
import { z } from 'zod';
import { ErrorEnvelope } from './errors.ts';
import { Typed, id, none } from './method-shapes.ts';
import { CopySearch, TimerSystem, WebhookService } from './nightly.ts';
import { KeptRunbook, KnownSecret, ProposedCheck } from './proposed-check.ts';
import { BackupProof, BackupSource, ProofProgress, RecognisedBackup } from './prove.ts';
import { Size } from './scalars.ts';
import { OwnSystem, SystemAnswers, SystemPart } from './system-answers.ts';

/** The one piece of long work of a window. It stays after its end, until a page has shown how it ended. */
export const ProveActivity = z.object({
  task: z.enum(['restore', 'keep', 'search']),
  name: z.string(),
  source: BackupSource,
  state: z.enum(['running', 'stopping', 'ended']),
  started_at: z.number(),
  /** Which part of the task this is, where it has several. */
  stage: z.string().nullable(),
  progress: ProofProgress.nullable(),
  /** The proof that it works on, or has made. */
  proof: z.string().nullable(),
  was_stopped: z.boolean(),
  error: ErrorEnvelope.nullable(),
});
export type ProveActivity = z.infer<typeof ProveActivity>;

const ProofView = z.object({
  proof: BackupProof,
  proposed: z.array(ProposedCheck),
  parts: z.array(SystemPart),
  /** Whether its rehearsal would run a database server outside a sandbox. */
  is_unisolated: z.boolean(),
  /** Those that its parts could be added to. */
  systems: z.array(OwnSystem),
  /** Where a runbook is saved unless the person chooses another folder. */
  folder: z.string(),
  /** The runbook that was written from it since the window opened. */
  kept: KeptRunbook.nullable(),
  /** The runbook with its checks, while that is on this laptop. */
  runbook: z.string().nullable(),
  search: CopySearch.extend({ table: z.string().nullable() }).nullable(),
  /** Production data that an auditor's words chose: in memory only. */
  picked_rows: z.array(z.object({ title: z.string(), text: z.string() })),
  /** Who said that the changes of its comparison are intended. */
  accepted_by: z.string().nullable(),
  starter: z.object({ name: z.string(), title: z.string() }).nullable(),
});
export type ProofView = z.infer<typeof ProofView>;

const TimerView = z.object({
  at: z.string(),
  system: TimerSystem,
  command: z.string(),
  note: z.string(),
  warnings: z.array(z.string()),
});
export type TimerView = z.infer<typeof TimerView>;

const Written = z.object({ path: z.string() });
const Optional = z.string().trim();
const Filled = z.string().trim().min(1);

export const PROVE_METHODS = {
  /** Whether what was dropped is a written procedure, or a folder with runbooks, and so no backup. */
  'prove.is-runbook': { params: z.strictObject({ path: z.string() }), result: z.boolean() },
  /** A passphrase that opens it stays in memory for the calls that follow. `by`: the name of this account. */
  'prove.recognise': {
    params: z.strictObject({ source: BackupSource, passphrase: Typed.optional() }),
    result: z.object({ backup: RecognisedBackup, by: z.string() }),
  },
  /** Of the newest copy, unless `copy` names one or the auditor's `words` choose one. */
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
  'prove.keep': {
    params: id.extend({
      checks: z.array(ProposedCheck),
      secret: KnownSecret.optional(),
      name: Filled,
      into: Filled,
      answers: SystemAnswers,
      rehearse: z.boolean().optional(),
    }),
    result: none,
  },
  'prove.activity': { params: none, result: z.object({ activity: ProveActivity.nullable() }) },
  'prove.stop': { params: none, result: none },
  'prove.dismiss': { params: none, result: none },
  /** Newest first. */
  'prove.list': {
    params: none,
    result: z.object({
      proofs: z.array(
        BackupProof.pick({ id: true, copy: true, ended_at: true, outcome: true, level: true, summary: true }),
      ),
    }),
  },
  'prove.get': { params: id, result: ProofView },
  /** Since when it fails, or since when `table` is empty. */
  'prove.search': { params: id.extend({ table: z.string().nullable() }), result: none },
  /** `id` is that of a comparison. */
  'prove.accept': { params: id.extend({ by: Filled }), result: none },
  'prove.page': { params: id, result: z.object({ copy: z.string(), html: z.string() }) },
  'prove.write': { params: id.extend({ path: z.string() }), result: Written },
  /** Writes a ready recovery into a folder; never over a file. */
  'prove.starter': { params: id.extend({ name: z.string(), into: Filled }), result: Written },
  /** Null unless the system says that it is active. */
  'timer.view': { params: none, result: TimerView.nullable() },
  'timer.set': {
    params: z.strictObject({
      at: Filled,
      mail: Optional,
      webhook_file: Optional,
      webhook_service: WebhookService.or(z.literal('')),
      prometheus: Optional,
      vault_passphrase_file: Optional,
    }),
    result: none,
  },
  'timer.remove': { params: none, result: none },
} as const;
