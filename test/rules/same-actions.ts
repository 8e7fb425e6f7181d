/** The rule "A rehearsal does what the recovery will do", for a journey that has rehearsed and recovered its systems. */
import { expect } from 'vitest';
import { openJournalReader } from '../../electron/engine/audit-log/journal/read-journal.ts';
import { RunEventBody } from '../../electron/contract/run/events.ts';

interface Difference {
  only: 'live' | 'rehearsal';
  /** Matches `STEP: TITLE`. */
  action: RegExp;
  because: string;
}

/** Every way in which the two may differ. */
const DIFFERENCES: readonly Difference[] = [
  { only: 'live', action: /^check-old-site: /u, because: 'Production must keep running during a rehearsal' },
  {
    only: 'live',
    action: /^(?:hand-over|cutover|update-system-file): /u,
    because: 'No user is switched to a sandbox',
  },
  {
    only: 'live',
    action: /^check-target: Find out whether the target is unused/u,
    because: "A sandbox is new, and has production's release",
  },
  {
    only: 'live',
    action: /^load-images: (?:Look for|Run) (?:restic|borg) /u,
    because: 'A recovery starts the same restore while the software is installed',
  },
  {
    only: 'rehearsal',
    action: /^restore: Run (?:restic|borg) on the target/u,
    because: 'A recovery has started it earlier',
  },
  {
    only: 'live',
    action: /^restore: (?:Set the owners and modes of the staged files|Translate the ids in the ACLs)/u,
    because: "A real host can have an account with one of production's ids",
  },
  {
    only: 'live',
    action: /: Keep a copy of each file that will be replaced/u,
    because: 'It depends on which files the target already has',
  },
  {
    only: 'rehearsal',
    action: /^install: (?:Confine the ingress controller|Isolate the namespace)$/u,
    because: 'A sandbox shares its cluster',
  },
  {
    only: 'live',
    action: /: (?:Stop and pause the units|Release the units that are not paused)/u,
    because: 'A later restore point can bring the first service of a server',
  },
];

interface RunActions {
  runbook: string;
  mode: string;
  actions: Set<string>;
}

function readRuns(dataDir: string): RunActions[] {
  const runs = new Map<string | null, RunActions>();
  const journal = openJournalReader(dataDir);
  for (const { run, type, data } of journal.events({ types: ['run.created', 'step.row-intent'] })) {
    const event = RunEventBody.parse({ type, data });
    if (event.type === 'run.created')
      runs.set(run, { runbook: event.data.runbook.id, mode: event.data.mode, actions: new Set() });
    if (event.type !== 'step.row-intent') continue;
    // Whichever restore step is first does the work that they share.
    const step = event.data.step.replace(/^restore-.*/u, 'restore');
    runs.get(run)?.actions.add(`${step}: ${event.data.row}`);
  }
  journal.close();
  return [...runs.values()];
}

const isDeclared = (mode: string, action: string): boolean =>
  DIFFERENCES.some((difference) => difference.only === mode && difference.action.test(action));

const listUndeclared = (run: RunActions, other: RunActions): string[] =>
  [...run.actions.difference(other.actions)]
    .filter((action) => !isDeclared(run.mode, action))
    .map((action) => `${run.runbook}, only ${run.mode}: ${action}`);

/** Compares the latest recovery of each system with its latest rehearsal. */
export function expectSameActions(dataDir: string): void {
  const byRunbook = Map.groupBy(readRuns(dataDir), ({ runbook }) => runbook);
  const pairs = [...byRunbook.values()].flatMap((runs) => {
    const live = runs.findLast(({ mode }) => mode === 'live');
    const rehearsal = runs.findLast(({ mode }) => mode === 'rehearsal');
    return live === undefined || rehearsal === undefined ? [] : { live, rehearsal };
  });
  expect(pairs).not.toEqual([]);
  const undeclared = pairs.flatMap(({ live, rehearsal }) => [
    ...listUndeclared(live, rehearsal),
    ...listUndeclared(rehearsal, live),
  ]);
  expect(undeclared, undeclared.join('\n')).toEqual([]);
}
