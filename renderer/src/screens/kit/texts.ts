/** UI strings for the recovery kit screen. */
import type { QuorumView } from '../../../../electron/contract/key-register.ts';
import type {
  BackupSite,
  KitChange,
  KitStatus,
  KitSummary,
  PackedBackup,
  PackedKit,
  PackedSystem,
} from '../../../../electron/contract/kit.ts';
import type { KitSystem } from '../../../../electron/contract/kit-view.ts';
import { shellCommand } from '../../../../electron/contract/quoting.ts';
import { capitalize, formatAgo, formatBytes, pluralize, systemName } from '../../../../electron/contract/wording.ts';
import type { StatusLabel } from '../../components/texts.ts';

const amount = ({ files, bytes }: KitSummary): string => `${pluralize(files, 'file', 'files')}, ${formatBytes(bytes)}`;

export const FINGERPRINT = 'Device key fingerprint';

export const KIT = {
  title: 'Recovery kit',
  pack: (isUpdate: boolean): string => (isUpdate ? 'Update drive…' : 'Create kit…'),
  open: 'Open kit…',
  printShares: 'Print key shares…',
  chooseFolder: { title: 'Select the kit folder', kinds: [], folder: true },
  done: 'Done',
};

export const HEADLINE = {
  noKit: 'There is no recovery kit yet',
  why: 'If this laptop is lost, so are its snapshots and credentials. Print key shares, create the kit, then print the plan.',
  noSystems: 'With a kit and key shares, a colleague can recover your systems without this laptop. Add a system first.',
  empty: 'The kit has none of your systems',
  imported: 'This laptop uses an imported kit',
  recovers: (count: number, all: number) =>
    `Without this laptop, a colleague can recover ${count} of ${pluralize(all, 'system', 'systems')}`,
  onLaptop: 'The kit is still on this laptop',
  onceCopied: (count: number, all: number) =>
    `With a copy on a drive, a colleague could recover ${count} of ${pluralize(all, 'system', 'systems')}.`,
  needs: (hasKey: boolean) => `They need a laptop with Blackstart${hasKey ? ', key shares' : ''} and the USB drive.`,
  reasons: {
    absent: (names: string) => `The drive lacks ${names}.`,
    incomplete: (names: string) => `The drive has only part of ${names}.`,
    backups: (names: string) => `They may have no backups of ${names}.`,
    dependency: (names: string) => `That also blocks ${names}.`,
  },
  dataLoss: (at: string, now: number) => `They would restore backups from ${formatAgo(at, now)}.`,
  outdated: 'The drive is out of date.',
  unusable: {
    corrupt: { title: 'The drive failed its verification', detail: 'Update it, or create the kit on another drive.' },
    'key-shares': {
      title: 'Without this laptop, a colleague cannot open the kit',
      detail:
        'It was packed without key shares or before a rotation, or too few shares are left. Once you have new ones, update the drive.',
    },
    incomplete: {
      title: 'A recovery from this kit may fail',
      detail: 'It was incomplete when it was packed. Fix what is missing, then update the drive.',
    },
    unrecorded: {
      title: 'The backups of this kit are not recorded',
      detail: 'An earlier version of Blackstart packed it. Update the drive to see what a colleague can recover.',
    },
  },
};

export const STATES: Readonly<Record<KitSystem['state'], StatusLabel>> = {
  current: { word: 'Current', shape: 'sensed', tone: 'green' },
  outdated: { word: 'Out of date', shape: 'stale', tone: 'amber' },
  incomplete: { word: 'Incomplete', shape: 'needs', tone: 'amber' },
  absent: { word: 'Not on the drive', shape: 'needs', tone: 'amber' },
};

export const SHARES = {
  title: 'Key shares',
  about: 'Paper sheets that you give to colleagues. Together they decrypt the encrypted parts of the kit.',
  none: { ...STATES.absent, word: 'Not printed' },
  state: ({ reachable, total, threshold }: QuorumView): StatusLabel => ({
    ...(reachable.length < threshold ? STATES.incomplete : STATES.current),
    word: `${reachable.length} of ${total} verified`,
  }),
  printed: ({ threshold, total }: QuorumView, needsUpdate: boolean) =>
    `${total === 1 ? 'One sealed sheet opens' : `${total} printed, any ${threshold} open`} the kit${needsUpdate ? ' once the drive is updated' : ''}.`,
  verified: (at: string | undefined, now: number) =>
    at === undefined ? 'Not verified on this laptop.' : `Last verified ${formatAgo(at, now)}.`,
  finish: 'Read back sheets…',
};

