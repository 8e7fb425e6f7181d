/** Finds the services that need a GPU, and lets a rehearsal start services without their devices. No side effects. */
import { isScalar, isSeq, parseAllDocuments, visit } from 'yaml';
import { listAt, textAt, valueAt } from '../../base/files/foreign-yaml.ts';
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

/** An override file would not do, because most versions of Compose append its devices to the project's. */
export function withStandInDevices(file: ConfigFile): ConfigFile {
  // This schema keeps a value such as 0042 as it is written.
  const documents = Array.from(parseAllDocuments(Buffer.from(file.content).toString(), { schema: 'failsafe' }));
  if (documents.some(({ errors }) => errors.length > 0)) return file;
  for (const document of documents)
    visit(document, {
      Pair(_index, { key, value }) {
        const field = String(key);
        if (field === 'devices' && isSeq(value)) value.items = listAt(value.toJS(document)).flatMap(standInFor);
        const isGpu =
          field === 'gpus' ? isScalar(value) || isSeq(value) : field === 'runtime' && String(value) === 'nvidia';
        return isGpu ? visit.REMOVE : undefined;
      },
    });
  return { ...file, content: Buffer.from(documents.map(String).join('')) };
}
