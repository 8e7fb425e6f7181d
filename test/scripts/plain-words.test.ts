import { expect, it } from 'vitest';
import { lintSamples } from '../support/lint-samples.ts';

const REPORTED = [
  ['a string', "show('The proof failed.');", 'proof', 'restore test'],
  ['a one-word label', "show('Proven');", 'Proven', 'verified'],
  ['a template', 'show(`Restore ${name} by hand.`);', 'by hand', 'manual'],
  ['JSX text', '<p>Start the First drill</p>;', 'First drill', 'demo'],
  ['a displayed attribute', '<Button label="Select the newest copy" />;', 'newest copy', 'latest backup'],
  ['a line comment', '// If the text is invalid, the record says why.', 'the record', 'audit log'],
  ['a wrapped block comment', '/**\n * Writes the signed\n * page.\n */', 'signed page', 'test report'],
  ['a text that also has a flag', "show('Add --outage-at before the drill.');", 'drill', 'exercise'],
] as const;
const ACCEPTED = [
  ['identifiers', 'export const newestProof = ({ drill }) => drill;'],
  ['enum values', "set('proven');"],
  ['stored values', "set('not proven');"],
  ['element IDs', '<Button id={`proof ${id}`} className="drill card" />;'],
  ['commands', 'show(\'Use "drill due", or run: blackstart report proof last\');'],
  ['flags, paths and IDs', "show('Use --drill with /media/the stick/a, proof.ended or first-drill.');"],
  ['names in comments', '/** Reads `drills`. @param proof The result. */'],
] as const;
const ENGLISH = [
  'A matching hash proves that the whole file was read.',
  'The signature is proof of possession.',
  'Lower the TTL of the record before the DNS failover.',
  'A supplier outage can begin during the night.',
  'Drill 1 is in the source document; drill down for details.',
  'The limits are whole numbers, listed newest first.',
  'MariaDB stands in for MySQL once the server came back.',
  'The header goes on the first line, in place of the old one.',
  'Check whether the process is alive, or start from scratch.',
];

const asCode = (text: string): string => `// ${text}\nshow('${text}');`;
const samples = [...REPORTED, ...ACCEPTED].map(([, code]) => code);
const messages = lintSamples('plain-words', [...samples, ...ENGLISH.map(asCode)]);

it.each(REPORTED)('reports a retired term in %s, and names the term to use', (_what, code, word, use) => {
  expect(messages.get(code)).toEqual([expect.stringContaining(`“${word}” is a retired term. Use: ${use}`)]);
});

it.each(ACCEPTED)('accepts %s', (_what, code) => expect(messages.get(code)).toEqual([]));

it.each(ENGLISH)('accepts normal English: %s', (text) => expect(messages.get(asCode(text))).toEqual([]));
