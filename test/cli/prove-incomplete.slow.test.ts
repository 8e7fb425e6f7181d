// @needs 7z, sqlite3, zip
/** Tests backups that can be read to the end but still show signs of being incomplete. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { commandFolder } from '../support/command-folder.ts';
import { proveIn } from '../support/prove.ts';

const place = commandFolder();
const shell = (script: string): void =>
  void execFileSync('bash', ['-ec', script], { cwd: place.folder, stdio: 'pipe' });
const day = (age: number): string => new Date(Date.now() - age * 86_400_000).toISOString().slice(0, 10);

/** @param script runs next to a copy of the site and populates `nas` */
async function prove(name: string, script: string) {
  shell(`mkdir -p ${name}/nas; cp -a site ${name}; cd ${name}; ${script}`);
  return (await proveIn(place, `${name}/nas`)).proof;
}

beforeAll(() => {
  shell(`mkdir -p site/uploads; for n in $(seq 8); do seq $n 500 > site/uploads/scan$n.pdf; done
    sqlite3 site/app.db "CREATE TABLE notes(text); INSERT INTO notes VALUES ('one'), ('two')"; sqlite3 site/app.db .dump > app.sql`);
});
afterAll(() => place.remove());

const PACK = 'tar -cf nas/site.tar site';
const SPOIL = 'printf x | dd of=nas/site.tar bs=1 seek=$(grep -abom1 ^499 nas/site.tar | cut -d: -f1) conv=notrunc';
const PEOPLE = String.raw`for n in $(seq 40); do printf 'dn: uid=%s,ou=people,dc=test\nuid: %s\n\n' $n $n; done`;
const search = (result: string): string => `(echo '# extended LDIF'; ${PEOPLE}; echo 'result: ${result}')`;
const VAULT =
  'mkdir -p site/vault/core; for name in keyring seal-config master mounts; do echo 1 > site/vault/core/_$name; done';
const MIRROR = `mkdir nas/daily.0; cp -r site/uploads nas/daily.0; touch -d '2 hours ago' nas/daily.0/uploads/*`;
const LIST = '(cd site; sha256sum uploads/* > SHA256SUMS)';

