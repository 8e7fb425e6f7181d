/** UI strings for the handover and the result of a rebuild. */
import type { RebuildVerb, Site } from '../../../../../electron/contract/rebuild.ts';
import { pluralize } from '../../../../../electron/contract/wording.ts';

export const STOLEN = { open: 'Rotate…', close: 'Close', columns: ['Name', 'System', 'Location'] };

export const HANDOVER = {
  dns: 'DNS records',
  dnsToChange: 'DNS records to change',
  copyRecords: 'Copy records',
  copied: 'Copied',
  findings: 'Findings',
  itemsAtCutover: 'Action items',
  effects: 'When you confirm',
  confirm: 'Confirm cutover',
  confirmAnyway: 'Confirm cutover anyway',
  changeTarget: 'Change target…',
  notDue: 'The cutover follows when the other systems are ready.',
  early: (count: number) => `Switch ${pluralize(count, 'finished system', 'finished systems')} early`,
  preview: 'New site',
  withoutName: (system: string) => `${system} has a site without a known DNS name.`,
  inServer: (program: string) => `In the rebuilt ${program} server`,
  staleRecords: (count: number) =>
    `The rebuilt DNS servers have ${pluralize(count, 'record', 'records')} with an old address.`,
  fix: 'Fix…',
  correct: 'Correct the records',
  correcting: 'Correcting…',
  noAnswer: 'No DNS answer',
  switched: 'Switched here',
  still: (values: readonly string[]) => `Still ${values.join(', ')}`,
  actionItems: 'Open action items',
  itemColumns: ['Action', 'Owner', 'Due'],
  noItems: (hasList: boolean) => `No ${hasList ? 'other ' : ''}action items are open.`,
  addItem: 'Add item…',
  snapshot: (id: string) => `Rebuilt from snapshot ${id}.`,
};

/** What a rehearsal has shown if the step ran as written. */
const FACTS: Readonly<Partial<Record<RebuildVerb, string>>> = {
  'check-target': 'The snapshot is intact, and the snapshot key decrypts it.',
  'load-images': 'The software loads from this laptop, without a registry.',
  install: 'The config, secrets and certificates install on an empty host.',
  'verify-data': 'No conflict was found between the restored data and the stored keys and passwords.',
  unseal: 'The unseal keys open the restored Vault.',
  start: 'The application starts without network access.',
};

const FACTS_OF_CLUSTER: typeof FACTS = {
  ...FACTS,
  'load-images': 'The images come from this laptop, directly or through the registry of the sandbox.',
  install: 'The config, Secrets and certificates install in an empty namespace.',
  start: 'The application starts in an isolated namespace.',
};

export const REHEARSAL = {
  verified: 'Verified by this rehearsal',
  fact: (verb: RebuildVerb, site: Site = 'server') => (site === 'server' ? FACTS : FACTS_OF_CLUSTER)[verb],
  restored: (backup: string, amount: string) => `Backup “${backup}” restores: ${amount}.`,
  health: (url: string | undefined, hasContent: boolean) =>
    `${url ?? 'The health check'} answers${hasContent ? ' with the expected content' : '. Its content was not checked'}.`,
  liveOnly: 'Only a live recovery tests',
  untested: (site: Site) => [
    site === 'server'
      ? 'A real server: its login, disk space and the transfer time over the network.'
      : 'The real cluster: its Ingress and TLS, operators, cluster-wide objects and any database server outside it.',
    'Fencing the old site, the DNS cutover and the paused services.',
  ],
};
