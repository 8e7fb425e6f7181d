// @needs hosts, postgres, mariadb
/** Rehearses and rebuilds services of real systemd hosts. */
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { parseDocument, stringify } from 'yaml';
import { z } from 'zod';
import { RunDocument } from '../../electron/contract/run.ts';
import { RefreshResult, type Snapshot } from '../../electron/contract/snapshot.ts';
import { SnapshotStore } from '../../electron/engine/snapshots/store/store.ts';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { keepAndLogIn, listLeftovers } from '../support/hosts/kept-site.ts';
import { BILLING, installBilling, takeBillingUid } from '../support/hosts/projects/billing.ts';
import { installNotes, NOTES, NOTES_HOST } from '../support/hosts/projects/notes.ts';
import { ATTACHMENT, openBrowser, tarOf } from '../support/hosts/projects/project.ts';
import { runProgram } from '../support/hosts/shell.ts';
import { filesWith } from '../support/secret-traces.ts';
import { isLongRun } from '../support/property-seed.ts';
import { expectMatch } from '../support/hosts/expect-match.ts';
import { ALLOW_SANDBOX } from '../support/hosts/allow-sandbox.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const VAULT = { BLACKSTART_CREDENTIALS: 'vault', PASSWORD: 'a long passphrase of Kim' };
const UNLOCK = ['--vault-passphrase-env', 'PASSWORD'];
const DRIFTED = ['--proceed-not-ready', 'Production changed after the snapshot'];
const DROP_ATTACHMENTS = 'gunzip <"$0" | tar --delete --wildcards "*attachments*" | gzip >"$1" && touch -r "$0" "$1"';
const ANSWERS = { confirmations: { fence: {}, cutover: {} } };

