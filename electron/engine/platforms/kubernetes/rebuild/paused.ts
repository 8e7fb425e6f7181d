/** Stops workloads, keeps back the objects that the operator releases, and says how to release each. */
import { shellWord } from '../../../../contract/quoting.ts';
import { type PausedJob, type SiteHandover, WAL_ARCHIVE } from '../../../../contract/rebuild.ts';
import { entriesAt, listAt, textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { findServer } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { PAUSED_SIZE } from '../../../runbooks/system-file/rebuild/paused-services.ts';
import { pausedServices } from '../../../rebuild/paused-workloads.ts';
import type { QuietDatabase } from './archiving.ts';
import { Cluster, namespaceOf } from './cluster.ts';
import { listUnheld, releaseDns } from './external-dns.ts';
import { type Fields, fieldsAt, idOf, listOf, recordsAt, removeFields, replicasOf } from './objects.ts';
import { inPhase } from './planned-objects.ts';
import { containersOf, podSpecOf } from '../pod-spec.ts';
import { heldName } from './held-back.ts';
import { guardKarpenter } from './karpenter.ts';
import { isMonitoring, typeOfId } from '../../../../contract/cluster-needs.ts';
import { groupOf, isBuiltInGroup } from '../../../snapshots/store/kubernetes-files.ts';
import type { PlannedObject } from './phases.ts';
import { writesBackups } from '../../../snapshots/inventory/jobs.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { archivingCapture } from '../../../runbooks/system-file/rebuild/database-targets.ts';
import { TEMPORARY_LABEL } from '../own-marks.ts';
import { APPLY } from './apply.ts';

/** No node has this label, so a DaemonSet that selects it has no pods. */
export const NO_NODE = 'blackstart/paused';
/** With these annotations, an Ingress makes cert-manager request a certificate. */
const ACME = /^(?:cert-manager\.io\/(?:cluster-)?issuer|kubernetes\.io\/tls-acme)$/u;

const isSuspendable = (kind: unknown): boolean => kind === 'CronJob' || kind === 'Job';

export function asStopped(object: Fields): Fields {
  const copy = structuredClone(object);
  const spec = fieldsAt(copy, 'spec');
  if (isSuspendable(copy['kind'])) spec['suspend'] = true;
  else if (copy['kind'] === 'DaemonSet') fieldsAt(podSpecOf(copy), 'nodeSelector')[NO_NODE] = 'true';
  else {
    spec['replicas'] = 0;
    fieldsAt(copy, 'metadata', 'annotations')[PAUSED_SIZE.annotation] = PAUSED_SIZE.value;
  }
  // Scaling down must not delete the claims.
  if (textAt(spec, 'persistentVolumeClaimRetentionPolicy', 'whenScaled') === 'Delete')
    fieldsAt(spec, 'persistentVolumeClaimRetentionPolicy')['whenScaled'] = 'Retain';
  return copy;
}

const acmeAnnotationsOf = ({ kind, content }: PlannedObject): [string, unknown][] =>
  kind === 'Ingress' ? entriesAt(content, 'metadata', 'annotations').filter(([key]) => ACME.test(key)) : [];

export function withoutAcme(object: PlannedObject): Fields {
  const copy = structuredClone(object.content);
  removeFields(valueAt(copy, 'metadata', 'annotations'), ...acmeAnnotationsOf(object).map(([key]) => key));
  return copy;
}

/** An object can contain secrets, so it waits in a Secret of the new namespace instead of a file on this laptop. */
export function heldSecret(id: string, versions: Readonly<Record<string, readonly Fields[]>>): Fields {
  const encode = (objects: readonly Fields[]): string =>
    Buffer.from(JSON.stringify(listOf(objects), null, 2)).toString('base64');
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: heldName(id), labels: { [TEMPORARY_LABEL]: 'held' } },
    data: Object.fromEntries(Object.entries(versions).map(([key, objects]) => [key, encode(objects)])),
  };
}

export const printHeld = ({ commandLine }: Cluster, id: string, key: string): string =>
  `${commandLine} get secret ${heldName(id)} --output=jsonpath='{.data.${key}}' | base64 -d`;

export const applyHeld = (cluster: Cluster, id: string, key = 'original'): string =>
  `${printHeld(cluster, id, key)} | ${cluster.commandLine} ${APPLY.join(' ')}`;

/** The other databases have nothing to release. */
function selectArchiving(
  { system, values, snapshot }: RebuildContext,
  databases: readonly QuietDatabase[],
): QuietDatabase[] {
  const archiving = Object.keys(system.places ?? {})
    .filter((name) => values[archivingCapture(name)] === 'true')
    .map((name) => findServer(snapshot(), system, name)?.id);
  return databases.filter(({ id, wasArchiving }) => wasArchiving || archiving.includes(id));
}

export function heldSecrets(
  context: RebuildContext,
  planned: readonly PlannedObject[],
  databases: readonly QuietDatabase[],
): Fields[] {
  const originals = ({ replacements }: QuietDatabase): Fields[] =>
    planned.filter(({ id }) => replacements.has(id)).map(({ content }) => content);
  return [
    ...inPhase(planned, 'held').map(({ id, content }) => heldSecret(id, { original: [content] })),
    ...selectArchiving(context, databases).map((database) =>
      heldSecret(database.id, { original: originals(database) }),
    ),
  ];
}

