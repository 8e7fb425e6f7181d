/** Starts a run from Home by keyboard. Every e2e test that needs a run uses this. */
import type { Locator, Page } from 'playwright';
import { vi } from 'vitest';
import type { StartMode } from '../../renderer/src/app/route.ts';
import { INVITE, PLANNER } from '../../renderer/src/screens/exercises/plan/texts.ts';
import { PRACTISE } from '../../renderer/src/screens/exercises/texts.ts';
import { setExamplesHidden } from '../../electron/engine/runbooks/format/examples.ts';
import { EXAMPLES } from '../../renderer/src/screens/home/texts.ts';
import { PREFLIGHT } from '../../renderer/src/screens/start/target/texts.ts';
import { CONFIRM, MODES, OUTAGE, PICKER, START, VALUES } from '../../renderer/src/screens/start/texts.ts';
import { goAnywhere, tabTo } from './drive-console.ts';
import { choose, press, write } from './fill-in.ts';
import { enterToHide, isEnterReady } from './press-once.ts';

export interface StartAnswers {
  /** Search text whose first match is the runbook, such as its ID. */
  runbook: string;
  mode: StartMode;
  /** Incident start in UTC. Required for a live run. */
  outage?: string;
  operator?: string;
  /** Parameter values keyed by name, including parameters in collapsed sections. */
  values?: Readonly<Record<string, string>>;
}

/** Fills in the start form without submitting it, and returns the screen's locator. */
export async function answerStart(
  page: Page,
  { runbook, mode, outage, operator, values = {} }: StartAnswers,
): Promise<Locator> {
  await goAnywhere(page, 'Start recovery');
  const screen = page.locator('.startpage');
  const search = screen.getByLabel(PICKER.search);
  await screen.locator('.start-actions').waitFor();
  // After an alarm, or with only one system, the screen opens with the form.
  if (!(await search.isVisible())) await press(page, screen.getByRole('button', { name: MODES[mode].change }));
  for (const ticked of (await screen.locator('.system-picker input:checked').all()).toReversed())
    await ticked.press('Space');
  await write(page, search, runbook);
  await enterToHide(page, search);
  await screen.getByRole('region', { name: START.who }).waitFor();
  if (mode === 'rehearsal') await press(page, screen.getByRole('button', { name: MODES[mode].instead }));
  const start = screen.getByRole('button', { name: MODES[mode].start });
  await start.waitFor();
  if (outage !== undefined) await write(page, screen.getByLabel(OUTAGE.label(null)), outage);
  if (operator !== undefined) await choose(page, screen.locator('.operator-picker'), operator);
  for (const [name, value] of Object.entries(values)) {
    const field = screen.locator('.field', { has: page.getByText(`“${name}”`) }).locator('input');
    if (!(await field.isVisible())) await press(page, screen.locator('summary'));
    await write(page, field, value);
  }
  return screen;
}

/** Gives the confirmations that the form requires, starts, and waits for the run or the incident. */
export async function submitStart(page: Page): Promise<void> {
  const screen = page.locator('.startpage');
  await screen.getByRole('region', { name: START.who }).waitFor();
  const tick = async (label: string): Promise<void> => {
    const box = screen.getByRole('checkbox', { name: label, checked: false });
    if (!(await box.isVisible())) return;
    await tabTo(page, box);
    await page.keyboard.press('Space');
    await box.waitFor({ state: 'detached' });
  };
  await tick(VALUES.confirm);
  // A pre-flight check that fails disables the action until it is confirmed.
  const isReady = async (): Promise<boolean> => {
    if ((await screen.getByText(PREFLIGHT.checking).count()) > 0) return false;
    await tick(CONFIRM.despitePreflight);
    return isEnterReady(page);
  };
  await vi.waitUntil(isReady, { timeout: 60_000, interval: 100 });
  await enterToHide(page, screen);
  await page.locator('.clocks, .outcome').waitFor();
}

export async function startRun(page: Page, answers: StartAnswers): Promise<void> {
  await answerStart(page, answers);
  await submitStart(page);
}

/** @param runbook A part of its title. */
export async function startTabletop(page: Page, runbook: string): Promise<void> {
  await goAnywhere(page, 'Exercises');
  await press(page, page.getByRole('button', { name: PLANNER.plan }));
  const form = page.getByRole('dialog');
  const select = form.getByLabel(INVITE.runbook);
  await select.selectOption(await select.locator('option', { hasText: runbook }).first().getAttribute('value'));
  await form.getByLabel(INVITE.facilitator).fill('Ruth Adeyemi');
  await form.getByLabel(INVITE.people, { exact: true }).fill('Kim Lee, IT');
  await form.getByRole('button', { name: INVITE.start }).click();
  await page.locator('.inj').waitFor();
}

/** Starts the practice run, which needs nothing on the laptop, and waits for the run screen. */
export async function startPractice(page: Page): Promise<void> {
  await goAnywhere(page, 'Exercises');
  const button = page.getByRole('button', { name: PRACTISE.startPractice });
  await press(page, button);
  await page.locator('.clocks, .outcome').waitFor({ timeout: 60_000 });
}

/** Includes the examples, as `examples show` does, and waits for their rows on Home. */
export async function showExamples(page: Page, dataDir: string): Promise<void> {
  setExamplesHidden(dataDir, false);
  await page.reload();
  await page.getByRole('region', { name: EXAMPLES.systems }).waitFor();
}
