/** The one confirmation of `system add`. Any other answer changes something, and shows the proposal again. */
import { type Decision, type ProposedRow, viewProposal } from '../../contract/add-server.ts';
import { pluralize } from '../../contract/wording.ts';
import { untilAccepted } from '../ask-line.ts';
import type { Dialog } from '../prove/dialog.ts';
import { QuestionCancelled } from '../question-cancelled.ts';
import { askBackups, askCover, askObjectives, changeSetting, askAboutStore } from './ask-settings.ts';
import { Draft, type NightlyOffer, type ServerDraft } from './draft.ts';
import { printProposal, settingLabelsOf } from './print-proposal.ts';
import { printDraft } from './print-server.ts';
import { withCover } from '../../contract/add-system.ts';
import { EngineError } from '../../contract/errors.ts';
import { proposeNightly } from '../../engine/features/add-system/nightly-offer.ts';
import { describeFinding, type Finding } from '../../contract/findings.ts';
import { isStoreId } from '../../contract/links.ts';

async function openRow(dialog: Dialog, server: ServerDraft, { id, state }: ProposedRow): Promise<boolean> {
  if (state === 'unselected') await server.select(id, true);
  if (state === 'added') dialog.say('To change an existing system, run: blackstart system set NAME');
  if (state === 'unreadable') dialog.say('Fix the problem in production, then run this command again.');
  if (state !== 'selected') return state === 'unselected';
  const draft = new Draft(server, id);
  for (;;) {
    printProposal(dialog.session.terminal, draft.proposal, draft.settings);
    const typed = await dialog.ask(
      `Type a number to change a setting, r to rename ${draft.settings.name}, x to leave it out, or press Enter to go back: `,
    );
    if (typed === 'x') await server.select(id, false);
    if (typed === '' || typed === 'x') return true;
    if (typed === 'r') await askName(dialog, draft);
    else await changeSetting(dialog, draft, typed);
  }
}

async function askName(dialog: Dialog, draft: Draft): Promise<void> {
  const name = await dialog.askValue('Name', draft.settings.name, (text) =>
    /[a-z]/iu.test(text) ? null : 'Enter a name that contains a letter from A to Z.',
  );
  draft.settings = { ...draft.settings, name };
}

async function askExclusion(
  dialog: Dialog,
  server: ServerDraft,
  { row, exclusion }: Extract<Decision, { kind: 'need' | 'problem' }>,
): Promise<boolean> {
  if (exclusion === undefined) return false;
  if (isStoreId(exclusion)) {
    await untilAccepted(dialog.session, () => askAboutStore(dialog, new Draft(server, row), exclusion));
    return true;
  }
  const reason = await dialog.ask(`Reason to exclude ${exclusion} (Enter to skip): `);
  const draft = new Draft(server, row);
  if (reason !== '') draft.settings = withCover(draft.settings, exclusion, { reason });
  return reason !== '';
}

/** Returns true if the row was added. A command that names one system adds no other. */
async function offerRow(dialog: Dialog, server: ServerDraft, id: string | null): Promise<boolean> {
  const row = server.proposal.rows.find((one) => one.id === id);
  if (row === undefined) return false;
  if (server.named === undefined) return (await dialog.agrees(`Add ${row.name}?`)) && openRow(dialog, server, row);
  dialog.say(`To add ${row.name} too, use --all instead of a name.`);
  return false;
}

