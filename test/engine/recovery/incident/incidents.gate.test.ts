import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import type { DataFolderOptions } from '../../../../electron/engine/data-folder/open/folder-options.ts';
import { openDataFolder, type DataFolder } from '../../../../electron/engine/data-folder/open/open-data-folder.ts';
import { readDataFolder } from '../../../../electron/engine/data-folder/open/read-data-folder.ts';
import { incidentReportText } from '../../../../electron/engine/features/after-incident/export-report.ts';
import type { StartRequest } from '../../../../electron/engine/recovery/run/manager/start.ts';
import { findLeftDown } from '../../../../electron/engine/recovery/incident/left-down.ts';
import { concludeIncident } from '../../../../electron/engine/features/after-incident/close-incident.ts';
import { NOTHING_SAID } from '../../../../electron/contract/closing.ts';
import { steppedClock } from '../../../support/stepped-clock.ts';
import { step } from '../../../support/run-lab.ts';
import { IncidentView } from '../../../../electron/contract/incident-view.ts';
import { TEXTS } from '../../../support/texts.ts';

const OUTAGE = new Date(Date.now() - 40 * 60_000).toISOString();
const BY = 'Ruth Adeyemi';
let folder = '';
let options: DataFolderOptions;
let data: DataFolder;

function write(id: string, rto: string): void {
  const body =
    step('restore', 'kind: manual\nconfirm: It is back.\nneeds: []\nbudget: 20m\nrestores_service: true') +
    step('tidy', 'kind: manual\nconfirm: All is tidy.\nneeds: [restore]\nbudget: 5m');
  writeFileSync(
    join(folder, 'runbooks', `${id}.runbook.md`),
    `---\nblackstart: 1\nid: ${id}\ntitle: Bring ${id} back\nsystem: sys-${id}\nowner: tests\nreviewed: 2026-11-01\nseverity: low\nscenario: A test.\ntargets: { rto: ${rto} }\n---\n\n## Phase\n\n${body}\n`,
  );
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'bs-incident-'));
  mkdirSync(join(folder, 'runbooks'));
  for (const [id, rto] of [
    ['dns', '2h'],
    ['shop', '4h'],
    ['mail', '30m'],
  ] as const)
    write(id, rto);
  options = {
    dataDir: join(folder, 'data'),
    runbookDirs: [join(folder, 'runbooks')],
    clock: systemClock(),
    nodePath: process.execPath,
    launcher: 'blackstart',
    env: process.env,
  };
  data = openDataFolder(options);
});
afterEach(async () => {
  await data.close();
  rmSync(folder, { recursive: true, force: true });
});

const open = (runbooks: readonly string[] = ['dns', 'shop']): IncidentView =>
  data.incidents.open({ title: 'Data centre lost', mode: 'rehearsal', outage_at: OUTAGE, by: BY, runbooks });
const start = async (id: string, more: Partial<StartRequest> = {}) =>
  data.runs.start({ id, mode: 'rehearsal', params: {}, ...more }, 'auto');

async function until(run: string, holds: () => boolean): Promise<void> {
  await expect.poll(holds, { interval: 20, message: run }).toBe(true);
}
async function confirm(run: string, id: string): Promise<void> {
  await until(run, () => data.runs.view(run).steps.find((one) => one.id === id)?.state === 'waiting');
  await data.runs.executeCommand(run, { do: 'confirm', step: id });
}

