import { expect, it } from 'vitest';
import { describeOwnFiles, selectOwnFiles } from '../../../../electron/engine/platforms/server/own-files.ts';
import { toFiles } from '../../../support/merge-program.ts';

it('stores the host keys, and the settings that were edited after the first boot', () => {
  const times = {
    '/etc/machine-id': 100,
    '/etc/ssh/ssh_host_rsa_key': 90,
    '/etc/cloud/cloud.cfg.d/90-provider.cfg': 50,
    '/etc/default/grub': 200,
    '/etc/fstab': 200,
  };
  const entries = Object.entries(times).map(([path, modified]) => ({
    path,
    modified,
    type: 'f',
    stamp: '',
    size: 9,
    diskBytes: 9,
  }));
  expect(selectOwnFiles(entries).map(({ path }) => path)).toEqual(['/etc/ssh/ssh_host_rsa_key', '/etc/default/grub']);
});

it('does not take a generated file for an edit', () => {
  const files = toFiles({
    '/etc/netplan/50.yaml': '# This file is generated from information provided by the datasource.\n',
    '/etc/netplan/60.yaml': '# Floating address\n',
  });
  expect(describeOwnFiles(files).map(({ path }) => path)).toEqual(['/etc/netplan/60.yaml']);
});
