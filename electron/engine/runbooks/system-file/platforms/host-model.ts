/** What the models of all platforms on one host share. */
import { REBUILD_PARAMS } from '../../../../contract/rebuild.ts';
import type { PlatformModel } from './platform-model.ts';

export const HOST_MODEL = {
  site: 'server',
  needsToolImage: false,
  params: {
    snapshot: REBUILD_PARAMS.snapshot,
    addresses: REBUILD_PARAMS.addresses,
    install_packages: REBUILD_PARAMS.install_packages,
  },
  passedVariables: [],
  texts: {
    addCertificate: 'Add its folder to snapshot.include.',
    addPrivateKey: 'Add the key file to snapshot.include',
    otherChange: 'The host or the state of a service',
    withoutImage: 'on the host',
  },
} satisfies Partial<PlatformModel>;
