/** Says which server to order. The start form, the system's page, the plan and the kit all use these words. */
import { z } from 'zod';
import { formatBytes, joinWithAnd } from './wording.ts';

/** What one system needs of its new server. */
export const ServerSpec = z.object({
  /** Set for a whole server, such as "Debian 12 on amd64". */
  release: z.string().optional(),
  /** Empty if it is unknown. */
  processor: z.string(),
  container_engine: z.string().optional(),
  bytes: z.number(),
});
export type ServerSpec = z.infer<typeof ServerSpec>;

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

/** @param site The old host, or null to leave it unnamed. */
export function describeReplacement(site: string | null, specs: readonly ServerSpec[]): string {
  return `${site === null ? 'The new server' : `The server that replaces ${site}`} needs ${describeServer(specs)}.`;
}
