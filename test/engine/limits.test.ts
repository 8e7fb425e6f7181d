/** Keeps docs/dev/limits.md complete: a new limit on a search has to be classified. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { toSlashes } from '../../electron/engine/base/platform/paths.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const ENGINE = join(ROOT, 'electron', 'engine');
const JUDGING_LAYERS =
  '{backups,checks,comparison,databases,detection,keys,platforms,rds,rebuild,restore,snapshots}/**/*.ts';
const CUT = /(?:slice\((?:0, |-)|splice\(|LIMIT \$\{)([A-Z][A-Z_]+(?:\.\w+)?)/gu;
const CUTS_TEXT =
  /SHOWN|NAMED|LISTED|LENGTH|CHARACTERS|TEXT|BYTES|DIGITS|WORDS|LINE|\.(?:text|path|name|length|logLines)$/u;

/** These only shorten a display, a history or a batch, and decide no result. */
const DISPLAY_ONLY = [
  'comparison/previous/compare-counts.ts',
  'comparison/previous/kept-counts.ts',
  'comparison/previous/rows/judge-rows.ts',
  'backups/formats/borg/borg.ts',
  'backups/formats/stream-selection.ts',
  'restore/plan/plan.ts',
  'detection/restore-points/detect-other-content.ts',
  'detection/restore-points/missing-backups.ts',
  'restore/staging/prepare-database.ts',
  'restore/stored-data/verify-chain.ts',
  'comparison/catalog.ts',
  'comparison/files/content-rows.ts',
  'comparison/host/compare-disks.ts',
  'comparison/rows.ts',
  'comparison/store.ts',
  'keys/register/key-source.ts',
  'platforms/hand-over.ts',
  'platforms/jobs/platform.ts',
  'platforms/kubernetes/measure/claims.ts',
  'platforms/kubernetes/measure/workloads.ts',
  'platforms/old-address.ts',
  'platforms/server/platform.ts',
  'platforms/server/rebuild/inspect-server.ts',
  'platforms/systemd/read/discover-services.ts',
  'rds/recover-database.ts',
  'rebuild/database-servers.ts',
  'rebuild/expired-certificates.ts',
  'rebuild/failed-services.ts',
  'rebuild/restored-sizes.ts',
  'snapshots/checks/data/server-software.ts',
  'snapshots/checks/statement.ts',
  'snapshots/sources/gaps.ts',
  'snapshots/store/catalog.ts',
  'snapshots/store/omitted-images.ts',
];

const cutting = globSync(JUDGING_LAYERS, { cwd: ENGINE })
  .map((path) => toSlashes(path))
  .filter((path) => {
    const cuts = [...readFileSync(join(ENGINE, path), 'utf8').matchAll(CUT)];
    return cuts.some(([, name = '']) => !CUTS_TEXT.test(name));
  });

it('every file that cuts a list or a query short is classified', () => {
  const page = readFileSync(join(ROOT, 'docs', 'dev', 'limits.md'), 'utf8');
  expect(cutting.filter((path) => !page.includes(`\`${path}\``) && !DISPLAY_ONLY.includes(path))).toEqual([]);
});

it('every file that is listed as display only still has a limit', () => {
  expect(DISPLAY_ONLY.filter((path) => !cutting.includes(path))).toEqual([]);
});
