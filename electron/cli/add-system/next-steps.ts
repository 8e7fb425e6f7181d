/** Prints what is left to do after `system add`. */
import type { AddedServer } from '../../contract/add-server.ts';
import { type AddedSystem, lacksSandbox, nightlyAccessOf } from '../../contract/add-system.ts';
import { addSandboxArgs, SHARE_SNAPSHOT_KEY, shareSandboxArgs } from '../../contract/setup-commands.ts';
import { joinWithAnd, systemName } from '../../contract/wording.ts';
import { addServerArgs } from '../print-findings.ts';
import type { Session } from '../session.ts';
import type { FinishContext } from './context.ts';
import type { Draft } from './draft.ts';
import { proposeNightly } from '../../engine/features/add-system/nightly-offer.ts';
import { addressOfCluster } from '../../contract/cluster-address.ts';
import { isLostAddress } from '../../contract/lost-server.ts';

export const hasStopped = ({ rehearsal }: AddedSystem): boolean =>
  rehearsal?.ok === false && rehearsal.run !== null && rehearsal.differences === undefined;

/** Prints nothing without a command. */
function advise({ terminal, command }: Session, what: string, ...commands: readonly string[][]): void {
  const lines = new Set(commands.map((args) => `  ${command(args)}`));
  if (lines.size > 0) terminal.line('', `${what}, run:`, ...lines);
}

function adviseRehearsals(
  { session, options }: FinishContext,
  drafts: readonly Draft[],
  systems: readonly AddedSystem[],
): void {
  for (const { system, rehearsal } of systems.filter(hasStopped))
    advise(session, `To see why the rehearsal of ${systemName(system)} stopped`, ['status', rehearsal?.run ?? '']);
  const lacking = drafts.flatMap((draft) =>
    lacksSandbox(draft.proposal, draft.settings) ? draft.addition.system : [],
  );
  const commands =
    lacking.length > 1 ? [shareSandboxArgs(options.from ?? '', options.kubeconfig)] : lacking.map(addSandboxArgs);
  advise(session, 'To choose a sandbox cluster for rehearsing the whole rebuild', ...commands);
  const due = systems.filter(({ system, rehearsal }) => rehearsal?.ok !== true && !lacking.includes(system));
  const names = due.map(({ system, runbook }) => (due.length === 1 ? runbook : system));
  const what = due.some(({ snapshot }) => snapshot === null) ? 'restore' : 'rebuild';
  if (names.length > 0) advise(session, `To rehearse the ${what}`, ['rehearse', ...names]);
}

function adviseNightly(session: Session, { nightly }: AddedServer): void {
  const { terminal } = session;
  const { is_scheduled: isScheduled, at } = proposeNightly(session.writer());
  if (nightly !== null) {
    const result = isScheduled ? `is scheduled for ${at}` : 'could not be scheduled';
    const warning = isScheduled && nightly.problems.length > 0 ? ', but it may fail' : '';
    const problems = nightly.problems.map((problem) => terminal.paint('amber', `  ${problem}`));
    terminal.line('', `The nightly test ${result}${warning}.`, ...problems);
  }
  if (!isScheduled)
    advise(session, 'Nothing is tested automatically yet. To schedule the nightly test', ['timer', 'set']);
  else if (nightly !== null) advise(session, 'To get its results by email', ['timer', 'set', '--mail', 'ADDRESS']);
}

function adviseAccess({ session, options }: FinishContext, drafts: readonly Draft[]): void {
  const remote = drafts.filter(({ proposal }) => proposal.host !== null && !isLostAddress(proposal.host));
  const [first] = remote;
  if (first === undefined) return;
  const commands = remote.map(({ proposal, addition: { system } }) => {
    const all = proposal.source === 'kubernetes' ? addressOfCluster(proposal.host ?? '') : '--all';
    return ['system', 'access', options.all === true ? all : system, '--install'];
  });
  advise(session, `To let the nightly run read production with ${nightlyAccessOf(first.proposal)}`, ...commands);
  if (first.proposal.source === 'kubernetes')
    session.terminal.line(
      'That role cannot compare data, so a system with data then needs a health check. To allow it, add --exec.',
    );
}

export function printNextSteps(context: FinishContext, selected: Draft[], added: AddedServer, signed: boolean): void {
  const { session, options } = context;
  const { via = '', identity = '', sudo = false } = options;
  const { systems } = added;
  const drafts = selected.filter(({ addition }) => systems.some(({ system }) => system === addition.system));
  for (const { host, from, needed_by: clients } of added.next_servers) {
    const args = addServerArgs({ from, via, identity, sudo });
    advise(session, `${host} is needed by ${joinWithAnd(clients)}, and is not protected. To add that server`, args);
  }
  adviseRehearsals(context, drafts, systems);
  const unsigned = signed ? [] : systems.flatMap((one) => one.sign_paths);
  const signings = unsigned.map((path) => ['runbook', 'add', path, '--link', '--sign']);
  advise(session, 'To sign the files after you have read them', ...signings);
  const people = session.writer().people.list();
  if (!people.some(({ revoked_at }) => revoked_at === null)) {
    const args = ['people', 'enroll', 'YOUR NAME', '--role', 'operator'];
    advise(session, 'A live recovery requires an enrolled operator, and nobody is enrolled. To enroll yourself', args);
  }
  for (const name of new Set(systems.flatMap((one) => one.unsaved_credentials))) {
    const args = ['credentials', 'set', name, '--in', 'vault'];
    advise(session, `The nightly run needs ${name}, but it was not saved or has another value. To store it`, args);
  }
  adviseNightly(session, added);
  const fresh = drafts.filter(({ proposal }) => proposal.change !== 'extend');
  adviseAccess(context, fresh);
  if (fresh.length > 0)
    advise(session, 'Snapshots cannot be opened without their key. To print key shares of it', SHARE_SNAPSHOT_KEY);
}
