/**
 * Tests importing pages, scripts and jobs as drafts. Each command keeps its meaning or becomes a manual step that
 * explains why.
 */
import { afterAll, expect, it } from 'vitest';
import { findSecrets } from '../../../../electron/engine/base/secrets/find-secrets.ts';
import { documentFolder, importPlan, sh } from '../../../support/import-plan.ts';

const here = documentFolder();
afterAll(() => here.remove());

const imported = (text: string, name = 'page.md') => importPlan({ path: here.write(name, text) });

it.each([
  ['page.md', `# Wiki\n1. Call Kim.\n2. Start it:\n${sh('$ systemctl start wiki\nok')}`],
  [
    'confluence.html',
    '<div id="main-content"><ol><li>Call Kim.</ol><table><tr><td>Start it</td><td><pre data-syntaxhighlighter-params="brush: java; gutter: false">systemctl start wiki</pre></table></div>',
  ],
  [
    'storage.xhtml',
    '<ol><li>Call Kim.</li></ol><p>Start it</p><ac:structured-macro ac:name="code"><ac:parameter ac:name="language">bash</ac:parameter><ac:plain-text-body><![CDATA[systemctl start wiki]]></ac:plain-text-body></ac:structured-macro>',
  ],
  [
    'notion.html',
    '<ul class="to-do-list"><li>Call Kim.</li></ul><p>Start it</p><pre class="code"><code class="language-Bash">systemctl start \\<br/>wiki</code></pre>',
  ],
  [
    'google.html',
    '<style>.c1{font-family:"Courier New"}</style><p>1. Call Kim.</p><p>Start it</p><p><span>&#60419;</span><span class="c1">systemctl&nbsp;start \\</span></p><p><span class="c1">wiki</span></p>',
  ],
  ['media.wiki', '== Wiki ==\n# Call Kim.\n# Start it\n systemctl start wiki'],
  ['doku.txt', '==== Wiki ====\n  - Call Kim.\n  - Start it\n<code bash>\nsystemctl start wiki\n</code>'],
  ['confluence.txt', 'h2. Wiki\n# Call Kim.\n# Start it\n{code:bash}systemctl start wiki{code}'],
  [
    'job.yaml',
    '- name: Wiki\n  sequence:\n    commands:\n    - jobref: {name: Call Kim}\n    - {description: Start it, exec: systemctl start wiki}',
  ],
  [
    'job.xml',
    '<joblist><job><sequence><command><jobref name="Call Kim"/></command><command><description>Start it</description><exec>systemctl start wiki</exec></command></sequence></job></joblist>',
  ],
])('reads %s', async (name, text) => {
  expect((await imported(text, name)).steps).toMatchObject([
    { title: 'Call Kim', kind: 'manual' },
    { title: 'Start it', kind: 'command', command: expect.stringMatching(/^systemctl start (?:\\\n)?wiki$/u) },
  ]);
});

it('carries the folder and the exported variables to later blocks', async () => {
  const { commands, front } = await imported(
    sh('cd /srv && export PGHOST=db1') + sh('cd dumps\npsql <db name> < all.sql'),
  );
  expect(commands).toEqual(['cd /srv\ncd dumps\nexport PGHOST={{pghost}}\npsql <db name> < all.sql']);
  expect(front['params']).toMatchObject({ pghost: { default: 'db1' } });
});

it('shares equal assignments, and keeps placeholders apart', async () => {
  const { commands, front } = await imported(
    sh('site=live\ndb=<name>\nmillctl $site restore $db') +
      sh('site=live\ndb=<name>\nmillctl $site retire $db') +
      sh("site=spare\nmillctl ${site%e} '$site'"),
  );
  expect(commands).toEqual([
    'millctl {{site}} restore {{db}}',
    'millctl {{site}} retire {{db_2}}',
    "site={{site_2}}\nmillctl ${site%e} '$site'",
  ]);
  expect(front['params']).toMatchObject({
    site: { default: 'live' },
    db: { at_step: true },
    site_2: { default: 'spare' },
  });
});

