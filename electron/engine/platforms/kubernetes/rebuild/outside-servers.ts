/** Finds and checks the new servers of the databases that run outside the cluster. */
import { describeUnacceptedKey } from '../../../../contract/host-key.ts';
import type { RebuildFinding } from '../../../../contract/rebuild.ts';
import type { DatabaseServer, Snapshot } from '../../../../contract/snapshot.ts';
import type { SystemFile } from '../../../../contract/system.ts';
import { SERVER_PRODUCTS } from '../../../../contract/databases.ts';
import { fillTemplate } from '../../../base/shell/template.ts';
import {
  addressCapture,
  hostParam,
  listOutsideDatabases,
  type OutsideDatabase,
} from '../../../runbooks/system-file/cluster/outside-databases.ts';
import { RECOVERY_TIME } from '../../../../contract/point-in-time.ts';
import { asListItems } from '../../../../contract/run/confirm-statement.ts';
import {
  describeProviderRestores,
  hasProviderSnapshot,
  listRdsSources,
} from '../../../runbooks/system-file/cluster/provider-snapshots.ts';
import { type AddressMap, formatAddressMap, parseHostMap } from '../../../rebuild/addresses.ts';
import { failed, passed, warning } from '../../../rebuild/findings.ts';
import type { CheckRequest, TargetReport } from '../../../rebuild/platform.ts';
import { engineOf, engineOfServer } from '../../../databases/registry.ts';
import { databaseOwnersOf, ownerOfDatabase } from '../../../runbooks/system-file/cluster/database-owners.ts';
import { systemName } from '../../../../contract/wording.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { listRdsRestores } from '../../../runbooks/system-file/rds.ts';
import { findValue, readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

type Values = Readonly<Record<string, string>>;

export const outsideDatabasesOf = ({
  system,
  settings,
}: Pick<RebuildContext, 'system' | 'settings'>): OutsideDatabase[] =>
  listOutsideDatabases({ ...system, snapshot: settings });

function serverOf(
  { database_servers: all }: Snapshot,
  { engine, database }: OutsideDatabase,
  host: string,
): DatabaseServer | undefined {
  const alike = all.filter((one) => one.placement === 'outside' && engineOfServer(one).id === engine);
  return (
    alike.find(({ id }) => id === host) ??
    alike.find(({ databases }) => databases.some(({ name }) => name === database))
  );
}

/** Returns the captures with the hosts that the restores connect to. */
export function findDatabaseHosts(
  snapshot: Snapshot,
  system: Pick<SystemFile, 'places' | 'snapshot'>,
  values: Values,
): Record<string, string> {
  const map = new Map(
    Object.entries(parseHostMap(readValue(values, 'addresses')) ?? {}).filter(([old, now]) => old !== now),
  );
  return Object.fromEntries(
    listOutsideDatabases(system).flatMap((database) => {
      const host = values[hostParam(database.holder)];
      if (host === undefined) return [];
      return [
        [
          addressCapture(database.holder),
          map.get(host) ?? map.get(serverOf(snapshot, database, host)?.id ?? '') ?? host,
        ],
      ];
    }),
  );
}

/** From now on, the restored databases count as if the parameter `addresses` had named them. */
export function captureManagedHosts({ snapshot, system: own, settings, values, fill, capture }: RebuildContext): void {
  const system = { ...own, snapshot: settings };
  const moves = listRdsRestores(system).map(({ unless_moved: old, host }) => [old.host, fill(`{{${host}}}`)] as const);
  const addresses = formatAddressMap({
    ...parseHostMap(readValue(values, 'address_map')),
    ...Object.fromEntries(moves),
  });
  capture({ ...findDatabaseHosts(snapshot(), system, { ...values, addresses }), address_map: addresses });
}

/** Returns the instructions of the manual step, if the system has one. */
export function captureProviderRestores({ settings, values }: RebuildContext): Record<string, string> {
  const lines = describeProviderRestores(
    settings,
    parseHostMap(readValue(values, 'addresses')) ?? {},
    findValue(values, RECOVERY_TIME),
  );
  return lines.length === 0 ? {} : { operator_snapshots: asListItems(lines) };
}

/** The server does not exist before the manual step. Without an address, the rebuild would verify the old server. */
function judgeFutureServer(old: string, map: AddressMap, { settings }: CheckRequest): RebuildFinding {
  if (Object.hasOwn(map, old)) return passed('database', `You restore the server ${map[old]} yourself.`);
  if (listRdsSources(settings).has(old)) return passed('database', `RDS restores ${old} to a new instance.`);
  return failed(
    'database',
    `The snapshot of ${old} is restored to a new server, whose address is not set.`,
    `Set the parameter addresses to ${old}=NEW, or to ${old}=${old} if that name will lead to the new server.`,
  );
}

export const hostOf = ({ host }: OutsideDatabase, values: Values): string => fillTemplate(host, values, { in: 'text' });

interface ServerReport extends Pick<TargetReport, 'findings' | 'host_key'> {
  /** Null if the server could not be asked. */
  present: string[] | null;
}

export async function checkServer(
  request: CheckRequest,
  database: OutsideDatabase,
  map: AddressMap,
): Promise<ServerReport> {
  const { snapshot, values } = request;
  const host = hostOf(database, values);
  const server = serverOf(snapshot, database, values[hostParam(database.holder)] ?? host);
  const old = server?.id ?? host;
  const owner = ownerOfDatabase(databaseOwnersOf(request.settings), database.database);
  if (owner !== undefined) {
    const text = `The database ${database.database} on ${host} belongs to ${systemName(owner)}, and is left as it is.`;
    return { findings: [passed('database', text)], present: [] };
  }
  if (hasProviderSnapshot(request.settings, old))
    return { findings: [judgeFutureServer(old, map, request)], present: [] };
  const unmapped = judgeAddress(host, old, map);
  const answer = await request.askServer(database);
  const unknown = (text: string): RebuildFinding[] => [
    ...unmapped,
    { about: 'database', outcome: 'unknown', text, fix: null },
  ];
  if (answer === null)
    return { findings: unknown(`The database server ${host} is checked when the run has its password.`), present: [] };
  if (answer.hostKey !== undefined)
    return { findings: unknown(describeUnacceptedKey(answer.hostKey)), host_key: answer.hostKey, present: null };
  if (!answer.ok) {
    const products = Object.values(SERVER_PRODUCTS).filter(({ engine }) => engine === database.engine);
    const install = `${products.map(({ title }) => title).join(' or ')}${server?.version == null ? '' : ` ${server.version}`}`;
    const fix = `Install ${install} on a new server, and set the parameter addresses to ${old}=NEW. The login is under places.${database.holder} in the system file.`;
    return {
      findings: [
        ...unmapped,
        failed('database', `The database server ${host} could not be queried. ${answer.error}`, fix),
      ],
      present: null,
    };
  }
  const [said = '', count, listens = ''] = answer.stdout.trim().split('\n');
  const version = /^[\d.]+/u.exec(said)?.[0] ?? '';
  const problems = [
    ...(Number.parseInt(version, 10) < Number.parseInt(server?.version ?? '', 10)
      ? [
          warning(
            'database',
            `${host} runs version ${version}, and the old server ran ${server?.version}.`,
            'Install the same major version.',
          ),
        ]
      : []),
    ...(/^(?:localhost|127\.0\.0\.1|::1|[, ])*$/u.test(listens)
      ? [
          failed(
            'database',
            `The database server ${host} only listens on localhost, so the pods cannot connect.`,
            engineOf(database.engine).server?.remote?.listenAdvice ?? '',
          ),
        ]
      : []),
  ];
  return {
    findings: [
      ...unmapped,
      ...(problems.length > 0
        ? problems
        : [passed('database', `The database server ${host} runs version ${version}.`, `${host}, ${version}`)]),
    ],
    present: count === '0' ? [] : [`the database ${database.database} on ${host}`],
  };
}

/** The data must not be restored to one server while the application uses another. */
function judgeAddress(host: string, old: string, map: AddressMap): RebuildFinding[] {
  if (host === old || Object.hasOwn(map, old)) return [];
  return [
    failed(
      'database',
      `The database is restored to ${host}, but the application connects to ${old}.`,
      `Set the parameter addresses to ${old}=${host}, or to ${old}=${old} if that is the same server.`,
    ),
  ];
}
