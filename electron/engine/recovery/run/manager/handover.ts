/**
 * Hands a run over to another operator. Both operators sign a note on completed work, work in progress and concerns.
 */
import { EngineError } from '../../../../contract/errors.ts';
import type { RunCommand } from '../../../../contract/run.ts';
import type { HandoverNotes } from '../../../../contract/run/events.ts';
import { signHandover, type People } from '../../../record/people/people.ts';
import type { Signer } from '../../../base/signed-note/note.ts';
import type { LiveRun } from './live-run.ts';
import { handoverRefusal } from '../rules/handover-refusal.ts';
import type { ResolvedCommand } from '../rules/resolved-command.ts';

type SignedHandover = Extract<ResolvedCommand, { do: 'handover' }>;
type Handover = Extract<RunCommand, { do: 'handover' }>;

/**
 * @throws EngineError `refused` for a wrong passphrase, a revoked person or a disallowed handover, `not-found` for an
 * unknown person.
 */
export async function createSignedHandover(live: LiveRun, people: People, command: Handover): Promise<SignedHandover> {
  const words = wordsOf(live, command);
  const [from, to] = [whoIs(people, command.outgoing.person), whoIs(people, command.incoming.person)];
  const refusal = handoverRefusal(live.runState, from, to);
  if (refusal !== null)
    throw new EngineError('refused', refusal.reason, {
      hint: refusal.hint ?? 'Check the current state of the run, then try again.',
    });
  const signers: [Signer, Signer] = [
    await people.unlock(from.id, command.outgoing.passphrase),
    await people.unlock(to.id, command.incoming.passphrase),
  ];
  const statement = live.journal.blobs.put(Buffer.from(JSON.stringify(words)));
  const at = new Date(live.clock.now()).toISOString();
  const note = live.journal.blobs.put(
    Buffer.from(
      signHandover({ run: live.id, outgoing: from.id, incoming: to.id, statement: statement.sha256, at }, signers),
    ),
  );
  return { do: 'handover', from, to, statement, note };
}

function wordsOf(live: LiveRun, { done, running, worries }: Handover): HandoverNotes {
  const masked = (text: string): string => live.redactor().text(text).trim();
  const words = { done: masked(done), running: masked(running), worries: masked(worries) };
  const empty = Object.entries({
    'completed work': words.done,
    'work in progress': words.running,
    concerns: words.worries,
  }).find(([, text]) => text === '');
  if (empty !== undefined)
    throw new EngineError(
      'refused',
      `The handover note is incomplete. Describe the ${empty[0]} for the next operator.`,
      { hint: 'If there is nothing to report, enter "nothing".' },
    );
  return words;
}

function whoIs(people: People, named: string): { id: string; name: string } {
  const person = people.findNamed(named);
  if (person === null)
    throw new EngineError('not-found', `"${named}" is not enrolled.`, {
      hint: 'To list enrolled people, run: blackstart people list',
    });
  return { id: person.id, name: person.name };
}
