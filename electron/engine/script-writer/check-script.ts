/** The scripts that check the new server and the old one before a rebuild changes anything. */
import type { Snapshot, Workload } from '../../contract/snapshot.ts';
import { dataFolders, HostFacts, inspectionScript } from '../rebuild/host-facts.ts';
import type { HostPlatform } from '../rebuild/platform.ts';
import { machinesOf, processorOfPlatform } from '../snapshots/store/processors.ts';
import type { Rebuild } from './recorder.ts';
import { failWith, quote, quoteAll, shellScript } from './shell-syntax.ts';
import { modelOf } from '../runbooks/system-file/platforms/models.ts';

const SERVER_IS_READY = 'The server is ready.';

export const publishedPorts = ({ workloads }: Pick<Snapshot, 'workloads'>): Workload['ports'] =>
  workloads.flatMap(({ ports, is_running }) => (is_running ? ports : []));

const problem = (text: string): string => `problem ${quote(text)}`;
/** The patterns match the lines that the inspection prints. */
export const demand = (pattern: string, text: string): string => `has ${quote(pattern)} || ${problem(text)}`;
export const refuse = (pattern: string, text: string): string => `! has ${quote(pattern)} || ${problem(text)}`;

export const NOT_ROOT = demand('^uid 0$', 'The login is not root.');
const OCCUPIED = 'The server already holds this system or its files. Use an empty server.';

function portTests(snapshot: Snapshot): string[] {
  return publishedPorts(snapshot).map(({ port, protocol }) => {
    const hex = port.toString(16).toUpperCase().padStart(4, '0');
    // The rebuild takes over a port that a unit of the system holds, such as a proxy from a package.
    return `has '^held ${hex}' || ${refuse(`^${protocol} .*:${hex}$`, `Port ${port}/${protocol} is in use.`)}`;
  });
}

function diskTest({ procedure, snapshot, settings }: Rebuild, platform: HostPlatform): string {
  const { diskNeeds } = platform.judge({ snapshot, settings, store: procedure.facts.store, facts: new HostFacts('') });
  const ofFolders = dataFolders(snapshot).map(
    ({ id, size }, index) => [`folder-${index}`, settings.exclude?.[id] === undefined ? (size ?? 0) : 0] as const,
  );
  const needs = [...ofFolders, ...Object.entries(diskNeeds)].map(
    ([label, bytes]) => `need["${label}"] = ${Math.ceil(bytes / 1024)};`,
  );
  const program = `BEGIN { ${needs.join(' ')} } $1 == "disk" && $5 != "" { sum[$3] += need[$2]; delete need[$2]; free[$3] = $4; at[$3] = $5 } END { for (n in need) rest += need[n]; if (rest) printf "The free space for %d MiB could not be read. ", rest / 1024; for (d in sum) if (sum[d] > free[d]) printf "%s has %d MiB free, and needs %d MiB. ", at[d], free[d] / 1024, sum[d] / 1024 }`;
  return `full=$(printf '%s\\n' "$facts" | awk ${quote(program)}); [ -z "$full" ] || problem "$full"`;
}

/** Runs the inspection of a rebuild, and lists every problem. */
export function checkScript(rebuild: Rebuild, platform: HostPlatform, softwareTests: readonly string[]): string {
  const { snapshot } = rebuild;
  const processor = processorOfPlatform(snapshot.host?.platform ?? '');
  return shellScript([
    `facts=$(${quoteAll(['sh', '-c', inspectionScript(snapshot, platform.inspection(snapshot))])})`,
    `has() { printf '%s\\n' "$facts" | grep -Eq -- "$1"; }`,
    `status=0; problem() { printf '%s\\n' "$1" >&2; status=1; }`,
    ...(/^\w+$/u.test(processor)
      ? [demand(`^machine (${machinesOf(processor).join('|')})$`, `The processor is not ${processor}.`)]
      : []),
    ...['tar', 'xargs', 'find', 'useradd', 'runuser'].map((name) =>
      refuse(`^missing ${name}$`, `${name} is not installed.`),
    ),
    ...softwareTests,
    // Every new server has some of a whole server's files and ports.
    ...(modelOf(snapshot).isWholeServer === true
      ? []
      : [
          refuse('^(container|volume|bound|configured|filled|remote|database|site) ', OCCUPIED),
          ...new Set(portTests(snapshot)),
        ]),
    diskTest(rebuild, platform),
    '[ $status = 0 ]',
    `echo "$facts" | awk '$1 == "ip" && $2 !~ /^(127[.]|::1|fe80:)/ { print "The server has the address", $2, $3 }'`,
    `echo ${quote(SERVER_IS_READY)}`,
  ]);
}

const OLD_SITE_IS_SILENT = 'The old server does not answer.';

/** curl reports a connection time for any TCP port that accepts, whatever it serves. */
export function oldSiteScript(host: string, ports: readonly number[]): string {
  const address = host.includes(':') ? `[${host}]` : host;
  return shellScript([
    `command -v curl >/dev/null || ${failWith('curl is not installed.')}`,
    ...ports.map((port) => {
      const ask = ['curl', '-sg', '--noproxy', '*', '-m', '5', '-o', '/dev/null', '-w', '%{time_connect}'];
      const answers = failWith(`The old server still answers at ${host} on port ${port}. Stop or fence it.`);
      return `case $(${quoteAll([...ask, `http://${address}:${port}/`])}) in *[1-9]*) ${answers} ;; esac`;
    }),
    `echo ${quote(OLD_SITE_IS_SILENT)}`,
  ]);
}
