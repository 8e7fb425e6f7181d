// @needs root, sshd
/** Tests systems that move to one new host, which is an OpenSSH server on loopback. */
import { once } from 'node:events';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { QuestionCancelled } from '../../../../electron/cli/question-cancelled.ts';
import { askToBegin } from '../../../../electron/cli/recover/ask-confirmations.ts';
import { Questions } from '../../../../electron/cli/run-in-terminal/questions.ts';
import type { ProcessContext } from '../../../../electron/cli/terminal.ts';
import { NOTHING_SAID } from '../../../../electron/contract/closing.ts';
import { judgePreflight } from '../../../../electron/contract/incident-check.ts';
import { listKeepOffers } from '../../../../electron/contract/keep-offers.ts';
import { concludeIncident } from '../../../../electron/engine/features/after-incident/close-incident.ts';
import { checkIncident } from '../../../../electron/engine/features/start-incident/check-incident.ts';
import { prepareIncident } from '../../../../electron/engine/features/start-incident/prepare-incident.ts';
import { formatStages } from '../../../../electron/engine/features/system-plan/format-stages.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { SAMPLE_KEY, sampleReading, storeSnapshot } from '../../../support/snapshots.ts';
import { CAN_RUN_SSHD, freePort, SshLab } from '../../../support/ssh-host.ts';
import { runbookText, writeSystem } from '../../../support/system-folder.ts';
import { createCompany, START, waitFor } from './company.ts';

useCheapScryptStandIn();

const SYSTEMS = ['shop', 'wiki'];

async function createMove() {
  const lab = new SshLab();
  onTestFinished(() => lab.close());
  const host = await lab.onLoopback();
  const oldPort = await freePort();
  const site = `localhost:${oldPort}`;
  const request = { mode: 'live' as const, systems: SYSTEMS, targets: { [site]: `127.0.0.1:${host.port}` } };
  return {
    ...createCompany(lab.home),
    lab,
    host,
    oldPort,
    site,
    request,
    server: { ssh: 'root@localhost', port: oldPort },
  };
}

/** The sessions of the new host find a stand-in for Docker first, which has no containers. */
function installDocker({ folder, identity }: SshLab): void {
  const bin = join(folder, 'bin');
  mkdirSync(bin);
  writeFileSync(
    join(bin, 'docker'),
    `#!/bin/sh\ncase $1 in info) echo 27.3.1 ${bin} ;; compose) echo 2.29.7 ;; esac\n`,
  );
  chmodSync(join(bin, 'docker'), 0o755);
  const forced = `command="PATH=${bin}:$PATH; eval \\"$SSH_ORIGINAL_COMMAND\\""`;
  writeFileSync(`${identity}.pub`, `${forced} ${readFileSync(`${identity}.pub`, 'utf8')}`);
}

/** The rebuilds end after their first stage, which changes nothing. The old site still answers. */
async function createRebuilds() {
  const move = await createMove();
  const { cli, at, lab, server, oldPort } = move;
  installDocker(lab);
  const oldSite = createServer((socket) => socket.destroy()).listen(oldPort, 'localhost');
  await once(oldSite, 'listening');
  onTestFinished(() => void oldSite.close());
  const opened = await move.open();
  const stage = formatStages([{ title: 'Check target', steps: ['check-target', 'review', 'fence', 'check-old-site'] }]);
  const reviewed: Record<string, string> = {};
  for (const system of SYSTEMS) {
    reviewed[system] = (await storeSnapshot(cli.data, await sampleReading(), { system })).id;
    const fields = { system, places: { server }, snapshot: { compose: 'shop', on: 'server' } };
    const front = { system, pace: 'lines' };
    writeSystem(at('books', system), fields, {
      [`${system}-rebuild`]: runbookText(`${system}-rebuild`, [], front).replace('## Steps', stage),
      [`${system}-restore`]: runbookText(`${system}-restore`, [{ id: 'say', kind: 'run', run: ['true'] }], front),
    });
  }
  const { folder, member, runOf } = opened;
  const bothNeed = (kind: string, step: string) =>
    expect
      .poll(() => SYSTEMS.map((system) => member(system)?.needs_operator), { interval: 250 })
      .toMatchObject(SYSTEMS.map(() => ({ kind, step })));
  const unlock = async (): Promise<void> => {
    await bothNeed('secret', 'check-target');
    await folder.runs.executeCommand(runOf('shop').id, { do: 'secret', step: 'check-target', value: SAMPLE_KEY });
    await bothNeed('host-key', 'check-target');
    const fingerprint = move.host.fingerprint();
    await folder.runs.executeCommand(runOf('wiki').id, { do: 'accept-host-key', step: 'check-target', fingerprint });
  };
  return { ...move, ...opened, reviewed, bothNeed, unlock, oldSite };
}

