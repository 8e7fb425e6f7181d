/** A namespace whose backup job writes to a claim and to a folder of its node. */
import { expect, it, onTestFinished } from 'vitest';
import { describeRow } from '../../../../electron/engine/features/add-system/describe-rows.ts';
import { FoundBackups } from '../../../../electron/engine/features/add-system/found-backups.ts';
import {
  describeUnusedBackups,
  listRowFindings,
} from '../../../../electron/engine/features/add-system/row-findings.ts';
import type { Scan } from '../../../../electron/engine/features/add-system/scan-production.ts';
import { SystemAddition } from '../../../../electron/engine/features/add-system/system-addition.ts';
import { hasProductionChanged } from '../../../../electron/engine/snapshots/store/changes.ts';
import { describeReading } from '../../../../electron/engine/snapshots/store/describe-reading.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { sampleProposal } from '../../../support/sample-proposal.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { openFolder } from '../../../support/till.ts';
import {
  liveDeployment,
  liveObject,
  podTemplate,
  readCaptured,
} from '../../platforms/kubernetes/read/captured-namespace.ts';
import type { MeasuredService } from '../../../../electron/engine/comparison/services/measured.ts';

useCheapScryptStandIn();

const ON_NODE = 'volume:cronjob/export/node';
const SERVICE: MeasuredService = {
  name: 'deployment/web',
  state: 'running',
  exit_status: null,
  is_one_shot: false,
  health: null,
  restarts: 0,
  uptime_seconds: 60,
  image: '',
  users: [],
  mounts: [],
  ports: null,
  connected_to: [],
  uses_internet: false,
};

async function read(exclude: Record<string, string> = {}, image = 'example.com/web:1') {
  const volumes = [
    { name: 'claim', persistentVolumeClaim: { claimName: 'backups' } },
    { name: 'node', hostPath: { path: '/mnt/exports' } },
  ];
  const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
  const template = podTemplate('export', { volumeMounts }, { volumes });
  const items = [
    liveDeployment('web', { image }),
    liveObject('PersistentVolumeClaim', 'backups'),
    liveObject('CronJob batch/v1', 'export', { spec: { jobTemplate: { spec: { template } } } }),
  ];
  return (await readCaptured({ items }, { exclude })).reading;
}

function temporaryFolder() {
  const cli = commandFolder();
  onTestFinished(cli.remove);
  return openFolder(cli);
}

it('is compared without its excluded claim, and offers to exclude the folder', async () => {
  const folder = temporaryFolder();
  const measurement = { services: [SERVICE], sites: [], files: [], databases: [] };
  const scan: Scan = {
    name: 'shop',
    into: folder.dataDir,
    existing: null,
    host: { kubernetes: 'prod' },
    kubeconfig: '',
    access: null,
    source: { settings: { kubernetes: 'shop', on: 'cluster' }, definition: {}, baseDir: folder.dataDir },
    reading: await read(),
    measured: { measured_at: '2026-09-01T00:00:00Z', key: Buffer.alloc(32), measurement },
  };
  const addition = new SystemAddition(folder, scan, { row: 'shop', backups: new FoundBackups(folder) });
  onTestFinished(() => addition.forget());
  await addition.update({ by: 'Kim', onProgress: () => {}, signal: new AbortController().signal });
  expect(addition.proposal().health_note).toContain('a health check is optional');

  const row = { id: 'shop', subject: scan, isSelected: true, reading: scan.reading, addition };
  const context = { rows: [row], links: new Map(), stored: [] };
  const findAbout = () =>
    listRowFindings(row, describeRow(row, context).details, context).filter(({ text }) => text.includes(ON_NODE));
  expect(findAbout()).toMatchObject([{ level: 'not-ready', decision: { exclusion: ON_NODE } }]);
  addition.settings = { ...addition.settings, exclude: { [ON_NODE]: 'Only copies' } };
  expect(findAbout()).toMatchObject([{ code: 'excluded', level: 'note' }]);
});

it('does not take an exclusion for a change in production', async () => {
  const { dataDir } = temporaryFolder();
  const before = await describeReading(dataDir, await read(), null);
  const hasChanged = async (key: string, image?: string) => {
    const later = await describeReading(dataDir, await read({ [key]: 'Only copies' }, image), null);
    return hasProductionChanged(before, later, [key]);
  };
  expect(await hasChanged(ON_NODE)).toBe(false);
  expect(await hasChanged('cronjob/export')).toBe(false);
  expect(await hasChanged(ON_NODE, 'example.com/web:2')).toBe(true);
});

it('only calls a backup unused if no system restores it', () => {
  const notMatching = (...titles: string[]) => {
    const proposal = { ...sampleProposal(), unmatched_backups: titles.map((title) => ({ title, choices: [] })) };
    return { proposal, settings: proposal.settings };
  };
  const selected = [notMatching('wiki.tar', 'mail.tar', 'old.tar'), notMatching('shop.tar', 'mail.tar', 'old.tar')];
  expect(describeUnusedBackups(selected, [{ at: '/nas/mail.tar' }])).toEqual([expect.stringContaining('old.tar')]);
});
