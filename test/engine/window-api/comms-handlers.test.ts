import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { commsHandlers } from '../../../electron/engine/window-api/comms-handlers.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import type { Mode } from '../../../electron/contract/vocabulary.ts';
import { openLab, step, type RunLab } from '../../support/run-lab.ts';
import { callHandler } from '../../../electron/engine/window-api/serve-page.ts';
import { htmlOf } from '../../support/paper.ts';

const PEOPLE =
  "board:\n  - { name: Nkechi Adeyemi, phone: '+44 1632 960303', email: vp@kredete.example, verified: 2026-11-20 }\n  - { name: Marta Silva, phone: '+44 1632 960304' }\n";
const BODY = `${step('wait', 'kind: manual\nconfirm: Is it so?')}\n\`\`\`yaml audience\nid: board\ntitle: The board\nchannels: [phone, email]\nevery: 30m\npeople: contacts.yaml#board\n\`\`\`\n`;

async function begin(mode: Mode): Promise<{
  lab: RunLab;
  run: string;
  call(method: keyof ReturnType<typeof commsHandlers>, params: object): Promise<unknown>;
  file(name: string): string;
}> {
  const lab = openLab();
  writeFileSync(join(lab.folder, 'books', 'contacts.yaml'), PEOPLE);
  const live = await lab.runs.start(
    {
      id: lab.write(BODY),
      mode,
      params: {},
      operator: 'Olga',
      ...(mode === 'live' ? { outage_at: '2026-11-21T10:00:00Z' } : {}),
    },
    'step',
  );
  const handlers = commsHandlers({
    clock: systemClock(),
    exportPaper: htmlOf,
    library: { list: () => [] },
    runsOf: () => lab.runs,
  });
  return {
    lab,
    run: live.id,
    file: (name) => join(lab.folder, name),
    call: async (method, params) => callHandler(handlers, method, params),
  };
}

const message = (run: string, path: string, more: object = {}): object => ({
  run,
  audience: 'board',
  step: null,
  format: 'eml',
  subject: 'How it stands',
  text: 'Nkechi, ring +44 1632 960304 or write to vp@kredete.example',
  path,
  ...more,
});

describe('an exported message', () => {
  it('from a rehearsal is marked in body and subject, even if the marks were deleted', async () => {
    const { run, call, file } = await begin('rehearsal');
    expect(await call('comms.write', message(run, file('a.eml')))).toEqual({
      path: file('a.eml'),
      left: ['Marta Silva'],
    });
    const mail = readFileSync(file('a.eml'), 'utf8');
    expect(mail).toMatch(/^Subject: EXERCISE: How it stands\r$/mu);
    expect(mail).toMatch(/^To: Nkechi Adeyemi <vp@kredete\.example>\r$/mu);
    expect(mail.match(/EXERCISE EXERCISE EXERCISE/gu)).toHaveLength(2);
    await call(
      'comms.write',
      message(run, file('a.txt'), {
        format: 'txt',
        text: 'EXERCISE EXERCISE EXERCISE\n\nTo you\n\nEXERCISE EXERCISE EXERCISE',
      }),
    );
    expect(readFileSync(file('a.txt'), 'utf8')).toBe(
      'To: The board (Nkechi Adeyemi, Marta Silva)\nVia: Nkechi Adeyemi +44 1632 960303, vp@kredete.example, Marta Silva +44 1632 960304\nSubject: EXERCISE: How it stands\n\nEXERCISE EXERCISE EXERCISE\n\nTo you\n\nEXERCISE EXERCISE EXERCISE\n',
    );
  });

  it('from a tabletop hides all contact details, including typed ones', async () => {
    const { run, call, file } = await begin('tabletop');
    for (const format of ['eml', 'txt']) {
      await call('comms.write', message(run, file(`b.${format}`), { format }));
      const written = readFileSync(file(`b.${format}`), 'utf8').replaceAll('=\r\n', '');
      expect(written).not.toMatch(/1632|kredete\.example/u);
      expect(written).toContain('EXERCISE EXERCISE EXERCISE');
    }
    expect(JSON.stringify(await call('comms.contacts', { run, audience: 'board' }))).not.toMatch(
      /1632|kredete\.example/u,
    );
  });

  it('fails for an unknown audience, step or run, or if it cannot be written', async () => {
    const { run, call, file } = await begin('rehearsal');
    await expect(call('comms.write', message(run, file('c.eml'), { audience: 'crowd' }))).rejects.toThrow(
      /has no audience "crowd"/u,
    );
    await expect(call('comms.write', message(run, file('c.eml'), { step: 'nowhere' }))).rejects.toThrow(
      /Step "nowhere" was not found/u,
    );
    await expect(call('comms.write', message(run, join(file('none'), 'c.eml')))).rejects.toThrow(
      /Failed to write the message/u,
    );
    await expect(call('comms.contacts', { run: 'no-such-run', audience: 'board' })).rejects.toThrow();
    expect(existsSync(file('c.eml'))).toBe(false);
  });
});

describe('contacts', () => {
  it('of an audience come from the file next to the runbook', async () => {
    const { run, call } = await begin('rehearsal');
    expect(await call('comms.contacts', { run, audience: 'board' })).toMatchObject({
      problem: null,
      people: [
        { name: 'Nkechi Adeyemi', phone: '+44 1632 960303' },
        { name: 'Marta Silva', verified: null, stale: true },
      ],
    });
  });

  it('can be printed only for a runbook that has some', async () => {
    const { call } = await begin('rehearsal');
    await expect(call('contacts.tree', {})).rejects.toThrow('No runbook uses a contacts file.');
    expect(await call('contacts.view', {})).toEqual({ books: [] });
  });
});
