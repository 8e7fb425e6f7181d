/** Tells before a scan what this laptop lacks to rehearse a server, so that it can be installed meanwhile. */
import { join } from 'node:path';
import { toolEnvironment } from '../../base/tool/environment.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { MissingPrerequisiteError, startLocalHost } from '../../sandbox/throwaway-host.ts';

/** It starts an empty throwaway host, which takes less than a second. Returns null if that works. */
export async function describeSandboxLacks({ dataDir, options }: DataFolder): Promise<string | null> {
  try {
    const env = toolEnvironment(options.env, []);
    const host = await startLocalHost({ kind: 'server', mounts: [] }, join(dataDir, 'scratch'), env);
    await host.stop();
    return null;
  } catch (thrown) {
    if (!(thrown instanceof MissingPrerequisiteError)) throw thrown;
    return `This laptop cannot rehearse a whole server yet. It requires: ${thrown.message}`;
  }
}
