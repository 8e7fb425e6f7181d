/** A rebuild brings a system back on an empty host or cluster, from a snapshot and the backups. */
import { z } from 'zod';
import { GitRevision } from './gitops.ts';
import { HostKey } from './host-key.ts';
import { SnapshotChange, SnapshotId } from './snapshot.ts';
import { ProductionComparison } from './production-comparison.ts';
import { RefusedLogin } from './host-address.ts';

/** The values of `do` in a `rebuild` step, in the order of a rebuild. */
export const RebuildVerb = z.enum([
  'provision',
  'check-target',
  'check-old-site',
  'restore-rds',
  'load-database-images',
  'load-images',
  'install',
  'start-database',
  'verify-data',
  'unseal',
  'import',
  'start',
  'health-check',
  'compare',
  'hand-over',
  'client-checks',
  'switch-dns',
  'update-system-file',
  'keep-standby',
]);
export type RebuildVerb = z.infer<typeof RebuildVerb>;

/** The steps that can be a script of the team. */
export const ScriptPurpose = z.enum(['provision', 'dns']);
export type ScriptPurpose = z.infer<typeof ScriptPurpose>;

/** Only a system that runs in a cluster has these parameters. */
export const CLUSTER_PARAMS = {
  registry: 'Registry for the images (HOST[:PORT][/PREFIX], http://… for plain HTTP, or laptop to serve them)',
  storage_classes: 'Replacements for storage classes (OLD=NEW, separated by commas)',
  ingress_classes: 'Replacements for ingress classes (OLD=NEW, separated by commas)',
} as const;

/** Parameters that a system with snapshots has without declaring them. */
export const REBUILD_PARAMS = {
  snapshot: 'Snapshot (empty: the one that belongs to the restore point)',
  addresses: 'Replacements for addresses of the old site (OLD=NEW, separated by commas)',
  install_packages: 'Missing packages to install on the target (names separated by commas, or all)',
  revert: 'Changed keys, start files and programs that get their accepted version (paths separated by commas, or all)',
  host_keys: "SSH host keys (old: production's, from the cutover on; empty: the new server's own)",
  renew:
    'Jobs that renew certificates before the cutover (names separated by commas, or due: those of expiring certificates)',
  correct_dns: 'Old addresses in a rebuilt Samba or PowerDNS server (yes: correct them; empty: only list them)',
  hold_back: 'Objects to hold back until you release them (KIND.GROUP or KIND.GROUP/NAME, separated by commas)',
  ...CLUSTER_PARAMS,
} as const;

export const HOLD_BACK = 'hold_back';

/** What `check-target` captures about the snapshot and the target, for later steps and their conditions. */
export const SNAPSHOT_CAPTURES = {
  snapshot_id: 'string',
  /** Empty if the run restores no backup. */
  restore_point_at: 'string',
  is_live: 'bool',
  /** In a live run, no person has accepted this snapshot's images, commands, mounts and privileges. */
  snapshot_changed: 'bool',
  snapshot_changes: 'string',
  /** Some of those changes can get their accepted version. */
  can_revert: 'bool',
  /** In a live run, production was not measured with this snapshot, so the rebuild cannot be compared with it. */
  lacks_baseline: 'bool',
} as const;
export const TARGET_CAPTURES = {
  target_occupied: 'bool',
  /** The IP address that DNS records should point to. */
  target_address: 'string',
  target_name: 'string',
  /** Resolved OLD=NEW pairs, separated by commas. */
  address_map: 'string',
  storage_class_map: 'string',
  ingress_class_map: 'string',
  /** Sentences for the operator, or empty. */
  snapshot_age_warning: 'string',
  certificate_warning: 'string',
  clock_warning: 'string',
  old_site_probe: 'string',
  target_in_use: 'string',
} as const;

/** These are known before `check-target` has run, so a rehearsal never announces a step that it will leave out. */
export const CAPTURES_OF_REHEARSAL = {
  is_live: 'false',
  snapshot_changed: 'false',
  target_occupied: 'false',
  lacks_baseline: 'false',
};

/** Conditions that are usually false. */
export const ONLY_IF_NEEDED = ['snapshot_changed', 'target_occupied', 'lacks_baseline'];

/** Why a step is left out, keyed by its condition. */
export const WHY_NOT_NEEDED: ReadonlyMap<string, string> = new Map([
  ['is_live', 'Only needed in a live recovery'],
  // A rehearsal without a throwaway host puts this in place of the conditions that only a live run captures.
  ['false', 'Only needed in a live recovery'],
  ['snapshot_changed', 'Only needed in a live recovery from a snapshot with unreviewed changes'],
  ['target_occupied', 'Not needed: the target does not hold this system'],
  ['lacks_baseline', 'Only needed in a live recovery that cannot be compared with production'],
]);

/** Captured once a rehearsal's namespace is cut off from the network. */
export const IS_ISOLATED = 'is_isolated';

/** Captured by a health check over TLS: what is wrong with the certificate. Empty if it was verified. */
export const HEALTH_CERTIFICATE = 'health_certificate';

