/** Worker thread that computes the digests of a large file. */
import { parentPort, workerData } from 'node:worker_threads';
import { computeS3Digests } from './s3-digest.ts';
import { DigestRequest } from './s3-digest-protocol.ts';

parentPort?.postMessage(computeS3Digests(DigestRequest.parse(workerData), (done) => parentPort?.postMessage({ done })));
