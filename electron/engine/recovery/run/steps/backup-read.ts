/** Follows one read of a step's backup. If it fails, this tells a lost store from a corrupt one, and names the way out. */
import { hash } from 'node:crypto';
import type { DatedRestorePoint, RecognisedBackup } from '../../../../contract/restore-test.ts';
import type { Finding } from '../../../../contract/findings.ts';
import { hasWalArchive } from '../../../../contract/point-in-time.ts';
import type { BackupFault } from '../../../../contract/readiness.ts';
import type { StageRequest } from '../../../../contract/stage-request.ts';
import { stageRequestOf } from '../../../../contract/step.ts';
import { checkIdOfBackup } from '../../../../contract/system.ts';
import { formatUtcDateTime } from '../../../../contract/wording.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import { toDisplayName } from '../../../backups/contents/count-tables.ts';
import type { StepRestore } from '../../../restore/step/step-restore.ts';
import { type CheckVerdict, repositoryUnavailable, unknown } from '../../../backups/core/outcome.ts';
import { planChecks } from '../../../checks/readiness/plan-checks.ts';
import { nameInRecord } from '../../../checks/readiness/recorded-checks.ts';
import type { PreparedInput } from '../../../restore/staging/prepared-input.ts';
import { findingOfLoss, findKnownLoss, readKnownResults } from '../../point-selection/point-findings.ts';
import { MAX_TRANSFER_REPEATS } from '../rules/interrupted-transfer.ts';
import { modeRule } from '../rules/mode-rules.ts';
import { runbookOf } from '../state/plan.ts';
import type { RunState, StepState } from '../state/state.ts';
import type { RunContext } from './run-context.ts';

export const WAITING_FOR_STORE = 'Waiting for the store to answer again.';
/** The advice must fit into the step's reason as well. */
const MAX_SUMMARY_LENGTH = 700;

/** A change of the system file or of a key does not fix these. */
const LASTING_FAULTS: readonly BackupFault[] = ['damaged', 'cut-off', 'empty'];

/** The backups that a step of this run has listed. */
const ANSWERED = new WeakMap<RunContext, Map<string, RecognisedBackup>>();

const keyOf = ({ plan }: StepState): string => `${plan.scope} ${stageRequestOf(plan.block)?.name}`;

/** A store that has never answered in this run fails the step at once. */
export function awaitsStore(context: RunContext, step: StepState, { outcome, evidence }: CheckVerdict): boolean {
  const { mode, chosenCopies } = context.runState;
  if (mode !== 'live' || outcome !== 'unknown' || evidence.reason !== 'unreachable') return false;
  if (evidence.host_key !== undefined || step.automatic >= MAX_TRANSFER_REPEATS) return false;
  const name = stageRequestOf(step.plan.block)?.name;
  const isChosen = [...chosenCopies.values()].some(({ title }) => title.split(' ')[0] === name);
  return isChosen || step.isLinkLost || ANSWERED.get(context)?.has(keyOf(step)) === true;
}

/** Its own comparison finds the differences again, and the rehearsal counts as soon as they are accepted. */
const comparesInRehearsal = (run: RunState): boolean =>
  run.mode === 'rehearsal' &&
  run.order.some((step) => step.plan.block.at?.verb === 'compare' && modeRule(run, step).do === 'run');

export class BackupRead {
  readonly #context: RunContext;
  readonly #step: StepState;
  readonly #order: StageRequest;
  readonly #print: (text: string) => void;
  #selected: { backup: RecognisedBackup; copy: DatedRestorePoint } | null = null;
  /** Identifies the restore point and its corrupt files, once they are known. */
  #corruption: string | undefined;

  constructor(context: RunContext, step: StepState, order: StageRequest, print: (text: string) => void) {
    this.#context = context;
    this.#step = step;
    this.#order = order;
    this.#print = print;
  }

