import { expect, it } from 'vitest';
import { inspectNetwork, withoutAddresses } from '../../../../electron/engine/keys/register/network.ts';

it('keeps in a verification record that the laptop was online, but not its address', () => {
  const address = { address: '192.0.2.7', netmask: '', mac: '', cidr: null, family: 'IPv4', internal: false } as const;
  const network = inspectNetwork(0, { interfaces: () => ({ eth0: [address] }), root: null });
  expect(network.words).toContain(address.address);
  const recorded = withoutAddresses({ ...network, routes: ['default via 192.0.2.1 dev eth0'] });
  expect(recorded.off).toBe(false);
  expect(JSON.stringify(recorded)).not.toContain('192.0.2.');
});
