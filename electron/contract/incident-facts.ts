/**
 * What the report says about an incident in addition to its runs. Signed reports contain it, so it does not share its
 * schema with `IncidentView`, and new fields must be optional.
 */
import { z } from 'zod';
import type { IncidentView } from './incident-view.ts';
import { SecretRotation } from './secret-rotation.ts';

const OpenActionItem = z.object({
  system: z.string(),
  title: z.string(),
  owner: z.string().nullable(),
  due: z.string().nullable(),
  /** It covers entries of `rotation`. */
  is_rotation: z.boolean(),
});
export type OpenActionItem = z.infer<typeof OpenActionItem>;

export const IncidentFacts = z.object({
  id: z.string(),
  title: z.string(),
  is_rehearsal: z.boolean(),
  outage_at: z.string(),
  closed: z.object({ by: z.string(), at: z.string(), reason: z.string().nullable() }).nullable(),
  what: z.string(),
  is_attack: z.boolean(),
  restore_point: z.string().nullable(),
  /** What the restore tests had found when the recovery started. */
  tampering: z
    .object({ first_sign_at: z.string(), signs: z.array(z.string()), last_clean: z.string().nullable() })
    .nullable(),
  /** In recovery order. `after` names systems. */
  members: z.array(z.object({ system: z.string(), after: z.array(z.string()), rto_s: z.number().nullable() })),
  critical: z.array(
    z.object({ system: z.string(), from: z.string(), to: z.string(), measured: z.boolean(), why: z.string() }),
  ),
  /** The open action items of all its runs. */
  action_items: z.array(OpenActionItem),
  rotation: SecretRotation,
});
export type IncidentFacts = z.infer<typeof IncidentFacts>;

type FollowUp = Pick<IncidentFacts, 'action_items' | 'rotation'>;
const NO_FOLLOW_UP: FollowUp = { action_items: [], rotation: { secrets: [], incomplete: [] } };

export function toIncidentFacts(incident: IncidentView, followUp = NO_FOLLOW_UP): IncidentFacts {
  const { id, title, mode, outage_at, closed, members, critical } = incident;
  return {
    id,
    title,
    outage_at,
    closed,
    is_rehearsal: mode === 'rehearsal',
    what: incident.what ?? '',
    is_attack: incident.is_attack ?? false,
    restore_point: incident.restore_point ?? null,
    tampering: incident.tampering ?? null,
    members: members.map(({ system, after, target_s }) => ({
      system,
      after: members.filter(({ runbook }) => after.includes(runbook)).map((member) => member.system),
      rto_s: target_s,
    })),
    critical: critical.map(({ system, from, to, measured, why }) => ({ system, from, to, measured, why })),
    ...followUp,
  };
}
