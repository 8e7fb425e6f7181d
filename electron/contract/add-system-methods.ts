/** RPC methods for adding systems. Slow calls return immediately, and `add.changed` signals when to fetch the view. */
import { z } from 'zod';
import { AddedServer, ServerProposal } from './add-server.ts';
import { AddSettings, ScanRequest } from './add-system.ts';
import { ErrorEnvelope } from './errors.ts';
import { Fingerprint, HostKey } from './host-key.ts';
import { none, Typed } from './method-shapes.ts';
import { BackupSource } from './restore-test.ts';
import { SourceKind } from './system.ts';
import { KnownSecret, ProposedCheck } from './proposed-check.ts';
import { SystemAnswers } from './system-answers.ts';

const Filled = z.string().trim().min(1);
/** Why an item needs no protection. Null withdraws the decision. */
const Reason = Filled.max(500).nullable();

/** The window adds one server at a time. The engine holds its state, so that leaving the screen loses nothing. */
export const AddView = z.object({
  request: ScanRequest.nullable(),
  /** The id of the restore test that is added instead of a scan. Once added, that of the test with its checks. */
  test: z.string().nullable(),
  by: z.string(),
  is_working: z.boolean(),
  error: ErrorEnvelope.nullable(),
  /** What the last scan needs answered. */
  host_key: HostKey.nullable(),
  candidates: z.array(z.object({ kind: SourceKind, name: z.string(), detail: z.string() })),
  proposal: ServerProposal.nullable(),
  /** The row whose health check needs consent. `error` says why. */
  doubted_row: z.string().nullable(),
  /** Whether to schedule the nightly run. Null until the user changes the proposed answer. */
  wants_nightly: z.boolean().nullable(),
  added: AddedServer.nullable(),
  is_signed: z.boolean(),
});
export type AddView = z.infer<typeof AddView>;

export const ADD_SYSTEM_METHODS = {
  /** Only reads the kubeconfig, which is the user's own if the path is empty. The current context comes first. */
  'cluster.contexts': {
    params: z.strictObject({ kubeconfig: z.string().max(1000) }),
    result: z.object({ contexts: z.array(z.object({ name: z.string(), namespace: z.string() })) }),
  },
  /** What this laptop lacks to rehearse a server. */
  'add.sandbox-lacks': { params: none, result: z.object({ text: z.string().nullable() }) },
  'add.view': { params: none, result: AddView },
  /** Scanning the same source again keeps the settings and the tested backups. */
  'add.scan': {
    params: z.strictObject({
      request: ScanRequest,
      by: Filled,
      trust: Fingerprint.optional(),
      passphrase: Typed.optional(),
    }),
    result: none,
  },
  'add.select': { params: z.strictObject({ row: z.string(), is_selected: z.boolean() }), result: none },
  'add.edit': { params: z.strictObject({ row: z.string(), settings: AddSettings }), result: none },
  'add.edit-all': {
    params: z.partialRecord(z.enum(['rto', 'rpo', 'into', 'sandbox']), z.string().trim().max(1000)),
    result: none,
  },
  /** Sets the token of a row's health check. */
  'add.token': { params: z.strictObject({ row: z.string(), token: Typed }), result: none },
  'add.ignore': { params: z.strictObject({ item: z.string(), reason: Reason }), result: none },
  'add.nightly': { params: z.strictObject({ is_wanted: z.boolean() }), result: none },
  /** Without a source, it uses the backups that were tested before. `covers` is the data that the backup must have. */
  'add.backups': {
    params: z.strictObject({
      source: BackupSource.nullable(),
      covers: z.strictObject({ row: z.string(), item: z.string() }).optional(),
      passphrase: Typed.optional(),
    }),
    result: none,
  },
  /** Saves, checks and rehearses the selected systems. `nightly` is the consent to schedule the nightly run. */
  'add.confirm': { params: z.strictObject({ nightly: z.boolean() }), result: none },
  /** Like `add.confirm`, for a restore test. The answers replace the scan. */
  'add.without-source': {
    params: z.strictObject({
      test: z.string(),
      checks: z.array(ProposedCheck),
      secret: KnownSecret.optional(),
      name: Filled,
      into: Filled,
      by: Filled,
      answers: SystemAnswers,
      depends_on: z.array(z.string().max(200)).max(100),
      rehearse: z.boolean(),
      nightly: z.boolean(),
    }),
    result: none,
  },
  'add.sign': { params: none, result: none },
  /** Forgets everything that was read and entered. */
  'add.close': { params: none, result: none },
} as const;
