/** Stores the objects for a cluster in the kit. The registry and the classes are filled in when they are applied. */
import { entriesAt } from '../../../base/files/foreign-yaml.ts';
import { type ClusterContext, namespaceOf } from '../rebuild/cluster.ts';
import { samplesOf } from '../rebuild/images.ts';
import { type Fields, fieldsAt, listOf, removeFields } from '../rebuild/objects.ts';
import { decrypt, type OpenSnapshot, type Procedure } from '../../../script-writer/procedure.ts';
import { offlineContext, type Rebuild } from '../../../script-writer/recorder.ts';
import { FILES, quoteAll, variable } from '../../../script-writer/shell-syntax.ts';

/** Stands for the operator's registry in the stored objects. */
export const REGISTRY_MARK = 'registry.blackstart.invalid';
const classMark = (what: string): string => `blackstart.invalid/${what}/`;

/** @param hasMarks If false, the objects have the registries and classes of production. */
export function clusterContext(rebuild: Rebuild, open: OpenSnapshot, hasMarks: boolean): ClusterContext {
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
  return { ...offlineContext(rebuild, { open, values: hasMarks ? values : {} }), args: { context: '', namespace } };
}

/** Prints the objects of one file. An empty variable keeps the class of production. */
const PRINT_OBJECTS = [
  `_objects=$(${quoteAll(decrypt(`${FILES}/${variable('1')}.json.age`))})`,
  `printf '%s\\n' "$_objects" | sed -E \\`,
  `  -e "s|${REGISTRY_MARK}|\${REGISTRY-}|g" \\`,
  String.raw`  -e "s|${classMark('storage')}([^\"\\\\]*)|${'$'}{STORAGE_CLASS:-\\1}|g" ${'\\'}`,
  String.raw`  -e "s|${classMark('ingress')}([^\"]*)|${'$'}{INGRESS_CLASS:-\\1}|g"`,
];

/** sed cannot fill in the registry inside base64. */
function withPlainMarks(object: Fields): Fields {
  if (object['kind'] !== 'Secret') return object;
  const copy = structuredClone(object);
  for (const [key, encoded] of entriesAt(copy, 'data')) {
    const text = Buffer.from(String(encoded), 'base64').toString();
    if (!text.includes(REGISTRY_MARK)) continue;
    removeFields(copy['data'], key);
    fieldsAt(copy, 'stringData')[key] = text;
  }
  return copy;
}

/** Adds a file of objects to the kit, and returns the command that prints them. */
export function storeObjects(
  procedure: Procedure,
  name: string,
  objects: (open: OpenSnapshot) => Promise<Fields[]>,
): string[] {
  procedure.secretFile(`${name}.json`, async (open) => {
    const all = await objects(open);
    return JSON.stringify(listOf(all.map(withPlainMarks)), null, 2);
  });
  return [procedure.define('objects', () => PRINT_OBJECTS), name];
}

export function kubectl({ procedure, settings }: Rebuild, ...args: string[]): string[] {
  return procedure.targets.on(procedure.resolver.place(settings.on), ['kubectl', ...args]);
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
