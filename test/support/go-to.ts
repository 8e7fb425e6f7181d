/** Navigates between the window's screens by keyboard, using the sidebar and its tabs. */
import type { Page } from 'playwright';
import { ENTRY_TITLES, NAVIGATION, PART_TITLES, SEARCH } from '../../renderer/src/app/texts.ts';
import { READINESS } from '../../renderer/src/screens/readiness/texts.ts';
import { awaitScreen, goAnywhere } from './drive-console.ts';
import type { SystemTab } from '../../renderer/src/app/route.ts';
import { SYSTEM } from '../../renderer/src/screens/system/texts.ts';
import { pressToShow } from './press-once.ts';

const ENTRY_OF_PART: Readonly<Record<string, string>> = {
  [PART_TITLES.services]: ENTRY_TITLES.recover,
  [PART_TITLES.actionItems]: ENTRY_TITLES.reports,
};

async function pressIn(page: Page, bar: string, name: string): Promise<void> {
  const button = page.getByRole('navigation', { name: bar }).getByRole('button', { name: new RegExp(`^${name}`, 'u') });
  await button.first().waitFor();
  // The start form takes the focus once it has loaded, and would receive an Enter that is meant for a tab.
  await page.locator('.startpage:not(:has(.start-actions))').waitFor({ state: 'detached' });
  await button.first().press('Enter');
}

/**
 * @param place a sidebar entry, such as "Systems" or "Settings", or one of its tabs, such as "Action items"
 */
export async function goTo(page: Page, place: string): Promise<void> {
  await awaitScreen(page);
  const sidebar = page.getByRole('navigation', { name: NAVIGATION.label });
  // The run screen fills the window and has no sidebar.
  if (await sidebar.isHidden()) await pressToShow(page, 'Control+h', sidebar);
  const entry = ENTRY_OF_PART[place];
  await pressIn(page, NAVIGATION.label, entry ?? place);
  if (entry !== undefined) await pressIn(page, NAVIGATION.parts, place);
}

/** Selects a tab of the system that is open. */
export async function goToTab(page: Page, tab: SystemTab): Promise<void> {
  await pressIn(page, SYSTEM.title, SYSTEM.tabs[tab]);
}

/** @param title the runbook's full title */
export async function goToRunbook(page: Page, title: string): Promise<void> {
  await goAnywhere(page, `${title} ${SEARCH.runbook}`, title);
  await page.locator('.runbook-head').getByRole('heading', { name: title }).waitFor();
}

/**
 * Opens the page of a runbook's system, showing that runbook's checks.
 * @param title the runbook's full title
 */
export async function goToChecks(page: Page, title: string): Promise<void> {
  await goAnywhere(page, `${title} ${SEARCH.checks}`, title);
  await page.getByRole('heading', { name: READINESS.title, exact: true }).waitFor();
}

export async function goToProve(page: Page): Promise<void> {
  await goAnywhere(page, SEARCH.prove);
}
