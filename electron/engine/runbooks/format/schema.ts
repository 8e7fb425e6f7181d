/** Generates the published JSON Schema (2020-12) for the front matter and all blocks from the parser's own schemas. */
import { BLOCKS, Contacts, FormerFile } from '../../../contract/runbook.ts';
import { WrittenFrontMatter } from '../../../contract/front-matter.ts';
import { z } from 'zod';
import { SystemFile } from '../../../contract/system.ts';

/**
 * Returns one schema that accepts any of the definitions in `$defs`: `front-matter`, each block type, and `contacts`.
 */
export function buildRunbookSchema(): Record<string, unknown> {
  // A runbook can inherit these from its system file.
  const front = WrittenFrontMatter.partial({ owner: true, reviewed: true });
  const named = { 'front-matter': front, ...BLOCKS, contacts: Contacts, system: SystemFile, former: FormerFile };
  // Generate everything as one object, so shared definitions are emitted once and referenced.
  const { properties, $defs } = z.toJSONSchema(z.object(named), {
    io: 'input',
    target: 'draft-2020-12',
    reused: 'ref',
  });
  return {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    $id: 'urn:blackstart:runbook:v1',
    title: 'Blackstart runbook, format version 1',
    description:
      'Front matter and fenced YAML blocks of NAME.runbook.md. Use the definition for the block type: front-matter, step, rebuild, check, phase, symptoms, audience, inject, findings, include, part or former-ids. The definitions contacts, system and former describe contacts.yaml, system.yaml and former.yaml.',
    anyOf: Object.keys(named).map((name) => ({ $ref: `#/$defs/${name}` })),
    $defs: { ...properties, ...$defs },
  };
}

/** Returns the contents of the schema file, with a trailing newline. */
export function formatRunbookSchema(): string {
  return `${JSON.stringify(buildRunbookSchema(), null, 2)}\n`;
}
