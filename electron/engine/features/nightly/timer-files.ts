/** Generates the files and commands that each scheduler needs for a nightly job. No side effects. */
import { posix, win32 } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { TimerSystem } from '../../../contract/nightly.ts';
import { shellText } from '../../../contract/quoting.ts';

export interface TimerContext {
  /** Unique per data folder. */
  name: string;
  home: string;
  configDir: string;
  dataDir: string;
  uid: number;
}

export interface TimerJob {
  /** Local time as `HH:MM`. */
  at: string;
  argv: readonly string[];
  /** Schedulers start jobs with a minimal PATH that lacks most database tools. */
  path: string;
  /** The time limit passed in `argv`, if any. */
  limit_s?: number | undefined;
}

type Argv = readonly string[];

export interface TimerPlan {
  files: { path: string; text: string; encoding: 'utf8' | 'utf16le' }[];
  cronLine: string | null;
  enable: Argv[];
  disable: Argv[];
  /** Exits with 0 if the schedule is installed. For cron, it prints the crontab. */
  query: Argv;
  /** Tells the user how the scheduler handles missed runs. */
  note: string;
}

/** Leaves room for the scheduler's grace period, so a run always ends before the next one starts. */
export const NIGHTLY_RUN_LIMIT_S = 22 * 3600;
const TITLE = 'Blackstart nightly restore tests';
const LOG_FILE = 'nightly.log';

/** @throws EngineError `usage` for an invalid time, or `refused` for a value that schedulers do not support. */
export function planTimer(system: TimerSystem, place: TimerContext, job: TimerJob): TimerPlan {
  const [, hour, minute] = /^([01]?\d|2[0-3]):([0-5]\d)$/u.exec(job.at) ?? [];
  if (hour === undefined || minute === undefined)
    throw new EngineError('usage', `"${job.at}" is not a valid time of day.`, {
      hint: 'Use the format HH:MM, for example 03:30.',
    });
  if ([...job.argv, job.path, place.dataDir].some((word) => /\p{Cc}/u.test(word)))
    throw new EngineError('refused', 'A path or value for the schedule contains a line break or control character.', {
      hint: 'Remove the character and try again.',
    });
  return PLANNERS[system](place, job, { hour: hour.padStart(2, '0'), minute });
}

/**
 * The command enforces its own time limit and reports the timeout. The scheduler only kills it if it hangs beyond that.
 */
const killAfterSeconds = (limit = NIGHTLY_RUN_LIMIT_S): number => limit + 300;

type Planner = (place: TimerContext, job: TimerJob, time: { hour: string; minute: string }) => TimerPlan;

const planSystemd: Planner = ({ name, configDir }, { argv, path, limit_s }, { hour, minute }) => {
  const quote = (word: string): string => `"${word.replace(/["\\]/gu, '\\$&').replaceAll('%', '%%')}"`;
  const unit = (kind: string, body: string): TimerPlan['files'][number] => ({
    path: posix.join(configDir, 'systemd', 'user', `${name}.${kind}`),
    text: `[Unit]\nDescription=${TITLE}\n\n${body}\n`,
    encoding: 'utf8',
  });
  // Run through env, because systemd rejects quotes in the executable path.
  const command = [`PATH=${path}`, ...argv].map((word) => quote(word).replaceAll('$', () => '$$')).join(' ');
  const control = (...words: string[]): Argv => ['systemctl', '--user', ...words, `${name}.timer`];
  // KillMode=mixed sends the stop signal only to Blackstart. If its child processes died first, it could report a false
  // backup failure.
  const service = `[Service]
Type=oneshot
TimeoutStartSec=${killAfterSeconds(limit_s)}
TimeoutStopSec=180
KillMode=mixed
Nice=10
ExecStart=/usr/bin/env ${command}
ExecStopPost=-/bin/sh -c '[ "$$EXIT_CODE" = exited ] || exec "$$@"' sh /usr/bin/env ${command} --report-killed`;
  return {
    files: [
      unit('service', service),
      unit(
        'timer',
        `[Timer]\nOnCalendar=*-*-* ${hour}:${minute}:00\nPersistent=true\n\n[Install]\nWantedBy=timers.target`,
      ),
    ],
    cronLine: null,
    enable: [['systemctl', '--user', 'daemon-reload'], control('enable'), control('restart')],
    disable: [control('disable', '--now')],
    query: control('is-active'),
    note: 'A missed run starts as soon as possible.',
  };
};

/** Debian's cron rejects longer commands. */
const MAX_CRON_LINE_LENGTH = 990;

