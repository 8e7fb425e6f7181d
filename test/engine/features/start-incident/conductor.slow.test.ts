/** Tests one start for several systems, with real runs on this machine. */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { prepareIncident } from '../../../../electron/engine/features/start-incident/prepare-incident.ts';
import { PYTHON } from '../../../support/python.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { createCompany, KIM, LEE, START, waitFor } from './company.ts';

useCheapScryptStandIn();

const ALL = ['shop', 'wiki', 'login'];
const CONFIRM = { id: 'look', kind: 'manual', confirm: 'It works.', budget: '1m' };

/** The shop needs the login, and the wiki needs nothing. */
function createThree(ofLogin: object[] = []) {
  const company = createCompany();
  company.addSystem('login', {}, ofLogin);
  company.addSystem('shop', { depends_on: ['login'] });
  company.addSystem('wiki');
  const dayOf = (system: string): string => readFileSync(company.at('live', system, 'day.txt'), 'utf8');
  return { ...company, dayOf };
}

it('previews the order, the restore point and the dependencies that are assumed to be up', async () => {
  const { folder } = await createThree().open();
  const all = await prepareIncident(folder, { systems: ALL, mode: 'live', restore_point: '2026-03-01T12:00:00Z' });
  expect(all.systems).toMatchObject([
    { system: 'login', after: [], params: { copy_of_files: expect.stringContaining('login-2026-03-01') } },
    { system: 'shop', runbook: 'shop-restore', after: ['login'], assumed_up: [], problem: null },
    { system: 'wiki', after: [] },
  ]);
  expect(all).toMatchObject({ finish_at: all.systems[1]?.forecast_at, is_attack: false, alarmed: [] });
  expect(Date.parse(all.finish_at ?? '')).toBeGreaterThan(Date.parse(all.systems[0]?.forecast_at ?? ''));
  expect(await prepareIncident(folder, { systems: ['shop'], mode: 'live' })).toMatchObject({
    restore_point: '2026-03-02T02:00:00.000Z',
    systems: [{ after: [], assumed_up: ['login'] }],
  });
  expect((await prepareIncident(folder, { systems: [], mode: 'live' })).choices).toHaveLength(3);
});

it('runs independent systems in parallel, and a dependent one later but to the same restore point', async () => {
  const { cli, at, open, backUp, dayOf } = createThree();
  for (const system of ['login', 'wiki']) cli.write(`${system}.hold`, '');
  const { conductor, member, recovered } = await open();
  await conductor.start({ ...START, systems: ALL, restore_point: 'latest', what: 'The server is gone' });
  await waitFor(() => ['login', 'wiki'].every((system) => member(system)?.run?.current?.number === 2));
  expect(member('shop')).toMatchObject({ state: 'blocked', run: null });
  await expect(conductor.start({ ...START, systems: ALL })).rejects.toThrow('already has an open run');

  backUp('shop', 3);
  rmSync(at('login.hold'));
  await recovered('login', 'shop');
  expect(member('wiki')?.state).toBe('open');
  expect(dayOf('shop')).toBe('day 2');
  expect(conductor.list()).toMatchObject([{ what: 'The server is gone', operator: { id: 'kim' }, state: 'open' }]);
});

it('blocks only the dependents of a failure, until the operator starts them with a reason', async () => {
  const { cli, open } = createThree();
  cli.write('login.fail', '');
  const { conductor, member, recovered } = await open();
  const { id } = await conductor.start({ ...START, systems: ALL });
  await recovered('wiki');
  await waitFor(() => member('login')?.needs_operator);
  expect(member('login')?.needs_operator).toMatchObject({ kind: 'answer', step: 'serve' });
  expect(member('shop')?.state).toBe('blocked');

  await expect(conductor.startSystem({ id, runbook: 'shop-restore' })).rejects.toMatchObject({ code: 'waiting' });
  await conductor.startSystem({ id, runbook: 'shop-restore', despite_dependencies: 'Guests can order' });
  await recovered('shop');
  expect(member('shop')?.despite).toEqual({ by: 'kim', reason: 'Guests can order', lacking: ['login-restore'] });
});

