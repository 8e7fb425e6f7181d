/** Adding a system from production: what the scan proposes, and the settings that a person confirms. */
import { z } from 'zod';
import { BackupSource, RecognisedBackup } from './restore-test.ts';
import { Workload } from './snapshot.ts';
import { answerProblem } from './system-answers.ts';
import { outsideProblem, OutsideServer, OutsideSettings } from './outside-server.ts';
import { MasterKey, SourceKind } from './system.ts';
import { formatBytes, joinWithAnd, pluralize } from './wording.ts';
import { CheckKind, checkProblem, CheckSettings, isSameCheck } from './check-settings.ts';
import { ProposedTemplate, TemplateAnswers } from './adopted-example.ts';
import { Example } from './demo.ts';
import { SoftwareKind } from './software.ts';

const Text = z.string().trim().max(1000);
/** In bytes, or null if it is unknown. */
const Size = z.number().nullable();

export const RootBackup = z.strictObject({
  source: BackupSource,
  /** Selects the last restore point before this time instead of the latest. */
  time: z.iso.datetime().optional(),
  /** The SSH address of a server on which it is started instead of on this laptop. */
  sandbox: Text.optional(),
});
export type RootBackup = z.infer<typeof RootBackup>;

export const ScanRequest = z.strictObject({
  /** An ssh:// or kubernetes:// URL, or the path of a Compose file. It can be empty for a system that has snapshots. */
  from: Text,
  /** A backup of a server's root, which is scanned instead. */
  root_backup: RootBackup.optional(),
  /** Empty to use the name of the project. The name of an existing system upgrades or extends it. */
  name: Text,
  /** The Compose project, systemd services or namespace, if the source has several. */
  select: z.array(Text),
  /** Selects everything that is not a system yet. `name` and `select` are then not used. */
  all: z.boolean().optional(),
  /** With `all`, leaves the row of the server system deselected. */
  without_server: z.boolean().optional(),
  into: Text,
  via: Text,
  identity: Text,
  sudo: z.boolean(),
  kubeconfig: Text,
  /** The example whose procedure the system adopts. */
  template: Example.optional(),
});
export type ScanRequest = z.infer<typeof ScanRequest>;

export const AddSettings = z.strictObject({
  /** The display name. The system's id is derived from it. */
  name: Text,
  /** The folder for the system file and the runbooks. */
  into: Text,
  /** The id of the backup choice for each data item. */
  covers: z.record(z.string(), z.string()),
  /** The reason for each service or data item that is left out. */
  exclude: z.record(z.string(), Text),
  paused: z.array(z.string()),
  master_key: z.union([MasterKey, z.strictObject({ none: Text })]).nullable(),
  /** Why the system needs no certificate, or empty. */
  no_tls: Text,
  ...CheckSettings.shape,
  /** The titles of the proposed client checks that the user has deselected. */
  without_checks: z.array(Text).optional(),
  /** Accepts a health check that production fails, or whose text was not found in the backup's data. */
  accepts_unverified_text: z.boolean(),
  rto: Text,
  rpo: Text,
  /** The systems that must be running before this one is recovered. */
  depends_on: z.array(Text).max(100),
  /** The context that rehearses the rebuild of a namespace, and the registry that it pulls from. Both can be empty. */
  sandbox: Text,
  sandbox_registry: Text,
  /** The images that a namespace stores besides its own, such as that of its database for a rehearsal. */
  images: z.array(Text).max(100).optional(),
  /** The parameters of the template that the user has entered. */
  template_values: TemplateAnswers.optional(),
  ...OutsideSettings.shape,
});
export type AddSettings = z.infer<typeof AddSettings>;

/** A backup, or a part of one, that the evidence does not rule out for a data item. */
export const BackupChoice = z.object({
  id: z.string(),
  /** The `pattern` of the backup. */
  backup: z.string(),
  title: z.string(),
  made_at: z.string(),
  /** Completes the sentence "The backup …". */
  evidence: z.string(),
  is_match: z.boolean(),
  /** Only a rehearsal verifies it. */
  is_unverified: z.literal(true).optional(),
});
export type BackupChoice = z.infer<typeof BackupChoice>;

export const ProposedData = z.object({
  id: z.string(),
  name: z.string(),
  /** For example "Volume" or "PostgreSQL 16 database". */
  type: z.string(),
  size: Size,
  services: z.array(z.string()),
  /** The volumes and folders that hold a database's files. Excluding them excludes the database too. */
  stored_in: z.array(z.object({ id: z.string(), name: z.string() })).optional(),
  /** The name of the backup that the system's runbook already restores it from. */
  restored_from: z.string().nullable(),
  /** What else is lost if it has no backup. */
  warning: z.string().optional(),
  /** Set for a database outside the cluster. */
  server: OutsideServer.optional(),
  /** Best first. */
  choices: z.array(BackupChoice),
});
export type ProposedData = z.infer<typeof ProposedData>;

