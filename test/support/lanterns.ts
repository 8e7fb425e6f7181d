/**
 * Builds a runbook for a small fictional service, for tests that focus on one element, such as a check, a dependency or
 * a failed service.
 */

/** Default manual step. */
const LOOK = `### Look
\`\`\`yaml step
{ id: look, kind: manual, confirm: The lanterns burn., budget: 5m }
\`\`\`
`;

export interface Lanterns {
  /** Extra front matter lines. */
  front?: string;
  /** Blocks that precede the only stage, such as checks and symptoms. */
  checks?: string;
  /** Steps of that stage. Defaults to one manual step. */
  steps?: string;
}

/** Returns the runbook text. Its ID is `lanterns`. */
export function lanterns({ front = '', checks = '', steps = LOOK }: Lanterns = {}): string {
  return `---
blackstart: 1
id: lanterns
title: Relight the lanterns
system: lanterns
owner: keepers
reviewed: 2026-02-01
severity: high
scenario: All lanterns are out.
targets: { rto: 1h }
roles: { operator: { min: 1 } }
${front}---
# Relight the lanterns
${checks}
## Light
${steps}`;
}
