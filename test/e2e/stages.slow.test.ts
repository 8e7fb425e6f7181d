/** Tests a seven-stage recovery in the window: what is displayed and every keystroke it requires. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../../scripts/places.mjs';
import { END } from '../../renderer/src/screens/completion/texts.ts';
import { LINE_PANEL, LINES, PROGRESS } from '../../renderer/src/screens/run/stages/texts.ts';
import { FALLBACK, NEXT_ACTION } from '../../renderer/src/screens/run/texts.ts';
import { primaryLabel, typeHere } from '../support/drive-console.ts';
import { driveLines, expectLinesToFit } from '../support/drive-lines.ts';
import { launchConsole } from '../support/electron.ts';
import { press } from '../support/fill-in.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { finish, openLab, readText, step } from '../support/run-lab.ts';
import { isLongRun } from '../support/property-seed.ts';
import { enterToHide, enterToShow } from '../support/press-once.ts';

const PICTURES = join(ROOT, 'screenshots', 'lines');
const ENV = { INES: 'nine boats in the fog', PER: 'seven lamps on the pier', ADA: 'light the north quay' };
const FRONT = 'pace: lines\ntargets: { rto: 4h }\nroles: { operator: {}, head: { approves: true } }';

const line = (title: string, budget = '30m'): string =>
  `## ${title}\n\n\`\`\`yaml phase\nbudget: ${budget}\n\`\`\`\n\n`;
const run = (id: string, argv: string, more = '', prose = ''): string =>
  step(id, `kind: run\nbudget: 4m\nmodes: { rehearsal: simulate }\nrun: ${argv}\n${more}`, prose);

function book(folder: string): string {
  const tables = Array.from({ length: 23 }, (_, index) =>
    run(`table-${index}`, '[echo, 1250 rows]', 'verify: [{ stdout: { contains: rows } }]'),
  );
  return [
    line('Provision the new environment'),
    step(
      'site',
      'kind: decide\nas: site\nquestion: Which site?\noptions: { north: { label: The north }, south: { label: The south } }',
    ),
    run('north', '[echo, north]', 'when: site == "north"'),
    run('south', '[echo, south]', 'when: site == "south"'),
    line('Provision Postgres and restore'),
    ...tables.slice(0, 12),
    run(
      'files',
      `[sh, -c, 'seq 12; echo "81/100 kB (81%), 0/1 tablespace"; echo restoring base/16386; until [ -e ${folder}/go ]; do sleep 0.1; done']`,
    ),
    run('replay', `[cat, ${folder}/wal]`, '', 'Fetch the log from the archive first.'),
    ...tables.slice(12),
    line('Recover the master key'),
    step(
      'safe',
      'kind: manual\nconfirm: The key is here.\nchecklist: [The seal was whole, The safe is closed]\nevidence: note',
    ),
    line('Clear the old data'),
    run('list', `[ls, ${folder}]`),
    run('wipe', `[rm, -rf, ${folder}/old]`),
    line('Apply the manifests of the shop and the wiki'),
    step('agree', 'kind: approve\nby: [head]\nquorum: 2'),
    run('drop', `[rm, -rf, '${folder}/old-{{row.name}}']`, 'for_each: [{ name: shop }, { name: wiki }]'),
    run('apply', '[echo, applied]'),
    line('Send the customers to the new site'),
    run('switch', '[echo, switched]', 'point_of_no_return: true', 'Customers write to this database from here on.'),
    line('Validate'),
    run('probe', '[echo, healthy]'),
    '## Messages\n\n```yaml audience\nid: board\nchannels: [phone]\ntemplate: We are restoring.\n```\n\n',
    step('tell', 'kind: notify\naudience: board\nneeds: [table-11]'),
  ].join('');
}

it.runIf(isLongRun)(
  'needs one Enter per stage, and no keystrokes beyond its prompts',
  async () => {
    const lab = openLab();
    const { folder } = lab;
    await lab.people.enroll({ name: 'Ines', roles: ['operator'], passphrase: ENV.INES });
    await lab.people.enroll({ name: 'Ada', roles: ['head'], passphrase: ENV.ADA });
    await lab.people.enroll({ name: 'Per', roles: ['head'], passphrase: ENV.PER });
    mkdirSync(join(folder, 'old'));
    await lab.drive(book(folder), { front: FRONT, mode: 'live', operator: 'ines' });
    await lab.close();
    const opened = await launchConsole({ dataDir: lab.dataDir });
    onTestFinished(() => opened.close());
    const { page } = opened;
    const panel = page.locator('.now-step');
    const dialog = page.getByRole('dialog');
    mkdirSync(PICTURES, { recursive: true });
    const look = async (name: string): Promise<void> => {
      await takePictures(opened, PICTURES, name);
      await expectLinesToFit(page);
      if (['running', 'tell', 'agree'].includes(name)) await expectAccessible(page, name);
    };

    // Changing the pace is what resumes the run.
    await page.getByRole('button', { name: 'Switch to step mode' }).waitFor();
    await page.keyboard.press('l');
    await typeHere(page, ENV.INES);
    await enterToHide(page, dialog);
    await page.getByRole('button', { name: LINES.switchPace(false) }).waitFor();
    await page.keyboard.press('l');
    await page.getByRole('button', { name: 'Switch to step mode' }).waitFor();

    const atStop: Record<string, () => Promise<void>> = {
      'table-0': async () => {
        await page.keyboard.press('ArrowUp');
        expect(await page.locator('.line-step').allInnerTexts()).toEqual([
          expect.stringContaining('The south'),
          expect.stringContaining('Step south'),
        ]);
        await page.keyboard.press('ArrowDown');
        // The next Enter must start the stage instead of reopening the menu.
        await press(page, page.getByRole('button', { name: 'More', exact: true }));
        await page.getByRole('menu').waitFor();
        await page.keyboard.press('Escape');
      },
      tell: async () => {
        expect(await page.locator('.line-step[aria-pressed=true]').innerText()).toContain('Step tell');
        await page.locator('.watched').getByText('restoring base/16386', { exact: true }).waitFor();
        await page.keyboard.press('Escape');
        await page.keyboard.press('ArrowUp');
        await page.keyboard.press('ArrowDown');
        await page.locator('.step-progress').getByText(PROGRESS.percent(81)).waitFor();
        await look('running');
        await page.keyboard.press('m');
        writeFileSync(join(folder, 'go'), '');
        await panel.getByText(LINE_PANEL.elsewhere(true, 17, 'Step replay')).waitFor();
      },
      replay: async () => {
        expect(await panel.innerText()).toMatch(/No such file[^]*Next steps[^]*Fetch the log from the archive/u);
        await page.keyboard.press('o');
        await typeHere(page, 'NO SUCH');
        await dialog.getByText(/^1: .*No such file/u).waitFor();
        await look('output');
        await page.keyboard.press('Escape');
        writeFileSync(join(folder, 'wal'), 'replayed\n');
      },
      wipe: async () => {
        expect(existsSync(join(folder, 'old'))).toBe(true);
        expect(await primaryLabel(page)).toBe(NEXT_ACTION.run(31));
      },
      agree: async () => {
        expect(await panel.innerText()).toMatch(
          /2 irreversible steps: step 33 “Step drop”; step 35[^]*The south[^]*shop[^]*wiki[^]*rm\s+-rf[^]*echo applied/u,
        );
      },
      probe: async () => {
        const zoom = (factor: number): Promise<void> =>
          opened.app.evaluate(
            ({ BrowserWindow }, to) => BrowserWindow.getAllWindows()[0]?.webContents.setZoomFactor(to),
            factor,
          );
        await zoom(2);
        await expect.poll(() => page.evaluate('innerWidth')).toBe(640);
        expect(
          await page.locator('[data-primary]').evaluate((one) => one.getBoundingClientRect().bottom <= innerHeight),
        ).toBe(true);
        await zoom(1);
      },
    };
    const stops = await driveLines(opened, {
      env: ENV,
      answers: {
        decisions: { site: 'south' },
        failures: { replay: [{ do: 'retry', reason: 'The log is here', by: 'Ines' }] },
        confirmations: { safe: { note: 'Seal 17' }, tell: { note: 'Mira' } },
        approvals: {
          agree: [
            { by: 'per', credential_env: 'PER' },
            { by: 'ada', credential_env: 'ADA' },
          ],
        },
        point_of_no_return: { switch: 'switch' },
      },
      onStop: async ({ step: id }) => {
        await look(id);
        await atStop[id]?.();
      },
    });
    expect(stops.map(({ step: id, asked, keys }) => `${id} ${asked}: ${keys.join(' ')}`)).toEqual([
      'site decision: 2 Enter',
      'table-0 line: Enter',
      'tell message: text Enter',
      'replay answer: Enter',
      'safe confirmation: Space Space text Enter',
      'list line: Enter',
      'wipe start: Enter',
      'agree approval: 2 text Enter',
      'agree approval: text Enter',
      'switch point-of-no-return: text Enter',
      'probe line: Enter',
    ]);
    await page.getByRole('button', { name: END.close }).waitFor();
    await look('end');
    expect(await page.locator('.line-status').allInnerTexts()).toEqual(
      Array.from({ length: 7 }, (_, at) => (at === 2 ? LINES.confirmed : 'Done')),
    );
    expect(existsSync(join(folder, 'old'))).toBe(false);
    expect(opened.complaints).toEqual([]);
  },
  240_000,
);

it('switches from a failed step to its fallback with one key, and fits long titles and times', async () => {
  const lab = openLab();
  const path = lab.write(
    [
      line('Restore from the snapshot', '11h45m'),
      step('snapshot', `kind: run\nrun: [cat, ${lab.folder}/snapshot]\non_fail: { goto: dumps }`),
      step('attach', 'kind: run\nrun: [echo, attached]'),
      line('Restore from the dumps'),
      step(
        'dumps',
        `kind: run\nrun: [sh, -c, 'until [ -e "$0" ]; do sleep 0.1; done', '${lab.folder}/{{row.name}}']\nfor_each: [{ name: shop }, { name: wiki }]`,
      ),
    ].join(''),
    FRONT,
  );
  writeFileSync(
    path,
    readText(path).replace('The book', 'Rebuild the shop and the wiki in another region after the loss of the cluster'),
  );
  writeFileSync(join(lab.folder, 'shop'), '');
  await finish(lab, await lab.runs.start({ id: 'book', mode: 'rehearsal', params: {} }, 'auto'));
  await lab.close();
  const opened = await launchConsole({ dataDir: lab.dataDir });
  onTestFinished(() => opened.close());
  const { page } = opened;
  await page.getByRole('button', { name: FALLBACK.take(3) }).waitFor();
  await takePictures(opened, PICTURES, 'fallback');
  expect(await page.locator('.now-step').innerText()).toMatch(/skips one step:\s+2 Step attach/u);
  const edges = await page
    .locator('.line-status')
    .evaluateAll((all) => all.map((one) => one.getBoundingClientRect().x));
  expect(new Set(edges).size).toBe(1);

  await page.keyboard.press('f');
  await page.getByRole('button', { name: NEXT_ACTION.startLine(false) }).waitFor();
  await enterToShow(page, page.locator('.step-progress'));
  await page.locator('.step-progress').getByText(PROGRESS.rows(1, 2)).waitFor();
  await takePictures(opened, PICTURES, 'rows');
  expect(await page.locator('.bar .title').evaluate((one) => one.scrollWidth - one.clientWidth)).toBe(0);
  writeFileSync(join(lab.folder, 'wiki'), '');
  await page.getByRole('button', { name: NEXT_ACTION.openReport }).waitFor();
  expect(opened.complaints).toEqual([]);
});
