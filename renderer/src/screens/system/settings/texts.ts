/** UI strings for the settings of a system. */
import { describeCycle } from '../../../../../electron/contract/recovery-order.ts';
import {
  describeHealth,
  describeUncovered,
  type HealthSummary,
  type UncoveredService,
} from '../../../../../electron/contract/health-results.ts';
import type { SystemSettings } from '../../../../../electron/contract/system-settings.ts';
import { joinWithAnd, pluralize, systemName } from '../../../../../electron/contract/wording.ts';

export const ROWS = {
  objectives: 'Objectives',
  server: 'Server',
  cluster: 'Cluster',
  targets: 'Targets',
  backups: 'Backups',
  data: 'Data',
  dataFolders: 'Extra data folders',
  serverFolders: 'Data folders',
  masterKey: 'Master key',
  checks: 'Health checks',
  provision: 'Provisioning',
  dns: 'DNS switch',
  paused: 'Paused after a rebuild',
  exclude: 'Exclusions',
  not_needed: 'Prerequisites not needed',
  sandbox: 'Sandbox',
  standby: 'Standby',
  contacts: 'Contacts',
  remove: 'Remove system',
};

export const VALUES = {
  objectives: (rto: string, rpo: string) =>
    `Recovery time (RTO) ${rto || 'not set'}, data loss (RPO) ${rpo || 'not set'}`,
  every: (interval: string) => `Rehearsal every ${interval}`,
  speed: (speed: string) => `Link speed ${speed}`,
  site: (title: string, hasKey: boolean) => (hasKey ? `${title}, with a read-only key for the nightly run` : title),
  parameters: (count: number) => (count === 0 ? '' : pluralize(count, 'parameter', 'parameters')),
  notNeeded: (reason: string) => `Not needed: ${reason}`,
  noMasterKey: 'Not set. Every secret is tried on encrypted data.',
  compared: 'None. The rebuild is compared with production.',
  unverified: 'This text is not known to come from the data.',
};

export const BACKUPS = {
  located: ({ name, at, or_at }: SystemSettings['backups'][number]) =>
    `${name}: ${at.at}${or_at === null ? '' : `, or ${or_at.at}`}`,
  restored: ({ type, name, restored_from: backup }: SystemSettings['data'][number]) =>
    `${type} ${name}: ${backup === null ? 'not backed up' : `restored from backup ${backup}`}`,
  allExcluded: 'All data is excluded.',
  addSecond: 'Add location…',
  editSecond: 'Second location…',
  second: 'Second location of the backups',
  named: (name: string) => `Backup ${name}`,
  help: {
    at: 'Enter a folder, a pattern or a URL. A folder keeps the current file pattern. Rehearse again after a change.',
    or_at:
      'A recovery uses this location if the first is unreachable or empty. Blackstart does not copy backups to it. To remove it, clear the field.',
  },
  select: 'Select backup…',
  selectTitle: 'Select backup',
  data: {
    label: 'Data',
    hint: 'New data appears here after a snapshot refresh. Its backup is tested before it is saved.',
  },
  where: {
    legend: 'Search in',
    options: [
      { value: 'own', label: 'This system’s backups' },
      { value: 'other', label: 'Another location' },
    ],
  } as const,
  encrypted: 'Encrypted backup',
  found: 'Possible backups',
  needChoice: 'Select one of the backups.',
};