const planCron: Planner = ({ name, dataDir }, { argv, path, limit_s }, { hour, minute }) => {
  const script = posix.join(dataDir, 'nightly.sh');
  // Outside quotes, `\%` works whether or not this cron implementation strips the backslash.
  const cronLine = `${Number(minute)} ${Number(hour)} * * * /bin/sh ${shellText(script).replaceAll('%', "'\\%'")} # ${name}`;
  if (cronLine.length > MAX_CRON_LINE_LENGTH)
    throw new EngineError('refused', 'The data folder path is too long for cron.', {
      hint: 'Use a shorter path.',
    });
  const log = shellText(posix.join(dataDir, LOG_FILE));
  const text = `# ${TITLE}. If a run fails, cron emails the output to this user.
umask 077
export PATH=${shellText(path)}
set -- ${argv.map(shellText).join(' ')}
limit=
command -v timeout >/dev/null && limit='timeout -s KILL ${killAfterSeconds(limit_s)}'
$limit "$@" >${log} 2>&1 && exit
status=$?
[ $status -gt 128 ] && $limit "$@" --report-killed >>${log} 2>&1
echo "Not all backups were verified, or a notification failed (exit status $status). See" ${log}
exit $status
`;
  return {
    files: [{ path: script, text, encoding: 'utf8' }],
    cronLine,
    enable: [],
    disable: [],
    query: ['crontab', '-l'],
    note: 'If the laptop is off or asleep at the scheduled time, cron skips that run.',
  };
};

const escapeXml = (text: string): string => text.replace(/[&<>]/gu, (sign) => `&#${sign.charCodeAt(0)};`);

const planLaunchd: Planner = ({ name, home, dataDir, uid }, { argv, path }, { hour, minute }) => {
  const file = posix.join(home, 'Library', 'LaunchAgents', `${name}.plist`);
  const string = (text: string): string => `<string>${escapeXml(text)}</string>`;
  const log = string(posix.join(dataDir, LOG_FILE));
  const text = `<?xml version="1.0" encoding="UTF-8"?>
<plist version="1.0">
<dict>
  <key>Label</key>${string(name)}
  <key>ProgramArguments</key><array>${argv.map(string).join('')}</array>
  <key>EnvironmentVariables</key><dict><key>PATH</key>${string(path)}</dict>
  <key>StartCalendarInterval</key>
  <dict><key>Hour</key><integer>${Number(hour)}</integer><key>Minute</key><integer>${Number(minute)}</integer></dict>
  <key>StandardOutPath</key>${log}
  <key>StandardErrorPath</key>${log}
</dict>
</plist>
`;
  return {
    files: [{ path: file, text, encoding: 'utf8' }],
    cronLine: null,
    enable: [['launchctl', 'bootstrap', `gui/${uid}`, file]],
    disable: [['launchctl', 'bootout', `gui/${uid}/${name}`]],
    query: ['launchctl', 'print', `gui/${uid}/${name}`],
    note: 'The job only runs while you are logged in. If the laptop is asleep at the scheduled time, it runs on wake.',
  };
};

const planTaskScheduler: Planner = ({ name, dataDir }, { argv, limit_s }, { hour, minute }) => {
  if (/%\w+%/u.test(argv.join(' ')))
    throw new EngineError(
      'refused',
      'A path contains a name between percent signs, which Task Scheduler would expand as a variable.',
      {
        hint: 'Use a path without percent signs.',
      },
    );
  const quote = (word: string): string => `"${word.replace(/(\\*)"/gu, '$1$1\\"').replace(/\\+$/u, '$&$&')}"`;
  const [program = '', ...rest] = argv.map(quote).map(escapeXml);
  const file = win32.join(dataDir, 'nightly-task.xml');
  const text = `\uFEFF<?xml version="1.0" encoding="UTF-16"?>
<Task version="1.2" xmlns="http://schemas.microsoft.com/windows/2004/02/mit/task">
  <RegistrationInfo><Description>${TITLE}</Description></RegistrationInfo>
  <Triggers>
    <CalendarTrigger>
      <StartBoundary>2020-01-01T${hour}:${minute}:00</StartBoundary>
      <ScheduleByDay><DaysInterval>1</DaysInterval></ScheduleByDay>
    </CalendarTrigger>
  </Triggers>
  <Settings>
    <DisallowStartIfOnBatteries>false</DisallowStartIfOnBatteries>
    <StopIfGoingOnBatteries>false</StopIfGoingOnBatteries>
    <StartWhenAvailable>true</StartWhenAvailable>
    <ExecutionTimeLimit>PT${killAfterSeconds(limit_s)}S</ExecutionTimeLimit>
  </Settings>
  <Actions><Exec><Command>${program}</Command><Arguments>${rest.join(' ')}</Arguments></Exec></Actions>
</Task>
`;
  return {
    files: [{ path: file, text, encoding: 'utf16le' }],
    cronLine: null,
    enable: [['schtasks', '/Create', '/F', '/TN', name, '/XML', file]],
    disable: [['schtasks', '/Delete', '/F', '/TN', name]],
    query: ['schtasks', '/Query', '/TN', name],
    note: 'The job only runs while you are logged in. A missed run starts as soon as possible.',
  };
};

const PLANNERS: Readonly<Record<TimerSystem, Planner>> = {
  systemd: planSystemd,
  cron: planCron,
  launchd: planLaunchd,
  'task-scheduler': planTaskScheduler,
};

/**
 * Returns the crontab with this schedule's entry replaced by `line`, or removed if `line` is null. Other lines are
 * preserved.
 */
export function replaceCronLine(table: string, name: string, line: string | null): string {
  const lines = table === '' ? [] : table.replace(/\n$/u, '').split('\n');
  return [...lines.filter((one) => !one.endsWith(` # ${name}`)), ...(line === null ? [] : [line])]
    .map((one) => `${one}\n`)
    .join('');
}