describe('a backup', () => {
  it.each([
    ['with its checksum beside it', 'pass', `${PACK}; cd nas; md5sum site.tar > site.tar.md5`],
    ['against the checksum beside it', 'fail', `${PACK}; (cd nas; sha256sum site.tar > SHA256SUMS); ${SPOIL}`],
    [
      'with the checksum of an earlier one',
      'fail',
      `${PACK}; (cd nas; sha256sum site.tar > site.sha256; touch -d yesterday site.sha256); ${SPOIL}`,
    ],
    ['with its own list of checksums', 'pass', `${LIST}; ${PACK}`],
    ['without a file of its own list', 'fail', `${LIST}; rm site/uploads/scan2.pdf; ${PACK}`],
    ['against its own list', 'fail', `${LIST}; ${PACK}; ${SPOIL}`],
    [
      'with a log that grew after its list',
      'pass',
      `echo 1 > site/job.log; (cd site; sha256sum job.log uploads/* > SHA256SUMS; echo 2 >> job.log); ${PACK}`,
    ],
    [
      'with the list of a download',
      'warn',
      `(cd site; for n in 1 2 3; do echo $n > $n.txt; done; sha256sum ?.txt > SHA256SUMS; rm 2.txt 3.txt); ${PACK}`,
    ],
    [
      'with the checksum of its content',
      'warn',
      `${PACK}; cd nas; sha256sum < site.tar > site.tar.sha256; gzip site.tar`,
    ],
    ['that is a complete LDAP search', 'pass', `${search('0 Success')} | gzip > nas/people.ldif.gz`],
    [
      'that is an LDAP search over its limit',
      'fail',
      `${search('11 Administrative limit exceeded')} > nas/people.ldif`,
    ],
    ['that is an LDAP search without a result', 'fail', `${search('0 Success')} | head -n 31 > nas/people.ldif`],
    ['with a complete LDAP search', 'pass', `${search('0 Success')} > site/people.ldif; ${PACK}`],
    ['with an LDAP search over its limit', 'fail', `${search('4 Size limit exceeded')} > site/people.ldif; ${PACK}`],
    ['with the files of a Vault', 'pass', `${VAULT}; ${PACK}`],
    ['with a Vault whose keyring is empty', 'fail', `${VAULT}; : > site/vault/core/_keyring; ${PACK}`],
    ['that rsync did not finish', 'fail', `${MIRROR}; echo 1 > nas/daily.0/uploads/.scan9.pdf.k2RxQa`],
    ['with a hidden copy as its latest file', 'pass', `${MIRROR}; echo 1 > nas/daily.0/uploads/.notes.backup`],
    ['with an old temporary file', 'pass', `${MIRROR}; touch -d yesterday nas/daily.0/uploads/.scan9.pdf.k2RxQa`],
    ['with the messages of tar in it', 'fail', '(echo site/; tar -czf - site) > nas/site.tgz'],
    [
      'without most of the files of its rows',
      'warn',
      `sqlite3 site/app.db "CREATE TABLE scans(path TEXT); INSERT INTO scans SELECT 'scan' || value || '.pdf' FROM generate_series(1, 30)"; ${PACK}`,
    ],
    ['whose documents are truncated', 'fail', `sed -i '1i %PDF-1.4' site/uploads/*; ${PACK}`],
    [
      'with placeholders for documents',
      'warn',
      `for pdf in site/uploads/*; do echo "%PDF-1.4 $pdf" > $pdf; done; ${PACK}`,
    ],
    ['whose documents are empty', 'fail', `truncate -s 0 site/uploads/*; ${PACK}`],
    ['with a link for its uploads', 'warn', `rm -r site/uploads; ln -s /mnt/disk/uploads site/uploads; ${PACK}`],
    ['with a link to its own uploads', 'pass', `ln -s /srv/site/uploads site/media; ${PACK}`],
    ['that begins a chain of tar', 'pass', 'tar -g state -cf nas/site.tar site'],
    [
      'that is an increment without its full archive',
      'fail',
      'tar -g state -cf full.tar site; sleep 0.1; echo new > site/new.txt; tar -g state -cf nas/site.tar site',
    ],
    [
      'whose dump is no longer made',
      'warn',
      `rm site/app.db; cp ../app.sql site; touch -d '30 days ago' site/app.sql; ${PACK}`,
    ],
    [
      'with a broken older dump',
      'warn',
      `cp ../app.sql site/app-${day(0)}.sql; touch -d '2 days ago' site/app-${day(2)}.sql; ${PACK}`,
    ],
    [
      'with a broken newest dump',
      'fail',
      `cp ../app.sql site/app-${day(2)}.sql; touch -d '2 days ago' site/*.sql; touch site/app-${day(0)}.sql; ${PACK}`,
    ],
    [
      'that is a shallow clone',
      'warn',
      'git init -q w; for n in 1 2; do git -C w -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m $n; done; git clone -q --bare --depth 1 file://$PWD/w nas/w.git',
    ],
  ])('%s is %s', async (name, outcome, script) => {
    const proof = await prove(name.replaceAll(' ', '-'), script);
    expect(proof.outcome, proof.summary).toBe(outcome);
  });

  it('that is known to lack a file is still restored, with exit status 1', async () => {
    const proof = await prove('lacking', `${LIST}; rm site/uploads/scan2.pdf; ${PACK}`);
    expect(proof.evidence['fault']).toBe('incomplete');
    const { status, stdout } = await place.run('restore', 'lacking/nas', '--to', 'lacking/out');
    expect([status, stdout]).toEqual([1, expect.stringContaining('missing 1 file listed in')]);
    expect(readdirSync(join(place.folder, 'lacking/out/site/uploads'))).toHaveLength(7);
  });

  it.each([
    ['zip', 'zip -qry ../links.zip .'],
    ['7z', '7zz a -snl ../links.7z'],
  ])('that is a %s archive is restored with its symlinks', async (type, pack) => {
    shell(`cp -a site with-${type}; cd with-${type}; ln -s uploads current; ln -s /etc/absent outside; ${pack}`);
    expect((await place.run('restore', `links.${type}`, '--to', `from-${type}`)).status).toBe(0);
    const targets = ['current', 'outside'].map((name) => readlinkSync(join(place.folder, `from-${type}`, name)));
    expect(targets).toEqual(['uploads', '/etc/absent']);
    expect((await proveIn(place, `links.${type}`, '--full-size', '1GB')).outcome).toBe('pass');
  });

  it('that is a zip archive is not restored through a symlink', async () => {
    shell(`mkdir -p through/victim; cd through; ln -s "$PWD/victim" door; echo 1 > door/file; echo 2 > other
      zip -qy ../through.zip other door door/file; rm victim/file`);
    expect((await place.run('restore', 'through.zip', '--to', 'from-through')).status).toBe(1);
    expect(readdirSync(join(place.folder, 'through/victim'))).toEqual([]);
  });

  it('that is a nightly folder with a database and uploads is compared as one restore point', async () => {
    const first = await prove('nights', `cp -a site nas/${day(1)}; find nas -exec touch -d yesterday {} +`);
    expect([first.outcome, first.tree?.parts[0]?.name]).toEqual(['pass', 'app.db']);
    const second = await prove('nights', `mkdir nas/${day(0)}; cp site/app.db nas/${day(0)}`);
    expect([second.outcome, second.comparison?.changes[0]?.kind]).toEqual(['warn', 'gone']);
  });
});
