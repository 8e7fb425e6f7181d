/** Tests the CLI views of service status and kit status. */
import { chmodSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { KitOverview, PinnedTool } from '../../electron/contract/kit.ts';
import { ServiceStatusView } from '../../electron/contract/service-status.ts';
import { ReadinessReport } from '../../electron/contract/readiness.ts';
import { commandFolder, errorOf, wikiRunbook, wikiStep, type CommandFolder } from '../support/command-folder.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { TEXTS } from '../support/texts.ts';

useCheapScryptStandIn();

const LEANING = wikiRunbook(`\`\`\`yaml check
{ id: there, title: The dump is there, kind: file, path: dump.txt, severity: blocker, expires: 1d, needs_alive: [store] }
\`\`\`

## Work
${wikiStep('greet', 'kind: run\nrun: [echo, hello]\nverify: [{ stdout: { equals: hello } }]')}`);

let here: CommandFolder;
beforeEach(() => {
  here = commandFolder({ WORDS: 'four words of a kind' });
});
afterEach(() => here.remove());

const isDead = (view: ServiceStatusView, id: string): boolean | undefined =>
  view.lifelines.find((lifeline) => lifeline.id === id)?.dead;
async function shown(): Promise<ServiceStatusView> {
  return ServiceStatusView.parse((await here.run('service-status', 'show', '--json')).json());
}

describe('service status', () => {
  beforeEach(async () => void (await here.run('examples', 'show')));

  it('starts with all services up', async () => {
    const view = await shown();
    expect(view.marked).toBeNull();
    expect(view.lifelines.filter(({ dead }) => dead)).toEqual([]);
    expect(isDead(view, 'cluster')).toBe(false);
  });

  it('keeps what is marked down, who marked it and what depends on it, until it is cleared', async () => {
    const marked = await here.run('service-status', 'mark', 'cluster', 'dns', '--by', 'Kim Lee');
    expect(marked.status, marked.stderr).toBe(0);
    expect(marked.stdout).toMatch(/^Set by Kim Lee at /u);
    expect(marked.stdout).toMatch(/down cluster: \d+ references in \d+ runbooks?\n/u);
    const view = await shown();
    expect(view.marked?.by).toBe('Kim Lee');
    expect([isDead(view, 'cluster'), isDead(view, 'dns'), isDead(view, 'chat')]).toEqual([true, true, false]);
    expect((await here.run('service-status', 'mark', '--by', 'Kim Lee')).status).toBe(0);
    expect((await shown()).lifelines.filter(({ dead }) => dead)).toEqual([]);
  });

  it('rejects a service that no runbook depends on, lists the valid ones, and marks nothing', async () => {
    const refused = await here.run('service-status', 'mark', 'dns', 'the-moon', '--by', 'Kim Lee', '--json');
    expect(refused.status).toBe(3);
    expect(errorOf(refused)).toMatchObject({
      message: `${TEXTS.noRunbookDepends} the-moon.`,
      hint: expect.stringContaining('dns'),
    });
    expect((await shown()).marked).toBeNull();
  });

  it('requires the name of the person making the change', async () => {
    expect((await here.run('service-status', 'mark', 'dns')).status).toBe(2);
  });

  it('fails a passing check, and shows its previous result', async () => {
    here.write('dump.txt', 'content');
    here.write('wiki.runbook.md', LEANING);
    expect((await here.run('ready', 'wiki-restore', '--runbooks', here.folder)).status).toBe(0);
    expect(
      (await here.run('service-status', 'mark', 'store', '--by', 'Kim Lee', '--runbooks', here.folder)).status,
    ).toBe(0);
    const dead = await here.run('ready', 'wiki-restore', '--runbooks', here.folder, '--json');
    expect(dead.status).toBe(1);
    expect(ReadinessReport.parse(dead.json())).toMatchObject({
      state: 'NOT_READY',
      checks: [{ id: 'there', outcome: 'fail', evidence: { found_before: expect.anything() } }],
      dependencies: [{ on: 'store', because: 'marked' }],
    });
  });
});

describe('an exercise on the command line', () => {
  const DRILL = wikiRunbook(
    `\n## Work\n${wikiStep('fetch', 'kind: run\nneeds_alive: [store]\nrun: ["false"]\nalternate: { when_dead: [store], run: [echo, from the shelf] }')}${wikiStep('call', 'kind: run\nneeds_alive: [phone]\nrun: ["true"]\nalternate: { when_dead: [phone], run: ["true"] }')}`,
  );

  it('simulates the given services as down without changing the service status', async () => {
    const path = here.write('wiki.runbook.md', DRILL);
    const done = await here.run('rehearse', path, '--simulate-down', 'store', 'phone', '--json');
    expect(done.status, done.stderr).toBe(0);
    expect(done.json()).toMatchObject({
      run: { state: 'succeeded', steps: [{ state: 'succeeded' }, { state: 'succeeded' }] },
    });
    expect((await shown()).marked).toBeNull();
    expect((await here.run('rehearse', path, '--json')).status).toBe(1);
  });

  it('rejects --simulate-down for an unknown dependency', async () => {
    const path = here.write('wiki.runbook.md', DRILL);
    const unknown = await here.run('rehearse', path, '--simulate-down', 'stor', '--json');
    expect([unknown.status, errorOf(unknown).hint]).toEqual([3, 'Did you mean store?']);
    expect((await here.run('runs', '--json')).json()).toEqual({ runs: [] });
  });
});

describe('the kit', () => {
  it('is not valid before anything is verified, and exits with 1', async () => {
    await here.run('examples', 'show');
    const status = await here.run('kit', 'status', '--json');
    expect(status.status).toBe(1);
    const { kit } = z.object({ kit: KitOverview }).parse(status.json());
    expect(kit.good_until).toBeNull();
    expect(kit.pins).toEqual([]);
    expect(kit.itself.find(({ what }) => what === 'Tools')).toMatchObject({ state: 'unknown', verified_at: null });
  });

  it('pins a tool by digest, and readiness fails once the tool changes', async () => {
    here.write(
      'tool.runbook.md',
      wikiRunbook(`\`\`\`yaml check
{ id: bell, title: The bell is here, kind: tool, tool: bell, severity: blocker, expires: 1d }
\`\`\`

## Work
${wikiStep('greet', 'kind: run\nrun: [echo, hello]\nverify: [{ stdout: { equals: hello } }]')}`),
    );
    mkdirSync(join(here.data, 'toolbox'), { recursive: true });
    chmodSync(here.write('data/toolbox/bell', '#!/bin/sh\necho ding\n'), 0o755);
    const pinned = await here.run('kit', 'pin', 'bell', '--json');
    expect(pinned.status, pinned.stderr).toBe(0);
    expect(z.object({ pins: z.array(PinnedTool) }).parse(pinned.json()).pins).toMatchObject([
      { tool: 'bell', path: join(here.data, 'toolbox', 'bell') },
    ]);
    const ready = (): ReturnType<CommandFolder['run']> =>
      here.run('ready', join(here.folder, 'tool.runbook.md'), '--json');
    expect((await ready()).status).toBe(0);
    here.write('data/toolbox/bell', '#!/bin/sh\necho dong\n');
    const other = await ready();
    expect(other.status).toBe(1);
    expect(ReadinessReport.parse(other.json()).checks).toMatchObject([
      { id: 'bell', outcome: 'fail', summary: expect.stringContaining('pinned') },
    ]);
  });

  it('does not pin a missing tool', async () => {
    const refused = await here.run('kit', 'pin', 'bell-of-nobody', '--json');
    expect(refused.status).toBe(3);
    expect(errorOf(refused)).toMatchObject({
      message: expect.stringContaining('bell-of-nobody'),
      hint: expect.stringContaining('toolbox'),
    });
  });
});
