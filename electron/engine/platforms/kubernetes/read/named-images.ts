/** Finds the images that an operator starts later, and that no pod of its own namespace has to run. */
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { hasVersion } from '../../../snapshots/store/image-name.ts';
import type { LiveObject } from './kubectl.ts';
import type { Container } from './pod-settings.ts';
import { distinct } from './references.ts';
import type { LiveWorkload } from './workloads.ts';

/** The RELATED_IMAGE_ variables of OLM list every version that an operator supports, so they are left out. */
const IMAGE_VARIABLE = /^(?!RELATED_IMAGE_)(?:\w+_)?IMAGE(?:_NAME)?$/u;
const IMAGE_FLAG = /^--[\w.-]*image=(.+)$/u;

const namedBy = ({ environment, command }: Container): string[] => [
  ...[...environment].flatMap(([name, value]) => (IMAGE_VARIABLE.test(name) ? value : [])),
  ...command.flatMap((word) => IMAGE_FLAG.exec(word)?.[1] ?? []),
];

/**
 * @param controllers The workloads that serve a CRD.
 * @param custom The objects from which operators make pods.
 */
export function findNamedImages(controllers: readonly LiveWorkload[], custom: readonly LiveObject[]): string[] {
  const ofControllers = controllers.flatMap(({ containers }) => containers).flatMap(namedBy);
  const ofObjects = custom.flatMap((one) => textAt(one, 'spec', 'imageName') ?? textAt(one, 'spec', 'image') ?? []);
  return distinct([...ofControllers, ...ofObjects]).filter(hasVersion);
}
