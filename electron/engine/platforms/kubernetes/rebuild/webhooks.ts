/**
 * Some operators only start if their webhook configurations exist, and a webhook without its server can refuse the pods
 * of that server. So a rebuild creates them early, ignoring failures, and enforces them when the pods are ready.
 */
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { isWebhookKind } from '../cluster-wide-fields.ts';
import { findPresence, type Presence } from './cluster-wide.ts';
import { Cluster, namespaceOf } from './cluster.ts';
import { type Fields, fieldsAt, listOf, recordsAt } from './objects.ts';
import { inPhase } from './planned-objects.ts';
import type { PlannedObject } from './phases.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { waitUntil } from '../../../rebuild/wait-until.ts';
import { APPLY } from './apply.ts';

/** The label of a configuration that a rebuild has created and not yet enforced. Its value is the namespace. */
const UNENFORCED = 'blackstart/unenforced';

const WEBHOOK_SECONDS = 300;
const WEBHOOK_IS_DOWN = /(?:failed calling webhook "[\w.-]+"|conversion webhook for [\w./-]+)/u;

export function asUnenforced(content: Fields, namespace: string): Fields {
  if (!isWebhookKind(content['kind'])) return content;
  const copy = structuredClone(content);
  fieldsAt(copy, 'metadata', 'labels')[UNENFORCED] = namespace;
  for (const webhook of recordsAt(copy, 'webhooks')) webhook['failurePolicy'] = 'Ignore';
  return copy;
}

/** The controller may have injected a new CA in the meantime. */
function withCurrentCa(content: Fields, current: Fields | undefined): Fields {
  const copy = structuredClone(content);
  for (const webhook of recordsAt(copy, 'webhooks')) {
    const same = recordsAt(current, 'webhooks').find(({ name }) => name === webhook['name']);
    fieldsAt(webhook, 'clientConfig')['caBundle'] = textAt(same, 'clientConfig', 'caBundle');
  }
  return copy;
}

/** Returns null if the configurations cannot be read. */
async function findUnenforced(
  context: RebuildContext,
  planned: readonly PlannedObject[],
): Promise<Presence<PlannedObject>[] | null> {
  const cluster = new Cluster(context);
  const configurations = inPhase(planned, 'cluster-first').filter(({ kind }) => isWebhookKind(kind));
  const presence = await findPresence(cluster, configurations);
  if (presence.some(({ state }) => state === 'unknown')) return null;
  return presence.filter(({ found }) => textAt(found, 'metadata', 'labels', UNENFORCED) === cluster.namespace);
}

const listCas = (content: Fields | undefined): string[] =>
  recordsAt(content, 'webhooks').flatMap((webhook) => textAt(webhook, 'clientConfig', 'caBundle') || []);

/**
 * Returns production's version of each configuration that is still unenforced, or null if they cannot be read. In another
 * namespace, production's certificate has the wrong name, so its webhook would refuse the requests of the whole cluster.
 */
export async function listToEnforce(
  context: RebuildContext,
  planned: readonly PlannedObject[],
): Promise<Fields[] | null> {
  const isRenamed = namespaceOf(context.snapshot()).namespace !== context.kube.namespace;
  const unenforced = await findUnenforced(context, planned);
  if (unenforced === null) return null;
  return unenforced
    .filter(({ entry, found }) => !isRenamed || !listCas(found).some((ca) => listCas(entry.content).includes(ca)))
    .map(({ entry, found }) => withCurrentCa(entry.content, found));
}

/** Returns the action items for the hand-over. */
export async function describeUnenforced(
  context: RebuildContext,
  planned: readonly PlannedObject[],
): Promise<string[]> {
  const unenforced = await findUnenforced(context, planned);
  if (unenforced === null) return [`Check that no webhook configuration still has the label ${UNENFORCED}`];
  return unenforced.map(({ entry }) =>
    `Reissue the webhook certificate for the new namespace, then restore the failurePolicy of ${entry.id}`.slice(
      0,
      200,
    ),
  );
}

/** A ready pod takes a moment to be reachable through its Service. Any other refusal is left to the real request. */
export async function waitForWebhooks(context: RebuildContext, objects: readonly Fields[]): Promise<void> {
  if (objects.length === 0) return;
  const input = JSON.stringify(listOf(objects));
  await waitUntil(context, WEBHOOK_SECONDS, async () => {
    const { stderr } = await new Cluster(context).ask([...APPLY, '--dry-run=server'], input);
    const [failure] = WEBHOOK_IS_DOWN.exec(stderr) ?? [];
    return failure === undefined ? null : `A webhook does not answer (${failure}).`;
  });
}
