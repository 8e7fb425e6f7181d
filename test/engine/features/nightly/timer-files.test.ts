import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { TimerSystem } from '../../../../electron/contract/nightly.ts';
import { planTimer } from '../../../../electron/engine/features/nightly/timer-files.ts';

const PLACE = { name: 'nightly', home: '/h', configDir: '/h/.config', dataDir: "/h/Kim's 5%", uid: 501 };
const JOB = { at: '4:08', argv: ['/opt/black start', 'R&D "$x" 5%\\'], path: '/bin' };

describe('scheduler file generation', () => {
  it.each([
    ['systemd', String.raw`"/opt/black start" "R&D \"$$x\" 5%%\\"`, '*-*-* 04:08:00'],
    [
      'cron',
      String.raw`'/opt/black start' 'R&D "$x" 5%\'`,
      String.raw`8 4 * * * /bin/sh '/h/Kim'\''s 5'\%'/nightly.sh'`,
    ],
    ['launchd', String.raw`<string>R&#38;D "$x" 5%\</string>`, '<integer>4</integer><key>Minute</key><integer>8<'],
    ['task-scheduler', String.raw`<Arguments>"R&#38;D \"$x\" 5%\\"<`, 'T04:08:00<'],
  ] as const)('writes command and time as %s reads them', (system, command, time) => {
    const { files, cronLine } = planTimer(system, PLACE, JOB);
    const written = [...files.map(({ text }) => text), cronLine].join('\n');
    expect(written).toContain(command);
    expect(written).toContain(time);
  });

  it.runIf(process.platform !== 'win32')('writes a property list that Python can parse', () => {
    const argv = [...JOB.argv, '<été>'];
    const input = planTimer('launchd', PLACE, { ...JOB, argv }).files[0]?.text;
    const script = 'import json, plistlib, sys; print(json.dumps(plistlib.loads(sys.stdin.buffer.read())))';
    expect(JSON.parse(execFileSync('python3', ['-c', script], { input, encoding: 'utf8' }))).toEqual({
      Label: 'nightly',
      ProgramArguments: argv,
      EnvironmentVariables: { PATH: '/bin' },
      StartCalendarInterval: { Hour: 4, Minute: 8 },
      StandardOutPath: "/h/Kim's 5%/nightly.log",
      StandardErrorPath: "/h/Kim's 5%/nightly.log",
    });
  });

  it.each(TimerSystem.options)('refuses a wrong time and a line break for %s', (system) => {
    expect(() => planTimer(system, PLACE, { ...JOB, at: '24:00' })).toThrow('not a valid time of day');
    expect(() => planTimer(system, PLACE, { ...JOB, argv: ['a\nb'] })).toThrow('line break');
  });
});
