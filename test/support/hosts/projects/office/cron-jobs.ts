/** The office's cron jobs: a backup on each host, and the CRM's invoices. */
import type { Host } from '../../host.ts';
import { type Nas, RESTIC_PASSWORD } from '../../nas.ts';
import { retried } from '../../shell.ts';

export const DUMP_POSTGRES = 'docker exec postgres pg_dumpall -U postgres >"$DUMPS/postgres.sql"';
export const DUMP_APPLICATIONS = `sqlite3 -cmd '.timeout 30000' /srv/gitea/data/gitea/gitea.db ".backup $DUMPS/gitea.db"
docker exec crm-redis-1 redis-cli save`;

const backupScript = (dumps: readonly string[]): string => `#!/bin/bash
set -euo pipefail
. /etc/restic/env
DUMPS=/var/backups/office
mkdir -p "$DUMPS"
${dumps.join('\n')}
restic backup --exclude-file /etc/restic/excludes /srv /var/lib/docker/volumes "$DUMPS"
restic forget --keep-daily 14 --keep-monthly 6 --prune
`;

/** Returns a daily schedule that is half a day away, so that no job starts by itself during a test. */
const daily = (minute: number): string => `${minute} ${(new Date().getUTCHours() + 12) % 24} * * *`;

export async function installBackupJob(host: Host, nas: Nas, dumps: readonly string[]): Promise<void> {
  const settings = `export RESTIC_REPOSITORY=${nas.url}\nexport RESTIC_PASSWORD_FILE=/etc/restic/password\n`;
  await host.write('/etc/restic/env', settings, '600');
  await host.write('/etc/restic/password', `${RESTIC_PASSWORD}\n`, '600');
  await host.write('/etc/restic/excludes', '/var/lib/docker/volumes/postgres_data\n');
  await host.write('/usr/local/sbin/backup.sh', backupScript(dumps), '755');
  await host.write('/etc/cron.d/backup', `${daily(30)} root /usr/local/sbin/backup.sh >>/var/log/backup.log 2>&1\n`);
}

export const installInvoiceJob = (host: Host): Promise<void> =>
  host.write('/etc/cron.d/crm', `${daily(45)} root cd /srv/crm && docker compose exec -T web crm invoices\n`);

/** Makes cron run the job of `/etc/cron.d/NAME` now, from a copy that is due at startup. Throws if it is paused or fails. */
export async function runCronJob(host: Host, name: string): Promise<void> {
  await host.run(String.raw`cd /etc/cron.d; service cron status; grep '^[0-9]' ${name}
    trap 'rm -f due-now /run/job-status' EXIT
    cp -p ${name} due-now; sed -Ei 's|^([0-9*]+\s+){5}(.*)|@reboot \2; echo $? >/run/job-status|' due-now
    rm -f /run/crond.reboot; service cron restart
    ${retried('test -s /run/job-status')}
    grep -x 0 /run/job-status || { tail /var/log/${name}.log; false; }`);
}