export const FoundBackup = z.object({
  name: z.string(),
  source: BackupSource,
  /** Why it cannot be used, or null if no fault was found. */
  problem: z.string().nullable(),
  /** It was only searched, and the rehearsal completes its test. */
  is_deferred: z.literal(true).optional(),
  needs: RecognisedBackup.shape.needs,
  /** What opened it and would be gone after this session, so it is saved in the credential store. */
  credentials: z.array(z.enum(['passphrase', 'store-keys'])),
});
export type FoundBackup = z.infer<typeof FoundBackup>;

export const TlsSurvey = z.object({
  /** With `on-server`, something outside the system terminates TLS, and its routes are unknown. */
  ends: z.enum(['in-system', 'at-proxy', 'local-ca', 'for-others', 'on-server', 'nowhere', 'unknown']),
  /** The ports that answered a handshake. `owner` is the container or the process, or empty. */
  listeners: z.array(z.object({ port: z.int(), owner: z.string() })),
});
export type TlsSurvey = z.infer<typeof TlsSurvey>;

export const SystemProposal = z.object({
  /** An `upgrade` gives snapshots to a system that has none. To `extend` is to add backups to one that has. */
  change: z.enum(['new', 'upgrade', 'extend']),
  source: SourceKind,
  /** For example "Compose project shop". */
  title: z.string(),
  /** What the services run. A systemd service has programs, which are stored like images. */
  software: SoftwareKind,
  /** The number of packages of a whole server. */
  packages: z.int().optional(),
  /** An SSH address or a kubectl context. Null if a local file was read. */
  host: z.string().nullable(),
  services: z.array(
    z.object({
      name: z.string(),
      role: Workload.shape.role,
      image: z.object({ id: z.string(), name: z.string(), source: z.string(), size: Size }).nullable(),
    }),
  ),
  /** The sizes of the images of init containers, sidecars and hooks. */
  other_images: z.array(Size),
  data: z.array(ProposedData),
  backups: z.array(FoundBackup),
  /** Verified backups that match no data. `choices` has the ids under which one can still be selected. */
  unmatched_backups: z.array(z.object({ title: z.string(), choices: z.array(z.string()) })),
  /** Mounted folders that the snapshot stores, so that no backup restores them. */
  config_folders: z.array(z.string()),
  /** Backups that were tested on this laptop before, and may belong to the system. */
  known_backups: z.array(z.string()),
  /** An operator manages one of its databases, so no sandbox can run it. */
  has_operator_database: z.boolean().optional(),
  /** It has a controller that needs the whole cluster, so no sandbox can run it. */
  has_cluster_controller: z.boolean().optional(),
  /** The systems that it can depend on. */
  other_systems: z.array(z.string()),
  /** The keys that exclude one of its needs or gaps. */
  exclusions: z.array(z.string()).optional(),
  secrets: z.array(z.object({ name: z.string(), found_in: z.string() })),
  certificates: z.array(z.object({ names: z.array(z.string()), expires_at: z.string(), key_matches: z.boolean() })),
  tls: TlsSurvey,
  files: z.int(),
  free_bytes: z.number(),
  /** Where the proposed text of the health check was found, or why none is proposed. */
  health_note: z.string(),
  /** The titles of the checks that passed on production, and run from a client's position. */
  client_checks: z.array(z.string()).optional(),
  /** The kinds of health check that the system can get, and the ids of the databases that a query can ask. */
  check_kinds: z.array(CheckKind),
  sql_databases: z.array(z.string()),
  /** The outside buckets whose copy can be named like the backup of a data item. */
  buckets: z.array(ProposedData.pick({ id: true, name: true })).optional(),
  /** The folders that a server's snapshot stores, unless one is given a backup or is excluded. */
  small_folders: z.array(z.object({ id: z.string(), name: z.string() })).optional(),
  template: ProposedTemplate.optional(),
  settings: AddSettings,
});
export type SystemProposal = z.infer<typeof SystemProposal>;

