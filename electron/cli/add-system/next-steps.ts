/** Ends `system add` with the one step that is most urgent. `status` then names the one after it. */
import type { AddedServer } from '../../contract/add-server.ts';
import { type AddedSystem, lacksSandbox } from '../../contract/add-system.ts';
import { addImageArgs, addSandboxArgs, shareSandboxArgs } from '../../contract/setup-commands.ts';
import { joinWithAnd, systemName } from '../../contract/wording.ts';
import { proposeNightly } from '../../engine/features/add-system/nightly-offer.ts';
import { addServerArgs } from '../print-findings.ts';
import type { Session } from '../session.ts';
import type { NextStep } from '../setup-step.ts';
import type { FinishContext } from './context.ts';
import type { Draft } from './draft.ts';

export const hasStopped = ({ rehearsal }: AddedSystem): boolean =>
  rehearsal?.ok === false && rehearsal.run !== null && rehearsal.differences === undefined;

function listRehearsalSteps(
  { options }: FinishContext,
  drafts: readonly Draft[],
  systems: readonly AddedSystem[],
): NextStep[] {
  const lacking = drafts.flatMap((draft) =>
    lacksSandbox(draft.proposal, draft.settings) ? draft.addition.system : [],
  );
  const sandboxes =
    lacking.length > 1 ? [shareSandboxArgs(options.from ?? '', options.kubeconfig)] : lacking.map(addSandboxArgs);
  const withoutImage = drafts.flatMap(({ addition }) => (addition.findMissingImage() === null ? [] : addition.system));
  const due = systems.filter(({ system, rehearsal }) => rehearsal?.ok !== true && !lacking.includes(system));
  const names = due.map(({ system, runbook }) => (due.length === 1 ? runbook : system));
  const what = due.some(({ snapshot }) => snapshot === null) ? 'restore' : 'rebuild';
  return [
    { why: 'To choose a sandbox cluster for rehearsing the whole rebuild', commands: sandboxes },
    { why: 'To add the image of the database for rehearsals', commands: withoutImage.map(addImageArgs) },
    { why: `To rehearse the ${what}`, commands: names.length === 0 ? [] : [['rehearse', ...names]] },
  ];
}

export function printNightlyResult(session: Session, { nightly, systems }: AddedServer): void {
  const { terminal, command } = session;
  if (nightly !== null) {
    const { is_scheduled: isScheduled, at } = proposeNightly(session.writer());
    const result = isScheduled ? `is scheduled for ${at}` : 'could not be scheduled';
    const warning = isScheduled && nightly.problems.length > 0 ? ', but it may fail' : '';
    const problems = nightly.problems.map((problem) => terminal.paint('amber', `  ${problem}`));
    terminal.line('', `The nightly test ${result}${warning}.`, ...problems);
  }
  for (const name of new Set(systems.flatMap((one) => one.unsaved_credentials))) {
    const store = command(['credentials', 'set', name, '--in', 'vault']);
    const text = `The nightly run needs ${name}, but it was not saved or has another value. To store it, run: ${store}`;
    terminal.line(terminal.paint('amber', text));
  }
}

export function findStepAfterAdding(
  context: FinishContext,
  selected: Draft[],
  added: AddedServer,
  signed: boolean,
): NextStep | undefined {
  const { via = '', identity = '', sudo = false } = context.options;
  const { systems } = added;
  const drafts = selected.filter(({ addition }) => systems.some(({ system }) => system === addition.system));
  const unsigned = signed ? [] : systems.flatMap((one) => one.sign_paths);
  const steps: NextStep[] = [
    ...systems.filter(hasStopped).map(({ system, rehearsal }) => ({
      why: `To see why the rehearsal of ${systemName(system)} stopped`,
      commands: [['status', rehearsal?.run ?? '']],
    })),
    {
      why: 'To sign the files after you have read them',
      commands: unsigned.map((path) => ['runbook', 'add', path, '--link', '--sign']),
    },
    ...added.next_servers.map(({ host, from, needed_by: clients }) => ({
      why: `${host} is needed by ${joinWithAnd(clients)}, and is not protected. To add that server`,
      commands: [addServerArgs({ from, via, identity, sudo })],
    })),
    ...listRehearsalSteps(context, drafts, systems),
  ];
  return steps.find(({ commands }) => commands.length > 0);
}
