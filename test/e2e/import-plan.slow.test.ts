/** A pasted plan becomes a rehearsal in the window, without an editor. Its cloud command is a stand-in that logs its calls. */
import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { SEARCH } from '../../renderer/src/app/texts.ts';
import { FACTS, IMPORT, PASTE } from '../../renderer/src/screens/import/texts.ts';
import { QUESTION } from '../../renderer/src/screens/run/questions/texts.ts';
import { RUNBOOKS } from '../../renderer/src/screens/runbooks/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder } from '../support/command-folder.ts';
import { goAnywhere } from '../support/drive-console.ts';
import { launchConsole } from '../support/electron.ts';
import { sh } from '../support/import-plan.ts';
import { expectAccessible, takePictures } from '../support/look.ts';

const PLAN = `# Ledger recovery

RTO: 3 hours. RPO: 20 minutes. We hold a drill every quarter.

## Scenario 1: Database lost

You need the hardware token from the safe.

The head of engineering must agree first.
${sh('$ cloud-stand-in --account production list\nledger-2026-08-01   available')}
${sh('cloud-stand-in --account production show <the snapshot from above>')}
If the copy is good:
${sh('cloud-stand-in retire')}
## Scenario 2: Region lost

1. Call the provider.
`;

it('imports a plan, and rehearses only what is pointed at the sandbox', { timeout: 180_000 }, async () => {
  const here = commandFolder();
  chmodSync(here.write('cloud-stand-in', `#!/bin/sh\necho "$*" >> ${here.folder}/calls\n`), 0o755);
  const opened = await launchConsole({
    dataDir: here.data,
    env: { HOME: here.folder, PATH: `${here.folder}:${process.env['PATH']}` },
  });
  onTestFinished(() => opened.close().finally(() => here.remove()));
  const { page } = opened;
  const click = (name: string) => page.getByRole('button', { name, disabled: false }).first().click();
  async function look(name: string): Promise<void> {
    await takePictures(opened, join(ROOT, 'screenshots', 'import'), name);
    await expectAccessible(page, name);
  }

  async function confirmStep(id: string): Promise<void> {
    const field = page.getByLabel(`Type “${id}” to confirm`);
    await field.fill(id, { timeout: 10_000 });
    await page.locator('[data-primary]').click();
  }

  await page.locator('[data-primary]').waitFor();
  await goAnywhere(page, SEARCH.addRunbook);
  await click(RUNBOOKS.paste);
  await page.getByLabel(PASTE.label).fill(PLAN);
  await look('paste');
  await click(PASTE.next);
  await page.getByRole('heading', { name: 'Your plan has 2 scenarios. 1 item needs a decision.' }).waitFor();
  await page.getByLabel('In a rehearsal, production becomes').first().fill('staging');
  await page.getByText(IMPORT.nothingRan(2)).waitFor();
  await look('proposal');
  await click(IMPORT.edit);
  await page.getByLabel(FACTS.rto).fill('2h');
  await look('facts');
  await click(FACTS.apply);
  await page.getByText('RTO 2h').waitFor();
  await page.getByLabel('Your name').fill('Kim Lee');
  await click(IMPORT.saveAndRehearse);

  await click('Start rehearsal');
  await confirmStep('cloud-stand-in-account');
  const value = page.getByLabel(QUESTION.value, { exact: true });
  await value.fill('ledger-production');
  await page.locator('[data-primary]').click();
  await page.getByText('The value contains the production value').waitFor({ timeout: 5_000 });
  await look('value');
  await value.fill('ledger-2026-08-01');
  await page.locator('[data-primary]').click();
  await confirmStep('cloud-stand-in-account-2');
  const calls = (): string => readFileSync(join(here.folder, 'calls'), 'utf8');
  await expect
    .poll(calls, { timeout: 20_000 })
    .toBe('--account staging list\n--account staging show ledger-2026-08-01\n');
});
