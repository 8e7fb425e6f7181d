// @needs strace
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { verifyAuditLog } from '../../../../electron/engine/audit-log/verify/verify-audit-log.ts';
import { closeLastOutage, OPEN_WORK, OPERATOR } from '../../../support/record/kept-work.ts';
import { afterRestart, traceKeeper, type Image, type PowerCuts } from '../../../support/record/power-cuts.ts';
import { isLongRun } from '../../../support/property-seed.ts';
import { diskFolder } from '../../../support/record/disk-folder.ts';
import { runbookText, systemText } from '../../../support/system-folder.ts';

const SYSTEM = systemText({ targets: { rto: '1h' }, values: { colour: 'red' } });
const LOOK = { id: 'look', kind: 'manual', confirm: 'It is {{colour}}', budget: '1m', restores_service: true };

async function holdsUnplanned(image: Image): Promise<void> {
  const { disk, said } = image;
  expect((await verifyAuditLog(join(disk, 'data'))).problems, 'the record is damaged').toEqual([]);
  await afterRestart(image, async ({ incidents, runs }) => {
    const [run] = incidents.runs();
    if (run === undefined) return expect(said, 'the run is lost').not.toContain('started');
    const [command] = run.commands;
    if (said.includes('change')) expect(run.changed_values, 'the value is lost').toMatchObject([{ now: 'green' }]);
    if (existsSync(join(disk, 'effect'))) expect(command, 'a command ran without a record').toBeDefined();
    if (said.includes('command')) expect(command?.state, 'the result is lost').toBe('succeeded');
    if (said.includes('keep-output')) expect(command?.output, 'the output is lost').toContain('made');
    if (command?.end !== null) return;
    expect(command.state, 'an interrupted command seems to run').toBe('unknown');
    await (await runs.resume(run.id, { ...OPERATOR, pace: 'step' })).whenIdle();
    expect(runs.view(run.id).commands.map(({ state }) => state)).toEqual(['unknown']);
  });
}

const holdsOutage = (image: Image): Promise<void> =>
  afterRestart(image, async (folder) => {
    const { incidents, runs, library, actionItems } = folder;
    if (incidents.runs().length === 0) {
      expect(image.said, 'the outage is lost').not.toContain('started');
      if (incidents.list().length === 0) return;
      await runs.start({ id: 'shop', mode: 'live', params: {}, ...OPERATOR, proceed_not_ready: 'No time' }, 'step');
    }
    expect(incidents.list(), 'one outage became two').toHaveLength(1);
    if (!image.said.includes('confirm')) return;
    if (runs.view('last').closing === undefined) {
      expect(image.said, 'the closing is lost').not.toContain('closed');
      await closeLastOutage(folder);
    }
    const items = actionItems.plan().findings.map(({ title }) => title);
    expect(items.toSorted(), 'open work is lost').toEqual(OPEN_WORK.toSorted());
    const { steps, front } = library.find('shop').runbook;
    expect(
      steps.map(({ id }) => id),
      'the command is not kept once',
    ).toEqual(['added-1', 'look']);
    expect(front.params?.['colour']?.default, 'the value is not kept').toBe('green');
  });

describe('an incident after a power cut at any instant', { timeout: 1_200_000 }, () => {
  let root: string;
  let cuts: PowerCuts;
  beforeAll(() => {
    root = diskFolder('blackstart-power-');
    cuts = traceKeeper(root, 'outage', [SYSTEM, runbookText('shop', [LOOK])]);
  });
  afterAll(() => rmSync(root, { recursive: true }));

  it('keeps each parameter change and effective command; an interrupted one has an unknown outcome', async () => {
    expect(await cuts.findLossBetweenCommits(holdsUnplanned)).toBeNull();
    if (isLongRun) expect(await cuts.findLoss(4, holdsUnplanned)).toBeNull();
  });

  it('is closed with all its open items or can be closed again, without duplicates in the runbook', async () => {
    expect(await cuts.findLossBetweenCommits(holdsOutage)).toBeNull();
    if (isLongRun) expect(await cuts.findLoss(10, holdsOutage)).toBeNull();
  });

  it('control: is lost without the syncs of the journal or of the stored outputs', async () => {
    expect(await cuts.findLossWithoutSyncs(/^data/u, holdsOutage)).toMatch(/the outage is lost/u);
    expect(await cuts.findLossWithoutSyncs(/^data\/blobs\//u, holdsUnplanned)).toMatch(/the record is damaged/u);
  });
});
