import type { SystemProposal } from '../../../../electron/contract/add-system.ts';
import { joinWithAnd, pluralize, systemName } from '../../../../electron/contract/wording.ts';
import { describeFreeSpace, describeSnapshotCopy } from '../../../../electron/contract/disk-space.ts';
import type { TemplateValue } from '../../../../electron/contract/adopted-example.ts';
import { Example } from '../../../../electron/contract/demo.ts';

export const ADD_SYSTEM = {
  title: 'Add system',
  loading: 'Loading…',
  cancel: 'Cancel',
  rescan: 'Rescan',
  add: 'Add and rehearse',
  save: 'Save',
  update: 'Update and rehearse',
  copied: describeSnapshotCopy,
  free: (free: number, toCopy: number | null) => `(${describeFreeSpace(free, toCopy)})`,
  kept: 'Secrets are encrypted. The backups stay where they are.',
};

export const SOURCE = {
  importPlan: 'Import your plan…',
  fromRunbook: 'Use a plan, runbook or template…',
  title: (name: string | undefined) => (name === undefined ? 'Add a system' : `Add a snapshot of ${name}`),
  detail: 'Blackstart reads the services, their config and their data. Nothing in production is changed.',
  legend: 'Source',
  kinds: [
    { value: 'ssh', label: 'Server', detail: 'Its containers, services and cron jobs, over SSH' },
    { value: 'kubernetes', label: 'Kubernetes', detail: 'A whole cluster, or one namespace' },
    { value: 'file', label: 'Compose file', detail: 'No access to production, so drift is not checked' },
    { value: 'backup', label: 'Backup of a lost host', detail: 'Its whole root, from Borg, restic, tar or a folder' },
  ],
  address: {
    label: 'SSH address',
    hint: 'Uses your SSH agent and configuration.',
    placeholder: 'root@shop.example.com',
  },
  context: 'Context',
  noContexts: 'No context was found in your kubeconfig. Choose a kubeconfig file.',
  noContextsIn: 'The file is not a kubeconfig, or defines no context.',
  namespace: (isOneSystem: boolean) => ({
    label: 'Namespace',
    hint: isOneSystem ? 'Leave empty to select one from a list.' : 'Leave empty to scan the whole cluster.',
  }),
  kubeconfig: { label: 'Kubeconfig file', placeholder: 'KUBECONFIG, or ~/.kube/config' },
  file: 'Compose file',
  more: 'More options',
  only: { label: 'Project or services', hint: 'Selects only this system. Several systemd services become one system.' },
  via: 'Jump host',
  identity: 'Private key file',
  sudo: 'Use passwordless sudo',
  scan: 'Scan',
  missing: {
    ssh: 'Enter the SSH address',
    kubernetes: 'Select a context',
    file: 'Choose the Compose file',
    backup: 'Enter the location of the backup',
    time: 'Correct the time of the restore point',
    by: 'Enter your name',
  },
  trust: 'Trust and scan',
  candidates: 'Select the system',
  candidatesHint: 'Select one Compose project, or one or more services.',
  namespaceHint: 'Select one namespace.',
  candidate: (kind: string, name: string, detail: string) => `${kind} ${name}: ${detail}`,
} as const;

export const ROOT_BACKUP = {
  hint: 'It is started in a sandbox without a network, which needs room for all its files.',
  passphrase: 'Passphrase, if it has one',
  time: {
    label: 'Restore point before, UTC',
    hint: 'After an attack, enter when it began.',
    placeholder: '2026-03-14 09:30 UTC',
  },
  series: { label: 'Host or series', hint: 'If the repository has several.' },
  sandbox: {
    label: 'Sandbox host',
    hint: 'If this laptop is too small, or does not run Linux.',
    placeholder: 'ssh://root@spare.example.com',
  },
};

export const ANSWERS = {
  title: 'Add a system from its backup',
  detail: 'Production is not scanned, so the runbook only restores data. Enter where the data belongs.',
  runsAs: 'Data only',
  targets: 'Restore targets',
  what: 'A system file and a runbook will be saved. The backup stays where it is.',
  whatIsAdded:
    'The backup is added to the system file and its runbook. Your edits are kept, and both files must be signed again.',
  system: 'Add to',
  newSystem: 'New system',
  sudo: 'Use sudo on this host (must be passwordless)',
  login: { port: 'Port', user: 'Database user' },
  needPart: 'Select at least one part.',
  needAnswers: 'Fix the highlighted field.',
  needName: 'Enter a name.',
  needFolder: 'Select a folder.',
  rehearse: (isUnisolated: boolean) =>
    isUnisolated ? 'Rehearse now, without isolation' : 'Rehearse now in a sandbox on this laptop',
  secret: 'Also check that the backup contains a known value, such as a stored password',
  place: {
    label: 'Location of the value',
    hint: 'A column, such as settings.smtp_password, or a file in the archive.',
  },
  needPlace: 'Enter the location of the value.',
  keyFile: 'Application key file (if the value is encrypted)',
  value: (hasKey: boolean) => ({
    label: 'Expected value',
    hint: hasKey
      ? 'Optional. Compared once and never stored.'
      : 'Without a key file, this value is stored in the system file.',
  }),
  needValue: 'Enter a key file or the expected value.',
};

