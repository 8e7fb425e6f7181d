/** Keeps every test file in a job, and the product's main journeys in every CI run. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { ROOT } from '../../scripts/places.mjs';
import { testFiles } from '../../scripts/test-files.mjs';
import { NEEDS } from '../../scripts/test-needs.mjs';
import { filesOfShard, isInFullRun } from '../../scripts/test-plan.mjs';
import { isRotated, JOURNEY_PATHS } from '../../scripts/test-selection.mjs';
import { STAGES } from '../../scripts/test-stages.mjs';

const FILES = testFiles();
const MACHINE = { met: new Set(Object.keys(NEEDS)), isLinux: true };
const TEST_COMMAND = /npm (?:run )?test(?:(?: -- |:)(?<stage>\w+))?(?: --shard=(?<shard>\S+))?/gu;

/** Returns the test files that the npm commands of a shell script run. */
function filesRunBy(script: string): string[] {
  const code = script.replaceAll(/^#.*/gmu, '');
  return [...code.matchAll(TEST_COMMAND)].flatMap(({ groups }) => {
    const stage = STAGES[groups?.['stage'] ?? 'basic'];
    const share = filesOfShard(FILES, groups?.['shard'] ?? '1/1') ?? [];
    return share.filter((file) => stage?.selects?.(file, MACHINE)).map(({ path }) => path);
  });
}

describe('.ci/run', () => {
  const paths = filesRunBy(readFileSync(join(ROOT, '.ci/run'), 'utf8'));

  it.each(JOURNEY_PATHS)('runs the journey %s', (path) => expect(paths).toContain(path));

  it('leaves out only rotated files, version matrices and soak tests', () => {
    expect(FILES.filter((file) => isInFullRun(file) && !isRotated(file) && !paths.includes(file.path))).toEqual([]);
  });

  it('has the original of every variant', () => {
    const originals = FILES.filter(isInFullRun).map(({ path }) => path);
    expect(FILES.filter(({ variantOf }) => variantOf !== null && !originals.includes(variantOf))).toEqual([]);
  });

  it('runs no file twice', () => expect(new Set(paths).size).toBe(paths.length));
});

describe('the GitHub workflow', () => {
  const Job = z.object({
    if: z.string().optional(),
    needs: z.array(z.string()).default([]),
    strategy: z.object({ matrix: z.object({ shard: z.array(z.string()).optional() }) }).optional(),
    steps: z.array(
      z.object({ run: z.string().optional(), uses: z.string().optional(), with: z.looseObject({}).optional() }),
    ),
  });
  const Workflow = z.object({ on: z.looseObject({}), jobs: z.record(z.string(), Job) });
  const { on, jobs } = Workflow.parse(parse(readFileSync(join(ROOT, '.github/workflows/ci.yml'), 'utf8')));

  function filesOfJob({ strategy, steps }: z.infer<typeof Job>): string[] {
    const script = steps.map(({ run }) => run).join('\n');
    const shards = strategy?.matrix.shard ?? ['1/1'];
    return shards.flatMap((shard) => filesRunBy(script.replaceAll('${{ matrix.shard }}', shard)));
  }

  function filesMissedBy(selected: z.infer<typeof Job>[]): string[] {
    const run = new Set(selected.flatMap(filesOfJob));
    return FILES.map(({ path }) => path).filter((path) => !run.has(path));
  }

  it('runs every test file nightly', () => {
    expect(on).toHaveProperty('schedule');
    expect(filesMissedBy(Object.values(jobs).filter((job) => job.if?.includes("'schedule'") ?? true))).toEqual([]);
  });

  it('runs every test file before a release', () => {
    const required = jobs['release']?.needs.flatMap((name) => jobs[name] ?? []);
    expect(filesMissedBy(required ?? [])).toEqual([]);
  });

  it('attaches only the packages that it has started, and their SBOM', () => {
    const steps = Object.values(jobs).flatMap((job) => job.steps);
    const downloads = jobs['release']?.steps.filter(({ uses }) => uses?.startsWith('actions/download-artifact'));
    expect(downloads?.map((step) => step.with)).toEqual([{ name: 'started-packages' }]);
    const uploads = steps.filter((step) => step.with?.['name'] === 'started-packages' && !downloads?.includes(step));
    expect(uploads).toMatchObject([{ with: { path: 'release/started' } }]);
    expect(steps.flatMap(({ run = '' }) => (run.includes('release/started') ? run : []))).toEqual([
      expect.stringMatching(/^sh scripts\/start-packages\.sh release\/started \S+$/u),
      expect.stringMatching(/^cp \S+\.cdx\.json release\/started$/u),
    ]);
  });
});

it.each(['0/4', '5/4', '2', 'a/b'])('%s is not a shard', (shard) => expect(filesOfShard(FILES, shard)).toBeNull());
