/** The printed commands that create a namespace's cluster-wide objects, and leave the existing ones alone. */
import { isWebhookKind, SYSTEM_NAMESPACE } from '../cluster-wide-fields.ts';
import { namespaceOf } from '../rebuild/cluster.ts';
import { canWait } from '../rebuild/held-back.ts';
import { type Fields, recordsAt, removeFields } from '../rebuild/objects.ts';
import { type PhasedEntry, phaseOf } from '../rebuild/phases.ts';
import { planObjects } from '../rebuild/planned-objects.ts';
import { asUnenforced, UNENFORCED } from '../rebuild/webhooks.ts';
import { entriesOf } from '../../../snapshots/store/kubernetes-files.ts';
import type { StepList } from '../../../script-writer/printed-step.ts';
import type { OpenSnapshot } from '../../../script-writer/procedure.ts';
import type { Rebuild } from '../../../script-writer/recorder.ts';
import { quoteAll, variable } from '../../../script-writer/shell-syntax.ts';
import { applyObjects, clusterContext, kubectl, storeObjects } from './cluster-objects.ts';

/** The plan of an earlier snapshot may be on paper already, so its steps stay as they are. */
function listSeparate({ snapshot, settings }: Rebuild): PhasedEntry[] {
  const runtime = namespaceOf(snapshot);
  return (runtime.cluster_wide === undefined ? [] : entriesOf(runtime))
    .map((entry) => ({ ...entry, phase: phaseOf(entry, { snapshot, settings, isLive: true }) }))
    .filter((one) => (one.is_cluster_wide && one.kind !== 'Namespace') || canWait(one));
}

const isAmong = (entries: readonly PhasedEntry[], object: PhasedEntry): boolean =>
  entries.some(({ id, phase }) => id === object.id && phase === object.phase);

/** Leaves out the objects that the commands of this file create. */
export function withoutSeparate<T extends PhasedEntry>(rebuild: Rebuild, planned: readonly T[]): T[] {
  const separate = listSeparate(rebuild);
  return planned.filter((one) => !isAmong(separate, one));
}

async function contentsOf(rebuild: Rebuild, open: OpenSnapshot, entries: readonly PhasedEntry[]): Promise<Fields[]> {
  const planned = await planObjects(clusterContext(rebuild, open, true), false);
  return planned.filter((one) => isAmong(entries, one)).map(({ content }) => content);
}

function createMissing(rebuild: Rebuild, name: string, isWanted: (entry: PhasedEntry) => boolean): string[] {
  const { procedure, snapshot } = rebuild;
  const { namespace } = namespaceOf(snapshot);
  const entries = listSeparate(rebuild).filter(isWanted);
  const [first] = entries;
  if (first === undefined) return [];
  const [print] = storeObjects(procedure, name, async (open) => {
    const contents = await contentsOf(rebuild, open, entries);
    return first.phase === 'held' ? contents : contents.map((one) => asUnenforced(one, namespace));
  });
  const create = quoteAll(kubectl(rebuild, 'create', `--namespace=${variable('2')}`, '-f', '-'));
  const command = procedure.define('create_missing', () => [
    `_objects=$(${print} "$1")`,
    String.raw`_errors=$(printf '%s\n' "$_objects" | ${create} 2>&1 >/dev/null) ||`,
    String.raw`  if printf '%s\n' "$_errors" | grep -vE '^Warning:|\(AlreadyExists\)' >&2; then exit 1; fi`,
  ]);
  return [procedure.line([command, name, first.namespace ?? namespace])];
}

export function prepareCluster(rebuild: Rebuild, list: StepList): void {
  const definitions = listSeparate(rebuild).filter(
    ({ kind, phase }) => kind === 'CustomResourceDefinition' && phase !== 'never',
  );
  const lines = [
    ...createMissing(rebuild, 'cluster', ({ phase }) => phase === 'cluster-first' || phase === 'config'),
    ...createMissing(rebuild, SYSTEM_NAMESPACE, ({ phase }) => phase === 'kube-system'),
  ];
  if (lines.length === 0) return;
  const wait = kubectl(
    rebuild,
    'wait',
    '--for=condition=Established',
    '--timeout=2m',
    ...definitions.map(({ id }) => id),
  );
  list.say(
    'create_missing creates the CRDs, classes, roles and webhooks that the cluster lacks, and changes none that exist.',
  );
  list.run(
    ...lines,
    ...(definitions.length === 0 ? [] : [rebuild.procedure.define('wait_for_crds', () => [quoteAll(wait)])]),
  );
}

function enforceWebhook(rebuild: Rebuild, entry: PhasedEntry, index: number): string[] {
  const apply = applyObjects(rebuild, `webhook-${index + 1}`, async (open) => {
    const contents = await contentsOf(rebuild, open, [entry]);
    // The controller may have injected a new CA in the meantime.
    for (const webhook of contents.flatMap((one) => recordsAt(one, 'webhooks')))
      removeFields(webhook['clientConfig'], 'caBundle');
    return contents;
  });
  return [
    `_mark=$(${quoteAll(kubectl(rebuild, 'get', entry.id, `--output=jsonpath={.metadata.labels.${UNENFORCED}}`))})`,
    'if [ -n "$_mark" ]; then',
    `  ${apply}`,
    `  ${quoteAll(kubectl(rebuild, 'label', entry.id, `${UNENFORCED}-`))}`,
    'fi',
  ];
}

const isOwn = ({ snapshot }: Rebuild, { id, phase }: PhasedEntry): boolean =>
  phase === 'cluster-last' && namespaceOf(snapshot).cluster_wide?.provides.includes(id) === true;

/** Returns the commands for the time when the controllers are ready. */
export function completeCluster(rebuild: Rebuild): string[] {
  const enforce = listSeparate(rebuild)
    .filter(({ kind, phase }) => isWebhookKind(kind) && phase === 'cluster-first')
    .flatMap((entry, index) => enforceWebhook(rebuild, entry, index));
  return [
    ...(enforce.length === 0 ? [] : [rebuild.procedure.define('enforce_webhooks', () => enforce)]),
    ...createMissing(rebuild, 'cluster-resources', (one) => isOwn(rebuild, one)),
  ];
}

/** Paper cannot know which CRDs the cluster has, so everything that can wait is released afterwards. */
export function releaseSeparate(rebuild: Rebuild): { name: string; line: string }[] {
  const optional = createMissing(rebuild, 'optional', (one) => canWait(one) && !isOwn(rebuild, one));
  const held = createMissing(rebuild, 'cluster-held', ({ phase }) => phase === 'held');
  return [
    ...optional.map((line) => ({ name: 'monitoring objects and issuers, once their CRDs exist', line })),
    ...held.map((line) => ({ name: 'the cluster-wide objects that were held back', line })),
  ];
}
