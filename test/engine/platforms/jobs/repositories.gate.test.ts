/** Reads backup jobs with the real read script, in a folder of this machine. No repository is contacted. */
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { proposeRepositories } from '../../../../electron/engine/features/add-system/propose-repositories.ts';
import { JobHost } from '../../../../electron/engine/platforms/jobs/read/job-host.ts';
import { repositoriesOf } from '../../../../electron/engine/platforms/jobs/read/read-jobs.ts';
import { ScriptWalk } from '../../../../electron/engine/platforms/jobs/read/script-walk.ts';
import { JOBS_SUBJECT } from '../../../../electron/engine/platforms/jobs/read/subject.ts';
import { parseExcludeRules } from '../../../../electron/engine/snapshots/checks/unrestored/exclude-rules.ts';
import { ProductionHost } from '../../../../electron/engine/snapshots/sources/production-host.ts';
import { ROOT } from '../../../../scripts/places.mjs';
import { sampleReading } from '../../../support/snapshots.ts';
import { sourceFolder } from '../../../support/source-folder.ts';

const JOB = { name: 'save', kind: 'timer', unit: 'save.timer', user: 'root', schedule: 'daily' } as const;
const password = 'walrus-granite-5521';

async function propose(command: string, files: Record<string, string> = {}) {
  // A job's files below /tmp are not read.
  mkdirSync(join(ROOT, 'build'), { recursive: true });
  const folder = mkdtempSync(join(ROOT, 'build', 'job-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries({ ...files, secret: `${password}\n` })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const access = { folder: sourceFolder({}), place: 'laptop' } as const;
  const credentials = [{ name: 'backup.pw', path: join(folder, 'secret') }];
  const job = { ...JOB, file: folder, folder, credentials, isPaused: false, settings: [], variables: { HOME: folder } };
  return ProductionHost.use(access, JOBS_SUBJECT, new AbortController().signal, async (host) => {
    const walk = new ScriptWalk(new JobHost(host), (path) => !path.startsWith(folder));
    await walk.run({ ...job, commands: [command] }, 'app1');
    const reading = { ...(await sampleReading()), repositories: repositoriesOf({ name: 'save', walk }) };
    expect(walk.pathsUsedAs('settings')).toEqual(
      expect.arrayContaining(Object.keys(files).map((name) => join(folder, name))),
    );
    expect(existsSync(join(folder, 'ran'))).toBe(false);
    return proposeRepositories(reading, { ssh: 'kim@app1.invalid', port: 2222 });
  });
}

describe.runIf(process.platform === 'linux' && !/^(?:\/var)?\/tmp\//u.test(ROOT))('the proposed repository', () => {
  it('comes from a sectioned borgmatic file, with its include, key file and SSH key', async () => {
    const found = await propose('systemd-inhibit --why "a b" borgmatic --verbosity -1', {
      '.config/borgmatic/config.yaml': `location:\n  repositories:\n    - u1@nas.invalid:{hostname}\n  remote_path: borg-1.2\nstorage:\n  <<: !include common.yaml`,
      '.config/borgmatic/common.yaml': 'encryption_passcommand: cat "secret"\nssh_command: ssh -i ~/box -p 23',
      '.config/borg/keys/nas': 'BORG_KEY 01',
      box: 'made-up key',
    });
    const login = { SSH_PRIVATE_KEY: 'made-up key', BORG_REMOTE_PATH: 'borg-1.2' };
    expect(found).toMatchObject([{ at: 'ssh://u1@nas.invalid:23/./app1', password, keys: ['BORG_KEY 01'], login }]);
  });

  it('comes from flat borgmatic files, with constants, variables and credentials', async () => {
    const found = await propose('DISK=/mnt/disk borgmatic create -c conf.d', {
      'conf.d/a.yaml': `constants: { app: shop }\nrepositories:\n  - path: \${DISK}/{app}\nencryption_passphrase: "{credential systemd backup.pw}"\nborg_keys_directory: keys`,
      'conf.d/b.yml': `<<: !include b.yml\nrepositories: [{ path: "ssh://nas.invalid/~/b" }]\nencryption_passphrase: !include ../secret`,
      'conf.d/c.yml': 'repositories: [',
      'keys/disk': 'BORG_KEY 02',
    });
    expect(found[0]).toMatchObject({
      at: 'ssh://kim@app1.invalid:2222/mnt/disk/shop',
      password,
      keys: ['BORG_KEY 02'],
    });
    expect(found[1]).toMatchObject({ at: 'ssh://root@nas.invalid/~/b' });
  });

  it("comes from restic's environment file, with the backend's credentials", async () => {
    const script = `export $(grep -v '^#' env | xargs); restic backup /srv
      restic -r sftp:nas:shop backup /srv; restic -r local:/mnt/r backup /srv
      restic -r "rest:http://kim:heron-8840@localhost:8000/$(hostname)" backup /srv; restic -r rclone:box:r backup /srv`;
    const found = await propose(script, {
      env: 'RESTIC_REPOSITORY=s3:s3.invalid/b\nRESTIC_PASSWORD_FILE=secret\nAWS_ACCESS_KEY_ID=a\nAWS_SECRET_ACCESS_KEY=$(cat aws)',
      aws: 'heron-8841\n',
      '.ssh/config': 'Host other\n Port 1\nHost nas\n HostName nas.invalid\n User backup',
      '.config/rclone/rclone.conf': '[box]\ntype = webdav\nurl = https://dav.invalid/a\n[other]\ntype = b2',
    });
    expect(found).toMatchObject([
      { at: 's3:s3.invalid/b', password, login: { AWS_SECRET_ACCESS_KEY: 'heron-8841' } },
      { at: 'sftp:backup@nas.invalid:shop' },
      { at: 'sftp://kim@app1.invalid:2222//mnt/r', description: expect.stringContaining('on the production server') },
      { at: 'rest:http://app1.invalid:8000/app1', login: { RESTIC_REST_PASSWORD: 'heron-8840' } },
      { at: 'rclone:box:r', description: expect.stringContaining('dav.invalid') },
    ]);
    expect(found.map(({ description }) => description).join()).not.toMatch(/walrus|heron/u);
  });

  it('has nothing that is computed, and no command of production', async () => {
    const script = `restic -r "/mnt/$(date)" backup /srv; docker exec app restic -r /inside backup /data
      BORG_PASSCOMMAND="touch $HOME/ran" borg create --remote-path 'date; borg' --comment daily b@nas.invalid:/r::{now} /srv`;
    const found = await propose(script);
    expect(found).toMatchObject([{ at: 'ssh://b@nas.invalid/r', password: undefined }]);
    expect(found[0]?.login).toEqual({});
  });
});

it("finds borgmatic's exclusions", () => {
  const config = `source_directories:\n- /srv\nexclude_patterns:\n# - /etc\n- '*.iso' # large\npatterns_from: [/etc/rules]`;
  const rules = parseExcludeRules([
    { path: '/etc/b.yaml', content: Buffer.from(config) },
    { path: '/etc/rules', content: Buffer.from('R /home\n+ home/kim\n! sh:home/*/mail') },
  ]);
  expect(rules.map(({ place }) => place)).toEqual([
    '*.iso in line 5 of /etc/b.yaml',
    'home/*/mail in line 3 of /etc/rules',
  ]);
});
