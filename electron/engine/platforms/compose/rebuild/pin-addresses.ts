/**
 * Writes the address of a published port into the Compose file, if production took it from a default of its engine. An
 * override file would not do, because Compose adds its ports to the project's. No side effects.
 */
import { isMap, isScalar, type Scalar, type YAMLMap } from 'yaml';
import type { Workload } from '../../../../contract/snapshot.ts';
import { portsOf } from '../../../snapshots/compose-file/compose-model.ts';
import { isWildcard } from '../../../base/platform/socket-address.ts';
import type { ConfigFile } from '../../../snapshots/store/source.ts';
import { expandPort } from '../read/services.ts';
import { type Edit, editFields, replaceScalar } from './edit-fields.ts';

type Expand = (written: string) => string;

/** The service's name does not count, because an entry can be shared with `extends` or an anchor. */
function findAddress(entry: unknown, bound: Workload['ports'], expand: Expand): string | null {
  const [declared] = portsOf([{ file: '', folder: '', value: { ports: [entry] } }], expand).flatMap(expandPort);
  if (declared?.address !== '') return null;
  const same = bound.filter(
    ({ port, inner_port, protocol }) =>
      port === declared.port && inner_port === declared.inner_port && protocol === declared.protocol,
  );
  const [address = '', other] = new Set(same.map((one) => one.address));
  return isWildcard(address) || other !== undefined ? null : address;
}

function pinShortSyntax(node: Scalar, address: string, expand: Expand): Edit | null {
  const written = String(node.value);
  const fields = expand(written).split(':');
  const host = address.includes(':') ? `[${address}]` : address;
  if (fields.length === 1) return replaceScalar(node, `${host}::${written}`);
  return replaceScalar(node, `${host}:${fields.length === 2 ? written : fields.slice(-2).join(':')}`);
}

function pinLongSyntax(node: YAMLMap, address: string, source: string): Edit | null {
  const present = node.get('host_ip', true);
  if (present !== undefined) return replaceScalar(present, address);
  const firstKey = node.items[0]?.key;
  if (!isScalar(firstKey) || firstKey.range == null) return null;
  const [start] = firstKey.range;
  const column = start - source.lastIndexOf('\n', start) - 1;
  const separator = node.flow === true ? ', ' : `\n${' '.repeat(column)}`;
  return { start, end: start, text: `host_ip: ${JSON.stringify(address)}${separator}` };
}

export function pinAddresses(
  file: ConfigFile,
  workloads: readonly Pick<Workload, 'ports'>[],
  expand: Expand,
): ConfigFile {
  const bound = workloads.flatMap(({ ports }) => ports);
  if (bound.every(({ address }) => isWildcard(address))) return file;
  return editFields(file, ['services.*.ports'], (node, source) => {
    if (!isScalar(node) && !isMap(node)) return null;
    const address = findAddress(node.toJSON(), bound, expand);
    if (address === null) return null;
    return isMap(node) ? pinLongSyntax(node, address, source) : pinShortSyntax(node, address, expand);
  });
}
