/** Keeps a `restore` step from reading a backup that was overwritten after the run selected it, until the operator agrees. */
import type { ChosenRestorePoint } from '../../../../contract/restore-points.ts';
import type { DatedRestorePoint } from '../../../../contract/restore-test.ts';
import { formatBytes, formatUtcDateTime } from '../../../../contract/wording.ts';
import type { StageFacts } from '../../../backups/core/data-receiver.ts';
import { unknown, type CheckVerdict } from '../../../backups/core/outcome.ts';
import { withoutTest } from '../rules/stale-restore-points.ts';
import { ANY_REVISION, type StepState } from '../state/state.ts';
import type { RunContext } from './run-context.ts';

export const BACKUP_REPLACED = 'replaced';

/** Without a revision from the selection, only the size can be compared. */
const isListedAs = (chosen: ChosenRestorePoint, { revision, size }: DatedRestorePoint): boolean =>
  chosen.revision === undefined ? chosen.size === size : chosen.revision === revision;

export class PinnedBackup {
  readonly #context: RunContext;
  readonly #step: StepState;
  #listed: DatedRestorePoint | null = null;
  /** Several parameters can select the same file. */
  #chosen: ChosenRestorePoint[] = [];

  constructor(context: RunContext, step: StepState) {
    this.#context = context;
    this.#step = step;
  }

  readonly checkListing = (copy: DatedRestorePoint): CheckVerdict | null => {
    const all = copy.revision === undefined ? [] : [...this.#context.runState.chosenCopies.values()];
    this.#listed = copy;
    this.#chosen = all.filter(({ source }) => source === copy.at);
    return this.#chosen.every((chosen) => isListedAs(chosen, copy)) ? null : this.#refuse(copy);
  };

  /** Only the checksum reveals a file that has kept its size and time. An accepted change becomes the run's selection. */
  async checkContent({ sha256 = '', made_at: madeAt }: StageFacts): Promise<CheckVerdict | null> {
    const copy = this.#listed;
    if (copy?.revision === undefined) return null;
    const hasOtherContent = (chosen: ChosenRestorePoint): boolean =>
      chosen.sha256 === undefined || sha256 === '' ? !isListedAs(chosen, copy) : chosen.sha256 !== sha256;
    for (const chosen of this.#chosen.filter((one) => hasOtherContent(one) || !isListedAs(one, copy))) {
      const refusal = this.#refuse(copy);
      if (refusal !== null) return refusal;
      const read = { size: copy.size, made_at: madeAt ?? copy.made_at };
      const data = { ...(hasOtherContent(chosen) ? withoutTest(chosen, read) : chosen), revision: copy.revision };
      await this.#context.record(() => [{ type: 'copy.chosen', data }]);
    }
    return null;
  }

  /** Returns null if the operator has agreed. */
  #refuse({ name, size, made_at: madeAt, revision = '' }: DatedRestorePoint): CheckVerdict | null {
    if ([ANY_REVISION, revision].some((one) => one === this.#step.acceptedRevision)) return null;
    const sentences = [
      `The backup ${name} has changed since this run selected it.`,
      `It now has ${formatBytes(size)} and is dated ${formatUtcDateTime(madeAt)}, and no earlier restore test applies to it.`,
      'Retry the step to restore it as it is now, or select another restore point.',
    ];
    return unknown(BACKUP_REPLACED, sentences.join(' '), { revision });
  }
}
