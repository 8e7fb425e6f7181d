/** Tests that a live recovery to another server or from another restore point reports the server's actual state. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { NO_CHECK } from '../../../../electron/contract/check-settings.ts';
import { NOTHING_SAID } from '../../../../electron/contract/closing.ts';
import { listKeepOffers } from '../../../../electron/contract/keep-offers.ts';
import type { RunCommand } from '../../../../electron/contract/run.ts';
import { judgeRun } from '../../../../electron/contract/run/outcome.ts';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { openDataFolder } from '../../../../electron/engine/data-folder/open/open-data-folder.ts';
import { concludeIncident } from '../../../../electron/engine/features/after-incident/close-incident.ts';
import { incidentReportText } from '../../../../electron/engine/features/after-incident/export-report.ts';
import { editChecks } from '../../../../electron/engine/features/system-settings/edit-checks.ts';
import { readStoredSystem } from '../../../../electron/engine/features/system-settings/stored-system.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { runbookText, writeSystem } from '../../../support/system-folder.ts';

useCheapScryptStandIn();

const ASK = { id: 'ask', kind: 'manual', confirm: 'Is it so?', budget: '1m' };
const CONFIRM: RunCommand = { do: 'confirm', step: 'ask' };
const HEALTH_CHECK = { id: 'works', kind: 'check', check: 'works', restores_service: true };
const OLD = '127.0.0.2';
const NEW = '127.0.0.3';
const OTHER = '127.0.0.4';

function makeFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'bs-changed-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

async function begin(folder: string, system: object, steps: object[], params = {}, front = {}) {
  writeSystem(join(folder, 'shop'), system, { book: runbookText('book', steps, front) });
  const data = openDataFolder({
    dataDir: join(folder, 'data'),
    runbookDirs: [join(folder, 'shop')],
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: 'blackstart',
    env: { ...process.env, HOME: folder },
  });
  onTestFinished(() => data.close());
  const { id: operator } = await data.people.enroll({
    name: 'Olga',
    roles: ['operator'],
    passphrase: 'olga olga olga',
  });
  const reasons = { acknowledge_unsigned: 'A test', proceed_not_ready: 'A test', outage_at: '2026-03-03T02:00:00Z' };
  const { id } = await data.runs.start({ id: 'book', mode: 'live', params, operator, ...reasons }, 'auto');
  const settled = async () => {
    await data.runs.live(id)?.whenIdle();
    return data.runs.view(id);
  };
  const send = async (command: RunCommand) => {
    await data.runs.executeCommand(id, command);
    return settled();
  };
  const change = (name: string, value: string, repeat: string[] = []) =>
    send({ do: 'change', name, value, reason: 'A test', step: null, repeat });
  return { data, send, change, view: await settled(), report: () => incidentReportText(data, 'last', 'html') };
}

/** Starts three web servers on the same port at different addresses. */
async function startServers(): Promise<{ port: number; asked: string[] }> {
  const lab = { port: 0, asked: new Array<string>() };
  for (const host of [OLD, NEW, OTHER]) {
    const server = createServer((_request, response) => {
      lab.asked.push(host);
      response.end();
    }).listen(lab.port, host);
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    lab.port = z.object({ port: z.number() }).parse(server.address()).port;
  }
  return lab;
}

describe('the health check', () => {
  const places = { server: { ssh: `root@${OLD}` } };

  it.each([
    ['an address', (url: string) => ({ http: url })],
    ['a program', (url: string) => ({ run: ['curl', '--fail', url] })],
  ])('follows a server that is changed during the run, as %s', async (_, works) => {
    const { port, asked } = await startServers();
    const run = await begin(makeFolder(), { places, works: works(`http://${OLD}:${port}/up`) }, [ASK, HEALTH_CHECK]);
    await run.change('server_host', NEW);
    const view = await run.send(CONFIRM);
    expect([view.state, view.open_warnings, asked]).toEqual(['succeeded', undefined, [NEW]]);
    expect(listKeepOffers([view]).map(({ id }) => id)).toEqual(['book/server_host', 'book/health_check_address']);
  });

  it('follows a server that is given at the start, unless the address is given too', async () => {
    const { port, asked } = await startServers();
    const system = { places, works: { http: `http://${OLD}:${port}/up` } };
    await begin(makeFolder(), system, [HEALTH_CHECK], { server_host: NEW });
    const address = `http://${OTHER}:${port}/up`;
    const run = await begin(makeFolder(), system, [HEALTH_CHECK], { server_host: NEW, health_check_address: address });
    expect(asked).toEqual([NEW, OTHER]);
    expect(await run.report()).toContain(`The server is now ${NEW}, but the health check uses ${OTHER}.`);
  });

  it('warns while it requests another host than the new server', async () => {
    const { port, asked } = await startServers();
    const system = { places, works: { http: `http://${OTHER}:${port}/up` } };
    const run = await begin(makeFolder(), system, [ASK, HEALTH_CHECK], { server_host: NEW });
    expect(run.view.lookout.at(-1)).toContain(`the health check uses ${OTHER}`);
    expect((await run.change('health_check_address', `http://${NEW}:${port}/up`)).open_warnings).toBeUndefined();
    await run.send(CONFIRM);
    expect(asked).toEqual([NEW]);
  });
});

