/** Takes the practice run through the window by keyboard. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { countFailuresOnTimeline, DEMO_DRIVE_OPTIONS, driveRun } from '../support/drive-console.ts';
import { launchConsole } from '../support/electron.ts';
import { startPractice } from '../support/start-run.ts';

it('completes with an approval, and with one step that is fixed by changing a parameter', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'blackstart-practice-'));
  const { page, close, complaints } = await launchConsole({ dataDir });
  onTestFinished(() => close().finally(() => rmSync(dataDir, { recursive: true, force: true })));
  await page.locator('.bar').waitFor();
  await startPractice(page);
  expect(await page.locator('body').getAttribute('data-mode')).toBe('rehearsal');
  const seen = await driveRun(page, DEMO_DRIVE_OPTIONS, 150_000);
  expect(await countFailuresOnTimeline(page), 'steps that failed on the way').toBe(1);
  expect(seen.join('\n')).toContain('Get approval');
  expect(await page.locator('.bar').textContent()).not.toContain('Down:');
  expect(await page.getByRole('region', { name: 'Recovery time' }).textContent()).toMatch(/RTO met/u);
  expect(await page.locator('.outcome h1').textContent()).toBe('Rehearsal passed');
  expect(complaints).toEqual([]);
});