function effectOf({ id, api_version: version }: PlannedObject): Pick<PausedJob, 'effect'> {
  if (isBuiltInGroup(groupOf(version))) return {};
  return { effect: isMonitoring(typeOfId(id)) ? 'monitoring' : 'object' };
}

function revisionsOf({ snapshot }: RebuildContext, object: PlannedObject): Pick<PausedJob, 'git'> {
  const { git_revisions: all = [] } = namespaceOf(snapshot());
  const git = all.flatMap(({ id, ...revision }) => (id === object.id ? revision : []));
  return git.length === 0 ? {} : { git };
}

/** Earlier releases used this field manager. Only an apply in its name removes what it added, such as archive_mode=off. */
const OLD_MANAGER = 'blackstart';

/** @throws EngineError `bad` */
async function listOfOldManager(cluster: Cluster, databases: readonly QuietDatabase[]): Promise<string[]> {
  const ids = databases.map(({ id }) => id);
  const found = await cluster.get(ids, ['--show-managed-fields']);
  const isOld = ({ manager, operation }: Fields): boolean => manager === OLD_MANAGER && operation === 'Apply';
  return found.filter((one) => recordsAt(one, 'metadata', 'managedFields').some(isOld)).map(idOf);
}

function backupOf({ name, content }: PlannedObject): Pick<PausedJob, 'backup'> {
  const isBackup = containersOf(content).some((container) => {
    const command = [...listAt(container, 'command'), ...listAt(container, 'args')].map(String);
    return writesBackups({ name, image: textAt(container, 'image') ?? '', command });
  });
  return isBackup ? { backup: { destination: null } } : {};
}

const SECRET_IS_GONE = 'blackstart: Its Secret cannot be read. If it was released before, confirm this item instead.';

export async function listPaused(
  context: RebuildContext,
  planned: readonly PlannedObject[],
  databases: readonly QuietDatabase[],
): Promise<SiteHandover['paused']> {
  const cluster = new Cluster(context);
  const snapshot = context.snapshot();
  const ofOldManager = await listOfOldManager(cluster, databases);
  const applied = inPhase(planned, 'config', 'workload', 'custom', 'expose');
  const unheld = await listUnheld(
    cluster,
    applied.map(({ content }) => content),
  );
  const kubectl = (...args: string[]): string => `${cluster.commandLine} ${args.map(shellWord).join(' ')}`;
  const patch = (id: string, spec: object): string => kubectl('patch', id, `--patch=${JSON.stringify({ spec })}`);
  const paused = pausedServices(snapshot, context.settings).filter((id) =>
    snapshot.workloads.some(({ name, is_running }) => name === id && is_running),
  );
  const release = ({ id, kind, content }: PlannedObject): string => {
    if (isSuspendable(kind)) return patch(id, { suspend: false });
    if (kind === 'DaemonSet') return patch(id, { template: { spec: { nodeSelector: { [NO_NODE]: null } } } });
    return kubectl('scale', id, `--replicas=${replicasOf(content)}`);
  };
  const usingSecret = (id: string, ...steps: string[]): string => {
    const secret = `secret/${heldName(id)}`;
    const guard = `{ ${kubectl('get', secret)} || { echo '${SECRET_IS_GONE}' >&2; false; }; }`;
    return [guard, ...steps, kubectl('delete', secret)].join(' && ');
  };
  const releaseHeld = ({ id, is_cluster_wide: isShared }: PlannedObject): string =>
    isShared
      ? `found=$(${kubectl('get', id, '--ignore-not-found', '--output=name')}) && { [ -n "$found" ] || ${applyHeld(cluster, id)}; }`
      : applyHeld(cluster, id);
  const ofWorkloads = inPhase(planned, 'workload')
    .filter(({ id }) => paused.includes(id))
    .map((one) => guardKarpenter(context, one, { name: one.id, ...backupOf(one), release: release(one) }));
  return [
    ...(await Promise.all(ofWorkloads)),
    ...inPhase(planned, 'held').map((one) => ({
      name: one.id,
      ...effectOf(one),
      ...revisionsOf(context, one),
      release: usingSecret(one.id, releaseHeld(one)),
    })),
    ...inPhase(planned, 'expose').flatMap((one) => {
      const words = acmeAnnotationsOf(one).map(([key, value]) => `${key}=${String(value)}`);
      return words.length === 0
        ? []
        : {
            name: `Certificate renewal of ${one.id}`,
            effect: 'certificate' as const,
            release: kubectl('annotate', one.id, ...words),
          };
    }),
    ...applied.flatMap(({ id, content }) => {
      const words = unheld.includes(id) ? [] : releaseDns(content);
      return words.length === 0
        ? []
        : {
            name: `external-dns for ${id}`,
            effect: 'dns' as const,
            release: kubectl('annotate', '--overwrite', id, ...words),
          };
    }),
    ...selectArchiving(context, databases).map(({ id }) => ({
      name: `WAL archiving and backup sidecars of ${id}`,
      backup: WAL_ARCHIVE,
      release: usingSecret(
        id,
        ...(ofOldManager.includes(id) ? [`${applyHeld(cluster, id)} --field-manager=${OLD_MANAGER}`] : []),
        applyHeld(cluster, id),
        kubectl('rollout', 'restart', id),
      ),
    })),
  ];
}
