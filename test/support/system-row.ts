/** Sample rows of the start page. */
import type { SystemRow } from '../../electron/contract/home.ts';
import { forEachPrerequisite, Prerequisite, type PrerequisiteState } from '../../electron/contract/prerequisites.ts';
import type { RecoveryTime } from '../../electron/contract/recovery-time.ts';

export const REBUILT: RecoveryTime = {
  scope: 'full',
  untested_steps: 0,
  is_rebuild: true,
  snapshot: '20260901T020000Z-00000001',
  is_content_verified: true,
  failed_step: null,
  seconds: 840,
  rto_s: 7200,
};
export const RESTORED: RecoveryTime = {
  ...REBUILT,
  scope: 'data',
  untested_steps: 4,
  is_rebuild: false,
  snapshot: null,
  is_content_verified: false,
  seconds: 27,
};

const SUMMARIES: Readonly<Record<Prerequisite, string>> = {
  backups: 'The latest verified backup was created 2 h ago.',
  keys: 'The master key decrypted 3 of 3 samples from the restored data.',
  tls: 'The certificate matches shop.example.com and expires in 83 days.',
  images: 'Production runs web:1.5.0; this laptop has web:1.4.1.',
  config: 'All 6 config files are intact.',
};

/** @param states In the order of the five prerequisites. Missing ones are OK. */
export function sampleRow(system: string, more: Partial<SystemRow> = {}, ...states: PrerequisiteState[]): SystemRow {
  return {
    system,
    title: system,
    source: 'compose',
    runbooks: [`${system}-a`],
    main_runbook: `${system}-a`,
    verdict: 'ready',
    answer: 'Ready',
    fix: null,
    checked: true,
    because: 'Rebuilt in a rehearsal 4 d ago, and passed its health check.',
    prerequisites: forEachPrerequisite((one) => ({
      state: states[Prerequisite.options.indexOf(one)] ?? 'ok',
      summary: SUMMARIES[one],
    })),
    recovery_time: REBUILT,
    rto_s: REBUILT.rto_s,
    lost_s: 7200,
    rpo_s: 86_400,
    backup: null,
    key: null,
    last_drill: null,
    next_due: null,
    depends_on: [],
    findings: [],
    site: null,
    rehearsed_at: null,
    ...more,
  };
}
