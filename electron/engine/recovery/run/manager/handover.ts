/**
 * Hands a run over to another operator. Both operators sign a note on completed work, work in progress and concerns.
 */
import { EngineError } from '../../../../contract/errors.ts';
import type { RunCommand } from '../../../../contract/run.ts';
import type { HandoverNotes } from '../../../../contract/run/events.ts';
import { signHandover, type People } from '../../../audit-log/people/people.ts';
import type { Signer } from '../../../base/signed-note/note.ts';
import type { LiveRun } from './live-run.ts';
import type { RunManagerDeps } from './run-manager-deps.ts';
import { handoverRefusal } from '../rules/handover-refusal.ts';
import type { ResolvedCommand } from '../rules/resolved-command.ts';

type SignedHandover = Extract<ResolvedCommand, { do: 'handover' }>;
type Handover = Omit<Extract<RunCommand, { do: 'handover' }>, 'do'>;
type Parties = Pick<SignedHandover, 'from' | 'to'> & { words: HandoverNotes };

/**
 * @throws EngineError `refused` for a wrong passphrase, a revoked person or a disallowed handover, `not-found` for an
 * unknown person.
 */
export async function createSignedHandover(live: LiveRun, people: People, command: Handover): Promise<SignedHandover> {
  const parties = readHandover(people, command);
  requireHandover(handoverRefusal(live.runState, parties.from, parties.to));
  const sign = await unlockHandover({ people, journal: live.journal, clock: live.clock }, command, parties);
  return { do: 'handover', ...sign(live.id) };
}

export function requireHandover(refusal: ReturnType<typeof handoverRefusal>): void {
  if (refusal !== null)
    throw new EngineError('refused', refusal.reason, {
      hint: refusal.hint ?? 'Check the current state of the run, then try again.',
    });
}

/** @throws EngineError `refused` for an incomplete note, `not-found` for an unknown person. */
export function readHandover(people: People, handover: Handover): Parties {
  const words = wordsOf(handover);
  return { words, from: whoIs(people, handover.outgoing.person), to: whoIs(people, handover.incoming.person) };
}

/** Unlocks both keys once. The result signs the note for a run or an incident with that ID. */
export async function unlockHandover(
  { people, journal, clock }: Pick<RunManagerDeps, 'people' | 'journal' | 'clock'>,
  { outgoing, incoming }: Handover,
  { words, from, to }: Parties,
): Promise<(run: string) => Omit<SignedHandover, 'do'>> {
  const signers: [Signer, Signer] = [
    await people.unlock(from.id, outgoing.passphrase),
    await people.unlock(to.id, incoming.passphrase),
  ];
  const statement = journal.blobs.put(Buffer.from(JSON.stringify(words)));
  const at = new Date(clock.now()).toISOString();
  return (run) => {
    const note = signHandover({ run, outgoing: from.id, incoming: to.id, statement: statement.sha256, at }, signers);
    return { from, to, statement, note: journal.blobs.put(Buffer.from(note)) };
  };
}

function wordsOf({ done, running, worries }: Handover): HandoverNotes {
  const words = { done: done.trim(), running: running.trim(), worries: worries.trim() };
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
    throw new EngineError('not-found', `"${named}" is not registered.`, {
      hint: 'To list registered people, run: blackstart people list',
    });
  return { id: person.id, name: person.name };
}
