import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { verifyHandover } from '../../../../../electron/engine/audit-log/people/people.ts';
import { readRunFacts } from '../../../../../electron/engine/reports/run-report/run-facts.ts';
import { buildHandovers } from '../../../../../electron/engine/reports/run-report/build-handovers.ts';
import { HandoverNotes } from '../../../../../electron/contract/run/events.ts';
import type { RunCommand } from '../../../../../electron/contract/run.ts';
import { openLab, step, type RunLab } from '../../../../support/run-lab.ts';
import { useCheapScryptStandIn } from '../../../../support/scrypt.ts';
import { systemClock } from '../../../../../electron/engine/base/platform/clock.ts';
import { readReportStatus } from '../../../../../electron/engine/reports/run-report/reports.ts';

useCheapScryptStandIn();

const JONAS = { person: 'jonas-weidmann', passphrase: 'four words at night' };
const RUTH = { person: 'ruth-adeyemi', passphrase: 'other words at dawn' };
const HELENA = { person: 'helena-brandt', passphrase: 'third words at noon' };
const WORDS = { done: 'The vault is open.', running: 'The restore runs.', worries: 'The disk sounds odd.' };
const TURN: RunCommand & { do: 'handover' } = { do: 'handover', outgoing: JONAS, incoming: RUTH, ...WORDS };

const Handed = z.object({
  from: z.object({ id: z.string() }),
  to: z.object({ id: z.string() }),
  statement: z.object({ sha256: z.string() }),
  note: z.object({ sha256: z.string() }),
});

const BODY = `${step('restore', 'kind: run\nrun: [sh, -c, "while [ ! -e go ]; do sleep 0.05; done"]\nneeds: []')}${step('gate', 'kind: approve\nby: [vp]\nneeds: []')}${step('ask', 'kind: manual\nconfirm: Is it so?')}`;

async function begin(
  operator = JONAS.person,
): Promise<{ lab: RunLab; run: string; send(command: RunCommand): Promise<unknown>; end(): Promise<void> }> {
  const lab = openLab();
  await lab.people.enroll({ name: 'Jonas Weidmann', roles: ['operator', 'vp'], passphrase: JONAS.passphrase });
  await lab.people.enroll({ name: 'Ruth Adeyemi', roles: ['operator', 'vp'], passphrase: RUTH.passphrase });
  await lab.people.enroll({ name: 'Helena Brandt', roles: ['vp'], passphrase: HELENA.passphrase });
  const live = await lab.runs.start(
    {
      id: lab.write(BODY, 'roles:\n  vp: { approves: true }'),
      mode: 'rehearsal',
      params: {},
      ...(operator === '' ? {} : { operator }),
    },
    'auto',
  );
  return {
    lab,
    run: live.id,
    send: async (command) => lab.runs.executeCommand(live.id, command),
    end: async () => {
      await lab.runs.executeCommand(live.id, { do: 'abort', reason: 'over' });
      await live.whenIdle();
    },
  };
}

