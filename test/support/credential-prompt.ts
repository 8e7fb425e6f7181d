/** Finds and answers the window's prompt for the passphrase of the credential file. */
import type { Locator, Page } from 'playwright';
import { STORE } from '../../renderer/src/components/texts.ts';
import { enterToHide } from './press-once.ts';

export const credentialPrompt = (page: Page): Locator =>
  page.getByRole('dialog', { name: STORE.title(false) }).getByLabel(STORE.passphrase, { exact: true });

export async function answerCredentialPrompt(page: Page, passphrase: string): Promise<void> {
  await credentialPrompt(page).fill(passphrase);
  await enterToHide(page, credentialPrompt(page));
}

/** Answers it whenever it gets in the way of a locator. */
export async function keepAnsweringCredentialPrompt(page: Page, passphrase: string): Promise<void> {
  await page.addLocatorHandler(credentialPrompt(page), () => answerCredentialPrompt(page, passphrase));
}