async function decide(
  dialog: Dialog,
  server: ServerDraft,
  finding: Finding & { decision: Decision },
): Promise<boolean> {
  const { decision } = finding;
  dialog.say(describeFinding(finding));
  switch (decision.kind) {
    case 'data': {
      const draft = new Draft(server, decision.row);
      const item = draft.proposal.data.find(({ id }) => id === decision.item);
      if (item !== undefined) await askCover(dialog, draft, item);
      return true;
    }
    case 'need':
      return (await offerRow(dialog, server, decision.provider)) || askExclusion(dialog, server, decision);
    case 'problem': {
      if (decision.exclusion !== undefined) return askExclusion(dialog, server, decision);
      if (finding.prerequisite !== 'tls') {
        dialog.say('Fix this, then run the command again. You can also continue, and fix it later.');
        return false;
      }
      const draft = new Draft(server, decision.row);
      return changeSetting(dialog, draft, String(settingLabelsOf(draft.proposal).indexOf('TLS') + 1));
    }
    case 'not-protected':
      if (await offerRow(dialog, server, decision.row)) return true;
      await untilAccepted(dialog.session, async () => {
        const reason = await dialog.ask('Reason to ignore it (Enter to skip): ');
        if (reason !== '') server.addition.ignore(decision.item, reason);
      });
      return true;
  }
}

/** Returns true if the proposal may have changed. */
async function change(dialog: Dialog, server: ServerDraft, typed: string): Promise<boolean> {
  const { proposal, named } = server;
  const finding = viewProposal(proposal).decisions.find((_, index) => typed === `d${index + 1}`);
  if (finding !== undefined) return decide(dialog, server, finding);
  if (named !== undefined) return changeSetting(dialog, named, typed);
  const row = proposal.rows[Number(typed) - 1];
  if (row !== undefined) return openRow(dialog, server, row);
  const [first] = server.selected;
  if (first === undefined || !['b', 'o'].includes(typed)) return false;
  if (typed === 'b') await askBackups(dialog, server);
  else server.addition.editAll(await askObjectives(dialog, first.settings));
  return true;
}

function listKeys({ proposal, named }: ServerDraft): string[] {
  const decisions = viewProposal(proposal).decisions.length === 0 ? [] : ['d1 for the first decision'];
  if (named !== undefined) return [...decisions, 'a number to change a setting'];
  return [...decisions, 'a number for a system', 'b for more backups', 'o for RTO and RPO'];
}

function describeAction({ named, selected }: ServerDraft): string {
  if (named !== undefined) return `${named.proposal.change === 'new' ? 'add' : 'update'} ${named.settings.name}`;
  return selected.length === 0
    ? 'save the decisions'
    : `add and sign ${pluralize(selected.length, 'system', 'systems')}`;
}

/** @throws QuestionCancelled if the user quits. */
export async function confirmDraft(dialog: Dialog, server: ServerDraft, isShown: boolean): Promise<void> {
  for (let hasChanged = !isShown; ;) {
    if (hasChanged) printDraft(dialog.session.terminal, server);
    const typed = await askConfirmation(dialog, server, describeAction(server), listKeys(server));
    if (typed === null) return;
    hasChanged = await change(dialog, server, typed);
  }
}

/**
 * @returns What was typed instead of confirming, or null.
 * @throws QuestionCancelled if the user quits.
 */
export async function askConfirmation(dialog: Dialog, offer: NightlyOffer, action: string, keys: readonly string[]) {
  const { is_scheduled: isScheduled } = proposeNightly(dialog.session.writer());
  for (;;) {
    await dialog.discardTypedLines();
    const toggle = isScheduled ? [] : [`t for ${offer.wantsNightly ? 'no' : 'a'} nightly test`];
    dialog.say(`\nType ${[...keys, ...toggle].join(', ')}, or q to quit.`);
    const nightly = offer.wantsNightly ? ', and to schedule the nightly test' : '';
    const typed = (await dialog.ask(`Press Enter to ${action}${nightly}: `)).toLowerCase();
    if (['y', 'yes', ''].includes(typed)) return null;
    if (['q', 'quit', 'n', 'no'].includes(typed)) throw new QuestionCancelled('declined');
    if (typed !== 't') return typed;
    offer.wantsNightly = !offer.wantsNightly && !isScheduled;
  }
}

export const cancelled = (): EngineError =>
  new EngineError('waiting', 'The command was cancelled, and nothing was added.', {
    hint: 'Run it again to add the system.',
  });

export const notConfirmed = (): EngineError =>
  new EngineError('waiting', 'Nothing was added, because the proposal is not confirmed.', {
    hint: 'Add --yes to accept it.',
  });