export const DRIVE = {
  title: 'USB drive',
  about: 'A signed folder with your systems, their images, config and secrets, and optionally their latest backups.',
  none: { ...STATES.absent, word: 'Not created' },
  fromElsewhere: { word: 'Packed elsewhere', shape: 'unknown', tone: 'grey' },
  corrupt: { word: 'Corrupt', shape: 'failed', tone: 'red' },
  lacks: (count: number) => `Lacks ${pluralize(count, 'backup', 'backups')}`,
  packed: ({ number, made_at, kept_at }: NonNullable<KitStatus['packed']>, now: number) =>
    `Kit ${number}, packed ${formatAgo(made_at, now)}.${kept_at === null ? '' : ` Kept at: ${kept_at}`}`,
  changes: (changes: readonly KitChange[]) => `Update it, because ${changes.map(({ text }) => text).join('; ')}.`,
  verified: (at: string | undefined, now: number) =>
    at === undefined ? 'Not verified since.' : `All files were verified ${formatAgo(at, now)}.`,
  onLaptop: 'The kit folder is on this laptop. Copy it to a drive, then choose Verify drive and select the copy.',
  verify: 'Verify drive',
  select: 'Select folder…',
} as const;

const SITES: Readonly<Record<BackupSite['kind'], (name: string) => string>> = {
  kit: () => 'in the kit, not encrypted by Blackstart',
  elsewhere: (name) => `on ${name}`,
  production: (name) => `only on its own server, ${name}`,
  laptop: () => 'only on this laptop',
  unknown: (name) => `on unknown storage, ${name}`,
};

const withSize = (text: string, bytes: number | null): string =>
  bytes === null ? text : `${text} (${formatBytes(bytes)})`;

export const CONTENTS = {
  store: 'Store it…',
  stored: 'It is stored now. Update the drive.',
  title: 'In the kit',
  columns: ['System', 'Images, config and secrets', 'Backups', { hidden: 'Action' }],
  noBackups: 'No backups defined',
  unrecorded: 'Not recorded',
  backup({ site, copy, has_access }: PackedBackup, now: number): string {
    const usual = SITES[site.kind](site.name);
    const isElsewhere = site.kind === 'elsewhere';
    if (copy === null) return capitalize(isElsewhere && !has_access ? `${usual}; access not included` : usual);
    return `In the kit (from ${formatAgo(copy.made_at, now)})${isElsewhere && has_access ? ` and ${usual}` : ''}`;
  },
  include: (bytes: number | null) => `${withSize('Include latest', bytes)}…`,
  gaps: 'Not in the kit',
  command: (args: readonly string[]) => shellCommand(['blackstart', ...args]),
};

export const PACK = {
  title: (isUpdate: boolean): string => (isUpdate ? 'Update the recovery kit' : 'Create a recovery kit'),
  explanation:
    'The kit gets your systems, their snapshots, the recovery plan and the programs that open it. Secrets, images, backups and all other files beside a runbook are encrypted.',
  folder: { label: 'Kit folder', placeholder: '/media/usb/kit' },
  keptAt: {
    label: 'Kept at',
    placeholder: 'Safe in the main office',
    hint: 'The recovery plan tells the operator where to find the drive.',
  },
  backups: 'Include the latest backups',
  offer: (system: string, { site, bytes }: NonNullable<KitSystem['offer']>) =>
    `${withSize(systemName(system), bytes)}, stored ${SITES[site.kind](site.name)}`,
  aboutBackups: 'A repository is copied in full. If you clear a system, its backups are deleted from the drive.',
  acceptOtherFiles: 'Use this folder anyway',
  needFolder: 'Select a folder.',
  submit: (isUpdate: boolean): string => (isUpdate ? 'Update kit' : 'Create kit'),
  keepConnected: 'Keep the drive connected until the kit is signed.',
};

export const PACKED = {
  title({ kit, gaps }: Pick<PackedKit, 'kit' | 'gaps'>): string {
    if (kit === null) return 'The kit is not signed';
    const missing = gaps.filter(({ is_note }) => is_note !== true).length;
    return `Kit ${kit.number} ${missing === 0 ? 'created' : `is missing ${pluralize(missing, 'item', 'items')}`}`;
  },
  unsigned: 'The device key is locked, so no laptop can import this kit. Unlock the key in Settings, then try again.',
  signed: (kit: KitSummary) => `Signed ${amount(kit)}.`,
  system({ system, snapshots, secrets, snapshot_secrets, backups }: PackedSystem): string {
    const onDrive = backups.filter(({ copy, site }) => copy !== null || site.kind === 'kit');
    const parts = [
      pluralize(snapshots, 'snapshot', 'snapshots'),
      pluralize(secrets + snapshot_secrets, 'secret', 'secrets'),
      pluralize(onDrive.length, 'backup', 'backups'),
    ];
    return `${systemName(system)}: ${parts.join(', ')}`;
  },
  program: ({ script }: NonNullable<PackedKit['program']>) => `Blackstart: ${script} installs it`,
  compare: 'The printed plan has these words too. Another laptop compares them before it trusts the kit.',
};
