/** The Kubernetes and Helm programs that the rehearsal lab and the test clusters share. */
import { installPrograms, programFolder } from './conda-programs.ts';

export const KUBERNETES_VERSION = '1.34';
export const HELM_VERSION = '4.2';

const PACKAGES = [
  ...['server', 'node', 'client'].map((part) => `kubernetes-${part}=${KUBERNETES_VERSION}`),
  `kubernetes-helm=${HELM_VERSION}`,
];

/** Contains the servers, kubeadm, kubectl and helm once `installKubernetes` has finished. */
export const KUBERNETES_PROGRAMS = programFolder(...PACKAGES);

/** @returns a PATH that lists these programs first */
export function installKubernetes(): Promise<string> {
  return installPrograms(...PACKAGES);
}
