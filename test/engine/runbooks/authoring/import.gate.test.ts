/**
 * Tests importing pages, scripts and jobs as drafts. Each command keeps its meaning or becomes a manual step that
 * explains why.
 */
import { afterAll, expect, it } from 'vitest';
import { findSecrets } from '../../../../electron/engine/runbooks/authoring/find-secrets.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { importPlan, sh } from '../../../support/import-plan.ts';

const here = commandFolder();
afterAll(() => here.remove());

async function imported(text: string, name = 'page.md') {
  const result = await importPlan({ path: here.write(name, text) }, {}, false);
  const [draft] = result.drafts;
  const commands = result.blocks.filter(({ kind }) => kind === 'run').length;
  return { ...result, text: draft?.text ?? '', notes: draft?.notes ?? [], summary: result.notes, steps: { commands } };
}

it.each([
  ['page.md', `# Wiki\n1. Call Kim.\n2. Start it:\n${sh('$ systemctl start wiki\nok')}`],
  [
    'confluence.html',
    '<div id="main-content"><p>Call Kim.</p><table><tr><td>Start it</td><td><pre data-syntaxhighlighter-params="brush: java; gutter: false">systemctl start wiki</pre></table></div>',
  ],
  [
    'storage.xhtml',
    '<p>Call Kim.</p><p>Start it</p><ac:structured-macro ac:name="code"><ac:parameter ac:name="language">bash</ac:parameter><ac:plain-text-body><![CDATA[systemctl start wiki]]></ac:plain-text-body></ac:structured-macro>',
  ],
  [
    'notion.html',
    '<ul class="to-do-list"><li>Call Kim.</li></ul><p>Start it</p><pre class="code"><code class="language-Bash">systemctl start \\<br/>wiki</code></pre>',
  ],
  [
    'google.html',
    '<style>.c1{font-family:"Courier New"}</style><p>Call Kim.</p><p>Start it</p><p><span>&#60419;</span><span class="c1">systemctl&nbsp;start \\</span></p><p><span class="c1">wiki</span></p>',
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
  expect((await imported(text, name)).runbook?.steps).toMatchObject([
    { title: 'Call Kim', block: { kind: 'manual', unreviewed: true } },
    {
      title: 'Start it',
      block: { run: ['systemctl', 'start', 'wiki'], unreviewed: true, modes: { rehearsal: 'simulate' } },
    },
  ]);
});

it('carries the folder and the variables to later blocks', async () => {
  const { blocks, runbook } = await imported(
    sh('cd /srv && export PGHOST=db1') + sh('cd dumps\npsql <db name> < all.sql'),
  );
  expect(blocks).toMatchObject([
    { kind: 'manual', as: 'db_name' },
    {
      run: ['psql', '{{db_name}}'],
      cwd: '/srv/dumps',
      env: { PGHOST: '{{pghost}}' },
      stdin: { file: '/srv/dumps/all.sql' },
    },
  ]);
  expect(runbook?.front.params).toMatchObject({ pghost: { default: 'db1' } });
});

it('merges equal assignments, and keeps placeholders apart', async () => {
  const { blocks, runbook } = await imported(
    sh('site=live\ndb=<name>\nmillctl $site restore $db') +
      sh('site=live\ndb=<name>\nmillctl $site retire $db') +
      sh('site=spare\nmillctl $site clone <name> <name>\nmillctl <name> > /log'),
  );
  expect(blocks.filter((block) => !('as' in block))).toMatchObject([
    { run: ['millctl', '{{site}}', 'restore', '{{db}}'], point_of_no_return: true },
    { run: ['millctl', '{{site}}', 'retire', '{{db_2}}'] },
    { run: ['millctl', '{{site_2}}', 'clone', '{{name}}', '{{name_2}}'] },
    { run: ['bash', '-c', 'millctl "${VALUE_NAME_4}" > /log'], env: { VALUE_NAME_4: '{{name_4}}' } },
  ]);
  expect(Object.keys(runbook?.front.params ?? {})).toEqual(['site', 'site_2']);
});

it('carries only exported variables between the cells of a notebook', async () => {
  expect(
    (await imported(sh('cd /srv\nexport A=1', '{"name":"one"}') + sh('ls', '{"cwd":"data"}'))).blocks,
  ).toMatchObject([{ as: 'start_folder' }, { cwd: '{{start_folder}}/data', env: { A: '{{a}}' } }]);
});

it.each([
  ...[
    'ssh db1',
    'ssh -p 22 kim@<host>',
    'ssh -t db1 sudo -i',
    'ssh db1\nsudo -i\nexit',
    'sudo su - postgres',
    'sudo -iu postgres',
    'docker compose exec db bash',
    'kubectl exec -it db -- sh',
    'gcloud compute ssh db1',
    'source .env',
    'pushd /srv',
    'if true; then cd /srv; fi',
    'root@db1:~# ls',
    'cd “my files”',
    'export PATH=/opt:$PATH',
    'cd ~/<token>',
  ].map((code) => sh(code)),
  'SSH into the database server.',
  'Log in to db1.',
  `Log in to the server:${sh('sudo -u postgres dropdb wiki')}`,
  `On the server:${sh('docker exec db true')}`,
  `Run these as root:${sh('sudo -u root true')}`,
  '## On the replica',
  '**On db2:**',
  'Run `cd /srv` first.',
  'Go to the backup folder.',
  'If it fails:',
  '## Rollback',
  '## Rollback\n### Database',
  `${sh('ssh db1')}Now log in to db2.\n\nSome words.${sh('exit')}`,
])('never runs commands locally after %j', async (before) => {
  const { steps, notes, text } = await imported(`${before}\n${sh('rm -rf data')}`);
  expect(steps.commands).toBe(0);
  expect(notes.map(({ kind }) => kind)).toContain('by-hand');
  expect(text).toContain('rm -rf data');
});

it('runs locally again after exit, without the remote working folder', async () => {
  expect((await imported(sh('cd /here\nssh db1\ncd /there\nexit') + sh('ssh db1 uptime'))).blocks).toMatchObject([
    { kind: 'manual' },
    { run: ['ssh', 'db1', 'uptime'], cwd: '/here' },
  ]);
});

it('imports job steps for other nodes as manual steps', async () => {
  expect(
    (await imported('name: x\nnodefilters: {filter: db1}\nsequence: {commands: [{exec: reboot}]}', 'job.yaml')).steps
      .commands,
  ).toBe(0);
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
    'ls\n# the password is §',
  ].map((code) => sh(code)),
  'The password is §.',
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
  const result = await imported(`${page.replaceAll('§', 'zebra_7quartz')}\n${sh('uptime')}`);
  expect(JSON.stringify(result)).not.toMatch(/zebra|quartz/u);
  expect(result.notes.map(({ kind }) => kind)).toContain('secret');
  expect(JSON.stringify(result.blocks)).not.toContain('REMOVED_SECRET');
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
  'cd /var/lib/mysql && cp -pr a b',
  'password = input("Type it")',
  'token = response.json()["token"]',
  'const secret = process.env.SECRET;',
  'def connect(password: str):',
  'sed -i "s/password=.*/password=$NEW/" app.ini',
])('detects no password in %j', (text) => {
  expect(findSecrets(text)).toEqual([]);
});

it('shows the corrected command next to a known mistake, also in a manual step', async () => {
  for (const before of ['', sh('ssh db1')])
    expect((await imported(before + sh('psql -f /all.sql wiki'))).text).toContain(
      'psql -v ON_ERROR_STOP=1 -f /all.sql wiki',
    );
});

it('keeps a block of the runbook format as text, and lists the pictures', async () => {
  const { runbook, summary } = await imported(
    'Call Kim.\n\n![Map](map.png)\n\n```yaml check\n{id: x, kind: command, run: [date]}\n```',
  );
  expect(runbook?.checks).toEqual([]);
  expect(summary.join('\n')).toMatch(/Line 3 of the original: .*map\.png/u);
});

it('reads a job that was copied from a wiki, and names the line of one that is broken', async () => {
  expect((await imported('```yaml\nsequence:\u00a0{commands: [{exec: date}]}\n```', 'job.yaml')).steps.commands).toBe(
    1,
  );
  await expect(imported('sequence:\n\tcommands: []', 'job.yaml')).rejects.toThrow(/Tabs.*line 2/u);
});