export const AddedSystem = z.object({
  system: z.string(),
  /** The id of the rebuild runbook. A system without a source only has a restore runbook, and no snapshot. */
  runbook: z.string(),
  snapshot: z.string().nullable(),
  /** Without a source: what the checks and the rehearsal have tested. */
  notes: z.array(z.object({ tone: z.enum(['green', 'amber', 'red']), text: z.string() })).optional(),
  files: z.array(z.object({ path: z.string(), text: z.string() })),
  /** The paths to pass to `runbook add` to sign the files. */
  sign_paths: z.array(z.string()),
  /** The credentials that the nightly run needs, and that could not be saved. */
  unsaved_credentials: z.array(z.string()),
  /** Null until a rehearsal was attempted. */
  rehearsal: z
    .object({
      run: z.string().nullable(),
      /** True if it succeeded, and the rebuild has no open difference from production. */
      ok: z.boolean(),
      problem: z.string().nullable(),
      /** Set if it has run to its end, and has found this many differences. */
      differences: z.int().optional(),
    })
    .nullable(),
});
export type AddedSystem = z.infer<typeof AddedSystem>;

export const NOT_PART_OF_SYSTEM = 'Not part of this system';

export const SOURCE_LABELS: Readonly<Record<SourceKind, string>> = {
  compose: 'Compose project',
  systemd: 'systemd service',
  jobs: 'cron jobs and timers',
  server: 'whole server',
  kubernetes: 'Kubernetes namespace',
};

export const WITHOUT_SANDBOX =
  'Without a sandbox cluster, the data is restored on this laptop and the rest is checked offline. The system stays "Not rehearsed".';

const fitsSandbox = (proposal: SystemProposal, settings: AddSettings): boolean =>
  proposal.has_operator_database !== true &&
  proposal.has_cluster_controller !== true &&
  withUsedSnapshots(proposal, settings).provider_snapshots === undefined;

export function describeWithoutSandbox(proposal: SystemProposal, settings: AddSettings): string {
  if (fitsSandbox(proposal, settings)) return WITHOUT_SANDBOX;
  const part = proposal.has_cluster_controller === true ? 'controller' : 'database';
  return `A sandbox cannot run its ${part}, so only a live rebuild tests the whole recovery.`;
}

export const lacksSandbox = (proposal: SystemProposal, settings: AddSettings): boolean =>
  proposal.source === 'kubernetes' && settings.sandbox === '' && fitsSandbox(proposal, settings);

/** Data that only excluded services use is not part of the system. */
export function neededData({ data }: SystemProposal, { exclude, covers }: AddSettings): ProposedData[] {
  const areExcluded = (keys: readonly string[]): boolean =>
    keys.length > 0 && keys.every((key) => Object.hasOwn(exclude, key));
  return data.filter(({ id, services, stored_in: holders = [] }) => {
    const isDecided = Object.hasOwn(covers, id) || Object.hasOwn(exclude, id);
    return !areExcluded(services) && (isDecided || !areExcluded(holders.map((holder) => holder.id)));
  });
}

export function choiceOf({ id, choices }: ProposedData, { covers }: AddSettings): BackupChoice | undefined {
  return choices.find((choice) => choice.id === covers[id]);
}

/** The snapshot of a server covers those of its databases that have neither another backup nor an exclusion. */
export function providerSnapshotOf(item: ProposedData, settings: AddSettings): string | undefined {
  const isSettled =
    item.restored_from !== null || choiceOf(item, settings) !== undefined || Object.hasOwn(settings.exclude, item.id);
  return isSettled ? undefined : settings.provider_snapshots?.[item.server?.host ?? ''];
}

/** Leaves out the snapshots that no database relies on. */
export function withUsedSnapshots({ data }: Pick<SystemProposal, 'data'>, settings: AddSettings): AddSettings {
  const hosts = data
    .filter((item) => providerSnapshotOf(item, settings) !== undefined)
    .map(({ server }) => server?.host);
  const used = Object.entries(settings.provider_snapshots ?? {}).filter(([host]) => hosts.includes(host));
  return { ...settings, provider_snapshots: used.length === 0 ? undefined : Object.fromEntries(used) };
}

const without = (all: Record<string, string>, id: string) =>
  Object.fromEntries(Object.entries(all).filter(([key]) => key !== id));

export function withProviderSnapshot(settings: AddSettings, id: string, host: string, name: string): AddSettings {
  const provider_snapshots = { ...settings.provider_snapshots, [host]: name };
  return {
    ...settings,
    provider_snapshots,
    covers: without(settings.covers, id),
    exclude: without(settings.exclude, id),
  };
}

export function uncoveredData(proposal: SystemProposal, settings: AddSettings): ProposedData[] {
  return neededData(proposal, settings).filter(
    (item) =>
      item.restored_from === null &&
      choiceOf(item, settings) === undefined &&
      providerSnapshotOf(item, settings) === undefined &&
      !Object.hasOwn(settings.exclude, item.id),
  );
}