describe('a list of health checks', () => {
  it.each(['override', 'done'] as const)(
    'runs every check on the new server, and keeps a failure after %s',
    async (how) => {
      const { port, asked } = await startServers();
      const works = [
        { name: 'The shop opens', http: `http://${OLD}:${port}/up` },
        { name: 'Orders exist', run: ['echo', '0'], expect: { min: 1 }, within: '1s' },
        { run: ['curl', '--fail', `http://${OLD}:${port}/up`] },
      ];
      const system = { places: { server: { ssh: `root@${OLD}` } }, works };
      const run = await begin(makeFolder(), system, [HEALTH_CHECK], { server_host: NEW });
      expect(asked).toEqual([NEW, NEW]);
      expect(run.view.health_checks?.rows.map(({ name, result }) => [name, result])).toEqual([
        ['The shop opens', 'passed'],
        ['Orders exist', 'failed'],
        [`curl --fail http://${NEW}:${port}/up`, 'passed'],
      ]);
      expect(run.view.steps[0]?.rows?.find(({ done }) => !done)?.commands).toEqual([['echo', '0']]);
      const outcome = judgeRun(await run.send({ do: how, step: 'works', reason: 'A test' }));
      expect(outcome).toMatchObject({ title: 'Recovery not verified', ok: false });
      expect(outcome?.summary).toContain('1 of 3 health checks failed. Failed: “Orders exist”.');
    },
  );

  it('keeps the position and the other fields of a check that is edited', async () => {
    const works = ['Lines', 'Fares', 'Stops'].map((name) => ({ name, run: ['sh', '-c', 'true'], within: '7s' }));
    const { data } = await begin(makeFolder(), { works }, [ASK, HEALTH_CHECK]);
    const direct = { ...NO_CHECK, check: 'command', command: 'cat fares' } as const;
    const add = { direct, name: 'Prices', replaces: 'Fares' };
    await editChecks(data, { systems: ['shop'], add }, { by: 'Olga', signal: new AbortController().signal });
    const edited = { name: 'Prices', run: ['sh', '-c', 'cat fares'], within: '7s' };
    expect(readStoredSystem(data, 'shop')?.definition.works).toEqual(works.with(1, edited));
  });
});

describe('another restore point', () => {
  function writeBackups(folder: string): string {
    for (const day of [1, 2]) {
      const path = join(folder, `files-2026-03-0${day}.tar`);
      const made = new Date(`2026-03-0${day}T02:00:00Z`);
      writeFileSync(join(folder, 'day.txt'), `day ${day}`);
      execFileSync('tar', ['-cf', path, '-C', folder, 'day.txt']);
      utimesSync(path, made, made);
    }
    mkdirSync(join(folder, 'live'));
    return join(folder, 'files-*.tar');
  }

  async function restoreLatest(folder: string, more: object[] = []) {
    const system = {
      backups: { files: { at: writeBackups(folder) } },
      places: { live: { folder: join(folder, 'live') } },
      works: { run: ['sh', '-c', `cat ${folder}/live/day.txt >>${folder}/served`] },
    };
    return begin(folder, system, [{ id: 'restore', kind: 'restore', backup: 'files', on: 'live' }, ...more, ASK]);
  }

  it('leaves a warning, and the data loss of the restored backup, if the restore is not repeated', async () => {
    const run = await restoreLatest(makeFolder());
    await run.change('copy_of_files', 'files-2026-03-01.tar');
    const { copies, rpo, lookout } = await run.send(CONFIRM);
    expect([copies[0]?.name, rpo.achieved_s]).toEqual(['files-2026-03-02.tar', 86_400]);
    expect(lookout.at(-1)).toContain('The server still contains files-2026-03-02.tar');
    expect(await run.report()).toContain('The server still contains files-2026-03-02.tar');
  });

  it('is restored and checked again if the step is repeated', async () => {
    const folder = makeFolder();
    const run = await restoreLatest(folder, [HEALTH_CHECK]);
    const { open_warnings, rpo } = await run.change('copy_of_files', 'files-2026-03-01.tar', ['restore']);
    expect([open_warnings, rpo.achieved_s]).toEqual([undefined, 2 * 86_400]);
    expect(readFileSync(join(folder, 'served'), 'utf8')).toBe('day 2day 1');
  });

  it('does not count for a runbook with its own restore command that was not repeated', async () => {
    const folder = makeFolder();
    const params = { dump: { type: 'file', glob: writeBackups(folder), pick: 'newest-backup' } };
    const unpack = { id: 'unpack', kind: 'run', run: ['tar', '-tf', '{{dump}}'], budget: '1m' };
    const run = await begin(folder, {}, [unpack, ASK], {}, { params });
    await run.change('dump', join(folder, 'files-2026-03-01.tar'));
    const { restored, rpo } = await run.send(CONFIRM);
    expect([restored[0]?.copy, rpo.achieved_s]).toEqual(['files-2026-03-02.tar', 86_400]);
  });
});

it('leaves a system down that the operator says does not work, although its health check passed', async () => {
  const { data } = await begin(makeFolder(), { works: { run: ['true'] } }, [HEALTH_CHECK, ASK]);
  const answers = { ...NOTHING_SAID, works: { shop: 'no' } } as const;
  expect((await concludeIncident(data, { id: 'last', by: 'Olga', reason: 'It is late', answers })).left_down).toEqual([
    'shop',
  ]);
  expect(data.incidents.listCurrent()).toEqual(data.incidents.list().slice(0, 1));
  expect(data.incidents.markUp('shop', 'Olga').left_down).toBeUndefined();
});

it('describes the values that a restore only resolves at run time', async () => {
  const folder = makeFolder();
  const system = {
    places: { live: { folder: join(folder, 'live') } },
    backups: { files: { at: join(folder, '*.tar') } },
  };
  const { view } = await begin(folder, system, [ASK, { id: 'restore', kind: 'restore', backup: 'files', on: 'live' }]);
  const commands = view.steps[1]?.rows?.flatMap((row) => row.commands.map((argv) => argv.join(' '))) ?? [];
  expect(commands.join()).toContain('‹staging path›‹temporary name›');
  expect(commands.join()).not.toContain('{{');
});
