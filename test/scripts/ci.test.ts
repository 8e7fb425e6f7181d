/** Keeps every test file in a job, and the product's main journeys in every CI run. */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { ROOT } from '../../scripts/places.mjs';
import { testFiles } from '../../scripts/test-files.mjs';
import { filesOfShard, parseShard, shardOfCommit } from '../../scripts/test-plan.mjs';
import { STAGES } from '../../scripts/test-stages.mjs';

const FILES = testFiles();
const TEST_COMMAND = /npm (?:run )?test(?:(?: -- |:)(?<stage>\w+))?(?:(?: --)? --shard=(?<shard>\S+))?/gu;

/** Returns the test files that the npm commands of a shell script run. */
function filesRunBy(script: string): string[] {
  const code = script.replaceAll(/^#.*/gmu, '');
  return [...code.matchAll(TEST_COMMAND)].flatMap(({ groups }) => {
    const stage = STAGES[groups?.['stage'] ?? 'basic'];
    const shard = parseShard(groups?.['shard'] ?? '1/1');
    const share = shard === null ? [] : filesOfShard(FILES, shard);
    return share.filter((file) => stage?.selects?.(file)).map(({ path }) => path);
  });
}

describe('.ci/run', () => {
  const paths = filesRunBy(readFileSync(join(ROOT, '.ci/run'), 'utf8'));

  it.each([
    ['a site', 'hosts/site'],
    ['containers', 'hosts/total-loss'],
    ['a cluster', 'hosts/cluster-loss'],
    ['the window', 'e2e/incident'],
    ['key shares', 'cli/second-laptop'],
    ['a tabletop exercise', 'e2e/tabletop'],
  ])('has a journey for %s', (_, name) => expect(paths).toContain(`test/${name}.gate.test.ts`));

  it('opens all released data that needs no host', () => {
    const released = FILES.filter(({ path, suite }) => path.startsWith('test/released/') && suite !== 'hosts');
    expect(paths).toEqual(expect.arrayContaining(released.map(({ path }) => path)));
  });

  it('runs every file, or has it in a slice, except the tests of the packages', () => {
    const expected = FILES.map(({ path }) => path).filter(
      (path) => !/^test\/(?:install|platforms|shipping)\//u.test(path),
    );
    expect(paths.toSorted()).toEqual(expected);
  });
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

  it('runs every test file on every push, in the shards of test:all', () => {
    expect(on).toHaveProperty('push');
    expect(filesMissedBy(Object.values(jobs).filter((job) => job.if === undefined))).toEqual([]);
    expect(jobs['all']?.strategy?.matrix.shard?.length).toBe(STAGES['all']?.shards);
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

describe('shards', () => {
  const shards = [1, 2, 3, 4, 5, 6, 7].map((number) => filesOfShard(FILES, { number, count: 7 }));

  it('have every file once', () => {
    const paths = shards.flat().map(({ path }) => path);
    expect(paths.toSorted()).toEqual(FILES.map(({ path }) => path));
  });

  it.each(['hosts', 'e2e', 'platforms'])('share the %s suite evenly', (name) => {
    const counts = shards.map((files) => files.filter(({ suite }) => suite === name).length);
    expect(Math.max(...counts) - Math.min(...counts)).toBeLessThanOrEqual(1);
  });

  it('are all selected by some commit, and a commit always selects the same one', () => {
    const commits = Array.from({ length: 1000 }, (_, index) => hash('sha1', `${index}`));
    const numbers = commits.map((commit) => shardOfCommit(commit, 64).number);
    expect(new Set(numbers)).toEqual(new Set(Array.from({ length: 64 }, (_, index) => index + 1)));
    expect(commits.map((commit) => shardOfCommit(`${commit.slice(0, 9)} (2026-10-01)`, 64).number)).toEqual(numbers);
    expect(shardOfCommit('unknown', 64)).toEqual({ number: 1, count: 64 });
  });

  it.each(['0/4', '5/4', '2', 'a/b'])('do not include %s', (text) => expect(parseShard(text)).toBeNull());
});
