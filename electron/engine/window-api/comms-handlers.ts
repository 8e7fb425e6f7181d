/**
 * IPC handlers for messages and contacts: contact cards, file exports and the printed call tree. They never send
 * anything.
 */
import { writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { AudienceContacts, ContactBook, OutgoingMessage } from '../../contract/comms.ts';
import { EngineError } from '../../contract/errors.ts';
import { runbookOf } from '../recovery/run/state/plan.ts';
import type { RunState } from '../recovery/run/state/state.ts';
import type { Audience, Runbook } from '../../contract/runbook.ts';
import { markOutgoingMessage } from '../../contract/tabletop/mask-contacts.ts';
import { callTreePaper } from '../recovery/comms/call-tree.ts';
import { redactContacts, createContactBooks, readAudienceContacts } from '../recovery/comms/contact-cards.ts';
import { composeMail, composePlainText, splitRecipients } from '../recovery/comms/mail.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import type { Clock } from '../base/platform/clock.ts';
import { findFrozenRunbook } from '../recovery/run/rules/template-variables.ts';
import type { RunManager } from '../recovery/run/manager/run-manager.ts';
import type { Handlers } from './serve-page.ts';
import { hintForWriting } from '../base/files/path-hint.ts';

export interface CommsHandlerDeps extends Pick<DataFolder, 'exportPaper'> {
  clock: Clock;
  library: Pick<DataFolder['library'], 'list'>;
  /** @throws EngineError `not-found` if no data folder contains the run. */
  runsOf(run: string): Pick<RunManager, 'stateOf'>;
}

export function commsHandlers(host: CommsHandlerDeps) {
  return {
    'comms.contacts': ({ run, audience, step }) =>
      peopleOf(host, host.runsOf(run).stateOf(run), audience, step ?? null),
    'comms.write': async (message) => writeMessage(host, message),
    'contacts.view': () => ({ books: books(host) }),
    'contacts.tree': ({ path }) => {
      const wanted = books(host).filter((book) => path === undefined || book.path === path);
      if (wanted.length === 0)
        throw new EngineError(
          'not-found',
          path === undefined ? 'No runbook uses a contacts file.' : `No runbook uses the contacts file ${path}.`,
          { hint: 'Reference the contacts file in a runbook.' },
        );
      return { html: host.exportPaper(callTreePaper(wanted, new Date(host.clock.now()))) };
    },
  } satisfies Partial<Handlers>;
}

function books({ library, clock }: CommsHandlerDeps): ContactBook[] {
  const indexed = library
    .list()
    .flatMap(({ runbook, path }): { runbook: Runbook; folder: string }[] =>
      runbook === null ? [] : [{ runbook, folder: dirname(path) }],
    );
  return createContactBooks(indexed, clock.now());
}

function audienceOf(
  runState: RunState,
  id: string,
  step: string | null,
): { audience: Audience; runbook: Runbook; folder: string } {
  const scope = step === null ? '' : runState.steps.get(step)?.plan.scope;
  if (scope === undefined)
    throw new EngineError('not-found', `Step "${step ?? ''}" was not found in this run.`, {
      hint: 'Select a step from this run.',
    });
  const runbook = runbookOf(runState.plan, scope);
  const audience = runbook.audiences.find((one) => one.id === id);
  if (audience === undefined)
    throw new EngineError('not-found', `Runbook ${runbook.front.id} has no audience "${id}".`, {
      hint: 'Select an audience from this runbook.',
    });
  return { audience, runbook, folder: findFrozenRunbook(runState, scope).folder };
}

function peopleOf({ clock }: CommsHandlerDeps, runState: RunState, id: string, step: string | null): AudienceContacts {
  const { audience, runbook, folder } = audienceOf(runState, id, step);
  const contacts = readAudienceContacts(runbook, folder, audience, clock.now());
  return runState.mode === 'tabletop' ? redactContacts(contacts) : contacts;
}

/**
 * Messages exported during an exercise are always marked as such, even if the draft was edited. Tabletop messages have
 * no recipients.
 */
async function writeMessage(
  host: CommsHandlerDeps,
  { run, audience: id, step, format, subject, text, path }: OutgoingMessage,
): Promise<{ path: string; left: string[] }> {
  const runState = host.runsOf(run).stateOf(run);
  const { audience } = audienceOf(runState, id, step);
  const { people } = peopleOf(host, runState, id, step);
  const words = markOutgoingMessage(runState.mode, subject, text);
  const nobody = runState.mode === 'tabletop';
  const mail = {
    run: runState.id,
    from: runState.operator,
    to: people,
    ...words,
    exercise: nobody,
    at: new Date(host.clock.now()),
  };
  const ways = people.flatMap(({ name, phone, sms, email }) =>
    [phone, sms, email].some((way) => way !== null)
      ? [`${name} ${[...new Set([phone, sms, email])].filter((way) => way !== null).join(', ')}`]
      : [],
  );
  const bytes =
    format === 'eml'
      ? await composeMail(mail)
      : Buffer.from(composePlainText(mail, audience.title ?? audience.id, ways));
  try {
    writeFileSync(path, bytes);
  } catch (cause) {
    throw new EngineError('disk', `Failed to write the message to ${path}.`, {
      hint: hintForWriting(cause),
      cause,
    });
  }
  return { path, left: format === 'eml' && !nobody ? splitRecipients(people).left : [] };
}
