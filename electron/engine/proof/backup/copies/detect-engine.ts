/** Which program made a backup, by its first bytes. */
import type { BackupEngine } from '../../../../contract/check.ts';

/** Binary marks first: an archive or a database can hold the text of a dump. */
const MARKS: readonly [BackupEngine, RegExp][] = [
  ['postgres-custom', /^(?:toc\.dat\0.{504})?PGDMP/su],
  ['sqlite', /^SQLite format 3\0/u],
  ['mongodump', /^\x6d\xe2\x99\x81/u],
  ['velero', /^metadata\/version\0.{240}ustar/su],
  ['tar', /^[^\0].{256}ustar[\0 ]/su],
  ['postgres-dumpall', /^-- PostgreSQL database cluster dump/mu],
  ['postgres-plain', /^-- PostgreSQL database dump/mu],
  ['mysqldump', /^(?:-- (?:MySQL|MariaDB|phpMyAdmin SQL) [dD]ump|\/\*M?!\d{5}|CREATE TABLE [^;]*?\) ENGINE=)/mu],
  ['postgres-plain', /^(?:SET standard_conforming_strings|SELECT pg_catalog\.|COPY \S.* FROM stdin;)/mu],
];

export function detectEngine(head: Buffer): BackupEngine | null {
  const text = head.toString('latin1');
  return MARKS.find(([, mark]) => mark.test(text))?.[0] ?? null;
}
