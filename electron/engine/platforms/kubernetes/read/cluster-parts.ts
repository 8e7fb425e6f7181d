/** Recognises what every new cluster brings along, as a server has its operating system. Anything unknown is a user's. */
import { textAt } from '../../../base/files/foreign-yaml.ts';
import { containersOf, podSpecOf } from '../pod-spec.ts';
import type { LiveObject } from './kubectl.ts';
import { isKind } from './live-objects.ts';

const oneOf = (...patterns: string[]): string => `(?:${patterns.join('|')})`;

const SYSTEM_NAMESPACE =
  /^(?:kube-(?:system|public|node-lease|flannel)|calico-(?:system|apiserver)|tigera-operator|local-path-storage)$/u;
/** Users cannot deploy to these. OpenShift installs optional operators into the exceptions. */
const RESERVED_NAMESPACE =
  /^(?:gke-managed-.+|(?:gke-)?gmp-system|openshift(?:-(?!operators|gitops|pipelines|logging|storage|adp|cnv).+)?)$/u;
const PROVIDER_LABELS = [
  'addonmanager.kubernetes.io/mode',
  'eks.amazonaws.com/component',
  'kubernetes.azure.com/managedby',
  'kubernetes.io/bootstrapping',
];
const COMPONENT = new RegExp(
  `^${oneOf(
    'coredns(?:-autoscaler)?|kube-dns(?:-autoscaler|-upstream)?|node-?local-?dns|kube-proxy|metrics-server',
    'kindnet|weave-net|kube-router|aws-node|aws-auth|amazon-vpc-cni|cilium|canal|flannel|tigera-operator',
    'cluster-(?:info|dns)|kubelet-config|extension-apiserver-authentication|storage-provisioner|snapshot-controller',
    '(?:kube-apiserver|kube-flannel|calico|cilium|hubble|konnectivity|local-path|svclb|k3s|rke2|bootstrap-token)-.+',
    String.raw`(?:system|kubeadm|eks)[:-].+|.+\.node-password\.\w+|.*cloud-controller-manager|.*csi-(?:node|controller)`,
  )}$`,
  'u',
);
/** k3s installs its ingress controller from this mirror. */
const BUNDLED_IMAGE = /(?:^|\/)rancher\/(?:mirrored-library-traefik|klipper-helm):/u;
/** A new cluster has its own components, but not their data or the user's settings for them. */
const USER_STATE = ['PersistentVolumeClaim', 'HelmChartConfig'];

export const isSystemNamespace = (name: string): boolean =>
  SYSTEM_NAMESPACE.test(name) || RESERVED_NAMESPACE.test(name);

const releaseOf = ({ metadata }: LiveObject): string | undefined => metadata.annotations?.['meta.helm.sh/release-name'];

function isComponent(object: LiveObject): boolean {
  const { name, labels = {} } = object.metadata;
  return (
    COMPONENT.test(name) ||
    object.apiVersion.startsWith('k3s.cattle.io/') ||
    PROVIDER_LABELS.some((label) => label in labels) ||
    containersOf(object).some((container) => BUNDLED_IMAGE.test(textAt(container, 'image') ?? ''))
  );
}

function isOfApiServer(object: LiveObject): boolean {
  return object.metadata.name === 'kubernetes' && isKind(object, 'Service', 'Endpoints', 'EndpointSlice');
}

export function withoutClusterParts(namespace: string, objects: readonly LiveObject[]): LiveObject[] {
  if (namespace === 'default') return objects.filter((object) => !isOfApiServer(object));
  if (!isSystemNamespace(namespace)) return [...objects];
  if (RESERVED_NAMESPACE.test(namespace)) return objects.filter((object) => releaseOf(object) !== undefined);
  const releases = objects.filter(isComponent).flatMap((object) => releaseOf(object) ?? []);
  const isOfComponent = (object: LiveObject): boolean => {
    const { labels = {} } = object.metadata;
    const release = labels['owner'] === 'helm' ? labels['name'] : releaseOf(object);
    return isComponent(object) || releases.includes(release ?? '');
  };
  const others = objects.filter((object) => USER_STATE.includes(object.kind) || !isOfComponent(object));
  // Each of Kubernetes' controllers has a service account here.
  const accounts = others.map((object) => podSpecOf(object)['serviceAccountName']);
  return others.filter((object) => !isKind(object, 'ServiceAccount') || accounts.includes(object.metadata.name));
}
