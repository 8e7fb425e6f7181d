/**
 * Builds images of real servers with the same layout as the official ones: the programs are on the image's PATH, a
 * volume is declared, and no host user exists. The shell is BusyBox, as in Alpine. No registry is contacted.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createHash } from 'node:crypto';
import { requirePostgres } from '../../../electron/engine/databases/postgres/server/temp-postgres.ts';

export const postgresMajor = (): number => requirePostgres({}).major;

const BEGIN = `
mkdir -p root/bin root/etc root/usr/local/bin
mkdir -m 1777 root/tmp
echo root:x:0:0::/root:/bin/sh > root/etc/passwd
libraries() { ldd "$@" | grep -o '\\s/[^ ]*' | sort -u | xargs -r cp -L --parents -t root; }
cp /bin/busybox root/bin
libraries /bin/busybox
for name in $(busybox --list | grep -vx busybox); do ln -s busybox "root/bin/$name"; done
`;
const POSTGRES = `
own=usr/lib/postgresql/$MAJOR
tar -C / -c --exclude=bitcode --exclude='llvmjit*' --exclude=man $own usr/share/postgresql/$MAJOR usr/share/zoneinfo | tar -C root -x
libraries /$own/bin/{postgres,initdb,psql,pg_dump}
`;
/** The packages are only extracted, because other tests need a PostgreSQL without PostGIS. */
const POSTGIS = `
apt-get download -qq postgresql-$MAJOR-postgis-3{,-scripts} proj-data $(apt-get --simulate --no-install-recommends install postgresql-$MAJOR-postgis-3 | awk '/^Inst lib/ { print $2 }')
for file in *.deb; do dpkg-deb --extract "$file" unpacked; done
extensions=usr/share/postgresql/$MAJOR/extension
cp unpacked/$own/lib/postgis-3.so root/$own/lib
cp unpacked/$extensions/postgis-3.control root/$extensions/postgis.control
cp -a unpacked/$extensions/postgis--* root/$extensions
cp -r unpacked/usr/share/proj root/usr/share
LD_LIBRARY_PATH=$(echo "$PWD"/unpacked/usr/lib/*-linux-gnu) ldd root/$own/lib/postgis-3.so | grep -o '\\s/[^ ]*' | xargs cp -L -t root/usr/lib
`;
const fromConda = (packages: string, programs: string): string => `
micromamba create -qy -p "$PWD/conda" -c conda-forge ${packages}
mkdir root/usr/local/lib
cp conda/bin/{${programs}} root/usr/local/bin
ldd conda/bin/{${programs}} | grep -o "$PWD/[^ ]*" | sort -u | xargs cp -L -t root/usr/local/lib
libraries root/usr/local/bin/*
rm -rf "root$PWD"
`;
const RECIPES = {
  postgis: POSTGRES + POSTGIS,
  /** Installed under /usr/local, as in the Alpine images. */
  pgvector: `${fromConda('postgresql=$MAJOR pgvector', 'postgres,initdb,pg_config,pg_ctl,pg_dump,psql')}
cp conda/lib/{vector,plpgsql,dict_snowball}.so root/usr/local/lib
cp -a conda/share root/usr/local
mkdir -p "root$PWD"
ln -s /usr/local "root$PWD/conda"`,
  mariadb: `
programs=$(echo /usr/sbin/mariadbd /usr/bin/{mariadb,mariadb-dump,my_print_defaults,resolveip,mariadb-backup})
cp -rL --parents $programs /usr/bin/mariadb-install-db $(ls -d /usr/share/{mysql,mariadb} || true) root
libraries $programs`,
  mysql: fromConda('mysql-server=9.6 mysql-client=9.6', 'mysqld,mysql,mysqldump'),
  redis: 'cp -L /usr/bin/redis-server root/usr/local/bin; libraries /usr/bin/redis-server',
  mongo: fromConda('mongodb mongo-tools', 'mongod,mongorestore'),
};
export type ServerImage = keyof typeof RECIPES;

/** Returns the path of a tar archive with the image's files. It is cached for later runs. */
export function rootArchive(image: ServerImage): string {
  const script = `${BEGIN}${RECIPES[image]}\ntar -C root -cf root.tar .`;
  // Avoid the "blackstart-" prefix. It belongs to the product, and another test scans all such folders for secrets.
  const kept = join(tmpdir(), 'bs-test-images');
  const major = postgresMajor();
  const archive = join(kept, `${image}-${major}-${createHash('sha256').update(script).digest('hex').slice(0, 8)}.tar`);
  if (!existsSync(archive)) {
    mkdirSync(kept, { recursive: true });
    const cwd = mkdtempSync(join(kept, 'build-'));
    try {
      execFileSync('bash', ['-euo', 'pipefail', '-c', script], {
        cwd,
        env: { ...process.env, MAJOR: String(major) },
        stdio: 'pipe',
      });
      renameSync(join(cwd, 'root.tar'), archive);
    } finally {
      rmSync(cwd, { recursive: true });
    }
  }
  return archive;
}

/** Returns the arguments for `podman import`, without the image name. */
export function importArguments(image: ServerImage): string[] {
  const settings = [
    `ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin:/bin:/usr/lib/postgresql/${postgresMajor()}/bin`,
    'ENV LANG=en_US.utf8',
    'ENV PGDATA=/data',
    'VOLUME /data',
    'ENTRYPOINT ["docker-entrypoint.sh"]',
  ];
  return [...settings.map((setting) => `--change=${setting}`), rootArchive(image)];
}
