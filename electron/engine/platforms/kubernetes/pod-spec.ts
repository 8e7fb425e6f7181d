/** Finds the pods in an object. The results are parts of it, not copies, so that a rebuild can edit them. */
import { listAt, textAt, valueAt } from '../../base/files/foreign-yaml.ts';
import { isRecord } from '../../base/files/plain-data.ts';

type Fields = Record<string, unknown>;

const TEMPLATE_PATHS = [['spec', 'template'], ['spec', 'jobTemplate', 'spec', 'template'], []];

export const isPodSpec = (value: unknown): boolean => Array.isArray(valueAt(value, 'containers'));

/** Returns the part that has a pod's `metadata` and `spec`, for any kind. A pod or a template is its own. */
export function podTemplateOf(object: unknown): Fields | null {
  const templates = TEMPLATE_PATHS.map((path) => valueAt(object, ...path)).filter(isRecord);
  return templates.find(({ spec }) => isPodSpec(spec)) ?? null;
}

export function podSpecOf(object: unknown): Fields {
  const spec = podTemplateOf(object)?.['spec'];
  return isRecord(spec) ? spec : {};
}

/** Leaves out the init containers. */
export const mainContainersOf = (object: unknown): Fields[] => listAt(podSpecOf(object), 'containers').filter(isRecord);

export const containersOf = (object: unknown): Fields[] => [
  ...mainContainersOf(object),
  ...listAt(podSpecOf(object), 'initContainers').filter(isRecord),
];

export const volumesOf = (object: unknown): Fields[] => listAt(podSpecOf(object), 'volumes').filter(isRecord);

/** Returns the volumes that mount an image. `source` is the part that has its `reference`. */
export function imageVolumesOf(object: unknown): { volume: string; reference: string; source: Fields }[] {
  return volumesOf(object).flatMap(({ name, image: source }) => {
    const reference = textAt(source, 'reference');
    return reference === undefined || !isRecord(source) ? [] : { volume: String(name), reference, source };
  });
}

/** Returns false for an operator's object whose containers only amend those that the operator creates. */
export function definesPods(object: unknown): boolean {
  if (podTemplateOf(object) === object && textAt(object, 'kind') !== 'Pod') return false;
  return mainContainersOf(object).some((container) => textAt(container, 'image') !== undefined);
}
