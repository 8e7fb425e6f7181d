/** UI strings for the nightly schedule. Those for the audit log and credentials are in `record/texts.ts`. */
import type { NightlyView } from '../../../../electron/contract/nightly.ts';
import { joinWithAnd, systemName } from '../../../../electron/contract/wording.ts';

export const NIGHTLY = {
  title: 'Nightly tests',
  what: 'A scheduled job on this laptop tests all backups and refreshes the snapshots. Leave the laptop on.',
  at: 'Start time (local)',
  webhook: {
    label: 'Webhook URL',
    hint: 'Healthchecks, ntfy, Slack, Teams or Discord. It is saved in a file that only you can read.',
  },
  keepWebhook: 'Keep the saved webhook',
  more: 'Email, Prometheus and self-hosted services',
  mail: { label: 'Email results to', hint: 'Sent with sendmail on this laptop.' },
  prometheus: 'Prometheus .prom file',
  service: 'Webhook service',
  byAddress: 'Detect from URL',
  nobody: 'Nobody is notified of a failure without a webhook or an email address.',
  installKeys: (systems: string[]) =>
    `Install a read-only SSH key and its script in production, for ${joinWithAnd(systems.map(systemName))}`,
  installServerKeys: (systems: string[]) =>
    `Install an SSH key that can read every file, for ${joinWithAnd(systems.map(systemName))}`,
  withoutServerKey: 'Without it, the nightly run uses your own SSH login.',
  role: (systems: string[]) => `Cluster access for ${joinWithAnd(systems.map(systemName))}`,
  roles: [
    { value: 'none', label: 'Use my kubeconfig' },
    { value: 'read', label: 'Install a read-only role' },
    { value: 'exec', label: 'Install a role that can also run commands in pods' },
  ],
  roleHints: {
    none: 'Nothing is changed in the cluster. The kubeconfig must work without a login prompt.',
    read: 'It can read the Secrets. Claims and databases are not compared, so a system with data needs a health check.',
    exec: 'Claims and databases are compared. Anyone with its kubeconfig can change or delete the data.',
  },
  linger: 'Also run while I am logged out (enables systemd lingering)',
  unlock: 'Let the job unlock the stored credentials',
  unlockHint:
    'Your passphrase is not saved. The job gets its own key in a private file, with which any program of your account can read the credentials. Use full-disk encryption.',
  withoutAccess: (problems: string[]) =>
    `The schedule is saved, but not all access is installed. ${problems.join(' ')}`,
  trying: 'Checking the scheduled job…',
  submit: 'Save schedule',
  remove: 'Remove schedule',
  configure: 'Set schedule…',
  notScheduled: 'No nightly test is scheduled.',
  isSet: (at: string, { note, warnings }: NonNullable<NightlyView['schedule']>) =>
    `The nightly test is scheduled for ${at}. ${warnings.length > 0 ? 'It may fail: fix the following, then save the schedule again.' : note}`,
} as const;