it('asks at the step for an example, an unset variable and a value of an earlier block', async () => {
  const { commands, front } = await imported(
    sh('millctl list\nSNAPSHOT_ID="20260102"\nmillctl load $SNAPSHOT_ID $ZONE') +
      sh('POD=$(millctl pod)') +
      sh('millctl kick $POD'),
  );
  expect(commands).toEqual([
    'millctl list',
    'millctl load {{snapshot_id}} {{zone}}',
    'POD=$(millctl pod)\necho "POD=$POD"',
    'millctl kick {{pod}}',
  ]);
  expect(front['params']).toMatchObject({
    snapshot_id: { at_step: true, example: '20260102' },
    zone: { at_step: true },
    pod: { at_step: true },
  });
  expect(JSON.stringify(front)).not.toContain('default');
});

it('keeps the commands of a block together if one needs what another has computed', async () => {
  const { commands } = await imported(
    sh('# 1. Find it\nPOD=$(millctl pod)\n\n# 2. Kick it\nmillctl kick $POD\n\n# 3. Look\nmillctl ps'),
  );
  expect(commands).toEqual(['POD=$(millctl pod)\nmillctl kick $POD', 'millctl ps']);
});

it('passes a password as a secret, and never prints a computed one', async () => {
  const { commands, front, saved } = await imported(
    sh('export PGPASSWORD=zebra7quartz\npsql -c x') +
      sh('API_TOKEN=$(millctl login)') +
      sh('millctl --auth "$API_TOKEN"'),
  );
  expect(commands[0]).toBe('export PGPASSWORD="$PGPASSWORD"\npsql -c x');
  expect(commands.join()).not.toContain('echo');
  expect(Object.keys(front['secrets'] ?? {})).toEqual(['pgpassword', 'api_token']);
  expect(saved).not.toContain('zebra');
});

it('has placeholders without brackets, and keeps output as text', async () => {
  const code = 'millctl list\nname\tsize\nsnap_1\t2G\nmillctl restore --from NAME_OF_SNAPSHOT snap_00... BACKUP_ID';
  const { steps, saved } = await imported(sh(code));
  expect(steps).toMatchObject([
    { command: 'millctl list', isIrreversible: false },
    { command: 'millctl restore --from <NAME_OF_SNAPSHOT> <snap_00> <BACKUP_ID>', isIrreversible: true },
  ]);
  expect(saved).toContain('snap_1');
});

it('carries only exported variables between the cells of a notebook', async () => {
  const { commands } = await imported(sh('cd /srv\nB=2\nexport A=1', '{"name":"one"}') + sh('ls', '{"cwd":"data"}'));
  expect(commands).toEqual(['cd {{start_folder}}\ncd data\nexport A={{a}}\nls']);
});

it('gives a scenario nothing that another scenario has set', async () => {
  const text = `${sh('export ORG=mill')}## Scenario 1${sh('export REGION=west\nssh db1\nreboot')}## Scenario 2${sh('millctl up')}`;
  expect((await imported(text)).steps.at(-1)).toMatchObject({ host: '', command: 'export ORG={{org}}\nmillctl up' });
});

it.each([
  sh('pushd /srv'),
  sh('if true; then cd /srv; fi'),
  sh('cd “my files”'),
  sh('cd $(mktemp -d)'),
  'Go to the backup folder.',
  'Run `cd /srv` first.',
])('asks for the folder after %j', async (before) => {
  const { commands } = await imported(`${sh('cd /old')}\n${before}\n${sh('rm -rf data')}`);
  expect(commands.at(-1)).toBe('cd {{folder}}\nrm -rf data');
});

it.each([
  ['source /etc/mill.env', 'source /etc/mill.env\nrm -rf ${DATA:?}/old'],
  ['export PATH=/opt:$PATH', 'export PATH=/opt:$PATH\nrm -rf {{data}}/old'],
])('repeats %s in later commands', async (before, command) => {
  expect((await imported(sh(before) + sh('rm -rf $DATA/old'))).commands).toEqual([command]);
});