/** Captured by `hand-over`: a `SiteHandover` as JSON. */
export const SITE_HANDOVER = 'site_handover';

export const RebuildFinding = z.object({
  about: z.enum([
    ...([
      'snapshot',
      'snapshot-age',
      'certificate',
      'key',
      'images',
      'login',
      'clock',
      'processor',
      'software',
      'disk',
      'ports',
      'address',
      'content',
      'provision',
    ] as const),
    ...(['permissions', 'admission', 'version', 'apis', 'classes', 'registry', 'database', 'identity'] as const),
  ]),
  outcome: z.enum(['pass', 'warn', 'fail', 'unknown']),
  text: z.string(),
  fix: z.string().nullable(),
  /** A few words for a table cell. */
  brief: z.string().optional(),
  /** Installing these would fix it. */
  packages: z.array(z.string()).optional(),
  /** The target gets the jobs of a server system, but none of its software. */
  is_jobs_only: z.literal(true).optional(),
  refused: RefusedLogin.optional(),
});
export type RebuildFinding = z.infer<typeof RebuildFinding>;

export const describeFinding = ({ text, fix }: RebuildFinding): string => (fix === null ? text : `${text} ${fix}`);

/** Stands for the class of a claim or an Ingress that names none. */
export const NO_CLASS = 'none';

/** `new` is null if the operator has to choose. `options` are the classes that the cluster has. */
export const ClassChoice = z.object({ old: z.string(), new: z.string().nullable(), options: z.array(z.string()) });
export type ClassChoice = z.infer<typeof ClassChoice>;

export const DiskUse = z.object({ mount: z.string(), free: z.number(), needed: z.number() });
export type DiskUse = z.infer<typeof DiskUse>;

/** `unknown` is normal in a total outage, when the old site has no DNS or no route. */
export const OldSiteProbe = z.object({ state: z.enum(['silent', 'answers', 'unknown']), text: z.string() });
export type OldSiteProbe = z.infer<typeof OldSiteProbe>;

/** The result of checking the laptop and the target before a rebuild. Nothing is changed to obtain it. */
export const RebuildCheck = z.object({
  /** Null if no snapshot could be selected. */
  snapshot: z.object({ id: SnapshotId, taken_at: z.string() }).nullable(),
  /** Differences from the snapshot that a person last accepted. Null if none was ever accepted. */
  changes: z.array(SnapshotChange).nullable(),
  findings: z.array(RebuildFinding),
  /** The missing packages that the target can install. */
  installable: z.array(z.string()).optional(),
  /** Set if the target was not inspected because its host key has not been accepted. */
  host_key: HostKey.optional(),
  /** The target already holds the system, so overwriting it needs a confirmation. */
  is_occupied: z.boolean(),
  /** The warning that an occupied target is production, or runs the application. */
  in_use: z.string().optional(),
  target_address: z.string().nullable(),
  /** The host's own name, under which it will write its backups. */
  target_name: z.string().optional(),
  /** Addresses of the old site that the configuration contains, and their replacements. */
  addresses: z.record(z.string(), z.string()),
  /** The IP addresses on a host's interfaces. */
  host_addresses: z.array(z.string()).optional(),
  /** A host's preferred SSH host key, as `TYPE KEY`. */
  public_key: z.string().optional(),
  /** Omitted in a rehearsal, and if the target is the old site. */
  old_site: OldSiteProbe.optional(),
  /** The DNS programs whose zones the recovery can correct. */
  correctable_dns: z.array(z.string()).optional(),
  /** What may have to change on machines that survived. */
  elsewhere: z.array(z.string()).optional(),
  /** The disks of a host that receive data, in bytes. */
  disks: z.array(DiskUse).optional(),
  /** Only for a cluster. `database_hosts` are the servers outside it, which `addresses` can replace. */
  cluster: z
    .object({
      storage_classes: z.array(ClassChoice),
      ingress_classes: z.array(ClassChoice),
      database_hosts: z.array(z.string()),
    })
    .optional(),
});
export type RebuildCheck = z.infer<typeof RebuildCheck>;

/** The snapshots that a rebuild can use, latest first. */
export const SnapshotChoice = z.object({
  /** The snapshot that belongs to the restore point. */
  belongs: SnapshotId.nullable(),
  snapshots: z.array(
    z.object({
      id: SnapshotId,
      taken_at: z.string(),
      is_accepted: z.boolean(),
      is_suspect: z.literal(true).optional(),
    }),
  ),
});
export type SnapshotChoice = z.infer<typeof SnapshotChoice>;

/** Something that a recovery replaced on its target, and the path or name under which it is kept there. */
export const KeptItem = z.object({ original: z.string(), copy: z.string() });
export type KeptItem = z.infer<typeof KeptItem>;