export const DECISIONS = {
  title: 'Needs a decision',
  others: 'Notes',
  select: (name: string) => `Select ${name}`,
};

export const ROWS = {
  title: 'Systems',
  columns: ['System', 'Runs as', 'Address', 'Depends on', 'Data', { hidden: 'Actions' }],
  none: '–',
  details: 'Details',
  detailsOf: (name: string) => `Details of ${name}`,
  needsRow: 'Select at least one system',
};

export const NIGHTLY = {
  title: 'Nightly test',
  offer: (at: string) => `Test every night at ${at}`,
  installs: 'Installs a scheduled job. If it needs your passphrase, the checklist asks for it.',
  scheduled: (at: string) => `The nightly test is scheduled for ${at}.`,
  change: 'Change…',
  sandboxes: (names: string[]) => `Sandbox cluster: ${names.map((name) => name || 'none').join(' or ')}.`,
  sandboxHint: 'All systems of this cluster are rehearsed there, including those that were added earlier.',
  changeTitle: 'Change all selected systems',
  unchanged: 'Unchanged',
  apply: 'Apply',
};

export const SERVICES = {
  title: ({ source }: SystemProposal) => (source === 'kubernetes' ? 'Workloads' : 'Services'),
  columns: ({ source, software }: SystemProposal) => {
    if (source === 'kubernetes') return ['Workload', 'Running image', 'After a rebuild'];
    if (source === 'server') return ['Service', 'After a rebuild'];
    return ['Service', `Running ${software}`, 'Source', 'After a rebuild', { numeric: 'Size' }];
  },
  paused: 'Keep paused',
  pause: (name: string) => `Keep paused after a rebuild: ${name}`,
};

export const DATA = {
  title: 'Databases and volumes',
  titleOfServer: 'Databases and folders',
  columns: ['Name', 'Type', 'Backup', { numeric: 'Size' }, { hidden: 'Actions' }],
  none: 'No data was found.',
  backups: 'Backups',
  where: {
    label: 'Backup folder, repository or S3 URL',
    hint: 'Every backup in it is tested and compared with production.',
  },
  find: 'Find backups',
  connect: 'Connect and test',
  takeKnown: (count: number) => `Use ${pluralize(count, 'tested backup', 'tested backups')}`,
  missing: 'Not backed up',
  notSelected: 'No backup selected',
  excluded: (reason: string) => `Excluded: ${reason}`,
  existing: (name: string) => `Backup ${name}`,
  evidence: (age: string, evidence: string) => `${age} ago; ${evidence}`,
  willFail: 'The Backups check will fail until you back up or exclude the marked data.',
  select: 'Select backup…',
  change: 'Change…',
  exclude: 'Exclude…',
  actionFor: (action: string, name: string) => `${action.replace('…', '')} for ${name}`,
  selectTitle: (name: string) => `Select the backup of ${name}`,
  legend: 'Backup',
  other: 'Another location',
  snapshot: 'Snapshot at the provider',
  snapshotName: {
    label: 'Snapshot name',
    hint: 'For RDS or Aurora, enter rds://REGION/IDENTIFIER, and your aws command reads it each night. Any other name is only shown to the operator.',
  },
  ofSnapshot: (name: string) => `Snapshot ${name}`,
  login: {
    label: 'Login',
    hint: 'A database user who connects from this laptop, or ssh://USER@HOST. A dump needs the administrator.',
  },
  use: 'Use this backup',
  excludeTitle: (name: string) => `Exclude ${name}`,
  excludeLabel: 'Exclude',
  reason: { label: 'Reason', hint: 'It will be empty after a rebuild. Say why that is acceptable.' },
  lackedHint: 'A rebuild will not restore it. Say why that is acceptable.',
  needsPath: 'Select or enter the location of the backups',
  unusable: (name: string) => `Backup ${name} cannot be used.`,
  unlock: 'Unlock…',
  unlockTitle: (name: string) => `Unlock ${name}`,
  unlockLabel: 'Unlock',
  passphrase: 'Passphrase',
  keyFile: 'Key file',
  storeKeys: 'Credentials file or AWS profile',
  needsSecret: 'Enter the passphrase or key',
};

