/**
 * Most controllers only act outside the cluster for objects that a rebuild holds back. These do so as soon as they
 * start: on the DNS zone, the nodes and the Git repository of the old site.
 */
import { parseImageName } from './image-name.ts';

const pathOf = (image: string): string => parseImageName(image)?.path ?? '';

/** The image is named karpenter/controller, and some providers and mirrors name it karpenter-SOMETHING. */
export const isKarpenter = (image: string): boolean =>
  /(?:^|[/-])karpenter[\w.-]*(?:\/controller)?$/u.test(pathOf(image));

export const actsByItself = (image: string): boolean =>
  isKarpenter(image) || /(?:external-dns|cluster-autoscaler|image-updater)[^/]*$/u.test(pathOf(image));
