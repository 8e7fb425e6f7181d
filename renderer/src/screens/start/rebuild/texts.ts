/** UI strings for starting a rebuild. */
import { NO_CLASS, type Site } from '../../../../../electron/contract/rebuild.ts';
import { capitalize, formatUtcDateTime, pluralize } from '../../../../../electron/contract/wording.ts';

export const SERVER = {
  pairTitle: 'Rebuild the system, or restore only its data',
  legend: (site: Site) => capitalize(site),
  options: (site: Site) =>
    [
      { value: 'new', label: `New ${site}` },
      { value: 'original', label: `Original ${site}` },
    ] as const,
  inPlace: 'Restores only the data. The software and its config must still be intact.',
  address: 'SSH address of the new server',
  placeholder: 'root@new.example.com',
  invalid: 'Use USER@HOST or ssh://USER@HOST:PORT.',
  needAddress: 'Enter the SSH address of the new server.',
};

export const CLUSTER = {
  context: 'Context',
  select: 'Select',
  needContext: 'Select the context of the new cluster.',
  noContexts: 'The kubeconfig defines no context.',
  namespace: 'Namespace',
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
  waiting: {
    server: 'The server is checked when you leave the address field. The check changes nothing.',
    cluster: 'The cluster is checked when you select its context. The check changes nothing.',
  },
  checking: (site: Site) => `Checking the ${site}…`,
  count: (passed: number, all: number) => `${passed} of ${all} pre-flight checks passed`,
  unreached: (site: Site) => `The ${site} could not be checked`,
  columns: {
    server: { processor: 'Architecture', disk: 'Disk space', software: 'Runtime', ports: 'Ports' },
    cluster: { version: 'Version', processor: 'Architecture', permissions: 'Permissions', registry: 'Registry' },
  },
  outcomes: { pass: 'OK', warn: 'Warning', fail: 'Failed', unknown: 'Not checked' },
  findings: 'Findings',
  acceptKey: 'Accept host key',
  needName: 'Select the operator first. The name is recorded with the key.',
};

export const SNAPSHOT = {
  title: 'Snapshot',
  finding: 'Selecting the snapshot…',
  field: 'Snapshot to rebuild from',
  taken: (at: string) => `Images, config and keys of ${formatUtcDateTime(at)}`,
  automatic: (at: string) => `${formatUtcDateTime(at)} (belongs to the restore point)`,
  none: 'None belongs to the restore point',
  option: (at: string, isAccepted: boolean) => `${formatUtcDateTime(at)}${isAccepted ? ' (last accepted)' : ''}`,
  unchanged: 'No changes since the last accepted snapshot.',
  neverAccepted: 'No snapshot of this system has been accepted. A live recovery asks you to review this one.',
  changed: (count: number) => `${pluralize(count, 'change', 'changes')} since the last accepted snapshot:`,
  more: (count: number) => `Show ${count} more`,
};