  get hooks(): Pick<StepRestore, 'onSelected' | 'corruptFiles'> {
    const { acceptedCorruption: accepted } = this.#step;
    return {
      onSelected: (backup, copy) => {
        this.#selected = { backup, copy };
        const answered = ANSWERED.get(this.#context) ?? new Map<string, RecognisedBackup>();
        ANSWERED.set(this.#context, answered.set(keyOf(this.#step), backup));
      },
      corruptFiles: {
        areExpected: accepted !== undefined,
        report: (files) => {
          this.#print(`Corrupt files:\n${files.map((name) => `  ${toDisplayName(name)}\n`).join('')}`);
          this.#corruption = hash('sha256', JSON.stringify([this.#selected?.copy.name, files]));
          return this.#corruption === accepted ? 'accepted' : 'new';
        },
      },
    };
  }

  /** Returns what the restored data is known to lack, and records what no test had found. */
  listLosses({ facts, loss }: PreparedInput): Finding[] {
    if (this.#selected === null) return [];
    const { backup, copy } = this.#selected;
    const { runState, folderJournal } = this.#context;
    const reader = this.#findCheck();
    const { marks, compared } = readKnownResults(folderJournal);
    const known = findKnownLoss(
      { marks, compared: comparesInRehearsal(runState) ? [] : compared },
      {
        place: { at: backup.source.at, check: this.#isUsualLocation(backup) ? (reader.planned?.id ?? null) : null },
        reader,
        replayedTo: hasWalArchive(backup.engine, backup.source.wal) ? Date.parse(facts.newest_at ?? '') : null,
      },
      copy,
    );
    const isCorrupt = this.#corruption !== undefined;
    if (loss === undefined || (!isCorrupt && known.some(({ code }) => code === 'backup-test'))) return known;
    const summary = this.#markFailed(backup, copy, isCorrupt ? 'damaged' : 'incomplete', loss);
    return [...known, findingOfLoss(runState.created.system, copy.name, summary, isCorrupt)];
  }

  /** Records a faulty restore point, and returns what the step reports. */
  conclude(verdict: CheckVerdict): CheckVerdict {
    const { outcome, evidence } = verdict;
    const known = ANSWERED.get(this.#context)?.get(keyOf(this.#step));
    const isRepository = known?.engine === 'restic' || known?.engine === 'borg';
    if (outcome !== 'fail') return verdict;
    if (isRepository && evidence.fault === 'missing') {
      const { reason, message } = repositoryUnavailable(known.source.at);
      return unknown(reason, message);
    }
    const fault = LASTING_FAULTS.find((one) => one === evidence.fault);
    if (fault === undefined || this.#selected === null) return verdict;
    const { backup, copy } = this.#selected;
    // With a WAL archive, another time has other data.
    if (hasWalArchive(backup.engine, backup.source.wal)) return verdict;
    const summary = this.#markFailed(backup, copy, fault, verdict.summary);
    if (!isRepository || fault !== 'damaged' || this.#context.runState.mode !== 'live') return verdict;
    // Without one of its files, a database is not intact.
    const corruption = this.#order.into === 'folder' ? this.#corruption : undefined;
    const sentences = [summary, ...this.#offerEarlier(backup, copy)];
    if (corruption === undefined) return { ...verdict, summary: sentences.join(' ') };
    sentences.push('To restore only the intact files of this one, retry the step.');
    return { ...verdict, summary: sentences.join(' '), evidence: { ...evidence, corrupt_files: corruption } };
  }

  #offerEarlier({ copies }: RecognisedBackup, copy: DatedRestorePoint): string[] {
    const earlier = copies[copies.indexOf(copy) + 1];
    if (earlier === undefined) return ['There is no earlier restore point.'];
    const { block, scope } = this.#step.plan;
    const named = `the earlier restore point ${earlier.name}, created ${formatUtcDateTime(earlier.made_at)}`;
    const param = /^\{\{(\w+)\}\}$/u.exec(stageRequestOf(block)?.copy ?? '')?.[1];
    if (param === undefined) return [`Try ${named}.`];
    const value = shellWord(`${scope === '' ? '' : `${scope}/`}${param}=${earlier.name}`);
    const command = `blackstart resume ${this.#context.id} --retry --param ${value}`;
    return [`To take all data of this backup from ${named}, run \`${command}\`.`];
  }

  #findCheck() {
    const runbook = runbookOf(this.#context.runState.plan, this.#step.plan.scope);
    const { name } = this.#order;
    const defined = runbook.system?.definition.backups?.[name];
    const id = defined && checkIdOfBackup(name, defined);
    const planned = planChecks(runbook).checks.find((one) => one.id === id);
    return { runbook, check: planned?.block.kind === 'backup' ? planned.block : undefined, planned };
  }

  /** The source's path is absolute, whereas the system file's may be relative. */
  #isUsualLocation({ source, pattern }: RecognisedBackup): boolean {
    const written = this.#order.backup.at.replace(/^[./]+|\/+$/gu, '');
    return source.at.endsWith(written) || pattern.endsWith(written);
  }

  /**
   * The result of the backup's check only changes if the check would test this restore point.
   * @returns the recorded summary
   */
  #markFailed(backup: RecognisedBackup, copy: DatedRestorePoint, fault: BackupFault, text: string): string {
    const summary = this.#context.redactor().text(text).slice(0, MAX_SUMMARY_LENGTH).toWellFormed();
    const { runbook, planned } = this.#findCheck();
    if (planned === undefined) return summary;
    const named = nameInRecord(planned);
    const isTested = this.#isUsualLocation(backup) && copy === backup.copies[0];
    const { at: path = backup.source.at, name: snapshot, size, made_at } = copy;
    // A corrupt repository concerns every system that it has data of.
    const scope = fault === 'damaged' ? {} : { judged_for: runbook.front.system };
    const evidence = { fault, path, snapshot, size, made_at, ...scope };
    const result = { outcome: 'fail', summary, evidence, duration_ms: 0 };
    const data = { ...named, subjects: isTested ? named.subjects : [], ...result };
    this.#context.journal.append({ type: 'check.result', run: null, actor: 'engine', data });
    return summary;
  }
}
