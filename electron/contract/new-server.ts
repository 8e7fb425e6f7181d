/** Says which server to order. The start form, the system's page, the plan and the kit all use these words. */
import { formatBytes, joinWithAnd } from './wording.ts';

/** What one system needs of its new server. */
export interface ServerSpec {
  /** Set for a whole server, such as "Debian 12 on amd64". */
  release?: string | undefined;
  /** Empty if it is unknown. */
  processor: string;
  container_engine?: string | undefined;
  bytes: number;
}

/** @param specs Those of all systems that share the server. */
export function describeServer(specs: readonly ServerSpec[]): string {
  const release = specs.find((spec) => spec.release !== undefined)?.release;
  const processor = specs.find((spec) => spec.processor !== '')?.processor;
  const linux = processor === undefined ? 'Linux' : `Linux on ${processor}`;
  const engines = new Set(specs.flatMap((spec) => spec.container_engine ?? []));
  const bytes = specs.reduce((total, spec) => total + spec.bytes, 0);
  // A whole server brings its own container engine.
  const software = release === undefined ? [linux, ...engines] : [release];
  const disk = bytes === 0 ? [] : [`at least ${formatBytes(bytes)} of free disk space`];
  return joinWithAnd([...software, ...disk, 'an SSH login']);
}
