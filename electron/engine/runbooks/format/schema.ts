/** The published JSON Schema (2020-12) of the front matter and of every block, made from the very types that the parser uses. */
import { BLOCKS, Contacts, FormerFile } from '../../../contract/runbook.ts';
import { FrontMatter } from '../../../contract/front-matter.ts';
import { z } from 'zod';
import { SystemFile } from '../../../contract/system.ts';

/** One document: `$defs` holds `front-matter`, each block by its word, and `contacts`; the whole accepts any of them. */
export function buildRunbookSchema(): Record<string, unknown> {
  // A runbook may have these from its system file.
  const front = FrontMatter.partial({ owner: true, reviewed: true });
  const named = { 'front-matter': front, ...BLOCKS, contacts: Contacts, system: SystemFile, former: FormerFile };
  // Generated as one object so that what several blocks share is written once and referred to.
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
      'Front matter and fenced YAML blocks of NAME.runbook.md. Choose the definition by the block: front-matter, step, check, phase, symptoms, audience, inject, findings, include, part, former-ids; contacts, system and former are contacts.yaml, system.yaml and former.yaml.',
    anyOf: Object.keys(named).map((name) => ({ $ref: `#/$defs/${name}` })),
    $defs: { ...properties, ...$defs },
  };
}

/** The file's exact text, with one final newline. */
export function formatRunbookSchema(): string {
  return `${JSON.stringify(buildRunbookSchema(), null, 2)}\n`;
}
