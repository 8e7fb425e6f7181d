// @needs hosts, docker, postgres, redis, sqlite3, restic, rclone
/** The window's proposal for a whole server whose database is on a second host. */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ADD_SYSTEM, DATA, DECISIONS, ROWS, SOURCE } from '../../renderer/src/screens/add-system/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { launchConsole } from '../support/electron.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { startOffice } from '../support/hosts/projects/office.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { USES } from '../../electron/contract/uses.ts';

const SLOW = { timeout: 240_000 };

it(
  'selects the containers and the server system, and names what has no backup',
  { timeout: FIRST_START_MS },
  async () => {
    const lab = await startHostLab();
    onTestFinished(() => lab.close());
    const repository = join(lab.folder, 'nas', 'restic');
    const { server, database, nas } = await startOffice(lab, repository, 'database-host');
    onTestFinished(() => nas.close());
    await server.run('mkdir /srv/scans; head -c 40M /dev/urandom >/srv/scans/archive.pdf');
    const opened = await launchConsole({
      dataDir: join(lab.folder, 'data'),
      env: { ...lab.env, BLACKSTART_CREDENTIALS: 'vault' },
    });
    onTestFinished(() => opened.close());
    const { page } = opened;
    const button = (name: string) => page.getByRole('button', { name });

    await button(USES.system.action).click(SLOW);
    await page.getByLabel(SOURCE.address.label).fill(server.url);
    await button(SOURCE.scan).click();
    await page.getByText(`rest:http://${lab.address}:8000/restic/`, { exact: true }).waitFor(SLOW);
    await takePictures(opened, join(ROOT, 'screenshots', 'server-proposal'), 'proposed-backup');
    await button(DATA.connect).click();
    await button(ADD_SYSTEM.add).waitFor(SLOW);
    await takePictures(opened, join(ROOT, 'screenshots', 'server-proposal'), 'proposal');
    await expectAccessible(page, 'proposal');

    const rows = page.getByRole('region', { name: ROWS.title });
    expect(await rows.getByRole('checkbox', { checked: true }).count()).toBe(5);
    const table = await rows.innerText();
    expect(table).toMatch(/App1\s+Debian 12/u);
    expect(table).not.toContain('Host jobs');
    const decisions = page.getByRole('region', { name: DECISIONS.title }).getByRole('listitem');
    expect((await decisions.allInnerTexts()).toSorted()).toEqual([
      expect.stringContaining(database.address),
      expect.stringContaining('/srv/scans'),
    ]);
    expect(opened.complaints).toEqual([]);
  },
);
