/** Lists how to recover one system without Blackstart. */
import type { Runbook } from '../../../contract/runbook.ts';
import { isRebuild } from '../../../contract/step.ts';
import type { Suspicion } from '../../../contract/suspicion.ts';
import type { JournalReader } from '../../audit-log/journal/journal.ts';
import type { OpenedSnapshot } from '../../snapshots/store/source.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import { readShapes } from '../../script-writer/backup-shape.ts';
import { prepareSteps } from './prepare-steps.ts';
import { Procedure } from '../../script-writer/procedure.ts';
import { stepsOf } from './runbook-steps.ts';

import type { PrintedFile, PrintedProcedure } from '../../script-writer/printed-step.ts';
import { runTask } from '../../platforms/tasks.ts';

/** The programs that open a kit. */
const SHARED_PROGRAMS = ['ssss-combine', 'age', 'age-keygen'];

export interface StepSources {
  dataDir: string;
  journal: Pick<JournalReader, 'events' | 'blobs'>;
  /** The periods in which this system's snapshots are suspect. */
  suspicions?: readonly Suspicion[] | undefined;
}

export interface SystemSteps {
  /** A rebuild comes first. They contain nothing that changes with a newer backup. */
  procedures: PrintedProcedure[];
  /** The programs that the commands run on the operator's computer, apart from POSIX utilities. */
  programs: string[];
  /** The id of the snapshot that `files` is made from. The kit must carry it. */
  snapshot: string | null;
  /**
   * Generates the files that the commands refer to.
   * @param key The snapshot key. It is only used if `snapshot` is set.
   * @throws EngineError `bad` if the snapshot is corrupt or the key is wrong
   */
  files(key: Uint8Array | string): Promise<PrintedFile[]>;
}

/**
 * Needs no key and no network.
 * @param runbooks All runbooks of one system.
 */
export function systemSteps(
  { dataDir, journal, suspicions = [] }: StepSources,
  runbooks: readonly Runbook[],
): SystemSteps {
  const store = new SnapshotStore(dataDir);
  const system = runbooks.find((one) => one.system?.definition.snapshot !== undefined)?.front.system;
  // This is the latest snapshot that is not suspect.
  const [clean] = system === undefined ? [] : store.forBackup(system, Infinity, suspicions);
  const snapshot = clean ?? (system === undefined ? null : store.latest(system));
  const facts = { runbooks, store, snapshot, shapes: readShapes(journal), runTask };
  const all = runbooks
    .toSorted((a, b) => Number(isRebuild(b)) - Number(isRebuild(a)))
    .map((runbook) => describeRunbook(new Procedure(runbook, facts)));
  return {
    procedures: all.map(({ printed }) => printed),
    programs: [...new Set([...SHARED_PROGRAMS, ...all.flatMap(({ procedure }) => procedure.programs)])],
    snapshot: snapshot?.id ?? null,
    async files(key) {
      let opened: Promise<OpenedSnapshot> | undefined;
      const open = (): Promise<OpenedSnapshot> => {
        if (snapshot === null) throw new Error('a file was generated from a snapshot that does not exist');
        return (opened ??= store.open(snapshot, key));
      };
      const files: PrintedFile[] = [];
      for (const { procedure, printed } of all) files.push(...(await procedure.generate(open, variablesOf(printed))));
      return files;
    },
  };
}

const variablesOf = ({ stages }: PrintedProcedure): string[] => [
  ...new Set(stages.flatMap(({ steps }) => steps.flatMap(({ variables }) => variables.map(({ name }) => name)))),
];

function describeRunbook(procedure: Procedure): { procedure: Procedure; printed: PrintedProcedure } {
  const { runbook, values } = procedure;
  const { id, title, scenario } = runbook.front;
  const ofPhases = runbook.phases.map((phase) => ({
    title: values.show(phase.title),
    steps: runbook.steps.filter((step) => step.phase === phase.id).flatMap((step) => stepsOf(procedure, step)),
  }));
  const stages = [{ title: 'Prepare', steps: prepareSteps(procedure) }, ...ofPhases].filter(
    ({ steps }) => steps.length > 0,
  );
  return { procedure, printed: { runbook: id, title, scenario, isRebuild: procedure.isRebuild, stages } };
}
