/** Finds the services that need a GPU, and lets a rehearsal start services without their devices. No side effects. */
import { type Document, isMap, isPair, isScalar, isSeq, parseAllDocuments, visit } from 'yaml';
import { listAt, parseDocuments, textAt, valueAt } from '../../base/files/foreign-yaml.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { ConfigFile } from '../../snapshots/store/source.ts';

/** A sandbox shares this device of its host. */
const FUSE = '/dev/fuse';

export const usesGpu = (service: unknown): boolean =>
  valueAt(service, 'gpus') !== undefined ||
  textAt(service, 'runtime') === 'nvidia' ||
  listAt(service, 'deploy', 'resources', 'reservations', 'devices').length > 0 ||
  listAt(service, 'devices').some((device) => textAt(device)?.includes('/gpu=') === true);

/** A GPU has no path, and gets no stand-in. */
function standInFor(device: unknown): string[] {
  const [source = textAt(device, 'source'), target = textAt(device, 'target') ?? source] =
    textAt(device)?.match(/(?:\$\{[^}]{0,500}\}|[^:])+/gu) ?? [];
  if (source == null || !/^[/$]/u.test(source)) return [];
  return [`${source === FUSE ? source : '/dev/null'}:${target}`];
}

/** A service may have one of these names too. */
const isHardwareField = (node: unknown): boolean =>
  isPair(node) && !isMap(node.value) && ['devices', 'gpus', 'runtime'].includes(String(node.key));

/** An edited field loses its anchors, and one that is an alias would not be edited. */
function expandAliases(document: Document): void {
  const edited = new Set<unknown>();
  visit(document, {
    Value(_key, node, path) {
      if (path.some(isHardwareField)) edited.add(node);
    },
    Alias(_key, alias, path) {
      const value = alias.resolve(document);
      const isAffected = edited.has(value) || (isHardwareField(path.at(-1)) && !isMap(value));
      return isAffected
        ? document.createNode<unknown>(value?.toJS(document), { aliasDuplicateObjects: false })
        : undefined;
    },
  });
}

/** An override file would not do, because most versions of Compose append its devices to the project's. */
export function withStandInDevices(file: ConfigFile): ConfigFile {
  const text = Buffer.from(file.content).toString();
  if (parseDocuments(text).fault !== null) return file;
  // This schema keeps a value such as 0042 as it is written.
  const documents = Array.from(parseAllDocuments(text, { schema: 'failsafe' }));
  if (documents.some(({ errors }) => errors.length > 0)) return file;
  for (const document of documents) {
    expandAliases(document);
    visit(document, {
      Pair(_index, { key, value }) {
        const field = String(key);
        if (field === 'devices' && isSeq(value)) value.items = listAt(value.toJS(document)).flatMap(standInFor);
        const isGpu =
          field === 'gpus' ? isScalar(value) || isSeq(value) : field === 'runtime' && String(value) === 'nvidia';
        return isGpu ? visit.REMOVE : undefined;
      },
    });
  }
  // The library parses some invalid anchors that it refuses to print.
  return attempt(() => ({ ...file, content: Buffer.from(documents.map(String).join('')) })) ?? file;
}
