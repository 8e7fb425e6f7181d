/** Mutates a server's answers to the readers that parse while they ask. */
import { it } from 'vitest';
import { TlsSurvey } from '../../../electron/contract/add-system.ts';
import { AbsolutePath } from '../../../electron/contract/snapshot.ts';
import { SnapshotSettings } from '../../../electron/contract/system.ts';
import { MeasuredFiles, TreeEntry } from '../../../electron/engine/comparison/files/measured.ts';
import { MeasuredServices } from '../../../electron/engine/comparison/services/measured.ts';
import { measureLayer } from '../../../electron/engine/platforms/compose/measure/files.ts';
import { listContainers } from '../../../electron/engine/platforms/compose/measure/services.ts';
import { parseContainers } from '../../../electron/engine/platforms/compose/read/inspect.ts';
import { JobHost } from '../../../electron/engine/platforms/jobs/read/job-host.ts';
import { listTimers } from '../../../electron/engine/platforms/jobs/read/list-jobs.ts';
import { ScriptWalk } from '../../../electron/engine/platforms/jobs/read/script-walk.ts';
import { readDetails } from '../../../electron/engine/snapshots/sources/measure/files/read-details.ts';
import type { MeasureRequest } from '../../../electron/engine/snapshots/sources/measure/request.ts';
import { measureMounts } from '../../../electron/engine/snapshots/sources/measure/services/measure-services.ts';
import type { ProductionHost } from '../../../electron/engine/snapshots/sources/production-host.ts';
import { SURVEY, surveyServer } from '../../../electron/engine/snapshots/sources/survey-server.ts';
import { answeringShell, withAnswers } from '../../support/answering-host.ts';
import { expectNoStrayValue, fuzz, fuzzText, type TextParser, withOtherJson } from '../../support/fuzz.ts';
import { sampleReading } from '../../support/snapshots.ts';
import { sourceFolder } from '../../support/source-folder.ts';

/** Separates the answers in a sample. */
const NEXT = '\f';
const reading = await sampleReading();
const request: MeasureRequest = {
  deployment: reading.deployment,
  settings: SnapshotSettings.parse({ compose: '/srv/shop/compose.yaml', on: 'server' }),
  key: Buffer.alloc(32),
  site: 'production',
  references: [],
  addresses: new Map(),
  now: 1_790_000_000_000,
  signal: new AbortController().signal,
};
const CONTAINER = {
  Id: 'a'.repeat(64),
  Name: '/web',
  Image: 'b'.repeat(64),
  RestartCount: 1,
  State: {
    Running: true,
    Status: 'running',
    Pid: 7,
    StartedAt: '2026-09-01T02:00:00Z',
    Health: { Status: 'unhealthy', Log: [{ Output: 'refused' }] },
  },
  Config: { Image: 'web:2', Labels: { caddy: 'shop.example.com' }, Healthcheck: { Test: ['CMD-SHELL', 'true'] } },
  HostConfig: { NetworkMode: 'edge', RestartPolicy: { Name: 'always' } },
  Mounts: [{ Type: 'volume', Name: 'data', Source: '/srv/data', Destination: '/data', RW: true }],
  NetworkSettings: {
    Ports: { '80/tcp': [{ HostIp: '::', HostPort: '8080' }] },
    Networks: { edge: { IPAddress: '192.0.2.2' } },
  },
};
const SERVICE = { containers: JSON.stringify([CONTAINER]), processes: 'now 1790000000\nuser 33 33 0000\n' };

async function readServices(host: ProductionHost): Promise<unknown> {
  const instances = await listContainers(host, request.deployment);
  if ('unmeasured' in instances) return instances;
  const measured = instances.map(async (instance) => {
    const mounts = await measureMounts(host, { ...request, site: 'rehearsal' }, instance);
    return { ...instance.status, mounts, users: [], ports: null, connected_to: [], uses_internet: false };
  });
  return [instances, MeasuredServices.parse(await Promise.all(measured))];
}

async function readLayers(host: ProductionHost): Promise<MeasuredFiles> {
  const answer = { status: 0, stdout: Buffer.from(SERVICE.containers), stderr: '', isRefused: false };
  const containers = parseContainers(answer, 'docker', host.address);
  const layers = await Promise.all(containers.map((container) => measureLayer(host, request, 'web', container)));
  return MeasuredFiles.parse(layers.flat());
}

/** Every script below /opt has this text, so it also calls itself. */
function walkScript(text: string): Promise<unknown> {
  const trace = (path: string): string => (/^\/opt\/.*\.sh$/u.test(path) ? `//81ed 0 0 9 1 ${path}\n` : '');
  const job = { name: 'job', kind: 'crontab', file: '/etc/crontab', user: 'root', schedule: 'daily' } as const;
  return withAnswers({ trace, read: text, accounts: 'root:0:0:/root:/bin/sh' }, async (host) => {
    const walk = new ScriptWalk(new JobHost(host), () => false);
    await walk.run({ ...job, isPaused: false, commands: ['/opt/job.sh'], variables: {}, folder: '/', settings: [] });
    const paths = [...walk.paths.keys()].filter((path) => path !== '/');
    return [AbsolutePath.array().parse(paths), walk.backups, walk.needs, walk.assignments];
  });
}

