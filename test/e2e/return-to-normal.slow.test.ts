/** Makes the first backup of a new site, and releases a GitOps object, in the real window by keyboard. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { recordNewSite } from '../../electron/engine/recovery/incident/new-sites.ts';
import { NORMAL } from '../../renderer/src/screens/completion/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { launchConsole, type LaunchedConsole } from '../support/electron.ts';
import { startGitServer } from '../support/git-server.ts';
import { press } from '../support/fill-in.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { rebuiltNotes } from '../support/rebuilt-notes.ts';

const APPLICATION = 'application.argoproj.io/notes';
const PICTURES = join(ROOT, 'screenshots', 'return-to-normal');
const { cli, at, site, record, states, recover } = rebuiltNotes();
const manifests = await startGitServer();
let opened: LaunchedConsole;

beforeAll(async () => {
  await recover();
  // The job lasts until the test lets it finish.
  const run = `until [ -e ${at('finish')} ]; do sleep 0.2; done; tar -cf ${at('files-2.tar')} -C ${cli.folder} note.txt`;
  const revision = { repository: manifests.url, commit: manifests.commit('replicas: 1') };
  manifests.git('tag', 'v1');
  manifests.commit('replicas: 2');
  const git = ['main', 'v1', 'gone'].map((ref) => ({ ...revision, ref }));
  const paused = [
    { name: 'save', release: 'true', backup: { destination: '/mnt/nas/notes', run } },
    { name: APPLICATION, release: 'true', effect: 'object' as const, git },
  ];
  await record((journal) => recordNewSite(journal, site, { dns: [], paused, comparison: null }));
  await cli.run('normal', 'release', 'notes/save', '--yes');
  await cli.run('runbook', 'add', at('books/notes.runbook.md'), '--link');
  opened = await launchConsole({ dataDir: cli.data });
}, 120_000);

afterAll(async () => {
  cli.write('finish', '');
  await opened.close();
  cli.remove();
  manifests.close();
});

it(
  'runs the released backup job, which continues after Esc, and verifies its backup',
  { timeout: 180_000 },
  async () => {
    const { page } = opened;
    const dialog = page.getByRole('dialog');
    const list = page.getByRole('region', { name: NORMAL.title });
    await press(page, page.getByText('View what remains'));
    await press(page, list.getByRole('button', { name: 'Verify the first new backup' }));
    await press(page, dialog.getByRole('button', { name: NORMAL['back-up'].label }));
    await dialog.locator('.task').waitFor();
    await takePictures(opened, PICTURES, 'backing-up');
    await expectAccessible(page, 'backing-up');

    await page.keyboard.press('Escape');
    await dialog.waitFor({ state: 'hidden' });
    await page.locator('.task').waitFor();
    expect(existsSync(at('files-2.tar'))).toBe(false);
    expect(await states()).toMatchObject({ backup: 'open' });

    cli.write('finish', '');
    await list.getByRole('button', { name: 'View (Verify the first new backup)' }).waitFor();
    await takePictures(opened, PICTURES, 'verified');
    expect(await states()).toMatchObject({ backup: 'done' });
    expect(opened.complaints).toEqual([]);
  },
);

it('shows whether Git has moved before a GitOps object is released', { timeout: 120_000 }, async () => {
  const { page } = opened;
  const dialog = page.getByRole('dialog');
  const list = page.getByRole('region', { name: NORMAL.title });
  await press(page, list.getByRole('button', { name: `Release ${APPLICATION}` }));
  for (const text of [/^Git has moved/u, /^Git has not moved/u, /^It is not known/u])
    await dialog.getByText(text).waitFor();
  await takePictures(opened, PICTURES, 'git-moved');
  await expectAccessible(page, 'git-moved');
  await press(page, dialog.getByRole('button', { name: NORMAL.job.label }));
  await expect.poll(states).toMatchObject({ [`notes/${APPLICATION}`]: 'done' });
  expect(opened.complaints).toEqual([]);
});
