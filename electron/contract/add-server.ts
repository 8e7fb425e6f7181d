/** The proposal for everything that one scan has found. Adding one system is the same, with one row selected. */
import { z } from 'zod';
import { AddedSystem, AddSettings, FoundBackup, SystemProposal } from './add-system.ts';
import { Finding, findingsFor, isOpen } from './findings.ts';
import { pluralize } from './wording.ts';
import { isLostAddress } from './lost-server.ts';

export const NIGHTLY_TIME = '03:30';

export const ProposedRow = z.object({
  /** Stable between scans, and when the system is renamed. */
  id: z.string(),
  name: z.string(),
  /** A row is `added` if it is a system already. That and an `unreadable` one cannot be selected. */
  state: z.enum(['selected', 'unselected', 'added', 'unreadable']),
  /** For example "Compose, 3 services". */
  runs_as: z.string(),
  /** Host names, ports or "Internal". Empty if it has none. */
  address: z.string(),
  /** Display names. */
  depends_on: z.array(z.string()),
  data: z.object({ state: z.enum(['ok', 'open', 'none']), text: z.string() }),
  /** Null unless the row is selected. `proposal.settings` are the proposed ones, and `settings` the chosen ones. */
  details: z.object({ proposal: SystemProposal, settings: AddSettings }).nullable(),
});
export type ProposedRow = z.infer<typeof ProposedRow>;

/** The key under which a reason in the row's `exclude` settles the decision. */
const exclusion = z.string().optional();

/** How a finding is settled before its system is saved. None blocks the confirmation. What is left open shows in the status afterwards. */
export const Decision = z.discriminatedUnion('kind', [
  /** The data item has no backup, or its backup lacks a part. Select another one, or exclude the item. */
  z.object({ kind: z.literal('data'), row: z.string(), item: z.string() }),
  /** The row needs something that is not being added. `provider` is the row to select, if there is one. */
  z.object({ kind: z.literal('need'), row: z.string(), provider: z.string().nullable(), exclusion }),
  /** The row could not be read, or a part of it would not come back. Fix the server, then scan again. */
  z.object({ kind: z.literal('problem'), row: z.string(), exclusion }),
  /** Ignore the item, or select `row` if it is not null. */
  z.object({ kind: z.literal('not-protected'), item: z.string(), row: z.string().nullable() }),
]);
export type Decision = z.infer<typeof Decision>;

export const ProposedFinding = Finding.extend({ decision: Decision.optional() });
export type ProposedFinding = z.infer<typeof ProposedFinding>;

/** Another host that gives these systems a database, names, logins or secrets. `from` is the likely address for its scan. */
export const NextServer = z.object({ host: z.string(), from: z.string(), needed_by: z.array(z.string()) });
export type NextServer = z.infer<typeof NextServer>;

/** A repository that a job on the server writes to. Production names it, so it is not contacted without consent. */
export const ProposedBackup = z.object({ at: z.string(), job: z.string(), description: z.string() });
export type ProposedBackup = z.infer<typeof ProposedBackup>;

export const ServerProposal = z.object({
  /** The host or cluster. Null if a local file was read. */
  server: z.string().nullable(),
  findings: z.array(ProposedFinding),
  /** In recovery order. */
  rows: z.array(ProposedRow),
  /** How many services, ports and jobs are part of the operating system. */
  os_items: z.int(),
  backups: z.array(FoundBackup),
  /** Backups that were tested on this laptop before, and may belong to these systems. */
  known_backups: z.array(z.string()),
  /** Those that have not been searched yet. */
  proposed_backups: z.array(ProposedBackup).optional(),
  /** True if there is data, and no location has been searched for its backups yet. */
  needs_backups: z.boolean(),
  next_servers: z.array(NextServer),
  /** What an empty cluster must provide for the selected rows. Empty for a server. */
  requirements: z.array(z.object({ label: z.string(), value: z.string() })).optional(),
  /** If `is_scheduled`, this data folder has a nightly run at that time already, and none is offered. */
  nightly: z.object({ at: z.string(), is_scheduled: z.boolean() }),
  /** The size of the distinct images of the selected rows. Null if one is unknown. */
  copy_bytes: z.number().nullable(),
  free_bytes: z.number(),
});
export type ServerProposal = z.infer<typeof ServerProposal>;