it.each([
  ...[
    'ssh -J gate db1',
    'ssh -p 22 kim@<host>',
    'ssh -t db1 sudo -i',
    'sudo su - postgres',
    'sudo -iu postgres',
    'docker compose exec db bash',
    'kubectl exec -it db -- sh',
    'gcloud compute ssh db1',
    'root@db1:~# ls',
  ].map((code) => sh(code)),
  'SSH into the database server.',
  'Log in to db1.',
  `Log in to the server:${sh('sudo -u postgres dropdb wiki')}`,
  `On the server:${sh('docker exec db true')}`,
  `Run these as root:${sh('sudo -u root true')}`,
  '## On the replica',
  '**On db2:**',
  'If it fails:',
  '## Rollback',
  '## Rollback\n### Database',
  `${sh('ssh db1')}Now log in to db2.\n\nSome words.${sh('exit')}`,
])('never runs commands locally after %j', async (before) => {
  const { commands, notes, saved } = await imported(`# Wiki\n${before}\n${sh('rm -rf data')}`);
  expect(commands).toEqual([]);
  expect(notes.map(({ kind }) => kind)).toContain('by-hand');
  expect(saved).toContain('rm -rf data');
});

it('runs on the host after a login, and locally again after exit', async () => {
  const { steps } = await imported(
    sh('cd /here\nssh -p 2222 kim@db1\ncd /there\nls\nsudo -i\nid\nexit\nuptime\nexit') + sh('ssh db1 uptime'),
  );
  expect(steps).toMatchObject([
    { kind: 'command', host: 'kim@db1:2222', command: 'cd /there\nls' },
    { kind: 'manual', command: 'sudo -i\nid\nexit' },
    { kind: 'command', host: 'kim@db1:2222', command: 'cd /there\nuptime' },
    { kind: 'command', host: '', command: 'cd /here\nssh db1 uptime' },
  ]);
});

it.each([
  'psql mill\ndrop table orders;',
  'aws secretsmanager get-secret-value --secret-id key',
  'vi /etc/hosts',
  'millproxy start &',
  '# reboot',
  '# systemctl stop mill\nStopped.',
  '0 2 * * * cd /app && ./backup',
  'crontab -e\n*/5 1-3 * jan mon ./backup',
  '@daily ./backup',
])('leaves %j to a person', async (code) => {
  expect((await imported(sh(code))).steps).toMatchObject([{ kind: 'manual' }]);
});

it('runs commands again after a client that the page never leaves', async () => {
  const { commands } = await imported(sh('psql mill\n\n# Start it\nsystemctl start mill'));
  expect(commands).toEqual(['systemctl start mill']);
});

it('follows a comment that names another host, and says if a login never ends', async () => {
  expect((await imported(sh('# On the standby-node\nsystemctl stop mill'))).commands).toEqual([]);
  expect((await imported(sh('ssh db1\nuptime'))).notes).toMatchObject([{ message: expect.stringContaining('db1') }]);
});

it('asks for no folder that the command enters itself', async () => {
  expect((await imported(`Go to the mill folder:${sh('cd mill\nmake')}`)).commands).toEqual([
    'cd {{start_folder}}\ncd mill\nmake',
  ]);
});

it('calls no command irreversible because of a name or an option', async () => {
  const { steps } = await imported(sh('docker run --rm millctl show mill-restore') + sh('docker rm mill'));
  expect(steps.map(({ isIrreversible }) => isIrreversible)).toEqual([false, true]);
});

it('lets a command write a crontab', async () => {
  expect((await imported(sh('crontab - <<END\n0 2 * * * ./backup\nEND'))).commands).toHaveLength(1);
});