/** Something that stays off after a rebuild, until the operator releases it. */
export const PausedJob = z.object({
  name: z.string(),
  /** A repeatable shell command for the new host, or for this laptop if the site is a cluster. */
  release: z.string(),
  /** When it runs, such as "daily at 06:00". */
  schedule: z.string().optional(),
  /** What its release does, if it is not a job. */
  effect: z.enum(['monitoring', 'object', 'certificate', 'dns', 'mail', 'accounts', 'login', 'tunnel']).optional(),
  /** What this object of Argo CD or Flux had deployed in production. */
  git: z.array(GitRevision).optional(),
  /** What to change before its release. It replaces the usual warning. */
  caution: z.string().optional(),
  /** The units that its release starts, if it stands for several. */
  units: z.array(z.string()).optional(),
  /** Set if its code was read, and has no backup command. */
  is_routine: z.literal(true).optional(),
  /** Set if it writes backups. `destination` has no password, and is null if it is not known. */
  backup: z
    .object({
      destination: z.string().nullable(),
      may_prune: z.boolean().optional(),
      is_wal: z.boolean().optional(),
      /** Runs the released job once, and waits for it. */
      run: z.string().optional(),
    })
    .optional(),
});
export type PausedJob = z.infer<typeof PausedJob>;

/** The hand-over adds the destination, which is in the encrypted part of the snapshot. */
export const WAL_ARCHIVE: PausedJob['backup'] = { destination: null, is_wal: true };

/**
 * `old` is empty if the old address is not known, and `new` if it must be removed. They are also the addresses of a record that
 * has more than that, such as TXT. `server` is the program on the rebuilt server that has the record.
 */
export const DnsRecord = z.object({
  name: z.string(),
  type: z.string(),
  old: z.string(),
  new: z.string(),
  server: z.string().optional(),
});
export type DnsRecord = z.infer<typeof DnsRecord>;

export const NameRecordType = z.enum(['A', 'AAAA', 'CNAME']);
/** It leads a client from a name to a host. */
export type NameRecord = DnsRecord & { type: z.infer<typeof NameRecordType> };

export const isNameRecord = (record: DnsRecord): record is NameRecord => NameRecordType.safeParse(record.type).success;

/** `holder` is the database server or file. The other parts are empty where it has none, or does not tell. */
export const AddressInDatabase = z.object({
  holder: z.string(),
  database: z.string(),
  table: z.string(),
  column: z.string(),
});
export type AddressInDatabase = z.infer<typeof AddressInDatabase>;

/** What remains to be done when the new site has passed its health check. */
export const SiteHandover = z.object({
  /** The records to change. */
  dns: z.array(DnsRecord),
  /** The records that the site's rebuilt DNS servers already have with their new address. */
  served_dns: z.array(DnsRecord).optional(),
  dns_commands: z.array(z.object({ host: z.string(), commands: z.array(z.string()) })).optional(),
  /** The run can execute those commands. */
  can_correct_dns: z.literal(true).optional(),
  /** The script that the confirmation of the cutover runs. */
  dns_script: z.string().optional(),
  databases: z.array(AddressInDatabase).optional(),
  /** What the databases were searched for, with the successors. */
  old_addresses: z.record(z.string(), z.string()).optional(),
  /** A sentence for each search that did not reach its end. */
  unsearched: z.array(z.string()).optional(),
  /** What to change on machines that survived. */
  elsewhere: z.array(z.string()).optional(),
  paused: z.array(PausedJob),
  /** Omitted if nothing was replaced. */
  kept: z.array(KeptItem).optional(),
  action_items: z.array(z.string()),
  /** The server can get production's SSH host keys at the cutover. */
  has_host_keys: z.literal(true).optional(),
});
export type SiteHandover = z.infer<typeof SiteHandover>;

/** The part of a hand-over that the list "Return to normal" tracks. */
export const NormalWork = SiteHandover.pick({ dns: true, served_dns: true, dns_commands: true, paused: true });
export type NormalWork = z.infer<typeof NormalWork>;

/** What a system is rebuilt on. */
export const Site = z.enum(['server', 'cluster']);
export type Site = z.infer<typeof Site>;

/** Part of the view of a rebuild's run. Each field is null until the step that determines it has run. */
export const RebuildProgress = z.object({
  site: Site,
  /** The SSH address of the new server, or kubernetes://CONTEXT/NAMESPACE. Null unless the run is live. */
  server: z.string().nullable(),
  snapshot: z.string().nullable(),
  handover: SiteHandover.nullable(),
  /** Has the acceptances of that time. Absent until the step `compare` has run, and for a cluster. */
  comparison: ProductionComparison.optional(),
  /** What a rehearsal lacks, if it can only restore the data. */
  lacking: z.string().optional(),
});

export const describeDataOnly = (lacking: string): string =>
  `The system was not rebuilt. A full rehearsal requires: ${lacking}`;

export const DNS_TEXTS = {
  columns: ['Name', 'Type', 'Old value', 'New value'],
  noOld: '(unknown)',
  noNew: '(remove or replace)',
  none: 'No DNS record is known to need a change. Clients that connect by IP address need the address of the new site.',
};

export const KEPT_TEXTS = {
  title: 'Replaced and kept on the target',
  columns: ['Original', 'Kept as'],
  putBack: 'To put the previous data back, stop the application, do this on the target, and start it again',
};

/** Captured by `verify-data`: the restored databases that it could not examine, and why. */
export const UNEXAMINED = 'unexamined';
