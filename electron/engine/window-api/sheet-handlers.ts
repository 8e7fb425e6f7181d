/**
 * IPC handlers for creating an escrow. Only one draft exists at a time, and it is wiped after an hour of inactivity.
 */
import { describeError, EngineError } from '../../contract/errors.ts';
import type { SheetTarget } from '../../contract/share-sheets.ts';
import type { SharesSetupView, SHEET_METHODS } from '../../contract/sheet-methods.ts';
import { HOUR_MS, iso } from '../../contract/wording.ts';
import { defineBackupSet } from '../keys/register/backup-sets.ts';
import { SheetReadBack, verifySheet } from '../keys/register/read-back.ts';
import { listPrinters } from '../keys/sheet/print-sheets.ts';
import { requireSplitProgram } from '../keys/sheet/split-key.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { chooseRecoveryKey, type ChosenKey } from '../features/keys/choose-recovery-key.ts';
import { draftShares, type SharesDraft, sampleSheetHtml } from '../features/keys/shares-draft.ts';
import type { Handlers } from './serve-page.ts';

export class SheetHandlers {
  readonly handlers: Pick<Handlers, keyof typeof SHEET_METHODS>;
  readonly #folder: DataFolder;
  #chosen: ChosenKey | null = null;
  #draft: SharesDraft | null = null;
  #printed: { at: string; to: SheetTarget } | null = null;
  #isEnrolled = false;
  #readBack: SheetReadBack | null = null;
  #idle = new AbortController();

  /** @param changed Called after every change to the register. */
  constructor(folder: DataFolder, changed: () => void) {
    this.#folder = folder;
    const { host } = folder.escrow;
    this.handlers = {
      'sheets.programs': () => ({
        printers: listPrinters(host.env),
        split_problem: splitProblem(host.env),
      }),
      'sheets.sample': () => ({ html: sampleSheetHtml(host.clock.now()) }),
      'sheets.choose-key': async ({ is_unused: isUnused, ...choice }) => {
        this.forget();
        this.#chosen = await chooseRecoveryKey(folder, { ...choice, isUnused, isInWindow: true }).finally(changed);
        return this.#touched();
      },
      'sheets.split': async (plan) => {
        if (this.#chosen === null || this.#isEnrolled) throw notInMemory();
        this.#draft = await draftShares(host, this.#chosen, plan);
        this.#printed = null;
        return this.#touched();
      },
      'sheets.print': ({ printer, only }) => {
        this.#requireDraft().print(printer, only);
        return this.#wasPrinted('printer');
      },
      'sheets.pages': ({ only }) => {
        const html = this.#requireDraft().asHtml(only);
        this.#wasPrinted('pdf');
        return { html };
      },
      'sheets.enroll': () => this.#enroll().finally(changed),
      'sheets.read': async ({ key, sheet }) => {
        const reading = await this.#readBackOf(key).read(sheet).finally(changed);
        return { ...reading, making: this.#touched() };
      },
      'sheets.verify': ({ key, sheet }) => verifySheet(host, key, sheet).finally(changed),
      'sheets.prove': ({ key, backups, by }) => {
        if (backups !== null) defineBackupSet(host, key, { samples: backups }, by);
        return this.#readBackOf(key).prove().finally(changed);
      },
      'sheets.forget': () => {
        this.forget();
        return this.#view();
      },
    };
  }

  forget(): void {
    this.#idle.abort();
    this.#chosen?.secret.fill(0);
    this.#readBack?.forget();
    this.#chosen = null;
    this.#draft = null;
    this.#printed = null;
    this.#readBack = null;
    this.#isEnrolled = false;
  }

  async #enroll() {
    const draft = this.#requireDraft();
    if (this.#printed === null || this.#isEnrolled)
      throw new EngineError(
        'refused',
        this.#isEnrolled ? 'These share sheets are already enrolled.' : 'The share sheets have not been printed yet.',
        {
          hint: 'Print the share sheets, then read back each one.',
        },
      );
    await draft.enroll();
    this.#isEnrolled = true;
    const { made, secret } = draft.chosen;
    const newKey = made === null ? null : { ...made, text: secret.toString('latin1') };
    secret.fill(0);
    return { making: this.#touched(), new_key: newKey };
  }

  #requireDraft(): SharesDraft {
    if (this.#draft === null) throw notInMemory();
    return this.#draft;
  }

  #readBackOf(key: string): SheetReadBack {
    if (this.#readBack?.key !== key) this.#readBack?.forget();
    // The wizard asks for a name only when the sheets are created, so a later session has none.
    const by = this.#draft?.chosen.key === key ? this.#draft.plan.by : null;
    this.#readBack =
      this.#readBack?.key === key ? this.#readBack : new SheetReadBack(this.#folder.escrow.host, key, by);
    return this.#readBack;
  }

  #wasPrinted(to: SheetTarget): SharesSetupView {
    this.#printed = { at: iso(this.#folder.options.clock.now()), to };
    return this.#touched();
  }

  #touched(): SharesSetupView {
    this.#idle.abort();
    const idle = new AbortController();
    this.#idle = idle;
    void this.#folder.options.clock.sleep(HOUR_MS, idle.signal).then(() => {
      if (!idle.signal.aborted) this.forget();
    });
    return this.#view();
  }

  #view(): SharesSetupView {
    const chosen = this.#chosen;
    const draft = this.#draft;
    const readBack = this.#readBack;
    return {
      chosen: chosen && {
        key: chosen.key,
        title: chosen.title,
        as: chosen.as,
        warnings: chosen.warnings,
        wrapping: chosen.wrapping,
      },
      draft: draft && {
        threshold: draft.plan.threshold,
        people: [...draft.plan.people],
        printed: this.#printed,
        is_enrolled: this.#isEnrolled,
      },
      held: readBack && { key: readBack.key, sheets: readBack.held },
    };
  }
}

function notInMemory(): EngineError {
  return new EngineError('refused', 'The key and its share sheets are no longer in memory.', {
    hint: 'Leave this page and select the key again. If the share sheets are already enrolled, split the key again.',
  });
}

function splitProblem(env: Readonly<Record<string, string>>): string | null {
  try {
    requireSplitProgram(env);
    return null;
  } catch (thrown) {
    return describeError(thrown);
  }
}
