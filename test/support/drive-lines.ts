/**
 * Drives a staged run through the window from an answers file, and counts the keystrokes. It never presses Tab, uses
 * the mouse or repeats a key, and fails if the window would require that.
 */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Page } from 'playwright';
import { expect, vi } from 'vitest';
import type { Answers } from '../../electron/engine/recovery/run/manager/answers.ts';
import { END } from '../../renderer/src/screens/completion/texts.ts';
import { NEXT_ACTION } from '../../renderer/src/screens/run/texts.ts';
import { readPrompt, typeHere } from './drive-console.ts';
import type { LaunchedConsole } from './electron.ts';
import { personId } from '../../electron/engine/audit-log/people/person-name.ts';
import { awaitEnterReady, isEnterReady } from './press-once.ts';

/** A point at which the run waited for user input. */
export interface Stop {
  step: string;
  /** `line` for the start of a stage, otherwise the kind of input that the step waited for. */
  asked: string;
  /** Keys pressed, in order. Typed text is recorded as a single `text` entry. */
  keys: string[];
}

export interface LinesDrive {
  /** Keyed by the step IDs of the current runbook. */
  answers: Answers;
  /** Environment for resolving `credential_env` and `secrets.X.env`. */
  env?: Readonly<Record<string, string | undefined>>;
  /** Base folder for relative paths in the answers. */
  folder?: string;
  /** Maximum time between two stops, in milliseconds. */
  patience?: number;
  /** Called before each stop is answered. */
  onStop?(stop: Stop): Promise<void>;
}

type Opened = Pick<LaunchedConsole, 'app' | 'page'>;

const AT_END = [NEXT_ACTION.openReport, END.close];
const SOON = { timeout: 30_000, interval: 50 };

export async function driveLines(opened: Opened, drive: LinesDrive): Promise<Stop[]> {
  const { page } = opened;
  const stops: Stop[] = [];
  for (;;) {
    const { question, label } = await vi.waitUntil(
      async () => {
        const screen = await readPrompt(page);
        return (screen.question !== '' || AT_END.includes(screen.label)) && screen;
      },
      { timeout: drive.patience ?? 120_000, interval: 100 },
    );
    if (AT_END.includes(label)) return stops;
    const [step = '', , waits = ''] = question.split(' ');
    const stop: Stop = { step, asked: /^(?:Start|Continue) stage/u.test(label) ? 'line' : waits, keys: [] };
    const hasMoved = async (): Promise<boolean> => (await readPrompt(page)).question !== question;
    await drive.onStop?.(stop);
    const keyboard = new CountingKeyboard(opened, drive, stop);
    await keyboard.fillIn(stops.filter((one) => one.step === step && one.asked === stop.asked).length);
    await keyboard.awaitMainAction();
    // After selecting an option, press Enter immediately, as a user would.
    if (stop.asked !== 'decision') await vi.waitUntil(async () => (await isEnterReady(page)) || hasMoved(), SOON);
    if (await hasMoved()) continue; // A parallel step has prompted in the meantime.
    await keyboard.press('Enter');
    await vi.waitUntil(hasMoved, SOON).catch(() => keyboard.fail('Enter did not answer it'));
    stops.push(stop);
  }
}

class CountingKeyboard {
  readonly #opened: Opened;
  readonly #drive: LinesDrive;
  readonly #stop: Stop;

  constructor(opened: Opened, drive: LinesDrive, stop: Stop) {
    this.#opened = opened;
    this.#drive = drive;
    this.#stop = stop;
  }

  async press(key: string): Promise<void> {
    this.#stop.keys.push(key);
    await this.#opened.page.keyboard.press(key);
  }

  async fail(why: string): Promise<never> {
    throw new Error(`${this.#stop.step}: ${why}.\n${await this.#opened.page.locator('.now-step').innerText()}`);
  }

  async awaitMainAction(): Promise<void> {
    const { page } = this.#opened;
    await page
      .locator('[data-primary][aria-disabled=false]')
      .waitFor()
      .catch(() => this.fail('something is still missing'));
  }

