import { describe, expect, it } from 'vitest';
import { commandLines, formatShellScript } from '../../renderer/src/command-line.ts';
import { parseRoles } from '../../renderer/src/screens/people/EnrolDialog.tsx';
import { describeAssertion } from '../../electron/contract/describe-assertion.ts';
import { zoneUnlessUtc } from '../../electron/contract/laptop-time.ts';
import {
  formatAgainstTarget,
  formatHourMinute,
  formatLocalTime,
  formatLongDay,
  formatShortDay,
  formatStepClock,
  formatUntilDue,
} from '../../renderer/src/wording.ts';
import { formatRoughDuration } from '../../electron/contract/wording.ts';

const NOW = Date.parse('2026-09-11T09:42:18Z');
const text = (argv: string[]): string =>
  commandLines(argv)
    .map((line) => line.map((piece) => (piece.kind === 'text' ? piece.text : `[${piece.kind} ${piece.text}]`)).join(''))
    .join('\n');

describe('formatted times', () => {
  it('are in UTC, with the local time alongside', () => {
    expect(formatHourMinute('2026-09-11T23:05:00+02:00')).toBe('21:05');
    expect(formatLocalTime(NOW, 'Europe/Berlin')).toBe('11:42 Berlin');
    expect(formatLongDay(NOW)).toBe('Fri 11 Sep 2026');
    expect([formatShortDay(NOW, NOW), formatShortDay('2027-01-09T00:00:00Z', NOW)]).toEqual(['11 Sep', '9 Jan 2027']);
  });

  it('omit the local time if it is UTC', () => {
    const { TZ } = process.env;
    try {
      process.env['TZ'] = 'UTC';
      expect(zoneUnlessUtc(NOW)).toBeNull();
      process.env['TZ'] = 'Europe/Berlin';
      expect(zoneUnlessUtc(NOW)).toBe('Europe/Berlin');
    } finally {
      if (TZ === undefined) delete process.env['TZ'];
      else process.env['TZ'] = TZ;
    }
  });

  it('show human-readable durations', () => {
    expect([59, 61, 7_300, 200_000].map(formatRoughDuration)).toEqual(['59 s', '1 min', '2 h', '2 d']);
    expect([42, 1_451, 5_047].map(formatStepClock)).toEqual(['0:42', '24:11', '1:24:07']);
    expect([formatUntilDue('2026-09-11T09:46:20Z', NOW), formatUntilDue('2026-09-11T09:39:00Z', NOW)]).toEqual([
      'in 4 min',
      '3 min overdue',
    ]);
    expect([3_600, 3_600.2, 3_612, 3_660].map((seconds) => formatAgainstTarget(seconds, 3_600))).toEqual([
      '1 h of 1 h',
      '1 h and 1 s of 1 h',
      '1 h and 12 s of 1 h',
      '1 h 1 min of 1 h',
    ]);
    expect([formatAgainstTarget(1_200, 7_200), formatAgainstTarget(null, 60), formatAgainstTarget(90, null)]).toEqual([
      '20 min of 2 h',
      'not measured',
      '1 min 30 s, no objective',
    ]);
  });
});

