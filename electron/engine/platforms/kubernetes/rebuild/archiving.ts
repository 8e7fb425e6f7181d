/** Keeps the databases and backup sidecars in the new cluster from writing into the old backups. */
import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { listAt, textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import { pausedServices } from '../../../rebuild/paused-workloads.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import type { Archiving } from '../../../databases/server-engine.ts';
import { type Fields, fieldsAt, recordsAt, withTexts } from './objects.ts';
import { mainContainersOf, podSpecOf, podTemplateOf } from '../pod-spec.ts';
import type { PlannedObject } from './phases.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';

const BACKUP_SIDECAR = /backrest|wal-?[ge]\b|barman|backup|litestream|restic|kopia|borg/iu;
const ARCHIVING_ON = /(archive[_-]mode(?:\s*=\s*|\s+(?:to\s+)?)['"]?)(?:on|always|true|yes|1)\b/giu;

export interface QuietDatabase {
  id: string;
  /** What is applied instead of the planned objects, keyed by id. */
  replacements: Map<string, Fields>;
  /** Whether production had archiving or a backup sidecar. */
  wasArchiving: boolean;
}

function mainContainerOf({ snapshot }: RebuildContext, id: string, content: Fields): Fields | undefined {
  const others = snapshot().workloads.find(({ name }) => name === id)?.other_images ?? [];
  return mainContainersOf(content).find(({ name }) => !others.some(({ container }) => container === name));
}

/** Returns the container's `args` with archiving off, or null if a wrapper starts the server. The last setting wins. */
function argsWithoutArchiving({ program, off }: Archiving, container: Fields, image: unknown): string[] | null {
  const words = (value: unknown, ...path: string[]): string[] | undefined =>
    valueAt(value, ...path) == null ? undefined : listAt(value, ...path).map(String);
  const command = words(container, 'command');
  const args = words(container, 'args') ?? (command === undefined ? words(image, 'config', 'Cmd') : undefined) ?? [];
  const all = [...(command ?? words(image, 'config', 'Entrypoint') ?? []), ...args];
  const hasEntrypoint = posix.basename(all[0] ?? '') === 'docker-entrypoint.sh';
  const [first = ''] = all.slice(hasEntrypoint ? 1 : 0);
  const isDirect = posix.basename(first) === program || (hasEntrypoint && first.startsWith('-'));
  if (!isDirect) return null;
  return args.at(-1) === off.at(-1) ? args : [...args, ...off];
}

/**
 * Turns archiving off in each database server and in the configuration that it names. Removes the backup sidecars of
 * every workload that starts, because an application may have its own, such as Litestream.
 */
export function quietDatabases(context: RebuildContext, planned: readonly PlannedObject[]): QuietDatabase[] {
  const snapshot = context.snapshot();
  const paused = pausedServices(snapshot, context.settings);
  const services = snapshot.workloads.flatMap(({ name, role }) =>
    role === 'job' || paused.includes(name) ? [] : name,
  );
  return planned.flatMap((workload) => {
    const { id, phase } = workload;
    const engine = snapshot.database_servers.find((one) => one.id === id)?.engine;
    if (phase !== 'workload' || (engine === undefined && !services.includes(id))) return [];
    const turnOff = (object: Fields): Fields =>
      withTexts(object, (text) => (engine === undefined ? text : text.replace(ARCHIVING_ON, '$1off')));
    const template = JSON.stringify(podSpecOf(workload.content));
    const config = planned.filter(
      ({ kind, name }) => ['ConfigMap', 'Secret'].includes(kind) && template.includes(`ame":${JSON.stringify(name)}`),
    );
    const content = turnOff(workload.content);
    const spec = podSpecOf(content);
    const main = mainContainerOf(context, id, content) ?? {};
    const isKept = (one: Fields): boolean =>
      one === main || !BACKUP_SIDECAR.test(`${textAt(one, 'name')} ${posix.basename(textAt(one, 'image') ?? '')}`);
    spec['containers'] = recordsAt(spec, 'containers').filter(isKept);
    if ('initContainers' in spec)
      spec['initContainers'] = recordsAt(spec, 'initContainers').filter(
        (one) => one['restartPolicy'] !== 'Always' || isKept(one),
      );
    const changed = config
      .map((one) => [one.id, turnOff(one.content), one.content] as const)
      .filter(([, now, old]) => !isDeepStrictEqual(now, old));
    const wasArchiving = changed.length > 0 || !isDeepStrictEqual(content, workload.content);
    if (engine === undefined && !wasArchiving) return [];
    const image = attempt(() =>
      context.store.images.config(snapshot, workload.images.get(textAt(main, 'name') ?? '') ?? ''),
    );
    const archiving = engine && engineOfServer({ engine }).server.archiving;
    const args = archiving === undefined ? null : argsWithoutArchiving(archiving, main, image);
    if (args !== null) main['args'] = args;
    // Without this, kubectl exec enters the first container.
    if (recordsAt(spec, 'containers')[0] !== main && 'name' in main)
      fieldsAt(podTemplateOf(content) ?? {}, 'metadata', 'annotations')['kubectl.kubernetes.io/default-container'] =
        main['name'];
    return {
      id,
      wasArchiving,
      replacements: new Map([[id, content], ...changed.map(([one, now]) => [one, now] as const)]),
    };
  });
}
