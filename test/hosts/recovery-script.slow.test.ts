// @needs hosts, docker, redis, sqlite3, rclone, postgres, age, restic, ssss
/** The old server and the laptop are gone. An operator has a bare Debian computer, the drive, the plan and two sheets. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { spawnInTerminal, type TerminalDriver } from '../support/at-terminal.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { laptopFor } from '../support/hosts/laptop.ts';
import { startOffice, visitOffice } from '../support/hosts/projects/office.ts';
import { INTRANET_PAGE } from '../support/hosts/projects/office/applications.ts';
import { ATTACHMENT } from '../support/hosts/projects/project.ts';
import { linesOfPage, type PrintedLine } from '../support/paper-sheets.ts';
import { runWell } from '../support/planned-company.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { readStockCommands } from '../support/stock-commands.ts';

useCheapScryptStandIn();

const OPTIONS = { timeout: FIRST_START_MS };
const DRIVE = '/media/usb/kit';
const PASSPHRASE = 'the passphrase of a colleague';
const START = {
  'Incident start (UTC)': 'now',
  'secrets must be rotated?': 'no',
  'p and a number to test one): ': '',
  'Type yes to accept this key: ': 'yes',
  'Ctrl-C to cancel): ': 'The server is lost',
};
const CUTOVER = 'Type yes to confirm';

let lab: HostLab;
let computer: Host;
let kit: string;
let sheets: PrintedLine[][];

beforeAll(async () => {
  lab = await startHostLab();
  kit = join(lab.folder, 'kit');
  const laptop = laptopFor(lab, '--all');
  const office = await startOffice(lab, laptop.nas);
  const from = ['--all', '--from', office.server.url, '--backups', laptop.nas];
  await laptop.run('system', 'add', ...from, '--yes', '--sign', '--by=Kim', '--no-rehearse', '--no-nightly');
  await laptop.run('keys', 'create', '--snapshot-key', '--people=Nina,Tomas,Aylin', '--threshold=2', '--folder=sheets');
  await runWell(laptop, 'kit', 'pack', kit, '--with-backups');
  sheets = [1, 3].map((number) => linesOfPage(readFileSync(`${laptop.folder}/sheets/sheet-${number}.html`, 'utf8')));
  await office.server.destroy();
  await office.nas.close();
  laptop.remove();

  computer = await lab.startHost({ systemd: 'bare', sudoUser: 'sam' });
  execFileSync('bash', [
    '-c',
    'tar -C "$0" -c . | "$@"',
    kit,
    ...computer.console,
    'sh',
    '-c',
    `mkdir -p ${DRIVE}; tar -xC ${DRIVE}`,
  ]);
  await computer.run(
    `chmod -R a+rX ${DRIVE}; mount --bind ${DRIVE} ${DRIVE}; mount -o remount,bind,ro,noexec ${DRIVE}`,
  );
  await computer.write('/root/operator.key', readFileSync(join(lab.env.HOME, '.ssh/id_ed25519')), '600');
}, FIRST_START_MS);
afterAll(() => lab.close());

it('follows the README with stock programs', OPTIONS, async () => {
  expect(await computer.run('command -v blackstart node restic age ssss-combine || true')).toBe('');
  const shares = sheets.map((lines, index) => `${2 * index + 1}-${lines.map(({ groups }) => groups).join('')}`);
  // The backup store is lost too.
  await computer.write(
    '/root/typed.sh',
    readStockCommands(kit, (text) => !/^\d+\. Restore the backup/u.test(text)),
  );
  await computer.run(`cd ${DRIVE}; bash /root/typed.sh <<END\n${shares.join('\n').replaceAll(' ', '')}\nEND`);
  const read = (name: string): Promise<string> =>
    computer.run(`find /var/tmp/recovery -type f -path '${name}' -print -quit | xargs -r cat`);
  expect(await read('*-on-drive/restored/*/invoice.txt')).toBe(ATTACHMENT);
  expect(await read('*/snapshot/files/etc/hostname')).toContain('app1');
  expect(await computer.run('ls /dev/shm; ls /var/tmp/recovery/images/blobs/sha256 | grep age || true')).toBe('');
  await computer.run(
    'cd /var/tmp/recovery/images/blobs/sha256; for name in *; do echo "$name  $name"; done | sha256sum -c',
  );
});

/** Answers the prompts in any order, until one of `last` appears. */
async function answerUntil(person: TerminalDriver, answers: Record<string, string>, last: string): Promise<void> {
  for (;;) {
    const prompt = await person.atAny([last, ...Object.keys(answers)]);
    if (prompt === last) return;
    person.press(`${answers[prompt]}\r`);
  }
}

it("recovers the server with the plan's two lines, and resumes with the same command", OPTIONS, async () => {
  const plan = readFileSync(join(kit, 'recovery-plan.html'), 'utf8');
  const [sum = '', start = ''] = plan.match(/(?<=<pre class="command">)[^<]+/gu) ?? [];
  expect(plan.replaceAll(' ', '')).toContain((await computer.run(`cd ${DRIVE}; ${sum}`)).slice(0, 64));
  const target = await lab.startHost({ systemd: 'bare', sudoUser: 'ubuntu' });
  const line = `cd ${DRIVE}; SSH_OPTIONS='-i /root/operator.key'; ${start}`;
  const runScript = (): TerminalDriver =>
    spawnInTerminal([], {
      env: { PATH: process.env['PATH'] ?? '' },
      cwd: lab.folder,
      as: () => [...computer.console, 'runuser', '-u', 'sam', '--', 'bash', '-c', line],
      patienceMs: 240_000,
    });

  const first = runScript();
  await first.at('Your name: ', 'Sam Ng');
  await first.at('New personal passphrase: ', PASSPHRASE);
  await first.at('Confirm new passphrase: ', PASSPHRASE);
  await first.at('open the kit later): ', '-');
  for (const { label, groups, check } of sheets.flat()) await first.at(`Line ${label}: `, `${groups} ${check}`);
  await first.at('New server (', target.url);
  await answerUntil(first, START, 'Start the recovery?');
  first.press('yes\r');
  await first.at(CUTOVER, '\u0003');
  expect((await first.end()).status).not.toBe(0);

  const second = runScript();
  await second.at('Resuming the recovery');
  await second.at('assphrase', PASSPHRASE);
  await second.at(CUTOVER, 'yes');
  const { status, shown } = await second.end();
  expect(status, shown).toBe(0);
  expect(await visitOffice(lab, target)).toEqual({
    customers: expect.stringContaining('Customer 40'),
    upload: ATTACHMENT,
    attachment: ATTACHMENT,
    intranet: INTRANET_PAGE,
  });
  const [, launcher = ''] = /run: sudo -H (\S+) COMMAND/u.exec(shown) ?? [];
  expect(await computer.run(`HOME=/root ${launcher} audit-log verify`)).toMatch(/valid|intact/iu);
  expect(await computer.run('command -v blackstart || ls /root/.local/bin 2>/dev/null || true')).toBe('');
});