describe('a command', () => {
  it('quotes braces, and names that only look like placeholders', () => {
    for (const name of ['{a,b}', '{{$(id)}}', '‹secret `id`›']) {
      expect(text(['ls', name])).toBe(`ls '${name}'`);
      expect(formatShellScript([['ls', name]], {})).toBe(`ls '${name}'`);
    }
    expect(text(['ssh', 'db', "ls '$a'"])).toBe(String.raw`ssh db 'ls '\''$a'\'''`);
  });

  it('is quoted only where a shell would need it', () => {
    expect(text(['psql', '-d', 'my db', '--file=/a/b.sql', '', "it's"])).toBe(
      "psql -d 'my db' --file=/a/b.sql '' 'it'\\''s'",
    );
  });

  it('shows shell metacharacters as literals', () => {
    expect(text(['echo', '$(reboot)', '`x`', 'a;b', 'a\u202Eb'])).toBe("echo '$(reboot)' '`x`' 'a;b' 'a‹U+202E›b'");
  });

  it('highlights secrets and parameters', () => {
    expect(text(['tool', '--key=‹secret master_key, 44 bytes›', '{{restore_to}}', '{{secret_file:pg}}'])).toBe(
      'tool --key=[secret secret, 44 bytes] [param restore_to] [secret file containing pg]',
    );
  });

  it('wraps before it overflows the column', () => {
    const lines = text([
      'aws',
      'rds',
      'failover-db-cluster',
      '--db-cluster-identifier',
      'kredete-cluster',
      '--target-db-instance-identifier',
      'kredete-standby',
    ]).split('\n');
    expect(lines.length).toBe(2);
    expect(lines[0]?.endsWith(' \\')).toBe(true);
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(76);
  });
});

describe("an assertion's description", () => {
  it.each([
    [{ stdout: { contains: 'ok' } }, 'the output contains "ok"'],
    [{ number: { min: 41 } }, 'the numeric output is at least 41'],
    [{ json: '/status', equals: 'green' }, '/status in the JSON output is "green"'],
    [{ file: '/a', min_size: '1GB' }, 'the file /a exists, is at least 1GB in size'],
    [
      { run: ['psql', '-c', 'x'], expect: { number: { equals: 1 } } },
      'psql -c x exits with 0, and the numeric output is 1',
    ],
    [{ run: ['true'] }, 'true exits with 0'],
    [{ stdout: { equals: 'x' }, title: 'Every tenant is back' }, 'Every tenant is back'],
  ])('%#', (assertion, words) => {
    expect(describeAssertion(assertion)).toBe(words);
  });
});

describe('typed roles', () => {
  it('are split into words and deduplicated', () => {
    expect(parseRoles(' operator, dba;dba  vp-engineering ')).toEqual({
      roles: ['operator', 'dba', 'vp-engineering'],
      problem: null,
    });
  });
  it('are rejected if they would be invalid in a runbook', () => {
    expect(parseRoles('Operator').problem).toContain('“Operator”');
  });
});

describe('a command to type on another machine', () => {
  it('is prefixed with its environment, and quoted for the shell', () => {
    expect(
      formatShellScript([['psql', '-c', "SELECT 'a b'", '']], {
        PGHOST: 'db.example',
        PGPASSWORD: '‹secret pg, 9 bytes›',
      }),
    ).toBe("PGHOST=db.example PGPASSWORD='‹secret pg, 9 bytes›' psql -c \\\n    'SELECT '\\''a b'\\''' ''");
  });

  it('wraps if it is long, and keeps its pipeline stages', () => {
    expect(
      formatShellScript(
        [
          ['pg_dump', '--host', 'db.example.test', '--format', 'custom', '--file', '/media/kit/dumps/keycloak.dump'],
          ['gzip', '-9'],
        ],
        {},
      ),
    ).toBe('pg_dump --host db.example.test --format custom --file \\\n    /media/kit/dumps/keycloak.dump |\ngzip -9');
  });
});

it('shows a command that works when it is pasted: no unset SSH option, and Go templates as text', () => {
  const ssh = ['ssh', '-oSetEnv=BLACKSTART_PLACE=a', '-p', '', '-i', 'key', '--', 'root@new', 'true'];
  expect(text(ssh)).toBe('ssh -oSetEnv=BLACKSTART_PLACE=a -i key -- root@new true');
  expect(formatShellScript([ssh], {})).toBe(text(ssh));
  expect(text(['ssh', '-p', '', '--', 'new'])).toBe("ssh -p '' -- new");
  expect(text(['docker', '--format={{.Id}}', '{{json .State}}', '{{image}}'])).toBe(
    "docker '--format={{.Id}}' '{{json .State}}' [param image]",
  );
});
