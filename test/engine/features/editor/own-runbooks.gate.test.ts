/** Saves drafts into a data folder, and edits the runbooks that Blackstart generates. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { addStep, changeStep, isStep, moveStepBefore } from '../../../../electron/contract/editor/edits.ts';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { type DataFolder, openDataFolder } from '../../../../electron/engine/data-folder/open/open-data-folder.ts';
import { openDraft } from '../../../../electron/engine/features/editor/open-draft.ts';
import { saveDraft } from '../../../../electron/engine/features/editor/save-draft.ts';
import { ancestorsOf } from '../../../../electron/engine/runbooks/format/rules/order-rules.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { newDraft, openSaved, planIn, stepOf, temporaryFolder } from '../../../support/drafts.ts';
import { sampleShop, sampleShopFiles } from '../../rebuild/sample-shop.ts';
import { parseRunbook } from '../../../../electron/engine/runbooks/format/parse.ts';

function laptop() {
  const cli = commandFolder();
  onTestFinished(() => cli.remove());
  vi.stubEnv('HOME', cli.folder);
  const withFolder = async <T>(work: (folder: DataFolder) => Promise<T>): Promise<T> => {
    const settings = { runbookDirs: [], clock: systemClock(), nodePath: process.execPath, launcher: 'blackstart' };
    const folder = openDataFolder({ ...settings, dataDir: cli.data, env: process.env });
    return work(folder).finally(() => folder.close());
  };
  return { cli, withFolder };
}

it('signs a new runbook, and signs it again after a change that adds a host', async () => {
  const { withFolder } = laptop();
  await withFolder(async (folder) => {
    expect(await saveDraft(folder, newDraft([stepOf('Declare')]), 'Kim')).toMatchObject({
      runbooks: ['ledger'],
      isSigned: true,
    });
    const { draft } = await openDraft(folder, { runbook: 'ledger' });
    const items = changeStep(draft.items, 'step:declare', { kind: 'command', command: 'uptime', host: 'root@db1' });
    const facts = { ...draft.facts, rpo: '20m' };
    expect(await saveDraft(folder, { ...draft, facts, items: [...items] }, 'Kim')).toMatchObject({ isSigned: true });
    const { runbook, signature } = folder.library.find('ledger');
    expect(signature.state).toBe('signed');
    expect(runbook.front.targets).toEqual({ rto: '3h', rpo: '20m' });
    expect(runbook.steps[0]?.block.at?.name).toBe('db1');

    const attached = newDraft([stepOf('Pump')], { facts: { ...facts, title: 'Flood', attachTo: 'ledger' } });
    await saveDraft(folder, attached, 'Kim');
    expect(folder.library.find('flood')).toMatchObject({
      signature: { state: 'signed' },
      runbook: { front: { system: 'ledger' } },
    });
  });
});

it('inserts the restore of a tested backup, which a rehearsal then performs', { timeout: 60_000 }, async () => {
  const { cli, withFolder } = laptop();
  mkdirSync(join(cli.folder, 'nas'));
  cli.write('invoice.txt', 'Paid');
  execFileSync('tar', ['-czf', 'nas/invoices-2026-10-01.tar.gz', 'invoice.txt'], { cwd: cli.folder });
  await cli.run('prove', 'nas');
  await withFolder(async (folder) => {
    const { setting } = await openDraft(folder, { empty: true });
    expect(setting.backups).toMatchObject([{ restoresTo: 'folder' }]);
    const form = {
      kind: 'restore',
      backup: setting.backups[0]?.id ?? '',
      target: '/srv/invoices',
      host: 'root@files',
    } as const;
    await saveDraft(folder, newDraft([stepOf('Restore the invoices', form)]), 'Kim');
  });
  const answers = cli.write('answers.yaml', 'point_of_no_return: { restore-the-invoices: restore-the-invoices }');
  const { stdout } = await cli.run('rehearse', 'ledger', '--answers', answers, '--json');
  expect(JSON.parse(stdout)).toMatchObject({ run: { steps: [{ id: 'restore-the-invoices', state: 'succeeded' }] } });
});

const files = sampleShopFiles((await sampleShop()).deployment);

it.each([
  ['shop-rebuild.runbook.md', { when: 'is_live' }],
  ['shop-restore.runbook.md', { modes: { rehearsal: 'skip' } }],
])('adds a live step at its position in %s, also among parallel steps', (file, liveOnly) => {
  const folder = temporaryFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const path = join(folder, file);
  const draft = openSaved(path);
  const parse = (text: string) => parseRunbook(Buffer.from(text), path).runbook?.steps ?? [];
  const saved = parse(readFileSync(path, 'utf8'));
  const addBefore = (id: string | null) => {
    const added = addStep(draft.items, null, 'new', 'Call Kim');
    const items = id === null ? added : moveStepBefore(added, 'new', `step:${id}`);
    return parse(planIn(folder, { ...draft, items: [...items] }).runbooks[0]?.text ?? '');
  };
  expect(draft.items.filter(isStep).length).toBeGreaterThan(3);
  for (const { id, needs } of saved.filter((step) => /^(?:restore-uploads|start)$/u.test(step.id))) {
    const steps = addBefore(id);
    expect(steps.find((step) => step.id === 'call-kim')).toMatchObject({ needs, block: liveOnly });
    expect(steps.find((step) => step.id === id)?.needs).toEqual(['call-kim']);
  }
  const steps = addBefore(null);
  expect([...ancestorsOf(steps, steps.at(-1) ?? expect.fail('no steps'))]).toHaveLength(saved.length);
});
