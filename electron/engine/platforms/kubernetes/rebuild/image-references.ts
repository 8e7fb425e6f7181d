/** Finds and renames the stored images that an object names anywhere but in its containers. */
import type { Snapshot } from '../../../../contract/snapshot.ts';
import { entriesAt, textAt } from '../../../base/files/foreign-yaml.ts';
import { isRecord } from '../../../base/files/plain-data.ts';
import { hasVersion, parseImageName, qualifyImageName } from '../../../snapshots/store/image-name.ts';
import { containersOf, imageVolumesOf } from '../pod-spec.ts';
import { nameInCluster } from './images.ts';
import { type Fields, fieldsAt } from './objects.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';

type Naming = Pick<RebuildContext, 'values' | 'snapshot'>;

/** The name is the whole value, or that of a flag. */
const VALUE = /^(--[\w.-]+=)?(\S+)(\n?)$/u;

export function findImageId({ images }: Snapshot, name: string): string | undefined {
  const qualified = qualifyImageName(name);
  return images.find(({ id, names }) => name.endsWith(`@${id}`) || names.map(qualifyImageName).includes(qualified))?.id;
}

/** The tag stays beside the digest, because operators such as CloudNativePG read the version from it. */
function referenceInCluster(context: Naming, name: string, id: string): string {
  const renamed = nameInCluster(context, name, id);
  const tag = parseImageName(name)?.tag ?? null;
  return tag === null || parseImageName(renamed)?.tag !== null ? renamed : renamed.replace('@', `:${tag}@`);
}

/** Returns undefined unless the text names a stored image. A word such as "redis" can also be a host or a user. */
export function renameInValue(context: Naming, text: string): string | undefined {
  const [, flag = '', name = '', end = ''] = VALUE.exec(text) ?? [];
  const id = hasVersion(name) ? findImageId(context.snapshot(), name) : undefined;
  return id === undefined ? undefined : `${flag}${referenceInCluster(context, name, id)}${end}`;
}

/** Each is a text of the object, with the function that replaces it. */
type Value = [text: string, replace: (text: string) => void];

function listValues(holder: unknown, isOwnImage: (holder: unknown, key: string) => boolean): Value[] {
  if (!isRecord(holder) && !Array.isArray(holder)) return [];
  return Object.entries(holder).flatMap(([key, value]): Value[] => {
    if (key === 'metadata' || key === 'status' || isOwnImage(holder, key)) return [];
    if (typeof value !== 'string') return listValues(value, isOwnImage);
    return [[value, (text) => Object.assign(holder, { [key]: text })]];
  });
}

function listEntriesOfSecret(secret: Fields): Value[] {
  return entriesAt(secret, 'data').map(([key, encoded]) => [
    Buffer.from(String(encoded), 'base64').toString('latin1'),
    (text) => Object.assign(fieldsAt(secret, 'data'), { [key]: btoa(text) }),
  ]);
}

/**
 * Edits the object: its image volumes, variables, flags, entries and the fields of a custom resource.
 * @returns Whether it names a stored image there, even if the name stays.
 */
export function renameImageReferences(context: Naming, object: Fields): boolean {
  // A CRD is created before the names are known, and its schema is large.
  if (object['kind'] === 'CustomResourceDefinition') return false;
  const containers: unknown[] = containersOf(object);
  const volumes = imageVolumesOf(object).map(({ source }) => source);
  const values =
    object['kind'] === 'Secret'
      ? listEntriesOfSecret(object)
      : listValues(object, (holder, key) => key === 'image' && containers.includes(holder));
  let isNamed = false;
  for (const [text, replace] of values) {
    const renamed = renameInValue(context, text);
    if (renamed !== undefined) replace(renamed);
    isNamed ||= renamed !== undefined;
  }
  // A volume's reference is an image even without a tag.
  for (const source of volumes) {
    const name = textAt(source, 'reference') ?? '';
    const id = hasVersion(name) ? undefined : findImageId(context.snapshot(), name);
    if (id !== undefined) source['reference'] = nameInCluster(context, name, id);
    isNamed ||= id !== undefined;
  }
  return isNamed;
}
