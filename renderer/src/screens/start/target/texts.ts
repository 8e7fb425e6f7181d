/** UI strings for the targets of a recovery and their pre-flight check. */
import { NO_CLASS, type Site } from '../../../../../electron/contract/rebuild.ts';
import { capitalize, joinWithAnd, pluralize } from '../../../../../electron/contract/wording.ts';

const sites = (kind: Site, count: number): string => (count === 1 ? kind : `${kind}s`);

export const SERVER = {
  legend: (kind: Site) => capitalize(kind),
  options: (kind: Site, count: number) =>
    [
      { value: 'original', label: `Original ${sites(kind, count)}` },
      { value: 'new', label: `New ${sites(kind, count)}` },
    ] as const,
  inPlace: 'Restores only the data. The software and its config must still be intact.',
  isGone: (kind: Site, count: number) => `If the ${kind} is lost, select “New ${sites(kind, count)}”.`,
  address: (site: string) => `SSH address of the server that replaces ${site}`,
  placeholder: 'root@new.example.com',
  invalid: 'Use USER@HOST or ssh://USER@HOST:PORT.',
  toStandby: 'Use the standby',
  replaces: (site: string) => `Replaces ${site}`,
  keep: 'Use original',
  replace: 'Replace',
  unknown: 'Set by the runbook',
  attacked: (site: string) => `Restore onto ${site}, although the attacker may still control it`,
  needChoice: (site: string) => `Confirm the restore onto ${site}.`,
  needAddress: (kind: Site = 'server') =>
    kind === 'server' ? 'Enter the SSH address of the new server.' : 'Select the context of the new cluster.',
};

export const LOGIN = {
  password: (address: string) => `Password of ${address}`,
  hint: 'The server accepts none of your SSH keys. The password is used once to install one, and is not stored.',
  submit: 'Log in',
  busy: 'Logging in…',
  keyFile: 'Use a key file…',
  chooseKey: { title: 'Select the private SSH key', kinds: [] },
};

export const CLUSTER = {
  context: (site: string) => `Context of the cluster that replaces ${site}`,
  selectContext: 'Select a context',
  select: 'Select',
  noContexts: 'The kubeconfig defines no context.',
  namespace: (system: string) => `Namespace of ${system}`,
  imageSource: 'Source of the images',
  imageSources: [
    { value: '', label: 'Select a source' },
    { value: 'laptop', label: 'Serve from this laptop' },
    { value: 'registry', label: 'Push to a registry' },
  ],
  laptopAddress: { label: 'Address of this laptop', placeholder: 'Automatic' },
  registry: 'Registry for the images',
  registryExample: 'registry.example.com',
  kubeconfig: 'Kubeconfig file',
  defaultKubeconfig: '~/.kube/config',
  replace: (kind: 'storage_classes' | 'ingress_classes', old: string) => {
    const what = kind === 'storage_classes' ? 'Storage class' : 'Ingress class';
    return old === NO_CLASS ? `${what} instead of the default` : `${what} instead of ${old}`;
  },
  database: (old: string) => `Database server instead of ${old}`,
};

export const PREFLIGHT = {
  title: 'Pre-flight checks',
  system: 'System',
  after: (names: string[]) => `After ${joinWithAnd(names)}`,
  waiting: { server: 'Checked once you enter the address', cluster: 'Checked once you select the context' },
  checking: 'Checking…',
  count: (passed: number, all: number, isComplete: boolean) =>
    `${passed} of ${all} pre-flight checks passed${isComplete ? '' : '; some systems are not checked'}`,
  unanswered: 'Target not accessible',
  hostKey: 'Host key not accepted',
  noAnswer: 'Not accessible',
  untestable: 'Not checked: the runbook names no target that can be tested',
  columns: {
    server: { processor: 'Architecture', disk: 'Disk space', software: 'Runtime', ports: 'Ports' },
    cluster: { version: 'Version', processor: 'Architecture', permissions: 'Permissions', registry: 'Registry' },
  },
  outcomes: { pass: 'OK', warn: 'Warning', fail: 'Failed', unknown: 'Not checked' },
  findings: 'Findings',
  addresses: 'Addresses',
  replaced: (count: number) => `${pluralize(count, 'address', 'addresses')} will be replaced in the settings`,
  comparedBy: 'Compared by',
  acceptKey: 'The fingerprints match: accept the key',
  needName: (isAnyoneEnrolled: boolean) =>
    `${isAnyoneEnrolled ? 'Select your name' : 'Add yourself below'} first. It is recorded with the key.`,
};
