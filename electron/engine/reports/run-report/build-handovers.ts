/** Builds the handovers in section 4: their times, their notes and whether both signatures are valid. */
import type { Report } from '../../../contract/report.ts';
import type { Person } from '../../../contract/audit-log.ts';
import { HandoverNotes } from '../../../contract/run/events.ts';
import { verifyHandover } from '../../audit-log/people/people.ts';
import type { RunFacts } from './run-facts.ts';

const MISSING: HandoverNotes = {
  done: 'missing from the audit log',
  running: 'missing from the audit log',
  worries: 'missing from the audit log',
};

/** @param readText Returns the text of a blob, or null if it is missing. */
export function buildHandovers(
  run: string,
  { handovers }: RunFacts,
  people: readonly Person[],
  readText: (sha256: string) => string | null,
): Pick<Report, 'handovers'> {
  if (handovers.length === 0) return {};
  return {
    handovers: handovers.map((one) => ({
      at: one.at,
      from: one.from.name,
      to: one.to.name,
      ...wordsOf(readText(one.statement.sha256)),
      signed: isSigned(run, one, people, readText(one.note.sha256)),
    })),
  };
}

function wordsOf(text: string | null): HandoverNotes {
  return text === null ? MISSING : HandoverNotes.parse(JSON.parse(text));
}

/** The timestamp is only stored in the note. All other fields of the note must match the event. */
function isSigned(
  run: string,
  { from, to, statement }: RunFacts['handovers'][number],
  people: readonly Person[],
  note: string | null,
): boolean {
  const at = /^at (\S+)$/mu.exec(note ?? '')?.[1];
  const [outgoing, incoming] = [from, to].map(({ id }) => people.find((person) => person.id === id)?.vkey);
  if (note === null || at === undefined || outgoing === undefined || incoming === undefined) return false;
  return verifyHandover(note, { run, outgoing: from.id, incoming: to.id, statement: statement.sha256, at }, [
    outgoing,
    incoming,
  ]);
}