describe('an incident', () => {
  it('has one outage time, also after it is corrected in one of its runs', async () => {
    const { id } = open(['dns', 'shop', 'mail']);
    const dns = await start('dns', { incident: id });
    const shop = await start('shop', { incident: id });
    const apart = await start('mail');
    const now = new Date(Date.parse(OUTAGE) - 3_600_000).toISOString();
    data.runs.correctOutageTime({ run: dns.id, outage_at: now, by: BY, reason: 'First alert' });
    for (const view of [dns.view(), shop.view(), data.incidents.show(id)])
      expect(view).toMatchObject({ outage_at: now, outage_corrections: [{ was: OUTAGE, now }] });
    expect(apart.view().outage_corrections).toBeUndefined();
    expect((await start('mail', { incident: id })).view().outage_at).toBe(now);
  });

  it('is opened with its runbooks, their expected durations and an overall forecast', () => {
    const { id } = open();
    const view = data.incidents.add(id, { runbooks: ['shop'], after: ['sys-dns'], by: BY });
    expect(view).toMatchObject({
      title: 'Data centre lost',
      mode: 'rehearsal',
      state: 'open',
      outage_at: OUTAGE,
      opened: { by: BY },
      total: { target_s: 4 * 3600, achieved_s: null, met: null, recovered: 0, of: 2 },
    });
    expect(view.members).toMatchObject([
      { runbook: 'dns', system: 'sys-dns', state: 'ready', target_s: 7200, after: [], run: null },
      { runbook: 'shop', state: 'blocked', after: ['dns'], lacking: ['dns'] },
    ]);
    expect(view.total.forecast_s).toBeGreaterThanOrEqual(80 * 60); // 40 min elapsed, plus 20 min for each in sequence.
    expect(view.total.forecast_s).toBeLessThan(82 * 60);
    expect(view.critical.map(({ runbook, measured }) => [runbook, measured])).toEqual([
      ['dns', false],
      ['shop', false],
    ]);
    const reader = readDataFolder(options);
    expect(reader.incidents.list().map((one) => one.id)).toEqual([id]);
    expect(IncidentView.parse(reader.incidents.show('last')).members).toEqual(
      view.members.map((member) => ({
        ...member,
        begins_at: expect.any(String),
        forecast_at: expect.any(String),
        slack_s: expect.any(Number),
      })),
    );
    reader.close();
  });

  it('passes its outage time to its runs, blocks dependents, and measures each run and the total', async () => {
    const { id } = open();
    data.incidents.add(id, { runbooks: ['shop'], after: ['dns'], by: BY });
    await expect(start('shop', { incident: id })).rejects.toMatchObject({
      code: 'waiting',
      message: 'Sys Shop depends on Sys Dns, which is not recovered yet.',
      hint: expect.stringContaining('--despite-dependencies'),
    });
    await expect(start('shop', { incident: id, despite_dependencies: 'no name' })).rejects.toMatchObject({
      code: 'waiting',
    });
    const dns = await start('dns', { incident: id });
    expect(data.runs.view(dns.id)).toMatchObject({ outage_at: OUTAGE, incident: { id, despite: null } });
    await expect(start('dns', { incident: id })).rejects.toMatchObject({
      code: 'refused',
      message: expect.stringContaining(dns.id),
    });
    await until(dns.id, () => data.incidents.show(id).members[0]?.run?.current?.state === 'waiting');
    expect(data.incidents.show(id).members[0]).toMatchObject({
      state: 'open',
      run: {
        id: dns.id,
        current: { number: 1, title: 'Step restore', waiting_for: 'confirmation' },
        over: 0,
        steps: 2,
      },
    });
    await confirm(dns.id, 'restore'); // The service is restored, but its run continues.
    // A rehearsal that has started no application gives only a lower bound, which cannot meet the RTO.
    expect(data.incidents.show(id).members).toMatchObject([
      { state: 'recovered', met: null },
      { state: 'ready', lacking: [] },
    ]);
    const shop = await start('shop', { incident: id });
    await confirm(shop.id, 'restore');
    const view = data.incidents.show(id);
    expect(view.total).toMatchObject({ met: null, recovered: 2, of: 2, forecast_s: null });
    expect(view.total.achieved_s).toBeGreaterThanOrEqual(40 * 60);
    expect(view.critical.map(({ system, measured }) => [system, measured])).toEqual([
      ['sys-dns', true],
      ['sys-shop', true],
    ]);
    expect(view.critical[1]?.why).toBe(`${TEXTS.lastSystemBack}: it waited for Sys Dns.`);
    expect((await data.record.verify([])).problems).toEqual([]);
  });

  it('starts a run early with a name and reason, shown in the run, the incident and its report', async () => {
    const { id } = open(['dns', 'shop', 'mail']);
    data.incidents.add(id, { runbooks: ['shop'], after: ['dns'], by: BY });
    const shop = await start('shop', {
      incident: id,
      despite_dependencies: 'The names are in its hosts file',
      by: 'Jonas Weidmann',
    });
    const despite = { by: 'Jonas Weidmann', reason: 'The names are in its hosts file', lacking: ['dns'] };
    expect(data.runs.view(shop.id).incident).toEqual({ id, despite });
    expect(data.runs.view(shop.id).lookout).toContain(
      'Started before dns was recovered. Accepted by Jonas Weidmann: The names are in its hosts file',
    );
    expect(data.incidents.show(id).members[1]).toMatchObject({ despite, state: 'open', lacking: ['dns'] });
    const html = await incidentReportText(data, id, 'html');
    for (const words of [
      'REHEARSAL',
      'Started before dns was recovered. Accepted by Jonas Weidmann: The names are in its hosts file',
      'Sys Mail',
      'not started',
    ])
      expect(html).toContain(words);
    expect(html).not.toMatch(/<script|src=|href=/u);
  });

  it('reports a missed target, and shows the latest of several runs', async () => {
    const { id } = open(['mail']);
    const first = await start('mail', { incident: id });
    await data.runs.executeCommand(first.id, { do: 'abort', reason: 'wrong disk' });
    await until(first.id, () => data.runs.view(first.id).state === 'aborted');
    expect(data.incidents.show(id).members[0]).toMatchObject({ state: 'ended', run: { id: first.id, current: null } });
    const second = await start('mail', { incident: id });
    await confirm(second.id, 'restore');
    expect(data.incidents.show(id)).toMatchObject({
      members: [{ state: 'recovered', met: false, run: { id: second.id }, earlier: [first.id] }],
      total: { met: false },
    });
    expect(data.incidents.show(id).total.recovered).toBe(1);
  });

  it('closes when all runs have ended or with a reason, and is then immutable', async () => {
    const { id } = open();
    const dns = await start('dns', { incident: id });
    expect(() => data.incidents.close(id, { by: BY })).toThrow(
      expect.objectContaining({
        code: 'waiting',
        message: `The incident cannot be closed yet: 1 run is still open (${dns.id}), and dns, shop are not recovered.`,
      }),
    );
    expect(data.incidents.show(id).state).toBe('open');
    const closed = data.incidents.close(id, { by: BY, reason: 'The other site took over' });
    expect(closed).toMatchObject({
      state: 'closed',
      closed: { by: BY, reason: 'The other site took over' },
      total: { met: false, forecast_s: null },
      critical: [],
    });
    for (const late of [
      () => data.incidents.add(id, { runbooks: ['mail'], after: [], by: BY }),
      () => data.incidents.close(id, { by: BY }),
      () => data.incidents.remove(id, { runbook: 'shop', by: BY, reason: 'gone' }),
    ])
      expect(late).toThrow(expect.objectContaining({ code: 'refused' }));
    await expect(start('shop', { incident: id })).rejects.toMatchObject({ code: 'refused' });
    const { id: other } = open(['mail']);
    const mail = await start('mail', { incident: other });
    await confirm(mail.id, 'restore');
    await confirm(mail.id, 'tidy');
    await until(mail.id, () => data.runs.view(mail.id).state === 'succeeded');
    expect(data.incidents.close(other, { by: BY })).toMatchObject({ state: 'closed', closed: { reason: null } });
  });
});

