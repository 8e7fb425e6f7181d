// @needs 7z, age, gpg, lz4, zstd
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  closeSync,
  existsSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { pack } from 'tar-stream';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { flipped } from '../../support/damage.ts';
import { clockAhead, makeBench, type Bench } from '../../support/probe.ts';
import { ANSWER, KEY, SEALED } from '../../support/sealed-canary.ts';
import { TEXTS } from '../../support/texts.ts';
import { factsOf } from '../../../electron/contract/backup-facts.ts';

const PROOF = {
  secret: 'master_key',
  query: 'read etc/canary',
  answer: ANSWER,
} as const;
const TENANTS = { query: 'count data/tenants/*.json', number: { min: 40 } };
const probe = { kind: 'backup', engine: 'tar' } as const;

let bench: Bench;
const at = (name: string): string => join(bench.folder, name);
const write = (name: string, bytes: Buffer | string): string => {
  writeFileSync(at(name), bytes);
  return name;
};
const tar = (name: string, ...options: string[]): void =>
  void execFileSync('tar', [...options, '-cf', at(name), '-C', at('system'), '.']);
const read = (name: string): Buffer => readFileSync(at(name));

beforeAll(() => {
  bench = makeBench({ master_key: KEY });
  mkdirSync(at('system/data/tenants'), { recursive: true });
  mkdirSync(at('system/etc'));
  mkdirSync(at('hollow/data'), { recursive: true });
  for (let id = 0; id < 40; id++)
    writeFileSync(
      at(`system/data/tenants/${id}.json`),
      JSON.stringify({ id, name: `lantern ${id}`, note: 'x'.repeat(2_000) }),
    );
  writeFileSync(at('system/etc/canary'), `${SEALED}\n`);
  writeFileSync(at('system/etc/version'), '2.4.1\n');
  symlinkSync('/etc/hostname', at('system/etc/host'));
  tar('a.tar');
  tar('a.tar.gz', '--gzip');
  tar('a.tar.zst', '--zstd');
  tar('a.tar.xz', '--xz');
  execFileSync('tar', ['-czf', at('hollow.tar.gz'), '-C', at('hollow'), '.']);
});
afterAll(() => {
  bench.remove();
});