it('imports job steps for other nodes as manual steps', async () => {
  const job = 'name: x\nnodefilters: {filter: db1}\nsequence: {commands: [{exec: reboot}]}';
  expect((await imported(job, 'job.yaml')).steps).toMatchObject([{ kind: 'manual' }]);
});

it.each([
  ...[
    'export PGPASSWORD=§',
    "mysql -u root -p'§' -e x",
    'mysql \\\n -p§ db < a.sql',
    'psql postgres://kim:§@db/x -c x',
    'curl -u kim:§ x',
    'redis-cli -a § ping',
    'sshpass -p § ssh a b',
    'tool --password §',
    'DB_PASS="${DB_PASS:-§}"',
    `psql -c "alter user kim password '§'"`,
    'curl -H "Authorization: Bearer §" x',
    `curl -d '{"password":"§"}' x`,
    '# password: §',
    'PASS=§\ntool §',
    'echo db:5432:*:kim:§ >> .pgpass',
    'PW=§',
    'smbclient //nas/x -U kim%§ -c ls',
    "echo '§' > /root/.borg-pass",
    'ls\n# the password is §',
  ].map((code) => sh(code)),
  'The password is §.',
  'The passphrase is right § lamp garden.',
  'Restic key: §',
  '**Password:** `§`',
  'Open https://kim:§@wiki.example/x',
  'Use mysql://kim:§@db.example/x',
  'Set DB_PASSWORD=§ there.',
  '| user | password |\n|-|-|\n| kim | § |',
  '```yaml\ndb:\n  password: §\n```',
  '## Password: §',
  'Login: admin / §',
  '```text\nUnseal Key 1: §\n```',
  '```text\nKey         Value\npassword    §\n```',
  '```text\nA temporary password is generated for root@localhost: §\n```',
  '```text\nAWS Secret Access Key [None]: §\n```',
])('leaves out the password in %j, and says so', async (page) => {
  const { saved, notes, secrets } = await imported(`${page.replaceAll('§', 'zebra_7quartz')}\n${sh('uptime')}`);
  expect(JSON.stringify([saved, notes])).not.toMatch(/zebra|quartz/u);
  expect(secrets).not.toEqual([]);
});

it.each([
  'mkdir -p /a',
  'psql -p 5432',
  'mysql -p wiki',
  'PASSWORD="$OTHER"',
  'PASSWORD_FILE=/run/pw',
  'The password is in the safe.',
  'docker run --name mysql -p3306:3306 x',
  'read -p "Password: " PW; echo "x"',
  'psql --password wiki',
  'gcloud secrets versions list --secret=MILL_URL',
  'gcloud sql users set-password mill_app --prompt-for-password --instance=mill',
  'The passphrase is kept in the office safe.',
  '| Secret | Where |\n|-|-|\n| MILL_URL | the vault |',
  'cd /var/lib/mysql && cp -pr a b',
  'password = input("Type it")',
  'token = response.json()["token"]',
  'const secret = process.env.SECRET;',
  'def connect(password: str):',
  'sed -i "s/password=.*/password=$NEW/" app.ini',
])('detects no password in %j', (text) => {
  expect(findSecrets(text)).toEqual([]);
});

it('keeps a block of the runbook format as text, and lists the pictures', async () => {
  const { saved, notes } = await imported(
    '1. Call Kim.\n\n![Map](map.png)\n\n```yaml check\n{id: x, kind: command, run: [date]}\n```',
  );
  expect(saved).not.toContain('yaml check');
  expect(notes).toContainEqual({ kind: 'left-out', line: 3, message: expect.stringContaining('map.png') });
});

it('reads a job that was copied from a wiki, and names the line of one that is broken', async () => {
  expect((await imported('```yaml\nsequence:\u00a0{commands: [{exec: date}]}\n```', 'job.yaml')).commands).toEqual([
    'date',
  ]);
  await expect(imported('sequence:\n\tcommands: []', 'job.yaml')).rejects.toThrow(/Tabs.*line 2/u);
});
