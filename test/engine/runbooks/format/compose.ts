/** Builds minimal runbooks so that a test only has to specify what it cares about. */
import { type ParsedRunbook, parseRunbook } from '../../../../electron/engine/runbooks/format/parse.ts';

const FRONT = `blackstart: 1
id: sample
title: Sample
system: sample
owner: operations
reviewed: 2026-04-25
severity: high
scenario: The service is gone.
`;

/** Default step for samples that have none, because a runbook needs at least one. */
const LOOK = '### Look\n\n```yaml step\nid: look\nkind: manual\nconfirm: It runs.\nbudget: 1m\n```\n';

export interface Sample {
  /** Extra front matter lines. */
  front?: string;
  /** Markdown after the heading of the only stage. */
  body?: string;
}

/** Returns the runbook text. The default front matter has 8 lines, so `front` starts on line 10. */
export function compose({ front = '', body = '' }: Sample): string {
  const steps = /^#{3} /mu.test(body) ? body : `${body}\n${LOOK}`;
  return `---\n${FRONT}${front === '' || front.endsWith('\n') ? front : `${front}\n`}---\n\n## Phase\n\n${steps}\n`;
}

/**
 * Returns a step with its heading. `yaml` holds the lines after `id`. Without `kind`, it defaults to a harmless `run`
 * step.
 */
export function step(id: string, yaml = ''): string {
  const kind = /^kind:/mu.test(yaml) ? '' : 'kind: run\n';
  const run = kind === '' || /^(?:run|pipe):/mu.test(yaml) ? '' : 'run: [systemctl, is-active, sample]\n';
  return `### Do ${id}\n\nProse of ${id}.\n\n\`\`\`yaml step\nid: ${id}\n${kind}${run}${yaml}${yaml === '' || yaml.endsWith('\n') ? '' : '\n'}\`\`\`\n\n`;
}

export function block(word: string, yaml: string): string {
  return `\`\`\`yaml ${word}\n${yaml}${yaml.endsWith('\n') ? '' : '\n'}\`\`\`\n\n`;
}

export function parse(sample: Sample | string | Uint8Array): ParsedRunbook {
  const bytes =
    sample instanceof Uint8Array ? sample : Buffer.from(typeof sample === 'string' ? sample : compose(sample));
  return parseRunbook(bytes, 'sample.runbook.md');
}

/** Returns the rule names of all findings, in file order. */
export function rulesOf(sample: Sample | string | Uint8Array): string[] {
  return parse(sample).findings.map((finding) => finding.rule);
}
