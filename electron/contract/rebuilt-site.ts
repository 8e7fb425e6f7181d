/** A rehearsal's application can stay up after the run, so that the user can look at it in a confined viewer. */
import { z } from 'zod';
import { none } from './method-shapes.ts';

/** The window removes a site that nobody has opened after this time. */
export const UNOPENED_SITE_MINUTES = 15;
export const SCREENSHOT_LIMITS = { width: 1280, height: 800, bytes: 300_000, timeoutMs: 30_000 } as const;

export const RunningSite = z.object({ run: z.string(), runbook: z.string(), system: z.string(), is_open: z.boolean() });
export type RunningSite = z.infer<typeof RunningSite>;

const run = z.strictObject({ run: z.string() });

export const REBUILT_SITE_METHODS = {
  'site.list': { params: none, result: z.object({ sites: z.array(RunningSite) }) },
  /** Opens the viewer, or brings it to the front. */
  'site.open': { params: run, result: none },
  /** Starts a rehearsal, and opens its site when it ends. A system with dependencies is rehearsed in an incident. */
  'site.rehearse': {
    params: z.strictObject({ runbook: z.string() }),
    result: z.union([run, z.strictObject({ incident: z.string() })]),
  },
  /** Opens a site of a live rebuild at its new address. `name` is a DNS name, and defaults to the first site. */
  'site.preview': { params: run.extend({ name: z.string().optional() }), result: none },
  'site.remove': { params: run, result: none },
} as const;

/**
 * The first line on the viewer's stdin. Any later line brings its window to the front, and it exits when stdin ends.
 * It answers with one line that starts with `VIEWER_ANSWER`, followed by the screenshot in base64 if one was requested.
 */
export const ViewerRequest = z.strictObject({
  purpose: z.enum(['browse', 'screenshot']),
  system: z.string(),
  /** Omitted for a rehearsal. */
  live_address: z.string().optional(),
  /** The first one is opened. */
  urls: z.tuple([z.string()], z.string()),
  proxy: z.strictObject({ port: z.int(), user: z.string(), password: z.string(), certificate: z.string() }),
});
export type ViewerRequest = z.infer<typeof ViewerRequest>;

export const VIEWER_ANSWER = 'viewer-ready:';

/** The site's first page in a report. */
export const SiteScreenshot = z.object({ url: z.string(), sha256: z.string(), jpeg: z.base64() });
