/** A server that only runs cron jobs and a timer. */
import { readFileSync } from 'node:fs';
import type { Host } from '../host.ts';

export const CHORES = ['remind', 'save', 'stamp.timer', 'tally', 'tar', 'tidy'];

export const installChores = (host: Host): Promise<string> =>
  host.run(readFileSync(new URL('./chores.sh', import.meta.url), 'utf8'));

/** Removes sqlite3 from the host, and makes its program the only package of a repository there. */
export const moveSqliteToRepository = (host: Host): Promise<string> =>
  host.run(String.raw`mkdir -p /srv/apt/root/{DEBIAN,usr/bin}; cd /srv/apt
    cp /usr/bin/sqlite3 root/usr/bin
    dpkg-query -s sqlite3 | grep -E '^(Package|Version|Architecture|Maintainer|Description):' >root/DEBIAN/control
    dpkg-deb -Znone --build root sqlite3.deb
    { cat root/DEBIAN/control; stat --printf 'Filename: ./%n\nSize: %s\n' sqlite3.deb
      echo "SHA256: $(sha256sum <sqlite3.deb | cut -d ' ' -f 1)"; } >Packages
    rm -rf /etc/apt/sources.list.d/* /var/lib/apt/lists/*
    echo 'deb [trusted=yes] copy:/srv/apt ./' >/etc/apt/sources.list
    dpkg --purge sqlite3`);
