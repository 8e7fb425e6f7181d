/** Snapshots name processors as OCI images do. */
const PROCESSORS: Readonly<Record<string, string>> = {
  x86_64: 'amd64',
  aarch64: 'arm64',
  armv7l: 'arm',
  armv6l: 'arm',
  i686: '386',
};

/** @param machine The output of `uname -m`. */
export const processorOfMachine = (machine: string): string => PROCESSORS[machine] ?? machine;

/** @param platform For example `linux/amd64`. */
export const processorOfPlatform = (platform: string): string => platform.split('/')[1] ?? '';
