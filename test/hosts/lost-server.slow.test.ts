// @needs hosts
/** A server that Blackstart never saw comes back from its borgmatic repository. */
import { expect, it } from 'vitest';
import { FIRST_START_MS } from '../support/hosts/host-lab.ts';
import { REPOSITORY, startLostServerLab } from '../support/hosts/lost-server.ts';
import { runProgram } from '../support/hosts/shell.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { filesWith } from '../support/secret-traces.ts';

useCheapScryptStandIn();

const PASSWORD = 'made-up-password-of-the-clerk';
/** The largest files that nothing here uses are left out, to save time. */
const BORGMATIC = `location:
  source_directories: [/]
  repositories: [${REPOSITORY.path}]
  exclude_patterns: [/proc, /sys, /dev, /run, /tmp, /mnt, /var/cache, '/var/spool/*', /var/lib/apt/lists, /var/lib/postgresql/15,
    /usr/share/doc, /usr/share/locale, /usr/share/man, /usr/share/i18n, '*/bitcode', '*/libLLVM*', '*/libz3*', '*/__pycache__']
storage: { encryption_passphrase: ${REPOSITORY.passphrase}, compression: none }
hooks:
  postgresql_databases: [{ name: club, hostname: localhost, username: clerk, password: ${PASSWORD}}]
`;
const SETUP = `useradd --no-log-init --uid 200400 --create-home --shell /bin/bash mara; echo Minutes >~mara/minutes.txt
install -d -o mara -m 700 ~mara/.ssh; install -o mara -m 600 ~/.ssh/authorized_keys ~mara/.ssh
printf 'export %s\\n' PGHOST=localhost PGDATABASE=club PGUSER=clerk PGPASSWORD=${PASSWORD} >/etc/club.env
sed 's/WORD=.*/WORD=outdated/' /etc/club.env >/etc/a-club.env; touch -d '1 year ago' /etc/a-club.env
cd /; systemctl start postgresql@15-main
runuser -u postgres -- psql -c "CREATE USER clerk PASSWORD '${PASSWORD}'" -c 'CREATE DATABASE club OWNER clerk'
(. /etc/club.env; psql -c "CREATE TABLE members AS SELECT 1 AS id, 'Berg' AS name")
runuser -u postgres -- pg_dump -Fc club >/var/backups/before-upgrade.dump; touch -d '1 hour ago' /var/backups/*.dump
runuser -u postgres -- psql club -c "UPDATE members SET name = 'Lund'"
runuser -u postgres -- psql club -c 'CREATE USER mara; CREATE USER auditor; GRANT SELECT ON members TO mara, auditor'
runuser -u postgres -- createdb fees; runuser -u postgres -- psql fees -c 'CREATE TABLE paid AS SELECT 10 AS sum'
runuser -u postgres -- pg_dump -Fc fees >/var/backups/audit.dump; touch -d '1 hour ago' /var/backups/audit.dump
runuser -u postgres -- psql fees -c 'UPDATE paid SET sum = 25; GRANT SELECT ON paid TO mara'
runuser -u postgres -- pg_dump fees >/var/backups/fees.sql
echo '/dev/sdb1 /srv/photos ext4 defaults 0 2' >>/etc/fstab
# It is above the limit for small state.
truncate --size 40M /swapfile; echo '/swapfile none swap sw 0 0' >>/etc/fstab
BORG_PASSPHRASE=${REPOSITORY.passphrase} borg init --encryption repokey-blake2 ${REPOSITORY.path}; borgmatic create`;

it('names what the backup lacks, and lets a user log in to her data', { timeout: FIRST_START_MS }, async () => {
  const { lab, laptop, loseAndAdd, recover } = await startLostServerLab();
  const old = await lab.startHost({ name: 'club', systemd: 'bare', packages: ['borgmatic', 'postgresql', 'cron'] });
  await old.write('/etc/borgmatic/config.yaml', BORGMATIC);
  await old.run(SETUP);

  const added = await loseAndAdd(old, '--no-rehearse');
  expect(added).toContain('Production was never measured');
  expect(added).toMatch(/lacks the PostgreSQL account clerk.*CREATE ROLE "clerk"/u);
  expect(added).toMatch(/account auditor.*without a login.*ALTER ROLE auditor LOGIN/u);
  expect(added).toContain('/srv/photos was mounted from /dev/sdb1');
  expect(added).toContain('The backup lacks /var/spool/cron');
  expect(added).not.toContain('/swapfile');
  expect(added).not.toContain(PASSWORD);
  expect(filesWith(laptop.data, PASSWORD)).toEqual([]);

  const { address } = await recover();
  const work =
    "cat minutes.txt; psql fees -Atc 'TABLE paid'; psql club -Atc 'TABLE members'; . /etc/club.env; psql -Atc 'SELECT name FROM members'";
  expect(await runProgram(['ssh', '-F', lab.sshConfig, `mara@${address}`, work])).toBe('Minutes\n25\n1|Lund\nLund\n');
});
