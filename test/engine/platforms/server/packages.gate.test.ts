import { spawnSync } from 'node:child_process';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { formatStatus, parseStatus } from '../../../../electron/engine/platforms/server/dpkg/database.ts';
import { planPackages } from '../../../../electron/engine/platforms/server/dpkg/plan-packages.ts';
import { compareVersions } from '../../../../electron/engine/platforms/server/dpkg/versions.ts';
import { isLongRun } from '../../../support/property-seed.ts';
import { OWN_PACKAGE_PATTERN } from '../../../../electron/engine/platforms/server/name-patterns.ts';
import { runPlanner } from '../../../support/merge-planners.ts';

/** Each entry is "NAME VERSION; FIELD; FIELD". */
function statusOf(entries: readonly string[]): string {
  const paragraphs = entries.map((entry) =>
    entry.replace(' ', '\nStatus: install ok installed\nVersion: ').replaceAll('; ', '\n'),
  );
  return paragraphs.map((paragraph) => `Package: ${paragraph}\n\n`).join('');
}

/** A recovery script must make the same plan. */
function plan(production: string[], target: string[]): Record<string, string> {
  const { copied, removed, skipped, broken } = planPackages(
    parseStatus(statusOf(production)),
    parseStatus(statusOf(target)),
  );
  const read = runPlanner('plan-packages.pl', [OWN_PACKAGE_PATTERN], {
    production: { status: statusOf(production), diversions: '' },
    target: { status: statusOf(target), diversions: '' },
  });
  for (const [list, packages] of Object.entries({ copied, removed, skipped, broken }))
    expect(read(`.plan/${list}`).match(/.+/gu) ?? [], list).toEqual(packages.map(({ id }) => id));
  const lists = Object.entries({ copied, removed, skipped, broken }).filter(([, packages]) => packages.length > 0);
  return Object.fromEntries(lists.map(([list, packages]) => [list, packages.map(({ id }) => id).join(' ')]));
}

const version = fc.stringMatching(/^(?:1:)?1[019.~+aZ]{0,4}(?:-[01~a.]{1,3})?$/u);

it('orders versions in the same way in a recovery script', () => {
  const packages = fc.sample(version, 1_000).map((one, index) => `p${index % 500} ${one}`);
  expect(plan(packages.slice(0, 500), packages.slice(500))).toHaveProperty('copied');
});

it.runIf(spawnSync('dpkg', ['--version']).status === 0)('orders versions as dpkg does', () => {
  const agrees = fc.property(version, version, (a, b) => {
    const operator = ['lt', 'eq', 'gt'][compareVersions(a, b) + 1] ?? '';
    expect(spawnSync('dpkg', ['--compare-versions', a, operator, b]).status).toBe(0);
  });
  fc.assert(agrees, { numRuns: isLongRun ? 3_000 : 100 });
});

it("writes dpkg's status as it was, and ignores obsolete configuration files", () => {
  const sum = '0'.repeat(32);
  const text = statusOf([
    `lib 1; Multi-Arch: same; Architecture: i386; Conffiles:;  /etc/a b ${sum};  /etc/c ${sum} obsolete`,
  ]);
  expect(parseStatus(text)).toMatchObject([{ id: 'lib:i386', conffiles: ['/etc/a b'] }]);
  expect(formatStatus(parseStatus(text))).toBe(text);
});

describe('the packages of a merge', () => {
  const MAILER = 'Provides: mta; Conflicts: mta';

  it('are those that are missing or newer, apart from the kernel and the network', () => {
    const production = ['a 2', 'b 1', 'c 1', 'd 1', 'linux-image-amd64 6', 'netplan.io 1'];
    expect(plan(production, ['a 1', 'b 2', 'c 1'])).toEqual({ copied: 'a d' });
  });

  it('keep the older version of a source if a package of either side requires it', () => {
    const libc = (version: number): string[] => [
      `libc ${version}; Source: glibc`,
      `libc-bin ${version}; Source: glibc; Depends: libc (= ${version})`,
    ];
    const withHeaders = [...libc(1), 'libc-dev 1; Depends: libc (= 1)'];
    expect(plan(withHeaders, libc(2))).toEqual({ copied: 'libc libc-bin libc-dev' });
    expect(plan(libc(2), withHeaders)).toEqual({});
  });

  it('replace a conflicting one, but not what can use the replacement', () => {
    const target = [
      'exim4 1; Depends: exim4-daemon',
      `exim4-daemon 1; Depends: exim4-base; ${MAILER}`,
      'exim4-base 1; Depends: exim4-config',
      'exim4-config 1; Conflicts: postfix',
      'mailx 1; Depends: exim4 | mta',
    ];
    expect(plan([`postfix 1; ${MAILER}`], target)).toEqual({
      copied: 'postfix',
      removed: 'exim4 exim4-daemon exim4-base exim4-config',
    });
  });

  it('never remove what the login needs', () => {
    const target = ['openssh-server 1; Depends: crypto', 'crypto 1'];
    expect(plan(['other-crypto 1; Conflicts: crypto'], target)).toEqual({ skipped: 'other-crypto' });
  });

  it('name a dependency that only the internet can satisfy', () => {
    expect(plan(['driver 1; Depends: linux-headers-6', 'linux-headers-6 1'], [])).toEqual({
      copied: 'driver',
      broken: 'driver',
    });
  });
});
