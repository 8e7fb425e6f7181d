/** Sends objects to the cluster. Decrypted objects only exist in memory and in kubectl's input. */
import { EngineError } from '../../../../contract/errors.ts';
import { HOLD_BACK } from '../../../../contract/rebuild.ts';
import { asInput, type Fields } from './objects.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { TEMPORARY_LABEL } from '../own-marks.ts';

/**
 * Server-side apply stores no copy of a Secret in an annotation. With any other field manager than kubectl's default,
 * the team's next `kubectl apply --server-side` would conflict on every field that it changes.
 */
export const APPLY = ['apply', '--server-side', '--force-conflicts', '--field-manager=kubectl', '--filename=-'];
const PATIENCE_MS = 15 * 60_000;

/** For objects that name their own namespaces. */
export const ANY_NAMESPACE = '--namespace=';

type Sender = Pick<RebuildContext, 'host'>;

/** @throws EngineError `bad` */
export const apply = (context: Sender, objects: readonly Fields[], ...options: string[]): Promise<void> =>
  send(context, [...APPLY, ...options], objects);

/** @throws EngineError `bad` */
export const remove = (context: Sender, objects: readonly Fields[], ...options: string[]): Promise<void> =>
  send(context, ['delete', '--ignore-not-found', '--filename=-', ...options], objects);

async function send({ host }: Sender, args: readonly string[], objects: readonly Fields[]): Promise<void> {
  if (objects.length === 0) return;
  const { ok, error } = await host.try(['kubectl', ...args], asInput(objects), { timeoutMs: PATIENCE_MS });
  if (!ok)
    throw new EngineError('bad', error, {
      hint: `Fix the cause in the cluster, or add the refused object to the parameter ${HOLD_BACK}. Then retry.`,
    });
}

export async function removeTemporaryPods({ host }: Sender, purpose: 'pull' | 'claim'): Promise<void> {
  await host.run('Remove the temporary pods', [
    'kubectl',
    'delete',
    'pods',
    `--selector=${TEMPORARY_LABEL}=${purpose}`,
  ]);
}