describe.runIf(CAN_RUN_SSHD)('one new host', () => {
  it('moves data restores and their health checks with one address, and keeps it on closing', async () => {
    const { at, addSystem, open, host, site, server, request } = await createMove();
    for (const system of SYSTEMS)
      addSystem(system, {
        places: { server, live: { folder: at('live', system), on: 'server' } },
        works: { http: 'http://localhost:8003/health', contains: 'ok' },
      });
    const { folder, conductor, member, runOf, recovered } = await open();
    const problemOf = async (address: string) =>
      (await prepareIncident(folder, { ...request, targets: { [site]: address } })).systems[0]?.problem?.message;
    expect(await problemOf('two words')).toContain('is not a valid target address');
    expect(await problemOf('deploy@127.0.0.1')).toContain('cannot change the SSH user');
    const [{ params = {} } = {}] = (await prepareIncident(folder, request)).systems;
    const elsewhere = { shop: { [Object.keys(params)[0] ?? '']: 'srv3.invalid' } };
    await expect(conductor.start({ ...START, ...request, params: elsewhere })).rejects.toThrow(
      /conflicts with its target/u,
    );
    expect(judgePreflight(await checkIncident(folder, { ...request, targets: {} })).state).toBe('unanswered');
    const check = await checkIncident(folder, request);
    expect(check.host_keys).toMatchObject([{ fingerprint: host.fingerprint() }]);
    expect(judgePreflight(check).state).toBe('unanswered');
    const stdin = new PassThrough();
    const stderr = new PassThrough();
    const questions = new Questions(z.custom<ProcessContext>().parse({ stdin, stderr, env: {}, cwd: at() }));
    stderr.on('data', (text) => String(text).includes('Start anyway? [y/N]') && stdin.write('\n'));
    const afterDecliningKey = askToBegin(
      { questions, request: { ...START, ...request }, check: async () => check },
      await prepareIncident(folder, request),
      check,
    );
    await expect(afterDecliningKey).rejects.toBeInstanceOf(QuestionCancelled);

    const { id } = await conductor.start({ ...START, ...request });
    await waitFor(() => SYSTEMS.every((system) => member(system)?.needs_operator?.kind === 'host-key'));
    const accept = { do: 'accept-host-key', step: 'restore', fingerprint: host.fingerprint() } as const;
    await folder.runs.executeCommand(runOf('shop').id, accept);
    await recovered(...SYSTEMS);
    expect(member('wiki')).toMatchObject({ site, target: `127.0.0.1:${host.port}` });
    expect(runOf('wiki').params['health_check_address']).toBe('http://127.0.0.1:8003/health');

    const keep = listKeepOffers(folder.incidents.runs(id)).map((offer) => offer.id);
    await concludeIncident(folder, { id, by: 'kim', answers: NOTHING_SAID, keep });
    for (const system of SYSTEMS) {
      const text = readFileSync(at('books', system, 'system.yaml'), 'utf8');
      expect(text).toContain(`port: ${host.port}`);
      expect(text).not.toContain('localhost');
    }
  });

  it('records in each rebuild what was confirmed at the start', async () => {
    const { folder, conductor, runOf, recovered, unlock, request, site, reviewed } = await createRebuilds();
    expect(await prepareIncident(folder, request)).toMatchObject({
      systems: SYSTEMS.map((system) => ({ is_rebuild: true, snapshot: { id: reviewed[system], needs_review: true } })),
      sites: [{ site, systems: SYSTEMS, needs_fence: true }],
    });
    const confirmed = { fenced: [site], old_site_reasons: { [site]: 'It is kept for forensics' }, reviewed };
    await conductor.start({ ...START, ...request, ...confirmed });
    await unlock();
    await recovered(...SYSTEMS);
    for (const system of SYSTEMS)
      expect(runOf(system).steps).toMatchObject([
        ...['check-target', 'review', 'fence'].map((id) => ({ id, state: 'succeeded' })),
        { id: 'check-old-site', state: 'overridden', reason: expect.stringContaining('It is kept for forensics') },
      ]);
    expect(runOf('shop').coverage?.untested_steps).toBe(0);

    const check = await checkIncident(folder, request);
    expect(check).toMatchObject({ conflicts: [{ about: 'names' }], old_sites: [{ site, state: 'answers' }] });
    expect(check.systems[0]?.rebuild?.disks?.length).toBeGreaterThan(0);
  });

  it('shows that the old site answers, and needs no reason once it is stopped', async () => {
    const { at, folder, conductor, runOf, recovered, unlock, bothNeed, request, reviewed, site, oldSite } =
      await createRebuilds();
    const outlook = await prepareIncident(folder, request);
    const check = () => checkIncident(folder, request);
    const before = await check();
    await conductor.start({ ...START, ...request, reviewed });
    await unlock();
    await bothNeed('confirmation', 'fence');
    const fence = runOf('shop').steps.find(({ id }) => id === 'fence');
    expect(fence?.asks).toMatchObject({ confirm: expect.stringContaining('still answers') });
    await once(oldSite.close(), 'close');

    const stdin = new PassThrough();
    const stderr = new PassThrough();
    let shown = '';
    stderr.on('data', (text) => {
      shown += String(text);
      if (String(text).includes('(yes/no)')) stdin.write('y\n');
    });
    const questions = new Questions(z.custom<ProcessContext>().parse({ stdin, stderr, env: {}, cwd: at() }));
    const start = { ...START, ...request };
    await askToBegin({ questions, request: start, check }, outlook, before);
    expect(shown).toMatch(/still answers.*cut off/su);
    expect(start).toEqual({ ...START, ...request, fenced: [site], reviewed });

    await folder.runs.executeCommand(runOf('shop').id, { do: 'confirm', step: 'fence' });
    await recovered(...SYSTEMS);
  });

  it('asks for the fence and the reason in one run only, but for a review of each other snapshot', async () => {
    const { folder, conductor, runOf, recovered, unlock, bothNeed, request } = await createRebuilds();
    await conductor.start({ ...START, ...request, reviewed: { wiki: '20260101T000000Z-00000000' } });
    await unlock();
    await bothNeed('confirmation', 'review');
    for (const system of SYSTEMS) await folder.runs.executeCommand(runOf(system).id, { do: 'confirm', step: 'review' });
    await bothNeed('confirmation', 'fence');
    await folder.runs.executeCommand(runOf('shop').id, { do: 'confirm', step: 'fence' });
    await bothNeed('answer', 'check-old-site');
    await folder.runs.executeCommand(runOf('wiki').id, { do: 'override', step: 'check-old-site', reason: 'Isolated' });
    await recovered(...SYSTEMS);
  });
});