it('shows a start that failed and a run that was aborted, and starts each again', async () => {
  const { at, open } = createThree([CONFIRM]);
  const { folder, conductor, member, runOf, recovered } = await open();
  const { id } = await conductor.start({ ...START, systems: ['login', 'shop'] });
  await waitFor(() => member('login')?.needs_operator?.step === 'look');
  const name = 'copy_of_files';
  const value = 'login-2026-03-01.tar';
  const change = { name, value, reason: 'The later one is bad', step: null, repeat: [] };
  await folder.runs.executeCommand(runOf('login').id, { do: 'change', ...change });
  await folder.runs.executeCommand(runOf('login').id, { do: 'abort', reason: 'Wrong server' });
  await waitFor(() => member('login')?.needs_operator?.kind === 'ended-run');
  expect(member('login')?.corrections).toEqual({ [name]: value });
  rmSync(at('live', 'login'), { recursive: true, force: true });
  await conductor.startSystem({ id, runbook: 'login-restore' });
  await waitFor(() => member('login')?.needs_operator?.step === 'look');
  expect(runOf('login').restored).toMatchObject([{ copy: value }]);

  renameSync(at('books', 'shop'), at('away'));
  await folder.runs.executeCommand(member('login')?.needs_operator?.run ?? '', { do: 'confirm', step: 'look' });
  expect(await waitFor(() => member('shop')?.needs_operator)).toMatchObject({
    kind: 'failed-start',
    code: 'not-found',
    run: null,
    text: expect.stringContaining('shop-restore'),
  });
  renameSync(at('away'), at('books', 'shop'));
  await conductor.startSystem({ id, runbook: 'shop-restore' });
  await recovered('shop');
});

it('prepares a rehearsal with the latest backups, the only ones that it can restore', async () => {
  const { folder } = await createThree().open();
  const { systems, restore_point } = await prepareIncident(folder, { systems: ALL, mode: 'rehearsal' });
  expect(systems.map(({ problem, params }) => [problem, params])).toEqual(ALL.map(() => [null, {}]));
  expect(restore_point).toMatch(/^2026-03-02/u);
});

it('records nothing unless every system can start, and names all problems at once', async () => {
  const { conductor } = await createThree().open();
  const start = (more: object) => conductor.start({ ...START, systems: ALL, ...more });
  await expect(start({ params: { shop: { colour: 'red' }, wiki: { size: '1' } } })).rejects.toThrow(
    /^Nothing was started\. (?=.*Shop: .*colour)(?=.*Wiki: .*size)/su,
  );
  await expect(start({ passphrase: 'not the passphrase' })).rejects.toThrow('Incorrect passphrase');
  await expect(start({ targets: { 'srv9.invalid': 'new.invalid' } })).rejects.toThrow('No system is on srv9.invalid');
  await expect(start({ systems: ['shop', 'shop-restore'] })).rejects.toThrow('more than once');
  await expect(start({ systems: ['shopp'] })).rejects.toMatchObject({ hint: 'Did you mean shop?' });
  expect(conductor.list()).toEqual([]);
});

it('stops before a point of no return, and after the operator has stopped a step', async () => {
  const { cli, addSystem, open } = createCompany();
  addSystem('shop', {}, [
    { id: 'next', kind: 'run', run: ['true'] },
    { id: 'switch', kind: 'run', run: ['true'], point_of_no_return: true, modes: { rehearsal: 'simulate' } },
  ]);
  cli.write('shop.hold', '');
  const { folder, conductor, member, runOf } = await open();
  await conductor.start({ ...START, systems: ['shop'] });
  const { id } = runOf('shop');
  await waitFor(() => runOf('shop').steps[1]?.state === 'running');
  await folder.runs.executeCommand(id, { do: 'stop-step', step: 'serve', reason: 'It hangs' });
  await waitFor(() => member('shop')?.needs_operator);
  await folder.runs.executeCommand(id, { do: 'skip', step: 'serve', reason: 'Not needed' });
  expect(member('shop')?.needs_operator).toMatchObject({ kind: 'start', step: 'next' });
  await folder.runs.executeCommand(id, { do: 'start', step: 'next' });
  await waitFor(() => member('shop')?.needs_operator?.kind === 'point-of-no-return');
});