describe('a tar archive', () => {
  it.each(['a.tar.gz', 'a.tar.zst', 'a.tar.xz'])('reaches the level key-proven: %s', async (name) => {
    const found = await bench.probe({
      ...probe,
      at: name,
      level: 'key-proven',
      assert: [TENANTS, { query: 'read etc/version', stdout: { equals: '2.4.1' } }],
      key: PROOF,
    });
    expect(found.summary).toBe(`${name} is restorable, its content is as expected, and the key decrypts it.`);
    expect(found).toMatchObject({
      outcome: 'pass',
      evidence: { level: 'key-proven', files: 42, key: { strength: 'authenticated', opened: 1 } },
    });
  });

  it.each([
    ['"id":7', 'pass'],
    ['absent', 'fail'],
  ])('quotes no file in which it looks for %s', async (contains, outcome) => {
    const assert = [{ query: 'read data/tenants/7.json', stdout: { contains } }];
    const found = await bench.probe({ ...probe, at: 'a.tar.gz', level: 'asserted', assert });
    expect(found.outcome).toBe(outcome);
    expect(JSON.stringify(found)).not.toContain('lantern');
  });

  it('reports its restore time, and estimates the time at full size', async () => {
    const { rungs = [], ...measured } = factsOf(
      (await bench.probe({ ...probe, at: 'a.tar.gz', level: 'restored', full_size: '10GiB' })).evidence,
    );
    const bytes = execFileSync('sh', ['-c', 'cat data/tenants/*.json etc/canary etc/version | wc -c'], {
      cwd: at('system'),
      encoding: 'utf8',
    });
    expect(measured.restored_bytes).toBe(Number(bytes));
    expect(measured.restore_rate).toBe(Math.round((Number(bytes) / (measured.restore_ms ?? 0)) * 1000));
    expect(measured).toMatchObject({
      full_size: 10 * 2 ** 30,
      projected_ms: Math.round(((measured.restore_ms ?? 0) * 10 * 2 ** 30) / read('a.tar.gz').length),
    });
    expect(rungs.map(({ level, ms }) => [level, typeof ms])).toEqual([
      ['seen', 'number'],
      ['listed', 'number'],
      ['intact', 'number'],
      ['restored', 'number'],
    ]);
    const whole = factsOf((await bench.probe({ ...probe, at: 'a.tar.gz', level: 'restored' })).evidence);
    expect(whole).toMatchObject({ full_size: read('a.tar.gz').length, projected_ms: whole.restore_ms });
  });

  it('evaluates assertions on its files without following links', async () => {
    const ask = async (query: string) =>
      (await bench.probe({ ...probe, at: 'a.tar', level: 'asserted', assert: [{ query, stdout: { equals: '' } }] }))
        .summary;
    expect(await ask('size data/**')).toContain(
      `found "${String(Number(execFileSync('sh', ['-c', 'cat data/tenants/*.json | wc -c'], { cwd: at('system'), encoding: 'utf8' })))}"`,
    );
    expect(await ask('files etc/*')).toMatch(/etc\/canary\\t\d+\\netc\/version\\t6/u);
    expect(await ask('newest etc/*')).toMatch(/found "20\d\d-\d\d-\d\dT/u);
    expect(await ask(`sha256 etc/version`)).toContain(createHash('sha256').update('2.4.1\n').digest('hex'));
    expect(await ask('json data/tenants/1*.json /name')).toContain('lantern 1\\nlantern 10');
    expect(await ask('json data/tenants/7.json /nothing')).toContain(String.raw`found "\\N"`);
    for (const [query, why] of [
      ['read etc/host', 'the file etc/host was not found'],
      ['read ../../../../etc/passwd', 'was not found in the backup'],
      ['json etc/version /a', 'is not valid JSON'],
      ['json etc/version', 'a pattern and a pointer'],
      ['SELECT 1', 'is not a valid folder query'],
      ['newest nowhere/*', 'no file'],
    ] as const)
      expect(await ask(query), query).toContain(why);
  });

  it('counts as intact only with a built-in or external checksum', async () => {
    const level = async (name: string, more: object = {}): Promise<unknown> =>
      (await bench.probe({ ...probe, at: name, level: 'intact', ...more })).evidence['level'];
    expect([await level('a.tar.gz'), await level('a.tar.xz'), await level('a.tar')]).toEqual([
      'intact',
      'intact',
      'listed',
    ]);
    write('SUMS', `${createHash('sha256').update(read('a.tar')).digest('hex')}  a.tar\n${'0'.repeat(64)}  a.tar.gz\n`);
    expect(await level('a.tar', { sums: 'SUMS' })).toBe('intact');
    const other = await bench.probe({ ...probe, at: 'a.tar.gz', level: 'restored', sums: 'SUMS' });
    expect(other.summary).toContain(`${TEXTS.otherSha256} SUMS`);
    expect(other).toMatchObject({ outcome: 'fail', evidence: { level: 'seen', fault: 'damaged' } });
    write(
      'bare.tar.xz',
      execFileSync('xz', ['--keep', '--check=none', '--stdout', at('a.tar')], { maxBuffer: 2 ** 26 }),
    );
    expect(await level('bare.tar.xz')).toBe('listed');
  });

  it.each([
    ['cut off in gzip', 'cut.tar.gz', () => read('a.tar.gz').subarray(0, -300), 'cut-off'],
    ['cut off in xz', 'cut.tar.xz', () => read('a.tar.xz').subarray(0, -300), 'cut-off'],
    ['cut off in zstd', 'cut.tar.zst', () => read('a.tar.zst').subarray(0, -300), 'cut-off'],
    [
      'cut off between two members',
      'cut.tar',
      () => read('a.tar').subarray(0, read('a.tar').indexOf('./etc/')),
      'cut-off',
    ],
    ['cut off inside a member', 'torn.tar', () => read('a.tar').subarray(0, 20_000), 'cut-off'],
    [
      'with a flipped bit in gzip',
      'flip.tar.gz',
      () => flipped(read('a.tar.gz'), read('a.tar.gz').length >> 1),
      'damaged',
    ],
    [
      'with a flipped bit in xz',
      'flip.tar.xz',
      () => flipped(read('a.tar.xz'), read('a.tar.xz').length >> 1),
      'damaged',
    ],
    ['with a flipped bit in a header', 'flip.tar', () => flipped(read('a.tar'), 513), 'damaged'],
    [
      'of another kind',
      'other.tar',
      () => Buffer.from('a letter to nobody\n'.repeat(100)),
      'damaged',
      'corrupt or not a tar',
    ],
    ['of folders alone', 'hollow.tar.gz', () => read('hollow.tar.gz'), 'empty', 'contains no files'],
    ['of no member', 'none.tar', () => Buffer.alloc(10_240), 'empty', 'empty: it has no members'],
    ['of no byte', 'zero.tar.gz', () => Buffer.alloc(0), 'empty', '0 bytes'],
  ])('%s fails before anything is restored', async (_name, name, bytes, fault, why = '') => {
    const found = await bench.probe({ ...probe, at: write(name, bytes()), level: 'restored' });
    expect(found.summary).toContain(why);
    expect(found).toMatchObject({ outcome: 'fail', evidence: { fault } });
  });

  it.each(['gnu', 'posix --sparse-version=0.0', 'posix --sparse-version=0.1', 'posix --sparse-version=1.0'])(
    'with a sparse file and long names restores: %s',
    async (format) => {
      mkdirSync(at('holes'), { recursive: true });
      const long = 'n'.repeat(180);
      writeFileSync(join(at('holes'), long), 'x');
      const file = openSync(at('holes/disk'), 'w');
      for (let part = 0; part < 30; part++) writeSync(file, 'data', part * 100_000);
      ftruncateSync(file, 4_000_000);
      closeSync(file);
      execFileSync('tar', ['-S', ...`--format=${format}`.split(' '), '-cf', at('sparse.tar'), '-C', at('holes'), '.']);
      expect(read('sparse.tar').length).toBeLessThan(1_000_000);
      const found = await bench.probe({
        ...probe,
        at: 'sparse.tar',
        level: 'asserted',
        assert: [
          { query: 'size disk', number: { equals: 4_000_000 } },
          { query: `read ${long}`, stdout: { equals: 'x' } },
        ],
      });
      expect(found.summary).toContain(TEXTS.contentAsExpected);
    },
  );

  it('concatenated from two restores both, and names its latest file', async () => {
    execFileSync('tar', [
      '--mtime=2026-04-01T00:00:00Z',
      '-cf',
      at('more.tar'),
      '-C',
      at('system'),
      'etc/version',
      '--transform=s/version/edition/',
    ]);
    write('joined.tar', Buffer.concat([read('more.tar'), read('a.tar')]));
    expect(
      await bench.probe({
        ...probe,
        at: 'joined.tar',
        level: 'asserted',
        assert: [{ query: 'count etc/edition', number: { equals: 1 } }, TENANTS],
      }),
    ).toMatchObject({ outcome: 'pass' });
    expect(await bench.probe({ ...probe, at: 'more.tar', level: 'listed' })).toMatchObject({
      evidence: { newest_file: '2026-04-01T00:00:00.000Z' },
    });
  });

  it('with an unsupported compression is not verified', async () => {
    expect(
      await bench.probe({ ...probe, at: write('a.7z', Buffer.from('377abcaf271c0004', 'hex')), level: 'restored' }),
    ).toMatchObject({ outcome: 'unknown', evidence: { reason: 'unsupported' } });
    expect(
      await bench.probe({ ...probe, at: 'a.tar.xz', level: 'restored' }, { env: { PATH: '/nowhere' } }),
    ).toMatchObject({ outcome: 'unknown', evidence: { reason: 'tool-missing' } });
    expect(
      await bench.probe({ ...probe, at: 'a.tar', level: 'restored' }, { env: { PATH: '/nowhere' } }),
    ).toMatchObject({ outcome: 'pass' });
  });

  it('with a path traversal is rejected, and nothing is written outside', async () => {
    const archive = pack();
    archive.entry({ name: '../../owned' }, 'owned');
    archive.entry({ name: 'innocent' }, 'x');
    archive.finalize();
    const chunks: Buffer[] = [];
    for await (const chunk of archive) if (Buffer.isBuffer(chunk)) chunks.push(chunk);
    const found = await bench.probe({ ...probe, at: write('evil.tar', Buffer.concat(chunks)), level: 'restored' });
    expect(found.summary).toContain('would be extracted outside the target folder');
    expect(found.outcome).toBe('fail');
    expect(existsSync(at('data/owned'))).toBe(false);
  });

  it('cannot escape the folder through a link', async () => {
    const archive = pack();
    archive.entry({ name: 'out', type: 'symlink', linkname: bench.folder });
    archive.entry({ name: 'out/owned' }, 'owned');
    archive.finalize();
    const chunks: Buffer[] = [];
    for await (const chunk of archive) if (Buffer.isBuffer(chunk)) chunks.push(chunk);
    expect(
      (await bench.probe({ ...probe, at: write('link.tar', Buffer.concat(chunks)), level: 'restored' })).outcome,
    ).toBe('fail');
    expect(existsSync(at('owned'))).toBe(false);
  });

  it('fails its content checks with a wrong file count or a rotated key', async () => {
    const few = await bench.probe({
      ...probe,
      at: 'a.tar.gz',
      level: 'asserted',
      assert: [{ ...TENANTS, number: { min: 41 } }],
    });
    expect(few).toMatchObject({ outcome: 'fail', evidence: { level: 'restored', fault: 'wrong-content' } });
    const rotated = makeBench({ master_key: 'a key from after the rotation' });
    const wrong = await rotated.probe({
      ...probe,
      at: at('a.tar.gz'),
      level: 'key-proven',
      assert: [TENANTS],
      key: PROOF,
    });
    rotated.remove();
    expect(wrong).toMatchObject({ outcome: 'fail', evidence: { level: 'asserted', fault: 'wrong-key' } });
  });

  it('that is too old is reported as such, verified or not', async () => {
    expect(
      await bench.probe(
        { ...probe, at: 'a.tar.gz', level: 'restored', max_age: '26h' },
        { clock: clockAhead(27 * 3600) },
      ),
    ).toMatchObject({ outcome: 'fail', evidence: { level: 'restored', fault: 'too-old' } });
    expect(await bench.probe({ ...probe, at: 'nothing-*.tar', level: 'seen' })).toMatchObject({
      outcome: 'fail',
      evidence: { fault: 'missing' },
    });
  });

  it('leaves nothing behind', () => {
    expect(readdirSync(join(bench.folder, 'data', 'scratch'))).toEqual([]);
  });
});