it.each<TextParser>([
  {
    name: "a job's script",
    sample: `#!/bin/sh
HOME=/home/kim; export RESTIC_REPOSITORY="\${REPO:-/mnt/restic}"
cd "$(dirname "$0")" && . ./env
sudo -u www sh -c 'python3 -m tidy' >> ~/job.log
docker run --rm -v /srv/a:/a tools:1 sum
flock /run/a restic backup /srv/*/data || /opt/job.sh
`,
    finds: '"destination":"/mnt/restic"',
    read: walkScript,
  },
  {
    name: 'a systemd timer',
    sample: [
      'Id=sum.timer\nLoadState=loaded\nActiveState=active\nFragmentPath=/etc/systemd/system/sum.timer\nTriggers=sum.service\n\nId=sum.service\nLoadState=loaded\nType=oneshot\nWants=sum.service\n',
      'ExecStart={ path=/bin/sh ; argv[]=/bin/sh -c /opt/sum ; ignore_errors=no }\nEnvironment=A=1 "B=2 3"\nWorkingDirectory=/opt\n',
      '[Unit]\nOnFailure=mail@%n.service\n[Timer]\nOnCalendar=*-*-* 2:30:00\nOnBootSec=5min\n',
    ].join(NEXT),
    finds: 'daily at 02:30',
    read(text) {
      const [units = '', unit = '', unit_text = ''] = text.split(NEXT);
      const answers = { systemd: 'systemd 252', units, unit, unit_text };
      return withAnswers(answers, (host) => listTimers(new JobHost(host), []));
    },
  },
  {
    name: "a container's health and ports",
    sample: SERVICE.containers,
    finds: '"diagnosis":"refused"',
    regressions: [['8080', 'x']],
    read: (containers) => withAnswers({ ...SERVICE, containers }, readServices),
  },
  {
    name: "a service's write access",
    sample: '/\n/uploads\n/uploads/a b.pdf\n',
    finds: '"path":"uploads/a b.pdf"',
    read: (write_access) => withAnswers({ ...SERVICE, write_access }, readServices),
  },
  {
    name: "the files in a container's layer",
    sample: '//81a4 0 0 12 1789000000 /proc/7/root/app/2026/a.pdf\n//81ed 0 0 9 1789000000 /proc/7/root/usr/bin/jq\n',
    finds: '"evidence":"documents"',
    read: (changed_files) => withAnswers({ changed_files }, readLayers),
  },
  {
    name: 'the output of "docker diff"',
    sample: 'C /app\nA /app/shop.sqlite\nD /app/old\n',
    finds: '"evidence":"database"',
    read: (changes) => withAnswers({ changes }, readLayers),
  },
  {
    name: 'a list of digests and times',
    sample: `${'c'.repeat(64)}  ./a\0${NEXT}1780000000.5 1790000000.000 ./a\0`,
    finds: '"digest"',
    async read(text) {
      const [file_digests = '', file_times = ''] = text.split(NEXT);
      const times = { mtime: 0, ctime: request.now, since: 0 };
      const entry: TreeEntry = { path: 'a', type: 'file', size: 1, uid: 0, gid: 0, mode: 0o644, ...times };
      const wanted = { digests: [entry], births: [entry], attributes: [] };
      await withAnswers({ file_digests, file_times }, (host) => readDetails(host, '/srv', wanted, request.key));
      return TreeEntry.parse(entry);
    },
  },
  {
    name: "a server's survey",
    sample: [
      `LISTEN 0 9 *:443 *:* users:(("nginx"\n 0: 00000000:01BB \n 1: ${'0'.repeat(32)}:0050 \ncontainer web 0.0.0.0:81-82->80-81/tcp\n`,
      '127.0.0.1:443 tls\nlocalhost:80 plain\n',
      '1790000000\n1780000000\n',
    ].join(NEXT),
    finds: '"owner":"nginx"',
    async read(text) {
      const [listeners = '', handshakes = '', modified = ''] = text.split(NEXT);
      const shell = answeringShell(SURVEY, { listeners, handshakes, modified });
      const survey = await surveyServer({ folder: sourceFolder({}), place: 'laptop', shell }, reading, request.signal);
      return [TlsSurvey.parse(survey.tls), survey.secrets];
    },
  },
])('$name gives usable values', fuzzText);

it('a container with other values gives a valid measurement', () =>
  fuzz(withOtherJson([CONTAINER]), { rounds: 100 }, async (json) => {
    const found = await withAnswers({ ...SERVICE, containers: json.toString() }, readServices);
    expectNoStrayValue(found);
  }));