export const SECRETS = {
  title: 'Secrets',
  found: ({ secrets }: SystemProposal) => {
    const files = [...new Set(secrets.map(({ found_in }) => found_in.replace(/^.*\//u, '')))].slice(0, 3);
    return secrets.length === 0
      ? 'None found.'
      : `${secrets.length} found in ${joinWithAnd(files)}. They will be encrypted on this laptop.`;
  },
  view: 'View names',
};

export const SETTINGS = {
  title: 'Proposed settings',
  name: 'Name',
  key: 'Master key',
  keyOptions: { open: 'None', none: 'Not needed' },
  keyHint: 'It decrypts values in the backup, or the application is known to use it.',
  keyReason: 'Why no master key is needed',
  tls: 'TLS certificate',
  noTls: 'Why no certificate is needed',
  check: 'Health check',
  checkKinds: { none: 'None', page: 'Page', query: 'SQL query', command: 'Command' },
  clientChecks: 'Health checks from a client',
  clientChecksHint: 'These pass on production. You can add more, and your own script, in the system’s settings.',
  auth: 'Authentication',
  authKinds: [
    { value: 'none', label: 'None' },
    { value: 'header', label: 'Token in a header' },
    { value: 'user', label: 'Basic authentication' },
  ],
  header: { label: 'Header', hint: 'The token is appended to it.' },
  user: 'User name',
  token: { label: 'Token or password', hint: 'It is saved in the credential store.' },
  query: { label: 'Query', hint: 'Without an expected text, it must return a number above 0.' },
  database: 'Database',
  noDatabase: 'Not selected',
  command: { label: 'Shell command', hint: 'It runs on the rebuilt server.' },
  url: 'Health check URL',
  text: 'Expected text',
  textHint: 'Choose data that will not be deleted.',
  objectives: 'RTO is the recovery time objective, and RPO the recovery point objective.',
  into: 'Output folder',
  sandbox: 'Sandbox cluster',
  noSandbox: 'None',
  sandboxHint: 'A rehearsal rebuilds the namespace there, isolates it, and removes it afterwards.',
  registry: {
    label: 'Sandbox registry',
    hint: 'Optional. Without one, this laptop serves the images.',
    placeholder: 'registry.example.com',
  },
  images: {
    label: 'Additional images',
    hint: 'A rehearsal needs one for a database outside the cluster.',
    placeholder: 'postgres:17',
  },
  unverified: 'The health check is not verified',
  useAnyway: 'Use it anyway',
  changeCheck: 'change it',
};

export const ADDED = {
  saved: (count: number) => `${pluralize(count, 'system is', 'systems are')} saved.`,
  headline: (name: string, answer: string) => `${name}: ${answer}`,
  ready: (ready: number, total: number) => `${ready} of ${total} systems ${ready === 1 ? 'is' : 'are'} ready.`,
  failed: (name: string) => `${name} was not added.`,
  linked: (name: string, others: string[]) => `${name} now depends on ${joinWithAnd(others)}.`,
  nextServer: (host: string, names: string[]) => `${host} is needed by ${joinWithAnd(names)}, and is not protected.`,
  addServer: (host: string) => `Add ${host}…`,
  onlyDecisions: 'The scan and your decisions are saved.',
  done: 'Done',
  open: 'Open system',
  test: 'View restore test',
  alsoSigned: (folder: string) => `The signature also covers the other files in ${folder}.`,
  report: 'View rehearsal',
  files: (count: number) => `View ${pluralize(count, 'file', 'files')}`,
  sign: (by: string) => `Sign as ${by}`,
  whySign: 'Sign the generated files, so that a later change is detected. A live recovery warns about unsigned files.',
  signed: 'Signed',
  unsaved: 'The nightly run needs a credential that was not saved, or has another value.',
  store: (name: string) => `Store ${name}…`,
};

export const TEMPLATE = {
  use: 'Use as template',
  field: {
    label: 'Template',
    hint: 'The rebuild follows the steps and checks of this built-in example.',
    options: [{ value: '', label: 'None' }, ...Example.options.map((value) => ({ value, label: systemName(value) }))],
  },
  title: (example: string) => `Template: ${example}`,
  value: ({ label, name }: TemplateValue) => `${label} (${name})`,
  missing: ({ name }: TemplateValue) => `Enter the parameter ${name} of the template.`,
};