/** Gives the item a backup or a reason, never both. */
export function withCover(settings: AddSettings, id: string, cover: { choice: string } | { reason: string }) {
  const covers = without(settings.covers, id);
  const exclude = without(settings.exclude, id);
  return 'choice' in cover
    ? { ...settings, exclude, covers: { ...covers, [id]: cover.choice } }
    : { ...settings, covers, exclude: { ...exclude, [id]: cover.reason } };
}

/** `amount` is the subject of "… will be copied to this laptop". */
export function describeCopy(
  proposal: SystemProposal,
  { exclude }: AddSettings,
): { amount: string; what: string; bytes: number } {
  const kept = proposal.services.flatMap(({ name, image }) => (Object.hasOwn(exclude, name) ? [] : (image ?? [])));
  const sizes = [...new Map(kept.map(({ id, size }) => [id, size])).values(), ...proposal.other_images];
  const images = pluralize(proposal.packages ?? sizes.length, proposal.software, `${proposal.software}s`);
  const files = pluralize(proposal.files, 'config file', 'config files');
  const secrets = pluralize(proposal.secrets.length, 'secret', 'secrets');
  const certificates = pluralize(proposal.certificates.length, 'certificate', 'certificates');
  const bytes = sizes.reduce((sum: number, size) => sum + (size ?? 0), 0);
  return {
    bytes,
    amount: sizes.includes(null) ? 'A snapshot' : `Up to ${formatBytes(bytes)}`,
    what: `${images}, ${files}, ${secrets} and ${certificates}`,
  };
}

/** Returns null if no selected backup needs a credential to be saved. */
export function describeSavedCredentials(proposal: SystemProposal, settings: AddSettings): string | null {
  const used = neededData(proposal, settings).map((item) => choiceOf(item, settings)?.backup);
  const kinds = proposal.backups.flatMap(({ source, credentials }) => (used.includes(source.at) ? credentials : []));
  const names = [...new Set(kinds)].map((kind) => (kind === 'passphrase' ? 'passphrase' : 'storage credentials'));
  if (names.length === 0) return null;
  return `The ${joinWithAnd(names)} of the backups will be saved in the credential store.`;
}

/** Without a registry, this laptop serves the images. */
export function registryProblem(registry: string): string | null {
  if (/^(?:laptop@(?:[\d.]+|\[[\da-f:]+\])(?::\d{1,5})?)?$/u.test(registry)) return null;
  return /^(?:https?:\/\/)?[a-z\d][a-z\d.-]*(?::\d{1,5})?(?:\/[a-z\d][\w.-]*)*$/iu.test(registry)
    ? null
    : 'Enter the registry that the sandbox pulls from, as HOST[:PORT][/PREFIX]. Start with http:// if it has no TLS.';
}

function imagesProblem({ source }: SystemProposal, { images = [] }: AddSettings): string | null {
  if (images.length > 0 && source !== 'kubernetes') return 'Only a Kubernetes namespace stores them. Remove them.';
  return images.every((name) => /^\w[\w.:/@-]*$/u.test(name)) ? null : 'Enter names such as postgres:17.';
}

function sandboxProblem({ source, host }: SystemProposal, settings: AddSettings): string | null {
  const { sandbox, sandbox_registry: registry } = settings;
  if (sandbox === '' && registry === '') return null;
  if (source !== 'kubernetes') return 'Only a Kubernetes namespace is rehearsed on a cluster. Remove the sandbox.';
  if (sandbox === '') return 'Enter the context of the sandbox cluster, or remove the registry.';
  return sandbox === host ? `The context ${sandbox} is production. Select another cluster.` : registryProblem(registry);
}

function healthCheckProblem(proposal: SystemProposal, settings: AddSettings): string | null {
  if (isSameCheck(settings, proposal.settings)) return null;
  if (proposal.check_kinds.includes(settings.check)) return checkProblem(settings, proposal.sql_databases);
  return `This system only supports: ${proposal.check_kinds.join(', ')}.`;
}

