/** Digests of a large file, in a thread of its own. */
import { parentPort, workerData } from 'node:worker_threads';
import { computeS3Digests } from './s3-digest.ts';
import { DigestQuestion } from './s3-digest-protocol.ts';

parentPort?.postMessage(
  computeS3Digests(DigestQuestion.parse(workerData), (done) => parentPort?.postMessage({ done })),
);