export const AddedServer = z.object({
  systems: z.array(AddedSystem),
  /** The selected rows that could not be added. */
  failed: z.array(z.object({ name: z.string(), problem: z.string() })),
  /** Systems that were added earlier, and now depend on one of these. */
  linked: z.array(z.object({ system: z.string(), depends_on: z.array(z.string()) })),
  /** Systems that were added earlier, and now have the sandbox cluster too. */
  with_new_sandbox: z.array(z.string()).optional(),
  next_servers: z.array(NextServer),
  /** Null unless the nightly run was asked for. If it is scheduled, `problems` say why it may fail. */
  nightly: z.object({ at: z.string(), is_scheduled: z.boolean(), problems: z.array(z.string()) }).nullable(),
});
export type AddedServer = z.infer<typeof AddedServer>;

export const NOTHING_ADDED: AddedServer = { systems: [], failed: [], linked: [], next_servers: [], nightly: null };

/** Returns the systems that were added earlier, and need another rehearsal. */
export const listChanged = ({ linked, with_new_sandbox: others = [] }: AddedServer): string[] => [
  ...new Set([...linked.map(({ system }) => system), ...others]),
];

export const selectedDetails = ({ rows }: Pick<ServerProposal, 'rows'>): NonNullable<ProposedRow['details']>[] =>
  rows.flatMap(({ details }) => details ?? []);

export const lacksBackups = ({ needs_backups, findings }: ServerProposal): boolean =>
  needs_backups || findings.some(({ decision }) => decision?.kind === 'data');

/** Splits the findings into those that need a decision, and all others. */
export function viewProposal({ findings }: Pick<ServerProposal, 'findings'>) {
  const shown: ProposedFinding[] = findingsFor('proposal', findings);
  const isUndecided = (one: ProposedFinding): one is Finding & { decision: Decision } =>
    one.decision !== undefined && isOpen(one);
  return { decisions: shown.filter(isUndecided), others: shown.filter((one) => !isUndecided(one)) };
}

export function describeServer(proposal: ServerProposal): { headline: string; detail: string } {
  const { server, rows, backups } = proposal;
  const { decisions } = viewProposal(proposal);
  const found = `Found ${pluralize(rows.length, 'system', 'systems')}${server === null ? '' : ` on ${server}`}.`;
  const added = rows.filter(({ state }) => state === 'added').length;
  const usable = backups.filter(({ problem }) => problem === null);
  const deferred = usable.filter(({ is_deferred }) => is_deferred).length;
  const tested = usable.length - deferred;
  const headline = [
    found,
    added > 0 && `${pluralize(added, 'was', 'were')} added earlier.`,
    decisions.length > 0 && `${pluralize(decisions.length, 'item needs', 'items need')} a decision.`,
  ];
  const detail = [
    server === null || isLostAddress(server)
      ? 'Production was not contacted, so drift is not checked.'
      : 'Nothing in production was changed.',
    tested > 0 && `${pluralize(tested, 'backup was', 'backups were')} tested.`,
    deferred > 0 &&
      `${pluralize(deferred, 'backup was', 'backups were')} searched, and will be tested by the rehearsal.`,
    proposal.needs_backups && 'No backups are selected yet.',
  ];
  return { headline: headline.filter(Boolean).join(' '), detail: detail.filter(Boolean).join(' ') };
}

/** For example "RTO 4h and RPO 24h". Values that differ between the selected systems are all listed. */
export function describeObjectives(proposal: ServerProposal): string {
  const list = (field: 'rto' | 'rpo'): string =>
    [...new Set(selectedDetails(proposal).map(({ settings }) => settings[field]))].join(' or ');
  return `RTO ${list('rto')} and RPO ${list('rpo')}`;
}
