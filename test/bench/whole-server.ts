/**
 * Benchmarks an office server with mail, wikis and a share on real hosts: adding it against `borg extract`, its snapshot
 * against `ssh tar`, and its merge against a shell script. Requires root and Borg.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { RunDocument } from '../../electron/contract/run.ts';
import { benchSize, makeBenchFolder, printGoal, say, secondsOf } from '../support/bench-figures.ts';
import { runShell } from '../support/bench-proof.ts';
import { commandsIn, compareTimes, firstSnapshot, timeRebuild } from '../support/bench-snapshot.ts';
import { startHostLab } from '../support/hosts/host-lab.ts';

const PACKAGES = `apache2 php-fpm php-mysql php-intl php-xml php-mbstring php-gd mariadb-server mediawiki dokuwiki roundcube
roundcube-mysql postfix dovecot-imapd dovecot-lmtpd samba samba-vfs-modules smbclient nftables cron borgmatic restic acl attr
logrotate rsync python3`;
const SETUP = `systemctl disable mariadb.socket mariadb-extra.socket; systemctl stop mariadb.socket; systemctl restart mariadb
mariadb -e "CREATE DATABASE stock; CREATE TABLE stock.parts SELECT 'Bolt' name"
useradd --create-home mara; mkdir /srv/share; echo Offer >/srv/share/offer.txt
mariadb-dump --databases stock >/var/backups/stock.sql`;
const COPY_ROOT = `ssh -F "$1" "$2" 'tar -C / --one-file-system --exclude=./var/lib/mysql --exclude=./dev -c . || [ $? = 1 ]' >root.tar`;
const BACK_UP =
  'export BORG_BASE_DIR=$PWD; borg init -e none nas/office.borg; borg import-tar nas/office.borg::office root.tar';
const EXTRACT = 'export BORG_BASE_DIR=$PWD; mkdir extracted; cd extracted; borg extract ../nas/office.borg::office';
/** Both hosts have the same base, so production's accounts and package list can simply replace the target's. */
const MERGE = `ssh -F "$1" "$2" 'cat >/root.tar; cd /; tar -xf root.tar --exclude=./etc/ssh ./etc ./var/lib/dpkg
  tar -xf root.tar --skip-old-files; ldconfig; systemctl daemon-reload' <root.tar`;
const REFRESH = ['system', 'refresh', '--skip-checks'];

function secondsOfMerge({ steps }: RunDocument): number {
  const own = steps.filter(({ id }) => ['load-images', 'install'].includes(id));
  return (
    own.reduce((sum, step) => sum + Date.parse(step.finished_at ?? '') - Date.parse(step.started_at ?? ''), 0) / 1000
  );
}

const folder = makeBenchFolder('whole-server');
const lab = await startHostLab();
try {
  const host = await lab.startHost({ name: 'office', systemd: 'bare', packages: PACKAGES.split(/\s/u) });
  const commands = commandsIn(lab, folder);
  const { blackstart } = commands;
  const megabytesOfRefresh = async (): Promise<number> => {
    const before = host.traffic().sent;
    await blackstart(REFRESH, '');
    return (host.traffic().sent - before) / 1e6;
  };
  await host.run(SETUP);
  mkdirSync(join(folder, 'nas'));
  runShell(folder, `${COPY_ROOT}; ${BACK_UP}`, [lab.sshConfig, host.url]);
  const extracted = await secondsOf(() => runShell(folder, EXTRACT, []));
  const added = await blackstart(
    ['system', 'add', '--all', '--from', host.url, '--backups', 'nas', '--yes', '--sign'],
    'Ready',
  );
  compareTimes('system add with its rehearsal', added.seconds, 'borg extract', extracted, 5);

  const copied = await secondsOf(() => runShell(folder, COPY_ROOT, [lab.sshConfig, host.url]));
  const first = await firstSnapshot(commands);
  compareTimes('first snapshot', first.seconds, 'ssh tar', copied, 1.5);
  const unchanged = await megabytesOfRefresh();
  printGoal(`a refresh without changes sends at most 5 MB (${unchanged.toFixed(1)} MB)`, unchanged <= 5);
  // An update writes every file of its package again.
  const size = Number(await host.run('touch /usr/bin/restic; stat -c %s /usr/bin/restic')) / 1e6;
  say(`refresh after the update of a package of ${size.toFixed(1)} MB: ${(await megabytesOfRefresh()).toFixed(1)} MB`);

  await host.run(`mkdir /srv/many; cd /srv/many; seq ${benchSize(430_000)} | xargs touch`);
  const many = await firstSnapshot(commands);
  printGoal(
    `memory with ten times the files at most 1.3 × (${many.megabytes} and ${first.megabytes} MB)`,
    many.megabytes <= 1.3 * first.megabytes,
  );
  await host.destroy();

  const scripted = await lab.startHost({ systemd: 'bare' });
  const script = await secondsOf(() => runShell(folder, MERGE, [lab.sshConfig, scripted.url]));
  await scripted.destroy();
  const { url } = await lab.startHost({ systemd: 'bare' });
  const rebuilt = await timeRebuild(commands, 'office', url);
  compareTimes('software and settings', secondsOfMerge(rebuilt), 'shell script', script, 1.3);
} finally {
  await lab.close();
}