/** Returns the first problem that can be seen without the engine, or null. */
export function settingsProblem(proposal: SystemProposal, settings: AddSettings): string | null {
  const { name, into, exclude, rto, rpo, master_key: key } = settings;
  const labelled = (label: string, problem: string | null): string | null => problem && `${label}: ${problem}`;
  const [unexplained] = Object.entries(exclude).find(([, reason]) => reason === '' || reason.length > 500) ?? [];
  // A namespace can consist of claims, Secrets or an operator's objects, and a server of its container engine.
  const needsService =
    proposal.source !== 'server' && (proposal.services.length > 0 || proposal.source !== 'kubernetes');
  const isAllExcluded = needsService && proposal.services.every((one) => Object.hasOwn(exclude, one.name));
  const hasSecret = key === null || 'none' in key || proposal.secrets.some((one) => one.name === key.secret);
  return (
    [
      /\p{L}/u.test(name) ? null : 'Enter a name that contains a letter.',
      into === '' ? 'Enter an output folder.' : null,
      isAllExcluded ? 'Select at least one service.' : null,
      unexplained === undefined ? null : `Enter a reason of at most 500 characters for excluding ${unexplained}.`,
      hasSecret ? null : `Master key: select one of ${proposal.secrets.map((one) => one.name).join(', ') || 'none'}.`,
      key !== null && 'none' in key && key.none.trim() === '' ? 'Enter why no master key is needed.' : null,
      labelled('Health check', healthCheckProblem(proposal, settings)),
      labelled('Database server', outsideProblem(settings)),
      labelled('RTO', answerProblem('rto', rto)),
      labelled('RPO', answerProblem('rpo', rpo)),
      labelled('Sandbox', sandboxProblem(proposal, settings)),
      labelled('Additional images', imagesProblem(proposal, settings)),
    ].find((problem) => problem !== null) ?? null
  );
}

export const hasSearched = ({ backups, change }: SystemProposal): boolean => backups.length > 0 || change === 'extend';

/** A locked backup has not been read, so it may contain any data. */
export const hasLockedBackup = ({ backups }: Pick<SystemProposal, 'backups'>): boolean =>
  backups.some(({ needs }) => needs !== null);

export const describeUncovered = (proposal: SystemProposal): string =>
  hasLockedBackup(proposal) ? 'possibly in a locked backup' : 'not backed up';

export function describeFindings(
  proposal: SystemProposal,
  settings: AddSettings,
): { headline: string; detail: string } {
  const { services, host, title } = proposal;
  const isCluster = proposal.source === 'kubernetes';
  const open = uncoveredData(proposal, settings).length;
  const found = isCluster
    ? pluralize(services.length, 'workload', 'workloads')
    : pluralize(services.length, 'service', 'services');
  const uncovered = pluralize(open, 'data item is', 'data items are');
  return {
    headline: `Found ${found}.${open === 0 ? '' : hasSearched(proposal) ? ` ${uncovered} ${describeUncovered(proposal)}.` : ' No backups are selected yet.'}`,
    detail:
      host === null
        ? `Read the ${title} from its file. Production was not contacted, so drift is not checked.`
        : isCluster
          ? `Read the ${title} in context ${host}. Nothing in the cluster was changed.`
          : `Read the ${title} on ${host}. Nothing on the server was changed.`,
  };
}

export function describeCertificate({
  names,
  expires_at: end,
  key_matches,
}: SystemProposal['certificates'][number]): string {
  const key = key_matches ? 'The private key matches' : 'No matching private key was found';
  return `${names.join(', ') || 'No host name'}. Expires ${end.slice(0, 10)}. ${key}.`;
}

export const WITHOUT_MASTER_KEY =
  'All secrets are stored. The Keys check tries them on any encrypted value in the backups.';

export const isTlsSettled = ({ tls: { ends } }: SystemProposal): boolean =>
  ['at-proxy', 'local-ca', 'for-others'].includes(ends);

/** Says what was measured on the server. Returns null if the system's certificates say it. */
export function describeTls({ tls: { ends, listeners }, certificates, source }: SystemProposal): string | null {
  const decision = 'TLS stays "Not checked" until the certificate is stored, or you give a reason why none is needed.';
  const ports = joinWithAnd(
    listeners.map(({ port, owner }) => (owner === '' ? `port ${port}` : `port ${port} (${owner})`)),
  );
  if (ends === 'at-proxy') return 'The proxy in front of this system has its certificate.';
  if (ends === 'local-ca') return 'This proxy issues certificates with its local CA, which is restored with its data.';
  if (ends === 'for-others' && source === 'kubernetes') return 'This system needs no certificate of its own.';
  if (ends === 'for-others') return 'Nothing on the server serves this system over TLS.';
  if (ends === 'nowhere') return 'No port on the server answered a TLS handshake.';
  if (ends === 'on-server') return `Something outside this system terminates TLS on ${ports}. ${decision}`;
  if (listeners.length > 0)
    return `The system terminates TLS on ${ports}, but its certificate was not found. ${decision}`;
  return certificates.length > 0 ? null : `No certificate was found. ${decision}`;
}