describe('a systemd service', { timeout: FIRST_START_MS }, () => {
  let lab: HostLab;
  let cli: CommandFolder;
  let old: Host;
  const at = (...names: string[]): string => join(cli.folder, ...names);
  const backups = (): string[] =>
    readdirSync(at('nas')).map((name) => `${name} ${hash('sha256', readFileSync(at('nas', name)))}`);
  const unfinished = ({ steps }: RunDocument): string =>
    JSON.stringify(steps.filter(({ state }) => state !== 'succeeded'));

  async function carry(words: string[], answers: object = {}): Promise<RunDocument> {
    const file = cli.write('answers.yaml', stringify({ ...ANSWERS, ...answers }));
    const said = await cli.run(...words, '--operator', 'Kim', ...UNLOCK, '--answers', file, '--json');
    expect(said.stdout, said.stderr).not.toBe('');
    return z.object({ run: RunDocument }).parse(said.json()).run;
  }
  const recover = (system: string, { url }: Host, answers?: object, ...more: string[]): Promise<RunDocument> =>
    carry(['recover', system, '--to', url, '--incident-start', 'now', ...more], answers);

  async function add(system: string, ...options: string[]): Promise<{ shown: string; snapshot: Snapshot }> {
    const { stdout, stderr } = await cli.run(
      'system',
      'add',
      system,
      '--from',
      old.url,
      '--backups',
      'nas',
      '--sign',
      '--yes',
      ...UNLOCK,
      ...options,
    );
    const shown = `${stdout}${stderr}`;
    return { shown, snapshot: new SnapshotStore(cli.data).latest(system) ?? expect.fail(shown) };
  }

  async function rehearseAndVisit(): Promise<RunDocument> {
    const { child, stdout } = await keepAndLogIn(cli.data, { ...lab.env, ...VAULT }, [...UNLOCK, '--json']);
    const locking = await cli.run('system', 'snapshots', 'billing', '--accept', '--by', 'Kim');
    expect(locking.status, locking.stderr).toBe(0);
    expect(listLeftovers(cli.data)).not.toEqual([]);
    child.kill('SIGINT');
    await once(child, 'exit');
    const { run } = z.object({ run: RunDocument }).parse(JSON.parse(stdout));
    expectMatch(run);
    expect(child.exitCode, stdout).toBe(0);
    expect(listLeftovers(cli.data)).toEqual([]);
    expect(await cli.run('audit-log', 'verify')).toMatchObject({ status: 0 });
    return run;
  }

  /** A site that differs from production is served too. If Blackstart is killed, nothing stays on the sandbox server. */
  async function visitIncompleteSite(server: Host, archive: string): Promise<void> {
    const listHosts = (): Promise<string> => server.run('ls /var/tmp | grep blackstart-host || true');
    const complete = at('complete.tar.gz');
    renameSync(archive, complete);
    await runProgram(['sh', '-c', DROP_ATTACHMENTS, complete, archive]);
    const { child, stdout } = await keepAndLogIn(cli.data, { ...lab.env, ...VAULT }, UNLOCK);
    expect(stdout).toContain('differs from production');
    expect(await listHosts()).not.toBe('');
    child.kill('SIGKILL');
    await expect.poll(listHosts, { timeout: 30_000, interval: 500 }).toBe('');
    await expect.poll(() => listLeftovers(cli.data), { timeout: 30_000 }).toEqual([]);
    renameSync(complete, archive);
  }

  async function useReadOnlyKey(system: string): Promise<void> {
    const access = z
      .object({ script: z.string(), script_path: z.string(), authorized_keys: z.string(), identity: z.string() })
      .parse((await cli.run('system', 'access', system, '--json')).json());
    await old.write(access.script_path, access.script, '755');
    await old.write('/root/.ssh/authorized_keys', `${access.authorized_keys}\n`, '600');
    const file = parseDocument(readFileSync(at(`${system}.system.yaml`), 'utf8'));
    file.setIn(['snapshot', 'identity'], access.identity);
    cli.write(`${system}.system.yaml`, file.toString());
    await cli.run('runbook', 'add', `${system}-rebuild.runbook.md`, '--link', '--sign', ...UNLOCK);
  }

  async function refresh(system: string): Promise<RefreshResult> {
    const said = await cli.run('system', 'refresh', system, '--check', '--json');
    return z.object({ systems: z.tuple([RefreshResult]) }).parse(said.json()).systems[0];
  }

  beforeEach(async () => {
    lab = await startHostLab();
    cli = commandFolder({ ...lab.env, ...VAULT });
    mkdirSync(at('nas'));
    await cli.run('people', 'enroll', 'Kim', '--role', 'operator', '--passphrase-env', 'PASSWORD');
  }, FIRST_START_MS);

  afterEach(async () => {
    await lab.close();
    cli.remove();
  });

  it('is added, rehearsed, and rebuilt on a host where its uid is taken', async () => {
    old = await lab.startHost({ systemd: true });
    const billing = await installBilling(lab, old);
    const { files } = await billing.backUp(at('nas'));
    const input = 'CREATE DATABASE unused; CREATE DATABASE payroll;\n\\c payroll\nCREATE TABLE wages AS SELECT 1;';
    await old.run('cd /; runuser -u postgres -- psql -q', { input });
    expect((await add('billing', '--no-rehearse')).shown).toContain('Not protected: database payroll');
    const unprotected = (await cli.run('status')).stdout.match(/(?<=\[database:\S+\/)\w+/gu);
    expect(unprotected).toEqual(['payroll']);
    await old.destroy();
    const mails = lab.mail.messages.length;
    const before = backups();

    const rehearsal = await rehearseAndVisit();
    expect(rehearsal.coverage?.scope, unfinished(rehearsal)).toBe('full');
    expect((await cli.run('status')).stdout).toMatch(/Billing +Ready/u);

    const fresh = await lab.startHost({ systemd: true, packages: ['curl', 'uidmap'] });
    await takeBillingUid(fresh);
    await fresh.run(ALLOW_SANDBOX);
    const chooseSandbox = () => cli.run('system', 'set', 'billing', '--sandbox', fresh.url, ...UNLOCK);
    const chosen = await chooseSandbox();
    expect(readFileSync(at('billing.system.yaml'), 'utf8')).toContain('rebuild_only: true');
    expect(chosen.stdout, chosen.stderr).toContain('Billing will be rehearsed on');
    await visitIncompleteSite(fresh, files);
    const run = await recover('billing', fresh);
    expect(run.state, unfinished(run)).toBe('succeeded');
    expect(readFileSync(at('billing.system.yaml'), 'utf8')).not.toMatch(/^rehearsal:/mu);
    expect((await chooseSandbox()).stderr).toContain('billing was recovered onto it');
    expectMatch(run);
    expect(await billing.logInAndOpenAttachment(fresh.address)).toBe(ATTACHMENT);
    expect(await fresh.run(`find ${BILLING.state} ${BILLING.config} -user deploy -o -group deploy`)).toBe('');
    expect(await fresh.run(`find ${BILLING.state} ! -user billing -o ! -group billing`)).toBe('');
    const enabled = 'systemctl is-enabled billing.service billing-reminder.timer || true';
    expect(await fresh.run(`systemctl start billing-reminder.timer; ${enabled}`)).toBe('enabled\ndisabled\n');

    const unit = '/etc/systemd/system/billing.service';
    await fresh.run(`echo '# Edited on the target' >> ${unit}`);
    const again = await recover('billing', fresh, {
      confirmations: { ...ANSWERS.confirmations, overwrite: {} },
      point_of_no_return: { overwrite: 'overwrite' },
    });
    expect(again.state, unfinished(again)).toBe('succeeded');
    const { kept = [] } = again.rebuild?.handover ?? {};
    expect(kept.map(({ original }) => original.split(' ')[0])).toEqual(expect.arrayContaining(['database', 'folder']));
    const { copy } = kept.find(({ original }) => original === `file ${unit}`) ?? expect.fail('the unit was not kept');
    expect(await fresh.run(`tail -n 1 ${copy}; stat -c %a ${copy}`)).toBe('# Edited on the target\n600\n');
    expect(lab.mail.messages).toHaveLength(mails);
    expect(backups()).toEqual(before);
    for (const secret of [BILLING.databasePassword, BILLING.secretKey, BILLING.apiToken])
      expect(filesWith(cli.data, secret)).toEqual([]);

    expect(await cli.run('normal', 'release', '--all', '--yes')).toMatchObject({ status: 0 });
    await vi.waitUntil(() => lab.mail.messages.length > mails, 20_000);
  });

  it.runIf(isLongRun)('is restored with its folder, socket, credential, proxy and running binary', async () => {
    old = await lab.startHost(NOTES_HOST);
    await installNotes(lab, old);
    await old.run('mariadb-dump notes', { outputFile: at('nas', 'notes-db-1.sql') });
    const uploads = `${NOTES.folder}/uploads`;
    const index = '/var/lib/private/notes-index';
    await old.run(tarOf(uploads), { outputFile: at('nas', 'notes-uploads-1.tar.gz') });
    await old.run(tarOf(index), { outputFile: at('nas', 'notes-index-1.tar.gz') });
    const { snapshot, shown } = await add(
      'notes',
      '--not-needed',
      'master-key=It encrypts nothing',
      '--expect',
      'Shopping list',
    );
    await useReadOnlyKey('notes');
    expect(await refresh('notes')).toMatchObject({ outcome: 'unchanged' });
    await old.run(`echo Pages >${NOTES.folder}/templates/title.txt; echo DEBUG=1 >>${NOTES.folder}/.env`);
    expect((await refresh('notes')).changes.map(({ what, name }) => `${what} ${name}`)).toEqual([
      'image notes.service',
      `file ${NOTES.folder}/.env`,
    ]);
    await old.destroy();
    expect(shown).toMatch(/will be copied to this laptop .*: 2 programs, /u);
    expect(snapshot.gaps).toEqual([]);
    expect(snapshot.data.map(({ name }) => name)).toEqual(['notes', uploads, index]);
    expect(snapshot.images.flatMap(({ names }) => names)).toEqual([NOTES.folder, '/usr/local/bin/notes-index']);
    expect(snapshot.certificates).toMatchObject([{ key_matches: true }]);
    for (const secret of [NOTES.sessionKey, NOTES.databasePassword, NOTES.credential])
      expect(filesWith(cli.data, secret)).toEqual([]);

    expect(shown).toMatch(
      existsSync('/usr/sbin/nginx') ? /full rehearsal on/u : /requires: .* install .*nginx[^]*data restore only/u,
    );

    const fresh = await lab.startHost(NOTES_HOST);
    await fresh.run('dpkg --remove --force-depends nginx');
    const refused = await recover('notes', fresh, {}, ...DRIFTED);
    expect(refused.steps[0]?.reason).toContain('On the target, run: apt-get install nginx');
    expect(await fresh.run('ls /opt; getent passwd notes || true')).toBe('');
    await cli.run('abort', refused.id, '--reason', 'A test', '--by', 'Kim');
    await fresh.destroy();

    // The two accounts exist, each with the other's id.
    const other = await lab.startHost(NOTES_HOST);
    await other.run('useradd --uid 1501 --user-group notes; useradd --uid 1500 --gid notes scanner');
    const run = await recover('notes', other, {}, ...DRIFTED);
    expect(run.state, unfinished(run)).toBe('succeeded');
    expect(await openBrowser(lab, NOTES.hostName, other.address)('/')).toBe(`Notes\nShopping list\n${ATTACHMENT}`);
    expect(
      await other.run(
        `cd ${NOTES.folder}; stat -c %U:%G .env uploads/*; ls /etc/nginx/sites-enabled; cat /var/lib/notes-index/state`,
      ),
    ).toBe('root:notes\nnotes:notes\nscanner:www-data\nnotes\nindexed\n');
  });
});
