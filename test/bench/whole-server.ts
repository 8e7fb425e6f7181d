/**
 * Benchmarks an office server with many small files, some large ones and a database on real hosts: adding it, a later
 * night and its recovery. The peer is the same restore by hand. Requires root, Borg, restic and 30 GB of disk space.
 *
 * BENCH_SCALE=0.1 uses a tenth of the data, and BENCH_PROGRAM=borg or restic only that program.
 */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { benchSize, makeBenchFolder, printGoal, say, secondsOf } from '../support/bench-figures.ts';
import { type Measurement, runShell } from '../support/bench-proof.ts';
import { commandsIn, compareTimes } from '../support/bench-snapshot.ts';
import { type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { ENROLL, RECOVERY_ANSWERS } from '../support/hosts/operator.ts';

const LETTERS = Math.ceil(benchSize(200_000));
const SCAN_BYTES = LETTERS * 1000;
const ROWS_PER_TABLE = LETTERS * 5;
const MAX_MEGABYTES = 700;

const PACKAGES = `apache2 php-fpm php-mysql php-intl php-xml php-mbstring php-gd mariadb-server mediawiki dokuwiki roundcube
roundcube-mysql postfix dovecot-imapd dovecot-lmtpd samba samba-vfs-modules smbclient nftables cron borgmatic restic acl attr
logrotate rsync python3`;
const SET_UP = `systemctl disable mariadb.socket mariadb-extra.socket; systemctl stop mariadb.socket; systemctl restart mariadb
useradd --create-home mara; mkdir /srv/share /srv/scans; echo Offer >/srv/share/offer.txt
python3 - <<'END'
import os
for n in range(${LETTERS}):
    os.makedirs(f'/srv/documents/{n % 400}', exist_ok=True)
    with open(f'/srv/documents/{n % 400}/letter-{n}.eml', 'w') as letter:
        letter.write(os.urandom(1000 + n * 37 % 9000).hex())
END
for n in $(seq 12); do head -c ${SCAN_BYTES} /dev/urandom >/srv/scans/$n.raw; done
mariadb -e 'CREATE DATABASE ledger'
for table in invoices payments events; do mariadb ledger -e "
  CREATE TABLE $table (id INT PRIMARY KEY, customer INT, reference CHAR(32), note TEXT, KEY (customer), KEY (reference));
  INSERT INTO $table SELECT seq, CRC32(seq) % 50000, MD5(seq), SHA2(seq, 256) FROM seq_1_to_${ROWS_PER_TABLE}"; done`;
const CHANGE_ONE_PERCENT = `for letter in /srv/documents/[0-3]/*; do echo Answered >>$letter; done
mariadb ledger -e "UPDATE events SET note = 'Answered' WHERE id % 100 = 0"`;
/** With the folders that the packages bring, the office then has ten times as many. */
const ADD_FOLDERS = 'for n in $(seq 100); do mkdir /srv/team-$n; echo $n >/srv/team-$n/note.txt; done';
const SERVICES_STARTED = /Start the application +succeeded/u;

const PASSWORD = 'made-up-password';
const DUMP = '/var/backups/ledger.sql';
/** The server's own repository and caches. */
const STORE = '/var/tmp/backup';
const EXCLUDES = ['/tmp', '/dev', '/var/lib/mysql', STORE].map((path) => `--exclude ${path}`).join(' ');
const ENVIRONMENT = `export BORG_BASE_DIR=$PWD BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK=yes
export RESTIC_CACHE_DIR=$PWD/cache RESTIC_PASSWORD=${PASSWORD}`;

interface Program {
  name: string;
  peer: string;
  /** It runs on the server, in the folder around the repository `office`. */
  backUp(archive: string): string;
  extract: string;
  addOptions: string[];
}

const PROGRAMS: Program[] = [
  {
    name: 'borg',
    peer: 'borg extract',
    backUp: (archive) => `[ -d office ] || borg init -e none office
      borg create --one-file-system ${EXCLUDES} office::${archive} / || [ $? = 1 ]`,
    extract: 'mkdir extracted; cd extracted; borg extract ../nas/office::office-1',
    addOptions: [],
  },
  {
    name: 'restic',
    peer: 'restic restore',
    backUp: () => `[ -d office ] || restic -q -r office init
      restic -q -r office backup --one-file-system ${EXCLUDES} /`,
    extract: 'restic -q -r nas/office restore latest --target extracted',
    addOptions: ['--passphrase-file', 'password'],
  },
];

interface Office {
  lab: HostLab;
  host: Host;
  program: Program;
  /** It has the data folder, and a copy of the repository in `nas`. */
  folder: string;
}

async function backUp({ lab, host, program, folder }: Office, archive: string): Promise<void> {
  await host.run(`mariadb-dump --databases ledger >${DUMP}; mkdir -p ${STORE}; cd ${STORE}
    ${ENVIRONMENT}; ${program.backUp(archive)}`);
  rmSync(join(folder, 'nas'), { recursive: true, force: true });
  mkdirSync(join(folder, 'nas'));
  runShell(folder, `ssh -F "$1" "$2" tar -C ${STORE} -c office | tar -C nas -x; sync`, [lab.sshConfig, host.url]);
}

/** Returns the seconds for extracting the backup until it is on the disk, and for loading its dump into a running server. */
async function restoreByHand({ host, program, folder }: Office): Promise<number> {
  const extracted = await secondsOf(() => runShell(folder, `${ENVIRONMENT}; ${program.extract}; sync -f .`));
  rmSync(join(folder, 'extracted'), { recursive: true });
  await host.run(`mariadb-dump ledger >${STORE}/peer.sql; mariadb -e 'CREATE DATABASE peer'; sync`);
  const loaded = await secondsOf(() => host.run(`mariadb peer <${STORE}/peer.sql`));
  await host.run(`mariadb -e 'DROP DATABASE peer'; rm ${STORE}/peer.sql; sync`);
  say(`by hand: ${program.peer} ${extracted.toFixed(1)} s, and the dump's load ${loaded.toFixed(1)} s`);
  return extracted + loaded;
}

function add({ lab, host, program, folder }: Office): Promise<Measurement> {
  writeFileSync(join(folder, 'password'), PASSWORD);
  const args = ['system', 'add', '--all', '--from', host.url, '--backups', 'nas', '--yes', '--sign'];
  return commandsIn(lab, folder).blackstart([...args, ...program.addOptions], 'Ready');
}

async function runLaterNight(office: Office): Promise<Measurement> {
  await office.host.run(CHANGE_ONE_PERCENT);
  await backUp(office, 'office-2');
  return commandsIn(office.lab, office.folder).blackstart(['prove', '--all'], 'Ready');
}

async function addWithMoreFolders(office: Office): Promise<Office> {
  const withMore = { ...office, folder: makeBenchFolder('whole-server') };
  await office.host.run(ADD_FOLDERS);
  await backUp(withMore, 'office-3');
  await add(withMore);
  return withMore;
}

/** Removes the office's folder afterwards, to make room for the next one. */
async function recover({ lab, folder }: Office): Promise<Measurement> {
  const { blackstart } = commandsIn(lab, folder);
  const target = await lab.startHost({ systemd: 'bare' });
  await blackstart(ENROLL, 'Kim');
  writeFileSync(join(folder, 'answers.yaml'), RECOVERY_ANSWERS);
  const start = ['--incident-start', 'now', '--operator', 'Kim', '--answers', 'answers.yaml'];
  const recovered = await blackstart(['recover', '--all', '--to', target.url, ...start], 'matches production');
  await target.destroy();
  rmSync(folder, { recursive: true });
  return recovered;
}

async function measureProgram(lab: HostLab, program: Program): Promise<void> {
  const host = await lab.startHost({ name: 'office', systemd: 'bare', packages: PACKAGES.split(/\s/u) });
  const office = { lab, host, program, folder: makeBenchFolder('whole-server') };
  await host.run(SET_UP);
  await backUp(office, 'office-1');
  const byHand = await restoreByHand(office);
  const compare = (what: string, seconds: number, goal: number): void =>
    compareTimes(`${program.name}: ${what}`, seconds, `${program.peer} and the dump's load`, byHand, goal);

  const added = await add(office);
  compare('system add --all, with its rehearsal', added.seconds, 2.5);
  const night = await runLaterNight(office);
  compare('a later night', night.seconds, 1);
  // The cost of a folder is in the steps, which are the same for both programs.
  const withMore = program.name === 'borg' ? await addWithMoreFolders(office) : null;
  await host.destroy();

  const recovered = await recover(office);
  compare('recover --all, until the services have started', recovered.secondsUntil(SERVICES_STARTED), 1);
  compare('recover --all, with its comparison', recovered.seconds, 1.3);
  const memory = `add ${added.megabytes}, night ${night.megabytes}, recover ${recovered.megabytes}`;
  const megabytes = Math.max(added.megabytes, night.megabytes, recovered.megabytes);
  printGoal(`${program.name}: memory at most ${MAX_MEGABYTES} MB (${memory})`, megabytes <= MAX_MEGABYTES);

  if (withMore === null) return;
  const { seconds } = await recover(withMore);
  compareTimes(`${program.name}: recover with ten times the folders`, seconds, 'the office', recovered.seconds, 1.3);
}

const wanted = process.env['BENCH_PROGRAM'];
const programs = PROGRAMS.filter(({ name }) => wanted === undefined || name === wanted);
if (programs.length === 0) throw new Error('BENCH_PROGRAM must be borg or restic.');
say(
  `${LETTERS.toLocaleString('en')} small files, 12 large ones, and ${(3 * ROWS_PER_TABLE).toLocaleString('en')} rows`,
);
const lab = await startHostLab();
try {
  for (const program of programs) await measureProgram(lab, program);
} finally {
  await lab.close();
}
