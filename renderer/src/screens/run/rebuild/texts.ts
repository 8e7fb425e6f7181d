/** UI strings for the handover and the result of a rebuild. */
import type { RebuildVerb } from '../../../../../electron/contract/rebuild.ts';

export const HANDOVER = {
  dns: 'DNS records',
  dnsToChange: 'DNS records to change',
  copyRecords: 'Copy records',
  copy: 'Copy',
  copyCommand: (name: string) => `Copy the command that releases ${name}`,
  copied: 'Copied',
  paused: 'Paused at the handover',
  howToRelease: 'To release one, run its command on the new server.',
  actionItems: 'Open action items',
  itemColumns: ['Action', 'Owner', 'Due'],
  noItems: 'This run has no open action items.',
  addItem: 'Add item…',
  snapshot: (id: string) => `Rebuilt from snapshot ${id}.`,
};

export const HEALTH = {
  label: 'Health check',
  passed: 'Passed',
  manual: 'Confirmed manually',
  failed: 'Failed',
  notRun: 'Not run',
  checked: (isLive: boolean, isTls: boolean | null) =>
    `Checked ${isLive ? 'on the new server' : 'in the sandbox'}${isTls === null ? '' : isTls ? ', over TLS' : ', without TLS'}`,
  statusOnly: 'No content was checked',
};

/** What a rehearsal has shown if the step ran as written. */
const FACTS: Readonly<Partial<Record<RebuildVerb, string>>> = {
  'check-target': 'The snapshot is intact, and the snapshot key decrypts it.',
  'load-images': 'The images or programs load from this laptop, without a registry.',
  install: 'The config, secrets and certificates install on an empty host.',
  'verify-data': 'No conflict was found between the restored data and the stored keys and passwords.',
  start: 'The application starts without network access.',
};

export const REHEARSAL = {
  verified: 'Verified by this rehearsal',
  fact: (verb: RebuildVerb) => FACTS[verb],
  restored: (backup: string, amount: string) => `Backup “${backup}” restores: ${amount}.`,
  health: (url: string | undefined, hasContent: boolean) =>
    `${url ?? 'The health check'} answers${hasContent ? ' with the expected content' : '. Its content was not checked'}.`,
  liveOnly: 'Only a live recovery tests',
  untested: [
    'A real server: its login, disk space and the transfer time over the network.',
    'Fencing the old site, the DNS cutover and the paused services.',
  ],
};
