/** Reads what identifies a production host, and what a replacement must match. */
import { isIP } from 'node:net';
import type { SnapshotHost } from '../../../contract/snapshot.ts';
import { fingerprintOf } from '../../base/tool/ssh/connect-failure.ts';
import { processorOfMachine } from '../store/processors.ts';
import type { ProductionHost } from './production-host.ts';
import { SANDBOX_ADDRESS } from '../../../contract/application.ts';
import { isLostAddress } from '../../../contract/lost-server.ts';

/** Docker and Podman number their bridges from these ranges, in the order in which networks are created. */
const BRIDGE_ADDRESS = /^(?:172\.(?:1[7-9]|2\d|3[01])\.0|10\.8[89]\.\d+)\.1$/u;
const MAX_VALUES = 100;

export async function readHostFacts(host: ProductionHost): Promise<SnapshotHost> {
  const { stdout } = await host.ask('facts');
  const lines = stdout.toString().split('\n', MAX_VALUES);
  const [name = '', kernel = '', processor = '', os = '', addresses = '', ...keys] = lines;
  return {
    address: host.address,
    name,
    platform: `${kernel.toLowerCase()}/${processorOfMachine(processor)}`,
    os,
    host_keys: keys
      .flatMap((line) => line.split(' ')[1] ?? [])
      .map(fingerprintOf)
      .sort(),
    ip_addresses: addresses
      .split(' ', MAX_VALUES)
      .filter((address) => isIP(address) !== 0 && !BRIDGE_ADDRESS.test(address))
      .filter((address) => address !== SANDBOX_ADDRESS || !isLostAddress(host.address))
      .sort(),
  };
}