describe('an incident rejects', () => {
  it('a missing name, a missing outage time in live mode, and an unknown runbook', () => {
    expect(() => data.incidents.open({ title: ' ', mode: 'rehearsal', by: BY, runbooks: [] })).toThrow(
      expect.objectContaining({ code: 'usage' }),
    );
    expect(() => data.incidents.open({ title: 'Lost', mode: 'rehearsal', by: ' ', runbooks: [] })).toThrow(
      expect.objectContaining({ code: 'usage' }),
    );
    expect(() => data.incidents.open({ title: 'Lost', mode: 'live', by: BY, runbooks: [] })).toThrow(
      expect.objectContaining({ code: 'usage', hint: 'Add --incident-start TIME.' }),
    );
    expect(() => open(['moon'])).toThrow(expect.objectContaining({ code: 'not-found' }));
    expect(data.incidents.list()).toEqual([]);
    expect(() => data.incidents.show('last')).toThrow(expect.objectContaining({ code: 'not-found' }));
  });

  it('self-dependencies, cycles and dependencies on non-members', () => {
    const { id } = open();
    expect(() => data.incidents.add(id, { runbooks: ['dns'], after: ['dns'], by: BY })).toThrow(
      expect.objectContaining({ message: 'dns cannot depend on itself.' }),
    );
    data.incidents.add(id, { runbooks: ['shop'], after: ['dns'], by: BY });
    expect(() => data.incidents.add(id, { runbooks: ['dns'], after: ['shop'], by: BY })).toThrow(
      expect.objectContaining({
        code: 'usage',
        message: 'These runbooks have a circular dependency: dns → shop → dns.',
      }),
    );
    expect(() => data.incidents.add(id, { runbooks: ['dns'], after: ['mail'], by: BY })).toThrow(
      expect.objectContaining({ code: 'not-found' }),
    );
  });

  it('a run with a different mode or outage time, or of a non-member runbook', async () => {
    const { id } = open();
    await expect(start('mail', { incident: id })).rejects.toMatchObject({
      code: 'refused',
      message: `mail is not part of incident ${id}.`,
    });
    await expect(start('dns', { incident: id, mode: 'tabletop' })).rejects.toMatchObject({
      code: 'refused',
      message: expect.stringContaining('is a rehearsal'),
    });
    await expect(start('dns', { incident: id, outage_at: '2026-01-01T00:00:00Z' })).rejects.toMatchObject({
      code: 'usage',
    });
    expect(data.runs.summaries()).toEqual([]);
  });

  it('removing a started runbook; removing another needs a reason and unblocks its dependents', async () => {
    const { id } = open(['dns', 'shop', 'mail']);
    data.incidents.add(id, { runbooks: ['shop'], after: ['dns', 'mail'], by: BY });
    await start('dns', { incident: id });
    expect(() => data.incidents.remove(id, { runbook: 'dns', by: BY, reason: 'gone' })).toThrow(
      expect.objectContaining({ code: 'refused' }),
    );
    expect(() => data.incidents.remove(id, { runbook: 'mail', by: BY, reason: ' ' })).toThrow(
      expect.objectContaining({ code: 'usage' }),
    );
    expect(() => data.incidents.remove(id, { runbook: 'moon', by: BY, reason: 'gone' })).toThrow(
      expect.objectContaining({ code: 'not-found' }),
    );
    expect(
      data.incidents
        .remove(id, { runbook: 'mail', by: BY, reason: 'It runs elsewhere' })
        .members.map(({ runbook, after }) => [runbook, after]),
    ).toEqual([
      ['dns', []],
      ['shop', ['dns']],
    ]);
  });

  it('but accepts a new position in the recovery order', () => {
    const { id } = open(['dns', 'shop', 'mail']);
    expect(
      data.incidents.add(id, { runbooks: ['mail'], after: [], place: 1, by: BY }).members.map(({ runbook }) => runbook),
    ).toEqual(['mail', 'dns', 'shop']);
  });
});

it('lets the last incident decide whether a system is down, also if the clock was ahead in an earlier one', async () => {
  const clock = steppedClock();
  await data.close();
  data = openDataFolder({ ...options, clock });
  for (const works of ['yes', 'no'] as const) {
    const { id } = data.incidents.open({ title: 'Lost', mode: 'live', outage_at: 'now', by: BY, runbooks: ['dns'] });
    await concludeIncident(data, { id, by: BY, answers: { ...NOTHING_SAID, works: { 'sys-dns': works } } });
    clock.jump(-3_600_000);
  }
  expect(findLeftDown(data.incidents.listCurrent(), 'sys-dns')).toBeDefined();
});
