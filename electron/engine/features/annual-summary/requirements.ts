/** Paraphrases of the clauses that require recovery tests. See docs/audit.md for the sources. */
import type { Requirement, TestKind } from '../../../contract/annual-summary.ts';

const CLAUSES: readonly (readonly [TestKind, string, string, string])[] = [
  ['restore', 'DORA', 'Art. 12(2)', 'Test backup and restoration periodically'],
  ['restore', 'NIS2', 'Art. 21(2)(c); Annex 4.2.6', 'Test the recovery of backups regularly'],
  ['restore', 'ISO 27001', 'A.8.13', 'Keep backups and test them regularly'],
  ['restore', 'SOC 2', 'A1.3', 'Test that backup data is intact and complete'],
  ['recovery', 'DORA', 'Art. 11(6)(a)', 'Test recovery plans at least annually'],
  ['recovery', 'NIS2', 'Art. 21(2)(c); Annex 4.1.4', 'Test the disaster recovery plan'],
  ['recovery', 'ISO 27001', 'A.5.30', 'Test ICT readiness for business continuity'],
  ['recovery', 'SOC 2', 'A1.3', 'Test the recovery plan procedures'],
  ['exercise', 'DORA', 'Art. 11(6)(b)', 'Test the crisis communication plans'],
  ['exercise', 'NIS2', 'Art. 21(2)(c); Annex 4.3.4', 'Test the crisis management plan'],
];

export const REQUIREMENTS: Requirement[] = CLAUSES.map(([kind, framework, clause, asks]) => ({
  framework,
  clause,
  asks,
  kind,
}));

export const TEST_NAMES: Readonly<Record<TestKind, string>> = {
  restore: 'restore test',
  recovery: 'rehearsal or recovery',
  exercise: 'tabletop exercise',
  key: 'key verification',
};

export const NO_CLAIM =
  'This report lists the tests recorded on one laptop. It is not a statement of compliance. Your auditor determines which requirements apply and whether the tests are sufficient.';
export const EDITIONS =
  'DORA: Regulation (EU) 2022/2554. NIS2: Directive (EU) 2022/2555; "Annex" refers to Regulation (EU) 2024/2690, which applies only to certain digital providers. ISO/IEC 27001:2022. SOC 2: Trust Services Criteria. The mapping is model-generated.';
