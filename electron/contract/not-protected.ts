/** What runs on a server, belongs to no system, and would be lost with the server. */
import { z } from 'zod';

export const NOT_PROTECTED = 'Not protected';

const UnprotectedItem = z.object({
  /** HOST, HOST:PORT unless SSH uses port 22, or kubernetes://CONTEXT. */
  server: z.string(),
  /** Stable between scans, such as project:wiki, service:agent.service or port:9000. */
  id: z.string(),
  /** For example "Compose project wiki" or "port 9000". */
  title: z.string(),
  /** The evidence, as a sentence. */
  detail: z.string(),
  /** When a scan first listed it. */
  since: z.string(),
  /** Why a person has decided that it needs no protection. */
  ignored: z.string().nullable(),
});

export const ServerStatus = z.object({
  server: z.string(),
  /** The options of `system add` that log in to it. */
  login: z.object({
    from: z.string(),
    via: z.string(),
    identity: z.string(),
    sudo: z.boolean(),
    kubeconfig: z.string().optional(),
  }),
  /** Null if no scan has succeeded. */
  scanned_at: z.string().nullable(),
  /** Why the lists may be incomplete or outdated. */
  problems: z.array(z.string()),
  not_protected: z.array(UnprotectedItem),
  ignored: z.array(UnprotectedItem),
});
export type ServerStatus = z.infer<typeof ServerStatus>;
