/**
 * A systemd service that is deployed by hand, on a host like `NOTES_HOST`. It uses MariaDB. Its folder in /opt holds its code, its
 * settings and its uploads. A socket unit starts it behind nginx, which also serves another site. A helper runs as a
 * dynamic user, from a binary that has been replaced since.
 */
import type { HostLab } from '../host-lab.ts';
import type { Host, HostOptions } from '../host.ts';
import { ATTACHMENT, copyProject, installCertificate } from './project.ts';

export const NOTES_HOST: HostOptions = { systemd: true, packages: ['mariadb-server'] };

export const NOTES = {
  databasePassword: 'made-up-password-of-notes-9d',
  hostName: 'notes.example.com',
  folder: '/opt/notes',
  sessionKey: 'made-up-session-key-of-notes-77c1',
  credential: 'made-up-credential-of-notes-0b3e',
};

export async function installNotes(lab: HostLab, host: Host): Promise<void> {
  const { hostName, folder } = NOTES;
  const [archive, live] = ['archive', 'live'].map((name) => `/etc/letsencrypt/${name}/${hostName}`);
  await copyProject(host, 'notes', '/');
  await installCertificate(lab, host, { hostName, folder: archive ?? '' });
  await host.write(`${folder}/.env`, `SESSION_KEY=${NOTES.sessionKey}\nMYSQL_PWD=${NOTES.databasePassword}\n`, '640');
  await host.write('/etc/credstore/notes-token', NOTES.credential, '600');
  await host.write(`${folder}/uploads/invoice.txt`, ATTACHMENT, '640');
  await host.run('mariadb', {
    input: `CREATE DATABASE notes; CREATE TABLE notes.pages AS SELECT 'Shopping list' AS title; CREATE DATABASE wiki;
      GRANT ALL ON notes.* TO notes@localhost IDENTIFIED BY '${NOTES.databasePassword}';`,
  });
  await host.run(`useradd --uid 1500 --user-group notes; useradd --uid 1501 --gid notes scanner
    chown :notes ${folder}/.env; chown -R notes: ${folder}/uploads; install -o scanner -g www-data /dev/null ${folder}/uploads/scan
    chmod +x ${folder}/bin/server; cp /usr/bin/sleep /usr/local/bin/notes-index; mkdir -p ${live}
    for name in fullchain privkey; do
      mv ${archive}/$name.pem ${archive}/\${name}1.pem; ln -s ../../archive/${hostName}/\${name}1.pem ${live}/$name.pem
    done
    cd /etc/nginx/sites-enabled; rm default; ln -s ../sites-available/notes ../sites-available/wiki .
    systemctl daemon-reload; systemctl enable --now notes.socket notes.service notes-index.service; systemctl reload nginx
    until [ "$(readlink /proc/$(systemctl show -P MainPID notes-index)/exe)" = /usr/local/bin/notes-index ]; do sleep 0.1; done
    echo indexed >/var/lib/notes-index/state; install /usr/bin/false /usr/local/bin/notes-index`);
}
