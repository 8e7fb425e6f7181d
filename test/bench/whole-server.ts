/**
 * Benchmarks an office server with mail, wikis and a share on real hosts: adding it, a night and its recovery, against
 * the extraction of its backup by Borg and by restic. Requires root and both programs.
 */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeBenchFolder, printGoal, say, secondsOf } from '../support/bench-figures.ts';
import { type Measurement, runShell } from '../support/bench-proof.ts';
import { commandsIn, compareTimes } from '../support/bench-snapshot.ts';
import { type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { ENROLL, RECOVERY_ANSWERS } from '../support/hosts/operator.ts';

const PACKAGES = `apache2 php-fpm php-mysql php-intl php-xml php-mbstring php-gd mariadb-server mediawiki dokuwiki roundcube
roundcube-mysql postfix dovecot-imapd dovecot-lmtpd samba samba-vfs-modules smbclient nftables cron borgmatic restic acl attr
logrotate rsync python3`;
const SETUP = `systemctl disable mariadb.socket mariadb-extra.socket; systemctl stop mariadb.socket; systemctl restart mariadb
mariadb -e "CREATE DATABASE stock; CREATE TABLE stock.parts SELECT 'Bolt' name"
useradd --create-home mara; mkdir /srv/share; echo Offer >/srv/share/offer.txt
mariadb-dump --databases stock >/var/backups/stock.sql`;
/** With the folders that the packages bring, the office has ten times as many. */
const MORE_FOLDERS = 'for n in $(seq 100); do mkdir /srv/team-$n; echo $n >/srv/team-$n/note.txt; done';
const COPY_ROOT = `ssh -F "$1" "$2" 'tar -C / --one-file-system --warning=no-file-ignored --exclude=./var/lib/mysql --exclude=./dev -c . || [ $? = 1 ]' >root.tar`;
const PASSWORD = 'made-up-password';
const ENVIRONMENT = `export BORG_BASE_DIR=$PWD RESTIC_CACHE_DIR=$PWD/cache RESTIC_REPOSITORY=$PWD/nas/office RESTIC_PASSWORD=${PASSWORD}`;

const PROGRAMS = {
  'borg extract': {
    backUp: 'borg init -e none nas/office; borg import-tar nas/office::office root.tar',
    extract: 'mkdir extracted; cd extracted; borg extract ../nas/office::office',
    options: [],
  },
  'restic restore': {
    backUp: 'mkdir root; tar -xf root.tar -C root; restic -q init; (cd root; restic -q backup .); rm -r root',
    extract: 'restic -q restore latest --target extracted',
    options: ['--passphrase-file', 'password'],
  },
};
type Peer = keyof typeof PROGRAMS;

interface Office {
  folder: string;
  /** In seconds. */
  extracted: number;
  added: Measurement;
  night: Measurement;
}

/** One extraction varies by half, so this is the median of three. Each lasts until its files are on the disk. */
async function timeExtraction(folder: string, script: string): Promise<number> {
  const times: number[] = [];
  while (times.length < 3) {
    times.push(await secondsOf(() => runShell(folder, `${ENVIRONMENT}; ${script}; sync -f .`, [])));
    rmSync(join(folder, 'extracted'), { recursive: true });
  }
  return times.toSorted((a, b) => a - b)[1] ?? Number.NaN;
}

async function addOffice(lab: HostLab, host: Host, peer: Peer): Promise<Office> {
  const { backUp, extract, options } = PROGRAMS[peer];
  const folder = makeBenchFolder('whole-server');
  const { blackstart } = commandsIn(lab, folder);
  mkdirSync(join(folder, 'nas'));
  writeFileSync(join(folder, 'password'), PASSWORD);
  runShell(folder, `${ENVIRONMENT}; ${COPY_ROOT}; ${backUp}; rm root.tar; sync`, [lab.sshConfig, host.url]);
  const extracted = await timeExtraction(folder, extract);
  const add = ['system', 'add', '--all', '--from', host.url, '--backups', 'nas', '--yes', '--sign', ...options];
  const added = await blackstart(add, 'Ready');
  return { folder, extracted, added, night: await blackstart(['prove', '--all'], 'Ready') };
}

async function recover(lab: HostLab, { folder }: Office): Promise<Measurement> {
  const { blackstart } = commandsIn(lab, folder);
  const target = await lab.startHost({ systemd: 'bare' });
  await blackstart(ENROLL, 'Kim');
  writeFileSync(join(folder, 'answers.yaml'), RECOVERY_ANSWERS);
  const start = ['--incident-start', 'now', '--operator', 'Kim', '--answers', 'answers.yaml'];
  const recovered = await blackstart(['recover', '--all', '--to', target.url, ...start], 'matches production');
  await target.destroy();
  return recovered;
}

async function reportOffice(lab: HostLab, office: Office, peer: Peer): Promise<Measurement> {
  const { added, night, extracted } = office;
  const recovered = await recover(lab, office);
  compareTimes('recover --all, with its comparison', recovered.seconds, peer, extracted, 2.5);
  compareTimes('system add --all, with its rehearsal', added.seconds, peer, extracted, 5);
  compareTimes('a night without changes', night.seconds, peer, extracted, 2.5);
  const megabytes = Math.max(recovered.megabytes, added.megabytes, night.megabytes);
  printGoal(`memory under 600 MB (${megabytes} MB)`, megabytes < 600);
  return recovered;
}

const lab = await startHostLab();
try {
  const host = await lab.startHost({ name: 'office', systemd: 'bare', packages: PACKAGES.split(/\s/u) });
  await host.run(SETUP);
  const withBorg = await addOffice(lab, host, 'borg extract');
  const withRestic = await addOffice(lab, host, 'restic restore');
  await host.run(MORE_FOLDERS);
  const withMany = await addOffice(lab, host, 'borg extract');
  await host.destroy();

  const few = await reportOffice(lab, withBorg, 'borg extract');
  await reportOffice(lab, withRestic, 'restic restore');
  const many = await recover(lab, withMany);
  say(`memory with ten times the folders: ${many.megabytes} MB`);
  compareTimes('recover with ten times the folders', many.seconds, 'the office', few.seconds, 1.3);
} finally {
  await lab.close();
}
