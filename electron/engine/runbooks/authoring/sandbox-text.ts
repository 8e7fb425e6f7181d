/** Edits the sandbox server in the text of a system file. */
import { parse } from 'yaml';
import { z } from 'zod';
import type { TargetOf } from '../../../contract/system.ts';
import { siteOfHost } from '../system-file/site-of.ts';
import { withMap } from './extend-text.ts';

const Places = z.record(z.string(), z.unknown()).catch({});
const Server = z.object({ ssh: z.string(), port: z.coerce.string().optional() });
const Cluster = z.object({ kubernetes: z.string(), kubeconfig: z.string().default('') });
const WithSandbox = z.object({
  snapshot: z.object({ on: z.string() }),
  places: Places,
  rehearsal: z.object({ places: Places }),
});

/** @param on The name of the target that the server replaces. */
export function withSandboxServer(text: string, on: string, server: TargetOf<'ssh'> | null, isStandby = false): string {
  return withMap(text, 'rehearsal', ({ places, rebuild_only: _, standby: _standby, ...others }) => {
    const entries = Object.entries(Places.parse(places)).filter(([name]) => name !== on);
    if (server !== null)
      return {
        ...others,
        places: Object.fromEntries([...entries, [on, server]]),
        rebuild_only: true,
        ...(isStandby && { standby: true }),
      };
    return entries.length === 0 ? others : { ...others, places: Object.fromEntries(entries) };
  });
}

/** A sandbox stops being one when the system is recovered onto it. */
export function withoutLiveSandbox(text: string): string {
  const system = WithSandbox.safeParse(parse(text)).data;
  if (system === undefined) return text;
  const { on } = system.snapshot;
  const siteIn = (places: z.infer<typeof Places>) => {
    const cluster = Cluster.safeParse(places[on]).data;
    if (cluster !== undefined) return JSON.stringify(cluster);
    const server = Server.safeParse(places[on]).data;
    return server && siteOfHost(server.ssh, server.port);
  };
  const live = siteIn(system.places);
  const sandbox = siteIn(system.rehearsal.places);
  return live != null && live === sandbox ? withSandboxServer(text, on, null) : text;
}