  /** @param turn number of times the step has already shown this prompt */
  async fillIn(turn: number): Promise<void> {
    const { step, asked } = this.#stop;
    const { answers, env = {} } = this.#drive;
    switch (asked) {
      case 'line':
      case 'start':
        return;
      case 'decision':
        return this.#choose(answers.decisions?.[step]);
      case 'walk':
        return answers.decisions?.[step] === undefined ? undefined : this.#choose(answers.decisions[step]);
      case 'point-of-no-return':
        return this.#type(answers.point_of_no_return?.[step]);
      case 'attestation':
        return this.#type((answers.attestations?.[step] ?? answers.attestations?.[step.split('/').at(-1) ?? ''])?.note);
      case 'approval': {
        const approval = answers.approvals?.[step]?.[turn] ?? (await this.fail('the answers have no approval'));
        const first = this.#opened.page.locator('.slot input').first();
        if ((await first.getAttribute('type')) === 'radio') await this.#choose(personId(approval.by));
        return this.#type(env[approval.credential_env ?? '']);
      }
      case 'secret':
        return this.#giveSecret();
      case 'confirmation':
        return this.#confirm();
      case 'message': {
        const type = await this.#opened.page.locator('.reached input:focus').getAttribute('type');
        return type === 'checkbox'
          ? this.press('Space')
          : this.#type(answers.confirmations?.[step]?.note ?? 'Everybody');
      }
      default:
        if (answers.failures?.[step]?.[turn]?.do !== 'retry') await this.fail('the answers do not try it again');
    }
  }

  async #type(text: string | undefined): Promise<void> {
    this.#stop.keys.push('text');
    await typeHere(this.#opened.page, text ?? (await this.fail('the answers have no text for it')));
  }

  async #choose(value: string | undefined): Promise<void> {
    if (value === undefined) return this.fail('the answers have no choice');
    return this.press(await this.#opened.page.locator(`.ask .radio:has([value="${value}"]) kbd`).innerText());
  }

  async #giveSecret(): Promise<void> {
    const { answers, env = {}, folder = '' } = this.#drive;
    const words = (await this.#opened.page.locator('.ask label').innerText()).split(/[\s,]/u);
    const source = Object.entries(answers.secrets ?? {}).find(([name]) => words.includes(name))?.[1];
    if (source === undefined || 'shares' in source) return this.fail('the answers have no secret to type');
    return this.#type('env' in source ? env[source.env] : readFileSync(resolve(folder, source.file), 'utf8').trim());
  }

  async #confirm(): Promise<void> {
    const { page, app } = this.#opened;
    const { answers, folder = '' } = this.#drive;
    const given = answers.confirmations?.[this.#stop.step] ?? (await this.fail('the answers do not confirm it'));
    for (const tick of await page.locator('.ticks input').all()) {
      await tick.and(page.locator(':focus')).waitFor();
      await this.press('Space');
    }
    if (await page.getByLabel('Note (required)').isVisible()) await this.#type(given.note);
    if (
      !(await page
        .locator('.ask')
        .getByRole('button', { name: /^Add (?:photo|file)/u })
        .isVisible())
    )
      return;
    // The native file dialog cannot be automated, so stub its result.
    await app.evaluate(
      ({ dialog }, path) => {
        dialog.showOpenDialog = () => Promise.resolve({ canceled: false, filePaths: [path] });
      },
      resolve(folder, [given.evidence ?? []].flat()[0] ?? ''),
    );
    await awaitEnterReady(page);
    await this.press('Enter');
    await page.locator('.ask .mono').first().waitFor();
  }
}

/** Asserts that the page, the stage list and the steps of the open stage all fit without scrolling. */
export async function expectLinesToFit(page: Page): Promise<void> {
  await page.locator('.line-list').waitFor();
  const scrolling = await page
    .locator('html, .line-list, .line-steps')
    .evaluateAll((all) =>
      all
        .filter((one) => one.scrollHeight > one.clientHeight + 1 || one.scrollWidth > one.clientWidth + 1)
        .map((one) => `${one.tagName} ${one.className}: ${one.scrollHeight} in ${one.clientHeight}`),
    );
  expect.soft(scrolling).toEqual([]);
}
