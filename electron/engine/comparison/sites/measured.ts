/** What an anonymous `GET /` returns for each host name and port of a system. */
import { z } from 'zod';
import { Difference } from '../../../contract/production-comparison.ts';

export const SITE_LIMITS = { sites: 200, aliases: 16, redirects: 6, fields: 40, digests: 200, text: 300 } as const;

const Text = z.string().max(SITE_LIMITS.text);
const Status = z.int().min(0).max(999);
const Digests = z.array(z.string().regex(/^[0-9a-f]{10}$/u)).max(SITE_LIMITS.digests);

export const MeasuredPage = z.object({
  /** `to` has no query string, and `*` in place of each part that may be a token. */
  redirects: z.array(z.object({ status: Status, to: Text })).max(SITE_LIMITS.redirects),
  /** This and the following fields describe the last response. */
  status: Status,
  media_type: Text,
  is_empty: z.boolean(),
  /** Null if it changes with every request. */
  title: Text.nullable(),
  /** The names of the visible form fields. */
  fields: z.array(Text).max(SITE_LIMITS.fields),
  asks_for_password: z.boolean(),
  /** Keyed digests of the kinds of HTML elements, or of a JSON object's keys. */
  layout: Digests,
  /** Keyed digests of the visible texts. */
  texts: Digests,
});
export type MeasuredPage = z.infer<typeof MeasuredPage>;

const MeasuredCertificate = z.object({
  subject: Text,
  covers_name: z.boolean(),
  is_self_signed: z.boolean(),
  is_expired: z.boolean(),
});
export type MeasuredCertificate = z.infer<typeof MeasuredCertificate>;

const MeasuredSite = z.object({
  /** As in production, such as https://shop.example.com/. */
  url: Text,
  service: z.string().max(4_096),
  /** The port on which the service itself listens. */
  inner_port: z.int().min(0).max(65_535),
  /** False if only the container's own address has the port. */
  is_published: z.boolean(),
  /** Set if another system's proxy serves it. It is the IP address that the proxy listens on, or empty for all. */
  proxy_address: Text.optional(),
  /** The settings say that users reach this name over HTTPS on port 443, but that is not this site. */
  is_behind_https: z.literal(true).optional(),
  /** A sandbox without an ingress has requested the pod behind this URL. */
  is_bypassed: z.literal(true).optional(),
  /** The system's host names. A redirect to one of them stays within the site. */
  aliases: z.array(Text).max(SITE_LIMITS.aliases),
  /** Where the measured host reaches it, such as 127.0.0.1:443. Null without a response. */
  endpoint: Text.nullable(),
  /** Null without an HTTP response. */
  page: MeasuredPage.nullable(),
  /** Null without TLS, or if the host has no program that prints it. */
  certificate: MeasuredCertificate.nullable(),
  /** The addresses of lost servers in its response. Only set after a live rebuild. */
  lost_addresses: z.array(Text).optional(),
  unmeasured: Text.optional(),
  /** It was not measured because its service needs the internet. */
  is_cut_off: z.boolean().optional(),
  /** The log of its service, with secrets masked. Only set if it fails on a rebuilt host. */
  log: Difference.shape.log,
});
export type MeasuredSite = z.infer<typeof MeasuredSite>;

/** The site that users most likely open comes first. */
export const MeasuredSites = z.array(MeasuredSite).max(SITE_LIMITS.sites);
export type MeasuredSites = z.infer<typeof MeasuredSites>;

/** The last entry stands for those that do not fit, so that the comparison names them as not compared. */
export function withinSiteLimit(sites: MeasuredSites): MeasuredSites {
  const kept = sites.slice(0, SITE_LIMITS.sites - 1);
  const [next, ...rest] = sites.slice(kept.length);
  if (next === undefined || rest.length === 0) return sites;
  const unmeasured = `A baseline holds ${SITE_LIMITS.sites} sites, so this one and ${rest.length} more are not compared. Test them with a health check.`;
  return [...kept, { ...next, endpoint: null, page: null, certificate: null, unmeasured }];
}

export const isServed = ({ page }: MeasuredSite): boolean => page !== null && page.status < 500;

/** Returns the site to show to a person: the first one that serves a page, or else the first that answers. */
export function firstSite(sites: MeasuredSites): MeasuredSite | undefined {
  return sites.find(({ page }) => page !== null && page.status < 300) ?? sites.find(({ page }) => page !== null);
}
