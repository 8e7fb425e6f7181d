/** Prints the proposal: the decisions and the table of a server, or the details of one system and what else runs there. */
import {
  type ProposedFinding,
  viewProposal,
  describeObjectives,
  describeServer,
  type ProposedRow,
  selectedDetails,
  type ServerProposal,
} from '../../contract/add-server.ts';
import { describeSavedCredentials } from '../../contract/add-system.ts';
import { pluralize } from '../../contract/wording.ts';
import { formatColumns } from '../format-columns.ts';
import type { Terminal } from '../terminal.ts';
import { systemIdOf } from '../../engine/features/system-plan/own-systems.ts';
import type { Draft, NightlyOffer, ServerDraft } from './draft.ts';
import { describeUnusable, printProposal, describeLogins } from './print-proposal.ts';
import { describeFreeSpace, describeSnapshotCopy } from '../../contract/disk-space.ts';
import { printRequirements } from '../print-requirements.ts';
import { isCluster } from '../../contract/cluster-address.ts';
import { describeFinding, labelOf, nameOwners, ownerOf } from '../../contract/findings.ts';
import { shellWord } from '../../contract/quoting.ts';

const MARKS: Readonly<Record<ProposedRow['state'], string>> = {
  selected: '[x]',
  unselected: '[ ]',
  added: ' ✓',
  unreadable: ' ✕',
};

function paintData(terminal: Terminal, { state, text }: ProposedRow['data']): string {
  if (state === 'none') return text;
  return state === 'ok' ? `${terminal.paint('green', '✓')} ${text}` : terminal.paint('red', `✕ ${text}`);
}

/**
 * Returns the options that make the decision without a prompt.
 * @param prefix With --all, an option starts with the system and a slash.
 */
function describeOptions({ decision, prerequisite }: ProposedFinding, prefix: string): string[] {
  if (decision === undefined) return [];
  if (decision.kind === 'not-protected') return [`To ignore it: --ignore ${shellWord(decision.item)}=REASON`];
  if (prerequisite === 'tls') return [`If it needs no certificate: --not-needed ${prefix}tls=REASON`];
  const key = decision.kind === 'data' ? decision.item : decision.exclusion;
  if (key === undefined) return [];
  const name = shellWord(`${prefix}${key}`);
  return [`Use ${decision.kind === 'data' ? `--backup-for ${name}=PATH, or ` : ''}--exclude ${name}=REASON`];
}

/** The commands that `printFindings` offers need a saved system, so a proposal numbers its decisions instead. */
export function printProposedFindings(
  terminal: Pick<Terminal, 'line' | 'paint' | 'interactive'>,
  proposal: Pick<ServerProposal, 'findings'>,
  { yes, all }: Pick<ServerDraft['options'], 'yes' | 'all'>,
): void {
  const { decisions, others } = viewProposal(proposal);
  const isAsked = terminal.interactive && yes !== true;
  const headOf = (finding: ProposedFinding): string => `${nameOwners(finding)}: ${labelOf(finding)}.`;
  if (others.length > 0) terminal.line('', 'Notes');
  for (const finding of others) terminal.line(`    ${headOf(finding)} ${describeFinding(finding)}`);
  if (decisions.length > 0) terminal.line('', 'Needs a decision');
  for (const [index, finding] of decisions.entries()) {
    terminal.line(
      `${`d${index + 1}`.padEnd(4)}${terminal.paint('amber', headOf(finding))} ${describeFinding(finding)}`,
    );
    const options = isAsked ? [] : describeOptions(finding, all === true ? `${ownerOf(finding)}/` : '');
    for (const line of options) terminal.line(`    ${line}`);
  }
}

function printTable(terminal: Terminal, { server, rows, os_items: osItems }: ServerProposal): void {
  const cells = rows.map((row, index) => [
    String(index + 1),
    MARKS[row.state],
    row.name,
    row.runs_as,
    row.address || '-',
    row.depends_on.join(', ') || '-',
    paintData(terminal, row.data),
  ]);
  terminal.line('', ...formatColumns([['', '', 'System', 'Runs as', 'Address', 'Depends on', 'Data'], ...cells]));
  const whole = isCluster(server) ? 'Kubernetes itself' : 'the operating system';
  if (osItems > 0) terminal.line('', `${pluralize(osItems, 'other item is', 'other items are')} part of ${whole}.`);
}

function printTotals(terminal: Terminal, proposal: ServerProposal): void {
  const selected = selectedDetails(proposal);
  if (selected.length === 0) return;
  const { copy_bytes: bytes, free_bytes: free } = proposal;
  const folders = new Set(selected.map(({ settings }) => settings.into));
  for (const one of selected)
    for (const line of describeLogins(one.proposal, one.settings, `${systemIdOf(one.settings.name)}/`))
      terminal.line(terminal.paint('amber', line));
  terminal.line(
    '',
    `Recovery time and recovery point objectives: ${describeObjectives(proposal)}.`,
    `${describeSnapshotCopy(bytes)} (${describeFreeSpace(free, bytes)}).`,
    'Config files and secrets are encrypted. The backups stay where they are.',
    ...new Set(selected.flatMap((one) => describeSavedCredentials(one.proposal, one.settings) ?? [])),
    `The system files and runbooks will be saved in ${[...folders].join(', ')}.`,
  );
}

function printNamed(terminal: Terminal, named: Draft, proposal: ServerProposal): void {
  printProposal(terminal, named.proposal, named.settings);
  printProposedFindings(terminal, proposal, named.server.options);
  printProposedBackups(terminal, proposal);
  const advice = isCluster(proposal.server)
    ? 'The cluster runs more. To add all of it, use --all instead of a name, and leave out the namespace.'
    : 'The server runs more. To add all of it, use --all instead of a name.';
  if (viewProposal(proposal).decisions.some(({ code }) => code === 'not-protected')) terminal.line('', advice);
  terminal.line('');
}

export function describeNightly(nightly: ServerProposal['nightly'], { wantsNightly }: NightlyOffer): string {
  if (nightly.is_scheduled) return `The nightly test at ${nightly.at} covers all systems.`;
  if (wantsNightly) return `A nightly test will be scheduled on this laptop, at ${nightly.at}.`;
  return 'No nightly test will be scheduled. To schedule one, add --nightly.';
}

function printProposedBackups(terminal: Terminal, proposal: ServerProposal): void {
  for (const { at, description } of proposal.proposed_backups ?? [])
    terminal.line(
      '',
      terminal.paint('amber', `Proposed backup, not tested: ${at}`),
      `    ${description}`,
      `    To connect to it, add --backups ${shellWord(at)}, or --backups-from-jobs.`,
    );
}

export function printDraft(terminal: Terminal, draft: ServerDraft): void {
  const { proposal, named } = draft;
  if (named === undefined) {
    const { headline, detail } = describeServer(proposal);
    terminal.line('', terminal.paint('bold', headline), detail);
    for (const note of describeUnusable(proposal.backups)) terminal.line('', terminal.paint('amber', note));
    printProposedFindings(terminal, proposal, draft.options);
    printProposedBackups(terminal, proposal);
    printTable(terminal, proposal);
    printTotals(terminal, proposal);
  } else printNamed(terminal, named, proposal);
  terminal.line(describeNightly(proposal.nightly, draft));
  printRequirements(terminal, 'cluster', proposal.requirements);
}