export const CHECKS = {
  count: (count: number) =>
    `${pluralize(count, 'check', 'checks')}. Ready and the cutover need ${count === 1 ? 'it' : 'all of them'} to pass.`,
  uncovered: (services: readonly UncoveredService[], hasScript: boolean) =>
    `Not covered${hasScript ? ', unless by your script' : ''}: ${services.map(describeUncovered).join(', ')}.`,
  actions: 'Actions',
  expects: (text: string) => `The answer must contain “${text}”.`,
  direct: 'It asks the new site directly, and never runs on production.',
  shared: (systems: readonly string[]) => `Shared with ${joinWithAnd(systems.map(systemName))}.`,
  programs: (programs: readonly string[]) => `Needs ${programs.join(', ')}.`,
  notSafe: 'Not marked as safe',
  failedOf: (summary: HealthSummary, all: number) =>
    summary.failed > 0 ? `${summary.failed} of ${all} failed` : `${summary.passed} of ${all} passed`,
  onProduction: (summary: HealthSummary) => `On production: ${describeHealth(summary)}`,
  add: 'Add…',
  addTitle: 'Add a health check',
  editTitle: 'Edit the health check',
  propose: {
    button: 'Propose checks…',
    title: 'Propose checks',
    help: 'Blackstart tries the server’s DNS zones, web sites and known protocols on production, without any secret. It adds those that pass.',
  },
  remove: {
    button: 'Remove…',
    title: 'Remove the health check',
    help: 'A recovery then no longer shows whether this works.',
  },
  safe: {
    button: 'Mark as safe…',
    title: 'Mark as safe',
    help: 'It then runs on production: now, and after each refresh. Do this only if it changes nothing there.',
  },
  unsafe: {
    button: 'Mark as not safe…',
    title: 'Mark as not safe',
    help: 'It then only runs in rehearsals and recoveries.',
  },
  alsoFor: (systems: readonly string[]) => `This also applies to ${joinWithAnd(systems.map(systemName))}.`,
};

export const SCRIPTS = {
  none: { provision: 'Manual. A recovery asks for the new address.', dns: 'Manual. The cutover lists the records.' },
  hints: {
    provision: 'It creates the machines, and writes one SYSTEM=ADDRESS line for each to $TARGETS_FILE.',
    dns: 'It runs when you confirm the cutover, and finds the changed records as JSON in $RECORDS_FILE.',
  },
  rehearsal: {
    label: 'Rehearsal script (optional)',
    hint: 'A rehearsal runs it instead, with the same files and variables, and with network access.',
  },
  rehearsed: (script: string | undefined) => (script === undefined ? 'Not rehearsed.' : `Rehearsals run ${script}.`),
  others: 'Also use it for',
  add: 'Add…',
  replace: 'Replace…',
  remove: 'Remove…',
  removeTitle: 'Remove script',
  removeHelp: 'This step of the recovery becomes manual. Other systems keep the script.',
};

export const NEW_CHECK = {
  kind: 'Kind',
  kinds: {
    'client-page': 'Page, from a client',
    protocol: 'Protocol, from a client',
    dns: 'DNS zone, from a client',
    script: 'Script, from a client',
    page: 'Page, directly on the new site',
    query: 'SQL query',
    command: 'Command on the new site',
  },
  fromClient: 'It runs outside the server, with the site’s own DNS.',
  direct: 'It never runs on production. An expected text shows that the data is back.',
  name: { label: 'Check name', hint: 'Say what users must be able to do, such as “Staff can sign in”.' },
  url: 'URL',
  status: 'Expected status',
  contains: 'Expected text',
  refused: 'The server must turn the client away',
  protocol: 'Protocol',
  port: 'Port',
  zone: { label: 'Zone', hint: 'Each of its names that led to your servers must lead to a live one.' },
  script: 'Script',
  results: 'Each “ok” or “not ok” line of its output is a result. Without any, its exit status counts.',
  stored: 'The script, its files and its variables are saved in the credential store, and go into the kit encrypted.',
  file: (number: number) => `File ${number}`,
  addFile: 'Add file',
  variable: (number: number) => `Variable ${number}`,
  value: (number: number) => `Value ${number}`,
  addVariable: 'Add variable',
  remove: 'Remove',
  systems: 'Other systems that the script uses',
  safe: 'It changes nothing, so it may also run on production',
  needName: 'Enter a name for the check.',
  nameTaken: 'A check with this name exists. Saving replaces it.',
  needStatus: 'Enter a status from 100 to 599.',
  needPort: 'Enter a port from 1 to 65535.',
  needZone: 'Enter the name of a zone, such as corp.example.',
  needScript: 'Select the script.',
  needVariable: 'Enter the name and the value of each variable.',
};