describe('a handover', () => {
  it("suggests the last operator first as the report's signer", async () => {
    const { lab, run, send, end } = await begin();
    await send(TURN);
    await end();
    const record = { reader: lab.journal, dataDir: lab.dataDir, clock: systemClock(), device: lab.journal.device.vkey };
    const [operator] = readReportStatus(record, lab.runs.view(run), lab.people.all()).roles;
    expect(operator?.may.map(({ id }) => id)).toEqual([RUTH.person, JONAS.person]);
  });

  it('changes the operator while a step runs, and both sign the same statement', async () => {
    const { lab, run, send, end } = await begin();
    await expect.poll(() => lab.runs.view(run).steps[0]?.pid).not.toBeNull();
    await send(TURN);
    const view = lab.runs.view(run);
    expect(view.operator).toEqual({ id: 'ruth-adeyemi', name: 'Ruth Adeyemi' });
    expect(view.steps[0]).toMatchObject({ state: 'running', attempts: 1 });
    expect(view.present.map(({ id }) => id)).toEqual(['jonas-weidmann', 'ruth-adeyemi']);
    expect(view.handovers).toEqual([{ at: expect.any(String), from: 'Jonas Weidmann', to: 'Ruth Adeyemi', ...WORDS }]);
    const [event] = lab.events(run, 'run.handed-over');
    const read = (digest: unknown): string => Buffer.from(lab.journal.blobs.read(String(digest))).toString('utf8');
    const { from, to, statement, note } = Handed.parse(event?.data);
    expect(HandoverNotes.parse(JSON.parse(read(statement.sha256)))).toEqual(WORDS);
    const text = read(note.sha256);
    const said = {
      run,
      outgoing: from.id,
      incoming: to.id,
      statement: statement.sha256,
      at: /^at (\S+)$/mu.exec(text)?.[1] ?? '',
    };
    const keys = [lab.people.find('jonas-weidmann')?.vkey ?? '', lab.people.find('ruth-adeyemi')?.vkey ?? ''] as const;
    expect(verifyHandover(text, said, keys)).toBe(true);
    expect(verifyHandover(text, { ...said, incoming: 'helena-brandt' }, keys)).toBe(false);
    expect(verifyHandover(text, said, [keys[0], lab.people.find('helena-brandt')?.vkey ?? ''])).toBe(false);
    expect(JSON.stringify([...lab.journal.events()])).not.toMatch(/words at (?:night|dawn)/u);
    await end();
  });

  it('attributes later actions to the new operator, who cannot approve, while the previous one can', async () => {
    const { lab, run, send, end } = await begin();
    const approve = (who: typeof JONAS): Promise<unknown> => send({ do: 'approve', step: 'gate', ...who });
    const isOperator = /is the operator of this run/u;
    await expect(approve(JONAS)).rejects.toThrow(isOperator);
    await send(TURN);
    await expect(approve(RUTH)).rejects.toThrow(isOperator);
    await approve(JONAS);
    await expect.poll(() => lab.runs.view(run).steps.find(({ id }) => id === 'gate')?.state).toBe('succeeded');
    expect(lab.events(run, 'step.approved')).toMatchObject([{ data: { by: JONAS.person } }]);
    await send({ do: 'note', step: null, text: 'On it' });
    expect(lab.events(run, 'run.noted').at(-1)).toMatchObject({
      actor: 'person/ruth-adeyemi',
      data: { by: 'Ruth Adeyemi' },
    });
    await end();
  });

  it('can be reversed, and each appears in report group 4 with its signature status', async () => {
    const { lab, run, send, end } = await begin();
    await send(TURN);
    await send({ ...TURN, outgoing: RUTH, incoming: JONAS, worries: 'nothing' });
    await end();
    const readText = (sha256: string): string => Buffer.from(lab.journal.blobs.read(sha256)).toString('utf8');
    const facts = readRunFacts(lab.events(run), readText);
    expect(facts.operators).toEqual(['jonas-weidmann', 'ruth-adeyemi']);
    expect(
      buildHandovers(run, facts, lab.people.list(), readText).handovers?.map(({ from, to, worries, signed }) => [
        from,
        to,
        worries,
        signed,
      ]),
    ).toEqual([
      ['Jonas Weidmann', 'Ruth Adeyemi', 'The disk sounds odd.', true],
      ['Ruth Adeyemi', 'Jonas Weidmann', 'nothing', true],
    ]);
    const forged = (sha256: string): string =>
      readText(sha256).replace('incoming ruth-adeyemi', 'incoming helena-brandt');
    expect(buildHandovers(run, facts, lab.people.list(), forged).handovers?.map(({ signed }) => signed)).toEqual([
      false,
      true,
    ]);
    expect(buildHandovers(run, facts, [], () => null).handovers?.[0]).toMatchObject({
      signed: false,
      done: 'missing from the audit log',
    });
    expect(buildHandovers('x', { ...facts, handovers: [] }, [], () => null)).toEqual({});
  });

  it('survives a restart: a resume without a name uses the new operator', async () => {
    const { lab, run, send } = await begin();
    await send(TURN);
    const live = lab.runs.live(run);
    await live?.park('closed', 'asleep');
    expect(lab.runs.view(run)).toMatchObject({
      operator: { id: 'ruth-adeyemi' },
      handovers: [{ to: 'Ruth Adeyemi', worries: 'The disk sounds odd.' }],
    });
  });
});

describe('an invalid handover', () => {
  const refused: [string, Partial<typeof TURN>, RegExp][] = [
    ['to themselves', { incoming: JONAS }, /cannot hand the run over to themselves/u],
    [
      'from somebody who does not lead it',
      { outgoing: HELENA },
      /Helena Brandt cannot hand over this run because Jonas Weidmann is the operator/u,
    ],
    [
      'with a wrong passphrase of who leaves',
      { outgoing: { ...JONAS, passphrase: 'wrong' } },
      /Incorrect passphrase for Jonas Weidmann/u,
    ],
    [
      'with a wrong passphrase of who comes',
      { incoming: { ...RUTH, passphrase: 'wrong' } },
      /Incorrect passphrase for Ruth Adeyemi/u,
    ],
    ['to a stranger', { incoming: { person: 'nobody', passphrase: 'x' } }, /"nobody" is not registered/u],
    ['without saying what to watch', { worries: '  ' }, /Describe the concerns/u],
  ];
  it('is rejected with a reason and not logged: wrong people, passphrases or text', async () => {
    const { lab, run, send, end } = await begin();
    for (const [name, change, why] of refused) await expect(send({ ...TURN, ...change }), name).rejects.toThrow(why);
    await lab.people.revoke(RUTH.person);
    await expect(send(TURN)).rejects.toThrow(/The registration of Ruth Adeyemi was revoked/u);
    expect(lab.events(run, 'run.handed-over')).toEqual([]);
    expect(lab.runs.view(run).operator?.id).toBe('jonas-weidmann');
    await end();
  });

  it('to the approver of an unfinished step is rejected', async () => {
    const { lab, run, send, end } = await begin();
    await expect.poll(() => lab.runs.view(run).steps[1]?.waiting_for).toBe('approval');
    const live = lab.runs.live(run);
    live?.append([
      {
        type: 'step.approved',
        data: {
          step: 'restore',
          by: 'ruth-adeyemi',
          name: 'Ruth Adeyemi',
          role: 'vp',
          unattended: false,
          statement: null,
          signature: null,
        },
      },
    ]);
    await expect(send(TURN)).rejects.toThrow(
      /Ruth Adeyemi cannot take over yet: they approved step restore, which has not finished/u,
    );
    await end();
  });

  it('of a finished run, or one without a named operator, is rejected', async () => {
    const nameless = await begin('');
    await expect(nameless.send(TURN)).rejects.toThrow(/This run has no named operator/u);
    await nameless.end();
    await expect(nameless.send(TURN)).rejects.toThrow(/has ended/u);
  });
});
