/** Stores the objects for a cluster in the kit. The registry and the classes are filled in when they are applied. */
import { textAt } from '../../base/files/foreign-yaml.ts';
import { CLAIM_CONTAINER, claimPodName, isClaim } from '../definition/places/claim.ts';
import type { ResolvedPlace } from '../definition/places/place-kind.ts';
import { TEMPORARY_LABEL } from '../definition/rebuild/cluster-access.ts';
import { machineOf } from '../definition/resolved-targets.ts';
import { namespaceOf } from '../rebuild/kubernetes/cluster.ts';
import { findClaimImage, nameInCluster, samplesOf } from '../rebuild/kubernetes/images.ts';
import { type Fields, listOf, podSpecOf, recordsAt } from '../rebuild/kubernetes/objects.ts';
import { planObjects } from '../rebuild/kubernetes/planned-objects.ts';
import type { TaskContext } from '../rebuild/task.ts';
import { decrypt, type OpenSnapshot, type Procedure } from './procedure.ts';
import { offlineContext, type Rebuild, requireSnapshot } from './recorder.ts';
import { FILES, quoteAll, variable } from './shell-words.ts';
import type { StepList } from './stock-step.ts';

/** Stands for the operator's registry in the stored objects. */
export const REGISTRY_MARK = 'registry.blackstart.invalid';
const classMark = (what: string): string => `blackstart.invalid/${what}/`;

/** @param hasMarks If false, the objects have the registries and classes of production. */
export function clusterContext(rebuild: Rebuild, open: OpenSnapshot, hasMarks: boolean): TaskContext {
  const { namespace, needs } = namespaceOf(rebuild.snapshot);
  const marked = (what: string, names: readonly string[]): string =>
    names.map((name) => `${name}=${classMark(what)}${name}`).join(',');
  const values = {
    registry: REGISTRY_MARK,
    renamed_registries: samplesOf(rebuild.snapshot)
      .map(({ name }) => name.registry)
      .join(' '),
    storage_class_map: marked('storage', needs.storage_classes),
    ingress_class_map: marked('ingress', needs.ingress_classes),
  };
  return offlineContext(rebuild, { open, args: { namespace }, values: hasMarks ? values : {} });
}

/** Prints the objects of one file. An empty variable keeps the class of production. */
const PRINT_OBJECTS = [
  `_objects=$(${quoteAll(decrypt(`${FILES}/${variable('1')}.json.age`))})`,
  `printf '%s\\n' "$_objects" | sed -E \\`,
  `  -e "s|${REGISTRY_MARK}|\${REGISTRY-}|g" \\`,
  String.raw`  -e "s|${classMark('storage')}([^\"]*)|${'$'}{STORAGE_CLASS:-\\1}|g" ${'\\'}`,
  String.raw`  -e "s|${classMark('ingress')}([^\"]*)|${'$'}{INGRESS_CLASS:-\\1}|g"`,
];

/** Adds a file of objects to the kit, and returns the command that prints them. */
export function storeObjects(
  procedure: Procedure,
  name: string,
  objects: (open: OpenSnapshot) => Promise<Fields[]>,
): string[] {
  procedure.secretFile(`${name}.json`, async (open) => JSON.stringify(listOf(await objects(open)), null, 2));
  return [procedure.define('objects', () => PRINT_OBJECTS), name];
}

export function kubectl({ procedure, settings }: Rebuild, ...args: string[]): string[] {
  return procedure.targets.on(procedure.scene.place(settings.on), ['kubectl', ...args]);
}

export const namespaceObject = ({ snapshot }: Rebuild): Fields => ({
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name: namespaceOf(snapshot).namespace },
});

/** Returns the line that applies the objects. */
export function applyObjects(
  rebuild: Rebuild,
  name: string,
  objects: (open: OpenSnapshot) => Promise<Fields[]>,
): string {
  const { procedure } = rebuild;
  const print = storeObjects(procedure, name, async (open) => {
    const all = await objects(open);
    // kubectl refuses an empty list.
    return all.length === 0 ? [namespaceObject(rebuild)] : all;
  });
  return procedure.line({ pipe: [print, kubectl(rebuild, 'apply', '--server-side', '--force-conflicts', '-f', '-')] });
}

async function claimPod(rebuild: Rebuild, open: OpenSnapshot, claim: string): Promise<Fields> {
  const { procedure, snapshot } = rebuild;
  const context = clusterContext(rebuild, open, procedure.isRebuild);
  const tool = await findClaimImage(procedure.facts.store, snapshot);
  const specs = (await planObjects(context, false)).map(({ content }) => podSpecOf(content));
  const secrets = specs.flatMap((spec) =>
    recordsAt(spec, 'imagePullSecrets').flatMap((one) => textAt(one, 'name') ?? []),
  );
  const like = specs.find((spec) =>
    recordsAt(spec, 'volumes').some((one) => textAt(one, 'persistentVolumeClaim', 'claimName') === claim),
  );
  const container = {
    ...{ name: CLAIM_CONTAINER, command: ['sleep', '172800'], workingDir: '/claim' },
    image: tool === null ? 'busybox' : nameInCluster(context, tool.names[0] ?? '', tool.id),
    // Only root can give the files the owners that they have in the backup.
    securityContext: { runAsUser: 0 },
    volumeMounts: [{ name: 'claim', mountPath: '/claim' }],
  };
  return {
    ...{ apiVersion: 'v1', kind: 'Pod' },
    metadata: { name: claimPodName(claim), labels: { [TEMPORARY_LABEL]: 'claim', 'sidecar.istio.io/inject': 'false' } },
    spec: {
      ...{ restartPolicy: 'Never', terminationGracePeriodSeconds: 1, automountServiceAccountToken: false },
      ...{ nodeSelector: like?.['nodeSelector'], tolerations: like?.['tolerations'], containers: [container] },
      imagePullSecrets: [...new Set(secrets)].map((name) => ({ name })),
      volumes: [{ name: 'claim', persistentVolumeClaim: { claimName: claim } }],
    },
  };
}

/** Mounts a claim in a temporary pod around the commands that `restore` adds. Other targets need nothing. */
export function withClaimPod(procedure: Procedure, list: StepList, place: ResolvedPlace, restore: () => void): void {
  const volume = machineOf(place);
  if (volume === null || !isClaim(volume)) return restore();
  const rebuild = requireSnapshot(procedure);
  const claim = procedure.values.fill(volume.behaviour.fields['volume'] ?? '');
  const pod = `pod/${claimPodName(claim)}`;
  list.say('A temporary pod mounts the claim. It runs as root, so the namespace must admit that.');
  list.run(
    applyObjects(rebuild, `claim-${volume.name}`, async (open) => [await claimPod(rebuild, open, claim)]),
    procedure.line(kubectl(rebuild, 'wait', pod, '--for=condition=Ready', '--timeout=10m')),
  );
  restore();
  list.run(procedure.line(kubectl(rebuild, 'delete', pod)));
}