it('resumes after a crash with one passphrase, and starts the rest to the chosen restore point', async () => {
  const { open, settings, dayOf } = createThree([CONFIRM, { id: 'after', kind: 'run', run: ['true'] }]);
  await (await open()).close();
  const request = { ...START, passphrase: undefined, systems: ['login', 'shop'], restore_point: '2026-03-01 12:00' };
  const script = join(import.meta.dirname, 'start-and-stay.ts');
  const child = spawn(process.execPath, [script, JSON.stringify(settings), JSON.stringify(request)], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  await Promise.race([once(child.stdout, 'data'), once(child, 'exit').then(() => expect.fail('It exited.'))]);
  child.removeAllListeners('exit').kill('SIGKILL');
  await once(child, 'exit');

  const { folder, conductor, runOf, recovered } = await open();
  const { id, needs_resume } = conductor.show('last');
  expect([needs_resume, runOf('login').state]).toEqual([true, 'interrupted']);
  await expect(conductor.startSystem({ id, runbook: 'shop-restore' })).rejects.toThrow('paused');
  await expect(conductor.resume({ id, operator: 'lee', passphrase: KIM.passphrase })).rejects.toThrow('Incorrect');
  expect(await conductor.resume({ id, operator: 'lee', passphrase: LEE.passphrase })).not.toHaveProperty(
    'needs_resume',
  );
  await folder.runs.executeCommand(runOf('login').id, { do: 'confirm', step: 'look' });
  await recovered('login', 'shop');
  expect([dayOf('login'), dayOf('shop'), runOf('shop').operator?.id]).toEqual(['day 1', 'day 1', 'lee']);
});

it('hands over the open runs and the unstarted systems at once, and every verifier accepts the log', async () => {
  const { cli, addSystem, open } = createThree([CONFIRM]);
  addSystem('mail', {}, [CONFIRM]);
  const { folder, conductor, member, runOf, recovered, close } = await open();
  const { id } = await conductor.start({ ...START, systems: ['login', 'shop', 'mail'], fenced: ['this laptop'] });
  await waitFor(() => member('login')?.needs_operator && member('mail')?.needs_operator);
  const notes = { id, done: 'The restores', running: 'The checks', worries: 'nothing' };
  await expect(conductor.handOver({ ...notes, outgoing: LEE, incoming: KIM })).rejects.toThrow('kim is the operator');
  await expect(conductor.handOver({ ...notes, outgoing: KIM, incoming: { ...LEE, passphrase: 'x' } })).rejects.toThrow(
    'Incorrect passphrase for lee',
  );
  expect((await conductor.handOver({ ...notes, outgoing: KIM, incoming: LEE })).operator?.id).toBe('lee');
  for (const system of ['login', 'mail']) {
    expect(runOf(system)).toMatchObject({ operator: { id: 'lee' }, handovers: [{ done: 'The restores' }] });
    await folder.runs.executeCommand(runOf(system).id, { do: 'confirm', step: 'look' });
  }
  await recovered('login', 'shop', 'mail');
  const shop = runOf('shop');
  expect(shop.operator?.id).toBe('lee');
  await close();

  for (const words of [['verify'], ['export', shop.id, '-o', 'run.zip'], ['verify-bundle', 'run.zip']]) {
    const { status, stdout, stderr } = await cli.run('audit-log', ...words);
    expect(status, stdout + stderr).toBe(0);
  }
  execFileSync(PYTHON, ['-m', 'zipfile', '-e', 'run.zip', 'unpacked'], { cwd: cli.folder });
  expect(execFileSync(PYTHON, ['unpacked/verify.py'], { cwd: cli.folder, encoding: 'utf8' })).not.toContain('PROBLEM');
});

it('asks once for a stored secret, but never gives one system the password of another', async () => {
  const { at, addSystem, open } = createCompany();
  const secrets = {
    key: { sources: [{ file: at('missing.key') }, 'prompt'] },
    password: { sources: [{ env: 'PASSWORD' }, 'prompt'] },
  };
  const steps = Object.keys(secrets).map((secret) => ({ id: secret, kind: 'secret', secret }));
  for (const system of ['shop', 'wiki']) addSystem(system, { secrets }, steps);
  const { folder, conductor, member, runOf, recovered } = await open();
  await conductor.start({ ...START, systems: ['shop', 'wiki'] });
  for (const step of ['key', 'password']) {
    await waitFor(() => ['shop', 'wiki'].every((system) => member(system)?.needs_operator?.step === step));
    await folder.runs.executeCommand(runOf('shop').id, { do: 'secret', step, value: `the ${step} of the shop` });
  }
  await recovered('shop');
  expect(member('wiki')?.needs_operator).toMatchObject({ kind: 'secret', step: 'password' });
});

it.each([[['wiki']], [ALL]])('closes the incident that an unattended start of %j opened', async (systems) => {
  const { conductor } = await createThree().open({ pace: 'auto' });
  await conductor.start({ ...START, systems });
  await waitFor(() => conductor.show('last').state === 'closed');
  expect(conductor.show('last').total).toMatchObject({ recovered: systems.length, of: systems.length });
});

it('keeps to the members and the order of an incident that a person opened', async () => {
  const { folder, conductor, recovered } = await createThree().open({ pace: 'auto' });
  const runbooks = ['login-restore', 'wiki-restore'];
  const { id } = folder.incidents.open({
    title: 'Fire',
    mode: 'live',
    outage_at: START.outage_at,
    by: 'kim',
    runbooks,
  });
  folder.incidents.add(id, { runbooks: ['wiki-restore'], after: ['login'], by: 'kim' });
  const start = (...systems: string[]) => conductor.start({ ...START, systems, incident: id });
  await expect(start('shop')).rejects.toThrow('is not part of incident');
  await expect(start('wiki')).rejects.toMatchObject({ code: 'waiting' });
  expect((await start('wiki', 'login')).members).toMatchObject([{ state: 'open' }, { state: 'blocked' }]);
  await recovered('login', 'wiki');
  expect(conductor.list()).toMatchObject([{ id, state: 'open' }]);
});
