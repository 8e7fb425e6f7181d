/** RPC methods for adding a system. Slow calls return immediately, and `add.changed` signals when to fetch the view. */
import { z } from 'zod';
import { AddedSystem, AddSettings, ScanRequest, SystemProposal } from './add-system.ts';
import { ErrorEnvelope } from './errors.ts';
import { Fingerprint, HostKey } from './host-key.ts';
import { none, Typed } from './method-shapes.ts';
import { BackupSource, RestoreTestProgress } from './prove.ts';
import { SourceKind } from './system.ts';

/** The window adds one system at a time. The engine holds its state, so that leaving the screen loses nothing. */
export const AddView = z.object({
  request: ScanRequest.nullable(),
  by: z.string(),
  work: RestoreTestProgress.pick({ doing: true, done_bytes: true, total_bytes: true }).nullable(),
  error: ErrorEnvelope.nullable(),
  /** What the last scan needs answered. */
  host_key: HostKey.nullable(),
  candidates: z.array(z.object({ kind: SourceKind, name: z.string(), detail: z.string() })),
  proposal: SystemProposal.nullable(),
  settings: AddSettings.nullable(),
  added: AddedSystem.nullable(),
  is_signed: z.boolean(),
});
export type AddView = z.infer<typeof AddView>;

export const ADD_SYSTEM_METHODS = {
  /** Only reads the kubeconfig, which is the user's own if the path is empty. The current context comes first. */
  'cluster.contexts': {
    params: z.strictObject({ kubeconfig: z.string().max(1000) }),
    result: z.object({ contexts: z.array(z.object({ name: z.string(), namespace: z.string() })) }),
  },
  'add.view': { params: none, result: AddView },
  /** Scanning the same source again keeps the settings and the tested backups. */
  'add.scan': {
    params: z.strictObject({ request: ScanRequest, by: z.string().trim().min(1), trust: Fingerprint.optional() }),
    result: none,
  },
  'add.edit': { params: z.strictObject({ settings: AddSettings }), result: none },
  /** Without a source, it uses the backups that were tested before. `item` is the data that the backup must cover. */
  'add.backups': {
    params: z.strictObject({
      source: BackupSource.nullable(),
      item: z.string().optional(),
      passphrase: Typed.optional(),
    }),
    result: none,
  },
  /** Saves the system, runs its checks and rehearses it. `token` is that of the health check. */
  'add.confirm': { params: z.strictObject({ settings: AddSettings, token: Typed.optional() }), result: none },
  'add.sign': { params: none, result: none },
  'add.cancel': { params: none, result: none },
  /** Forgets everything that was read and entered. */
  'add.close': { params: none, result: none },
} as const;
