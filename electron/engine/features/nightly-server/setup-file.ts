/** The file that carries everything secret from the laptop to a new nightly server. */
import { z } from 'zod';
import { Id } from '../../../contract/scalars.ts';
import { RepositoryAccess } from '../kit/repository-access.ts';

export const PUBLISHING_CREDENTIAL = 'blackstart/publishing-key';

export const SetupFile = z.object({
  blackstart_nightly_server: z.literal(1),
  repository: z.string(),
  access: RepositoryAccess,
  /** Signs the published kits. The laptop only keeps its public half. */
  publishing_key: z.string(),
  snapshot_key: z.string(),
  /** The read-only SSH key or kubeconfig of each system. */
  logins: z.record(Id, z.string()),
  /** Lines of `known_hosts`, for production and the repository. */
  host_keys: z.array(z.string()),
});
export type SetupFile = z.infer<typeof SetupFile>;
