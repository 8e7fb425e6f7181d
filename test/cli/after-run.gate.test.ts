/** Tests the post-run commands and their exit codes: debrief, action items and audit log replication. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { ActionItem, RecordedHotWash } from '../../electron/contract/after-action.ts';
import { Replication } from '../../electron/contract/replication.ts';
import { commandFolder, errorOf, wikiRunbook, wikiStep, type CommandFolder } from '../support/command-folder.ts';
import { startS3StandIn, type S3StandIn } from '../support/s3-stand-in.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const BOOK = wikiRunbook(
  `## Work\n${wikiStep('greet', 'kind: run\nrun: [echo, hello]\nverify: [{ stdout: { equals: hello } }]')}`,
  'drills: [{ kind: rehearsal, title: Wiki drill, every: 3mo }]\n',
);
const SECRET = 'a-secret-access-key-of-no-value';
let here: CommandFolder;
let keyless: CommandFolder;
let store: S3StandIn;
const finding = (document: unknown): ActionItem => z.object({ finding: ActionItem }).parse(document).finding;
const findings = (document: unknown): ActionItem[] =>
  z.object({ findings: z.array(ActionItem) }).parse(document).findings;
const drill = async (): Promise<void> => {
  expect((await here.run('rehearse', 'wiki.runbook.md', '--operator', 'jonas-weidmann')).status).toBe(0);
};

beforeAll(async () => {
  here = commandFolder({
    PASS: 'four quiet words here',
    AWS_ACCESS_KEY_ID: 'AKIDOFNOBODY',
    AWS_SECRET_ACCESS_KEY: SECRET,
    HOME: '/nonexistent',
  });
  keyless = commandFolder({ HOME: '/nonexistent', BLACKSTART_CREDENTIALS: 'vault' });
  store = await startS3StandIn();
  here.write('wiki.runbook.md', BOOK);
  expect(
    (await here.run('people', 'enroll', 'Jonas Weidmann', '--role', 'operator', '--passphrase-env', 'PASS')).status,
  ).toBe(0);
  await drill();
});
afterAll(async () => {
  here.remove();
  keyless.remove();
  await store.stop();
});

describe('a hot wash on the command line', { timeout: 120_000 }, () => {
  it('waits for input, records who answered, and appears in the report', async () => {
    here.write('wash.yaml', 'went_well: The dump was whole.\nwent_badly: The key came late.\n');
    here.write('odd.yaml', 'colour: red\n');
    expect((await here.run('report', 'debrief', 'last')).status).toBe(5);
    expect((await here.run('report', 'debrief', 'last', '--answers', 'wash.yaml')).status).toBe(2);
    expect((await here.run('report', 'debrief', 'last', '--answers', 'odd.yaml', '--by', 'Ruth Adeyemi')).status).toBe(
      4,
    );
    expect((await here.run('report', 'debrief', 'none', '--answers', 'wash.yaml', '--by', 'Ruth Adeyemi')).status).toBe(
      3,
    );
    const said = await here.run(
      'report',
      'debrief',
      'last',
      '--answers',
      'wash.yaml',
      '--by',
      'Ruth Adeyemi',
      '--json',
    );
    expect(z.object({ hot_wash: RecordedHotWash }).parse(said.json()).hot_wash).toMatchObject({
      by: 'Ruth Adeyemi',
      said: { went_well: 'The dump was whole.' },
      earlier: 0,
    });
    expect((await here.run('report', 'debrief', 'last')).stdout).toContain('What went wrong: The key came late.');
  });
});

describe('findings on the command line', { timeout: 180_000 }, () => {
  it('are raised, listed by due date, edited with a name and reason, and closed with a retest', async () => {
    const added = await here.run(
      'action-items',
      'add',
      '--run',
      'last',
      '--title',
      'The key came late',
      '--severity',
      'high',
      '--owner',
      'Priya Raman',
      '--due',
      '2020-01-31',
      '--by',
      'Ruth Adeyemi',
      '--json',
    );
    expect(finding(added.json())).toMatchObject({
      id: 'the-key-came-late',
      runbook: 'wiki-restore',
      status: 'open',
      owner: 'Priya Raman',
    });
    const list = await here.run('action-items', 'list', '--runbooks', here.folder, '--json');
    expect(list.status).toBe(1);
    expect(findings(list.json())[0]).toMatchObject({ id: 'the-key-came-late', due: '2020-01-31' });
    expect((await here.run('action-items', 'list', '--runbooks', here.folder)).stdout).toMatch(
      /\d+ days overdue +high +open +wiki-restore\/the-key-came-late: The key came late, Priya Raman/u,
    );
    expect(
      z
        .object({ warnings: z.array(z.string()) })
        .loose()
        .safeParse((await here.run('ready', 'wiki.runbook.md', '--json')).json()).success,
    ).toBe(true);
    const close = ['action-items', 'change', 'the-key-came-late', '--status', 'done', '--by', 'Ruth Adeyemi'];
    expect((await here.run(...close)).status).toBe(2); // Missing --reason.
    const refused = await here.run(...close, '--reason', 'it is there', '--json');
    expect([refused.status, errorOf(refused).message]).toEqual([
      4,
      'An action item of severity high requires a retest before it can be closed.',
    ]);
    expect((await here.run(...close, '--reason', 'it is there', '--retest', 'last')).status).toBe(4); // Same run that raised it.
    await drill();
    expect(
      finding((await here.run(...close, '--reason', 'it is there', '--retest', 'last', '--json')).json()),
    ).toMatchObject({ closed: true, overdue_days: 0 });
    expect((await here.run('action-items', 'list', '--runbooks', here.folder)).status).toBe(0);
    const shown = await here.run('action-items', 'show', 'the-key-came-late', '--runbooks', here.folder);
    expect(shown.stdout).toMatch(/Ruth Adeyemi: status open → done, retest_run .*\(“it is there”\)/u);
    expect((await here.run('action-items', 'list', '--all', '--runbooks', here.folder, '--json')).stdout).toContain(
      'the-key-came-late',
    );
  });

  it('report usage errors', async () => {
    const add = ['action-items', 'add', '--title', 'x', '--by', 'Ruth Adeyemi'];
    expect((await here.run(...add, '--severity', 'dreadful', '--run', 'last')).status).toBe(2);
    expect((await here.run(...add, '--severity', 'low')).status).toBe(2);
    expect(
      errorOf(await here.run(...add, '--severity', 'low', '--run', 'last', '--due', 'soon', '--json')).message,
    ).toContain('--due: "soon" is not a valid date');
    expect((await here.run(...add, '--severity', 'low', '--runbook', 'no-such-book')).status).toBe(3);
    expect((await here.run('action-items', 'show', 'no-such-finding')).status).toBe(3);
    expect(
      (await here.run('action-items', 'change', 'no-such-finding', '--status', 'done', '--by', 'A', '--reason', 'b'))
        .status,
    ).toBe(3);
  });
});

describe('replicate on the command line', { timeout: 180_000 }, () => {
  const go = (...more: string[]) =>
    here.run('replicate', '--to', 's3://records/laptops', '--endpoint', store.endpoint, ...more);

  it('uploads, reads back and prints one document, with progress on stderr and no secret', async () => {
    const done = await go('--by', 'Ruth Adeyemi', '--retain', '90d', '--json');
    expect(done.status).toBe(0);
    expect(z.object({ replication: Replication }).parse(done.json()).replication).toMatchObject({
      state: 'done',
      problems: [],
      credentials: 'environment',
    });
    expect(done.stderr).toMatch(/copying: \d+ of \d+ objects/u);
    expect(done.stdout + done.stderr).not.toContain(SECRET);
    expect((await here.run('audit-log', 'verify')).status).toBe(0);
    expect((await go()).stdout).toMatch(/Replicated the audit log up to entry \d+ and verified the copy/u);
  });

  it('exits 1 on mismatch, 2 on a bad address, 3 offline, 4 without Object Lock, 5 without credentials', async () => {
    const [first] = store.versions;
    if (first === undefined) throw new Error('nothing was copied');
    const { body } = first;
    first.body = Buffer.alloc(body.length);
    const differs = await go();
    expect([differs.status, differs.stdout]).toEqual([
      1,
      expect.stringContaining('does not match the local audit log'),
    ]);
    first.body = body;
    expect((await here.run('replicate', '--to', 'records')).status).toBe(2);
    expect((await go('--retain', 'ever')).status).toBe(2);
    const away = await here.run(
      'replicate',
      '--to',
      's3://records/laptops',
      '--endpoint',
      'http://127.0.0.1:9',
      '--json',
    );
    expect([away.status, errorOf(away).hint]).toEqual([3, expect.stringContaining('then try again')]);
    store.locks = false;
    expect((await go()).status).toBe(4);
    store.locks = true;
    expect((await keyless.run('replicate', '--to', 's3://records/laptops', '--endpoint', store.endpoint)).status).toBe(
      5,
    );
  });
});
