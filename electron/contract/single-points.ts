/** Single points of failure are findings. This is their form in the JSON field `single_points`. */
import { z } from 'zod';
import { describeFinding, type Finding, mergeFindings, SINGLE_POINT_CODES } from './findings.ts';

export const SinglePointCode = z.enum(SINGLE_POINT_CODES);
export type SinglePointCode = z.infer<typeof SinglePointCode>;

export const SinglePoint = z.object({
  code: SinglePointCode,
  systems: z.array(z.string()),
  /** For example a host name, an S3 bucket or "this laptop". */
  place: z.string(),
  text: z.string(),
  fix: z.string(),
});
export type SinglePoint = z.infer<typeof SinglePoint>;

export function toSinglePoints(findings: readonly Finding[]): SinglePoint[] {
  const merged = mergeFindings(findings).toSorted((a, b) => b.systems.length - a.systems.length);
  return SINGLE_POINT_CODES.flatMap((code) =>
    merged
      .filter((finding) => finding.code === code)
      .map((finding) => ({
        code,
        systems: finding.systems.toSorted(),
        place: finding.subject,
        text: describeFinding(finding),
        fix: `${finding.action?.title ?? ''}.`,
      })),
  );
}