export const DEPENDENCIES = {
  help: 'These systems are recovered first. A dependency that was found in production stays until you add it under Exclusions.',
  dependents: (names: readonly string[]) => `Required by ${names.join(', ')}`,
  unknown: (name: string) => `${name} was not found on this laptop.`,
  cycle: (cycle: readonly string[]) =>
    `Circular dependency: ${describeCycle(cycle)}. The recovery order ignores it until you remove one of these dependencies.`,
};

export const CONTACT = {
  help: 'These people are called in an incident, and are listed in the recovery plan. Systems in one folder share the list.',
  numbered: (number: number) => `Contact ${number}`,
  name: 'Contact name',
  phone: 'Phone',
  email: 'Email',
  add: 'Add contact',
  remove: 'Remove',
  needName: 'Enter the contact’s name.',
  needUnique: 'Two contacts have the same name.',
  needWay: 'Enter a phone number or an email address.',
};

export const REMOVE = {
  summary: 'Deletes its snapshots and secrets from this laptop. Backups and reports are kept.',
  button: 'Remove…',
  title: (name: string) => `Remove ${name}`,
  consent: 'I no longer need to recover this system from this laptop',
  needConsent: 'Confirm the removal.',
  refused: 'This system cannot be removed now.',
};

export const SANDBOX = {
  choose: 'Choose sandbox server…',
  none: 'None. Rehearsals run on this laptop.',
  title: 'Sandbox server',
  address: { label: 'SSH address', placeholder: 'root@sandbox.example.com' },
  hint: (isSet: boolean) =>
    isSet
      ? 'To rehearse on this laptop again, clear the field.'
      : 'A Linux server that is not production. Dependencies and dependents get the same server.',
  sudo: 'Use sudo',
  needAddress: 'Enter the address of the server.',
  save: 'Test and save',
  remove: 'Use this laptop',
  trust: 'Accept host key',
};

export const STANDBY = {
  none: 'None. A recovery restores all data onto an empty server.',
  title: 'Standby',
  address: { label: 'SSH address', placeholder: 'root@standby.example.com' },
  hint: (isSet: boolean) =>
    isSet
      ? 'To remove the standby and its data, clear the field.'
      : 'An empty server of production’s release. It serves the whole server, with its containers.',
  remove: 'Remove standby and data',
};

export const EDIT = {
  edit: 'Edit…',
  add: 'Add…',
  none: 'None',
  buttonOf: (label: string, row: string) => `${label} (${row})`,
  rto: { label: 'RTO', hint: 'Recovery time objective: the maximum downtime, such as 90 min or 4 h.' },
  rpo: { label: 'RPO', hint: 'Recovery point objective: the maximum data loss, such as 24 h.' },
  linkSpeed: {
    label: 'Link speed',
    hint: 'The upload speed from this laptop to the target, such as 100 Mbit/s. If empty, the last measured speed is used.',
  },
  every: {
    label: 'Rehearse every',
    hint: 'For example, 2 weeks, 3 months or 1 year. The due date is shown under Exercises.',
  },
  dataFolders: {
    label: 'Folders',
    hint: 'Paths on the server that Blackstart did not find, separated by commas, such as /var/mail.',
  },
  serverFolders: {
    label: 'Folders',
    hint: 'These come from a backup even if they are small enough for the snapshot. Separate them with commas.',
  },
  paused: 'These services stay stopped after a rebuild until you release them. Timers are always paused.',
  exclude:
    'Enter a reason to exclude an item, such as “Rebuilt at startup”, or clear it to include the item again. Excluded data is lost in a rebuild. A change to a service applies from the next snapshot.',
  not_needed:
    'Enter why the system needs no such prerequisite, such as “TLS ends at the load balancer”. To require it again, clear the field.',
  needsRehearsal:
    'After a change, run the checks and rehearse again. Earlier rehearsals did not test this health check.',
  textIsSearched: 'Saving tests the backups, to verify that the expected text comes from the data.',
  needValue: (label: string) => `Enter a value for “${label}”.`,
  other: {
    label: 'Other item',
    hint: 'A name that a check suggests, such as file:/srv/app/cache.db.',
  },
  reason: 'Reason',
  needReason: 'Enter a reason.',
  unchanged: 'No changes to save.',
  save: 'Save changes',
};
