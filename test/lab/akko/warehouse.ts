/**
 * Sets up AKKO's warehouse: a replica that is locked for one year, as the playbook specifies, and the empty, unlocked
 * bucket of a new cluster.
 */
import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DeleteObjectCommand, ListObjectsV2Command, type S3Client } from '@aws-sdk/client-s3';
import { makeBucket, putObject, s3Client, S3_KEY, S3_SECRET } from '../s3/client.ts';
import type { LabPlace } from '../unit.ts';
import { minioUrl, unit as minio } from '../units/minio.ts';
import type { Akko } from './akko.ts';

const REPLICA = 'akko-warehouse-replica';
const WAREHOUSE = 'akko-warehouse';
/** The kit predates the disaster, so its alias points to AKKO's public endpoint, where no object storage responds. */
const LOST_STORE = 'http://127.0.0.1:17488';
const FILES = 12;
const FILE_BYTES = 4096;

const replica = (): S3Client => s3Client(minioUrl('replica'));
const store = (): S3Client => s3Client(minioUrl('store'));

export async function startWarehouse({ kit }: Akko): Promise<void> {
  const alias = (url: string): object => ({ url, accessKey: S3_KEY, secretKey: S3_SECRET, api: 'S3v4', path: 'on' });
  const aliases = { cold: alias(minioUrl('replica')), akko: alias(LOST_STORE) };
  mkdirSync(join(kit, 'mc'));
  writeFileSync(join(kit, 'mc', 'config.json'), JSON.stringify({ version: '10', aliases }), { mode: 0o600 });
  await makeBucket(WAREHOUSE, {}, store());
  await makeBucket(REPLICA, { lockDays: 365 }, replica());
  for (let index = 0; index < FILES; index += 1)
    await putObject(REPLICA, `facts/data/part-${index}.parquet`, randomBytes(FILE_BYTES), replica());
}

/** Simulates replicated attacker changes: one file overwritten, one deleted and one added. */
export async function damageReplica(): Promise<void> {
  for (const key of ['facts/data/part-0.parquet', 'ransom.txt'])
    await putObject(REPLICA, key, Buffer.from('pay'), replica());
  await replica().send(new DeleteObjectCommand({ Bucket: REPLICA, Key: 'facts/data/part-1.parquet' }));
}

export async function findWarehouseFaults(): Promise<string[]> {
  const { Contents = [] } = await store().send(new ListObjectsV2Command({ Bucket: WAREHOUSE }));
  return [
    ...(Contents.length === FILES ? [] : [`the warehouse has ${Contents.length} files, not ${FILES}`]),
    ...Contents.filter(({ Size }) => Size !== FILE_BYTES).map(({ Key = '' }) => `${Key} is the attacker's`),
  ];
}

/** Locked objects cannot be deleted, so the servers are restarted with empty storage. */
export async function endWarehouse(place: LabPlace): Promise<void> {
  await minio.down(place);
  await minio.up(place);
}
