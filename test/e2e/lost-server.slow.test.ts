// @needs hosts
/** The first launch offers to add a lost server, from a container archive but not from an incomplete mirror. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { FIELDS } from '../../renderer/src/components/texts.ts';
import { ADD_SYSTEM, ADDED, DATA, NIGHTLY, ROOT_BACKUP, SOURCE } from '../../renderer/src/screens/add-system/texts.ts';
import { GET_STARTED } from '../../renderer/src/screens/home/texts.ts';
import { ROOT } from '../../scripts/places.mjs';
import { commandFolder } from '../support/command-folder.ts';
import { launchConsole } from '../support/electron.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { OPERATOR_ENV, PASSPHRASE } from '../support/hosts/operator.ts';
import { expectAccessible, takePictures } from '../support/look.ts';
import { enterToHide } from '../support/press-once.ts';

const SLOW = { timeout: 600_000 };
const PICTURES = join(ROOT, 'screenshots', 'lost-server');
const FILES = {
  'etc/passwd': 'root:x:0:0::/root:/bin/sh\n',
  'etc/shadow': 'root:*:20000::::::\n',
  'var/lib/dpkg/status': 'Package: base-files\n',
  'srv/minutes.txt': 'The club meets on Friday.\n',
  'root/club-2026-05-01.sql':
    '-- MariaDB dump 10.19\nCREATE TABLE `members` (`id` int);\nINSERT INTO `members` VALUES (1);\n-- Dump completed\n',
};
const CONTAINER = `mkdir -p /etc/vzdump /srv/photos /srv/club; seq 1000 >/srv/club/minutes.txt
printf '%s\\n' 'hostname: club' 'mp0: /tank/photos,mp=/srv/photos' >/etc/vzdump/pct.conf
tar -c --numeric-owner --one-file-system --exclude=./usr/share/{doc,locale,man} --exclude=./var/{cache,log,lib/apt} -C / .`;

const timeBefore = (hours: number): string => new Date(Date.now() - hours * 3_600_000).toISOString();

/** The later archive stands for one that an attacker has overwritten. */
async function archiveContainer(folder: string): Promise<void> {
  const archiveAt = (hoursAgo: number): string => {
    const time = timeBefore(hoursAgo).slice(0, 19).replace(/[-:]/gu, '_').replace('T', '-');
    return join(folder, `vzdump-lxc-101-${time}.tar`);
  };
  const lab = await startHostLab();
  try {
    const old = await lab.startHost({ name: 'club', systemd: 'bare' });
    mkdirSync(folder);
    await old.run(CONTAINER, { outputFile: archiveAt(3) });
    await old.run('tar -c -C / ./etc/hostname', { outputFile: archiveAt(1) });
  } finally {
    await lab.close();
  }
}

it(
  'names what each backup lacks, and adds the server as it was before an attack',
  { timeout: FIRST_START_MS },
  async () => {
    const laptop = commandFolder();
    onTestFinished(() => laptop.remove());
    const mirror = join(laptop.folder, 'mirror');
    for (const [path, text] of Object.entries(FILES)) {
      mkdirSync(dirname(join(mirror, path)), { recursive: true });
      writeFileSync(join(mirror, path), text);
    }
    const archives = join(laptop.folder, 'dump');
    await archiveContainer(archives);
    const opened = await launchConsole({
      dataDir: laptop.data,
      env: { ...OPERATOR_ENV, HOME: laptop.folder, TZ: 'UTC' },
    });
    onTestFinished(() => opened.close());
    const { page } = opened;

    const recover = page.getByRole('button', { name: GET_STARTED.fromBackup });
    await recover.waitFor(SLOW);
    await takePictures(opened, PICTURES, 'first-launch');
    await recover.click();
    await page.getByRole('textbox', { name: DATA.where.label }).fill(mirror);
    await page.getByRole('button', { name: SOURCE.scan }).click();
    const answer = await page.getByRole('alert').filter({ hasText: /\w/u }).innerText(SLOW);
    await takePictures(opened, PICTURES, 'source');
    expect(answer).toMatch(/lacks systemd .* can still be restored: .*srv .*club-2026-05-01\.sql/u);
    await expectAccessible(page, 'source');

    const button = (name: string) => page.getByRole('button', { name }).last();
    const shown = () => page.getByRole('main').innerText();
    await page.getByRole('textbox', { name: DATA.where.label }).fill(archives);
    await page.getByText(SOURCE.more, { exact: true }).last().click();
    await page.getByLabel(ROOT_BACKUP.time.label).fill(timeBefore(2));
    await button(SOURCE.scan).click();
    await button(ADD_SYSTEM.add).waitFor(SLOW);
    await takePictures(opened, PICTURES, 'proposal');
    expect(await shown()).toContain('/srv/photos was mounted from /tank/photos');

    await page.getByRole('region', { name: NIGHTLY.title }).getByRole('checkbox').uncheck();
    await button(ADD_SYSTEM.add).click();
    for (const label of [FIELDS.newPassphrase, FIELDS.repeatPassphrase])
      await page.getByLabel(label, { exact: true }).fill(PASSPHRASE);
    await enterToHide(page, page.getByLabel(FIELDS.repeatPassphrase));
    await button(ADDED.open).waitFor(SLOW);
    await takePictures(opened, PICTURES, 'added');
    expect(await shown()).toContain(ADDED.report);
    // The check fails on the latest archive, but the rehearsal has nothing to report.
    await expect.poll(shown, SLOW).toContain('Not found in the backup');
    expect((await shown()).match(/^Club: .*/gmu)).toEqual([ADDED.headline('Club', 'Not ready')]);
    expect(opened.complaints).toEqual([]);
  },
);
