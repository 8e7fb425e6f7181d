// @needs borg, restic, root
/** A restore equals the maker's, also if a standby only fetches the changes: after each refresh, and after a failover. */
import { execFileSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { StageRequest } from '../../../electron/contract/stage-request.ts';
import type { TargetPolicy } from '../../../electron/engine/backups/core/repository-source.ts';
import { stageForStep } from '../../../electron/engine/restore/step/stage-for-step.ts';
import { plainRestore } from '../../../electron/engine/restore/step/step-restore.ts';
import { FolderReceiver } from '../../support/folder-receiver.ts';
import { type Bench, makeBench } from '../../support/probe.ts';
import { isLongRun } from '../../support/property-seed.ts';
import { resticInitStandIn } from '../../support/restic.ts';
import { changeRandomTree, createRandomTree, describeTree } from './random-tree.ts';

const SEED = Number(process.env['BLACKSTART_SEED'] ?? (isLongRun ? randomInt(1e9) : 1));
const NIGHTS = 5;
const KEY = 'the password of the repository';
const ENV = `export RESTIC_PASSWORD='${KEY}' BORG_PASSPHRASE='${KEY}' BORG_BASE_DIR="$PWD/borg"`;

/** Each saves the folder `site` in `backup`, and extracts that into the current folder. */
const MAKERS = {
  restic: {
    save: 'restic -q --no-cache -r backup backup site',
    extract: 'restic -q --no-cache -r ../backup restore latest --target .',
  },
  Borg: {
    save: '[ -d backup ] || borg init -e repokey backup 2> /dev/null; borg create "backup::night-$0" site',
    extract: 'borg extract --numeric-ids "../backup::night-$0"',
  },
};

/** Restores the latest backup into `path`, with the target's own program. */
async function restore(bench: Bench, path: string, standby: NonNullable<TargetPolicy['standby']>): Promise<void> {
  const request = StageRequest.parse({
    needs_alive: [],
    secrets: ['key'],
    before: '',
    newest: '',
    owner: '',
    target: '',
    name: 'files',
    prefix: 'files',
    backup: {
      kind: 'backup',
      at: join(bench.folder, 'backup'),
      only: 'site',
      level: 'restored',
      cipher: { secret: 'key' },
    },
    into: 'folder',
    known_as: '/srv/site',
  });
  const targetPolicy: TargetPolicy = {
    name: path,
    workName: 'files',
    run: {},
    prefix: request.prefix,
    isRunning: () => true,
    listNeighbours: () => [],
    mayRead: true,
    mayReceive: () => Promise.resolve(true),
    isLive: true,
    isAttack: false,
    standby,
  };
  const receiver = new FolderReceiver(path);
  const staged = await stageForStep(request, { ...plainRestore(receiver), targetPolicy }, bench.context());
  if ('outcome' in staged) throw new Error(staged.summary);
  expect(staged.notes.join(' ')).toContain('The target restored the files');
  receiver.swap(staged.facts);
}

it.each(['restic', 'Borg'] as const)('%s equals a standby after each change', async (maker) => {
  const bench = makeBench({ key: KEY });
  onTestFinished(() => bench.remove());
  const at = (path: string): string => join(bench.folder, path);
  const sh = (script: string, night = 0): string =>
    execFileSync('bash', ['-ec', `${ENV}; ${script}`, String(night)], { cwd: bench.folder, encoding: 'utf8' });
  const listInodes = (folder: string): string[] => sh(`find ${folder} -type f -printf '%i '`).trim().split(' ');
  createRandomTree(at('site'), SEED);
  if (maker === 'restic') resticInitStandIn(at('backup'), KEY);
  sh('mkdir -p current/files');

  let keptFiles = 0;
  for (let night = 0; night <= NIGHTS; night += 1) {
    if (night > 0) changeRandomTree(at('site'), SEED + night);
    sh(`${MAKERS[maker].save}; rm -rf makers; mkdir makers next; cd makers; ${MAKERS[maker].extract}`, night);
    sh('cat /proc/self/uid_map > next/id-map');
    const held = { tree: describeTree(at('current/files')), inodes: new Set(listInodes('current/files')) };
    const isFailover = night === NIGHTS;
    await restore(bench, at('next/files'), { held: at('current'), next: isFailover ? null : at('next') });

    const withoutLinkCounts = (lines: string[]) => lines.map((line) => line.replace(/ \d+( \d+ [\da-f]{64})$/u, '$1'));
    expect(withoutLinkCounts(describeTree(at('current/files')))).toEqual(withoutLinkCounts(held.tree));
    keptFiles += listInodes('next/files').filter((inode) => held.inodes.has(inode)).length;
    sh('rm -r current; mv next current');
    expect(describeTree(at('current/files')), `seed ${SEED}, night ${night}`).toEqual(describeTree(at('makers/site')));
  }
  expect(keptFiles).toBeGreaterThan(NIGHTS);
});
