// @needs hosts
/** A second direct check is edited in the window. It fails after the recovery, and no later view hides that. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { HEALTH_TEXTS } from '../../electron/contract/health-table.ts';
import { SETTINGS } from '../../renderer/src/screens/add-system/texts.ts';
import { HEALTH } from '../../renderer/src/screens/health/texts.ts';
import { HANDOVER } from '../../renderer/src/screens/run/rebuild/texts.ts';
import { ACTIONS, NEXT_ACTION } from '../../renderer/src/screens/run/texts.ts';
import { CHECKS, EDIT } from '../../renderer/src/screens/system/settings/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { keepAnsweringCredentialPrompt } from '../support/credential-prompt.ts';
import { launchConsole } from '../support/electron.ts';
import { press, write } from '../support/fill-in.ts';
import { goToTab } from '../support/go-to.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { laptopFor } from '../support/hosts/laptop.ts';
import { ENROLL, OPERATOR_ENV, PASSPHRASE } from '../support/hosts/operator.ts';
import { BACK_UP_ROOT, SHRINK } from '../support/hosts/projects/mill.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { enterToHide, pressEnter } from '../support/press-once.ts';
import { TEXTS } from '../support/texts.ts';

const IMAGE = { debian: 13, systemd: 'bare' } as const;
const SLOW = { timeout: 120_000 };
const FARES = 'The fares are there';

it(
  'holds the cutover at a failed command, and keeps its failure as a finding',
  { timeout: FIRST_START_MS },
  async () => {
    const lab = await startHostLab();
    const laptop = laptopFor(lab, '--all');
    onTestFinished(async () => {
      await lab.close();
      laptop.remove();
    });
    const old = await lab.startHost({ ...IMAGE, name: 'tram', packages: ['nginx'] });
    await old.run(`${SHRINK}\nmkdir /srv/tram; echo 'Line 4' >/srv/tram/lines; echo 'Day pass' >/srv/tram/fares`);
    mkdirSync(laptop.nas);
    await old.run(BACK_UP_ROOT, { outputFile: join(laptop.nas, 'root.tar') });
    await laptop.add(old, '--no-rehearse');
    await laptop.run(...ENROLL);
    for (const [name, file] of Object.entries({ 'The lines are there': 'lines', [FARES]: 'fares' }))
      await laptop.run(
        'system',
        'set',
        'tram',
        '--check-command',
        `cat /srv/tram/${file}`,
        '--check-name',
        name,
        '--by',
        'Kim',
      );

    async function launch() {
      const opened = await launchConsole({ dataDir: laptop.data, env: { ...lab.env, ...OPERATOR_ENV } });
      onTestFinished(() => opened.close());
      const { page } = opened;
      await keepAnsweringCredentialPrompt(page, PASSPHRASE);
      const look = async (name: string): Promise<void> => {
        await takePictures(opened, join(ROOT, 'screenshots', 'direct-checks'), name);
        await expectAccessible(page, name);
      };
      return { opened, page, look, button: (name: string) => page.getByRole('button', { name, exact: true }) };
    }

    const settings = await launch();
    await press(settings.page, settings.button('Tram'));
    await goToTab(settings.page, 'settings');
    await press(settings.page, settings.button(EDIT.buttonOf(EDIT.edit, FARES)));
    const form = settings.page.getByRole('dialog');
    expect(await form.getByLabel(SETTINGS.command.label, { exact: true }).inputValue()).toBe('cat /srv/tram/fares');
    await write(settings.page, form.getByLabel(SETTINGS.text, { exact: true }), 'Night pass');
    await settings.look('edit');
    await press(settings.page, form.locator('[data-primary][aria-disabled=false]'));
    await settings.page.getByText(CHECKS.expects('Night pass')).waitFor(SLOW);
    await settings.opened.close();

    await old.destroy();
    const fresh = await lab.startHost(IMAGE);
    const answers = laptop.write('answers.yaml', 'confirmations: { review: {}, fence: {} }\n');
    const start = [
      '--incident-start',
      'now',
      '--operator',
      'Kim',
      '--answers',
      answers,
      '--proceed-not-ready',
      'A test',
    ];
    const { stdout, stderr } = await laptop.run('recover', 'tram', '--to', fresh.url, ...start);
    expect(stdout + stderr).toMatch(/1 of \d health checks failed/u);

    const { page, look, button } = await launch();
    await page.getByText(HEALTH_TEXTS.consequence).waitFor(SLOW);
    expect(await page.getByRole('button', { name: ACTIONS.doneManually }).count()).toBe(0);
    await look('failed');
    await press(page, button(HEALTH.override));
    const dialog = page.getByRole('alertdialog');
    await write(page, dialog.getByLabel(HEALTH.reason), 'No night trams this week');
    await press(page, dialog.locator('[data-primary][aria-disabled=false]'));
    // The run was started in the terminal, so the first decision resumes it.
    const passphrase = page.getByRole('dialog').getByLabel(TEXTS.passphrase);
    await passphrase.fill(PASSPHRASE);
    await enterToHide(page, passphrase);
    await pressEnter(page, NEXT_ACTION.startLine(true));
    const confirm = page.getByRole('button', { name: HANDOVER.confirm });
    await confirm.waitFor(SLOW);
    await look('cutover');
    await press(page, confirm);
    await page.getByRole('heading', { name: 'Recovery not verified', exact: true }).waitFor(SLOW);
    await look('end');
    const { verdict, findings } = await laptop.status();
    expect([verdict, findings.find(({ code }) => code === 'health-check')?.level]).toEqual(['not-ready', 'not-ready']);
  },
);
