/** Adds the first page of a rehearsed site to its report. */
import { createHash } from 'node:crypto';
import { z } from 'zod';
import { SCREENSHOT_LIMITS } from '../../../contract/rebuilt-site.ts';
import type { Report } from '../../../contract/report.ts';
import type { JournalEvent, JournalReader } from '../../audit-log/journal/journal.ts';
import { pairs, type ReportPart } from '../../base/document/block.ts';
import { attempt } from '../../base/platform/attempt.ts';

const ScreenshotEvent = z.object({
  url: z.string(),
  image: z.object({ sha256: z.string(), size: z.int().max(SCREENSHOT_LIMITS.bytes) }),
});

/** An image that is missing or was modified is left out. Verifying the audit log reports it. */
export function readSiteScreenshot(
  events: readonly JournalEvent[],
  blobs: JournalReader['blobs'],
): Report['site_screenshot'] {
  const { data } = ScreenshotEvent.safeParse(events.findLast(({ type }) => type === 'site.screenshot')?.data);
  if (data === undefined) return undefined;
  const { sha256, size } = data.image;
  const jpeg = attempt(() => Buffer.from(blobs.read(sha256, 0, size)));
  if (jpeg === null || createHash('sha256').update(jpeg).digest('hex') !== sha256) return undefined;
  return { url: data.url, sha256, jpeg: jpeg.toString('base64') };
}

export function siteScreenshotParts({ site_screenshot }: Report): ReportPart[] {
  if (site_screenshot === undefined) return [];
  const { url, sha256, jpeg } = site_screenshot;
  const facts = pairs([
    ['First page', `${url} in the rehearsal, without a login`],
    ['Screenshot SHA-256', sha256],
  ]);
  const image = { kind: 'image', jpeg, label: 'Screenshot of the rebuilt site' } as const;
  return [{ id: 'rebuilt-site', title: 'Rebuilt site', blocks: [facts, image] }];
}
