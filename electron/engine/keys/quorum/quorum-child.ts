/** The quorum child process. It reads shares or a key from stdin, writes the results, zeroes the secrets and exits. */
import { closeSync, constants, fsyncSync, openSync, rmSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { type ChildResponse, serveOneRequest, type DecodedFrame } from '../child/frame.ts';
import type { KeyInput } from '../key/key.ts';
import { commitWholeKey, commitShares } from './enroll.ts';
import { type ExaminedKey, type ShareSource, examineShares } from './examine.ts';
import { examineKey } from './examine-key.ts';
import {
  type QuorumReply,
  type KeyCheckMessage,
  type KeySource,
  QuorumRequest,
  type LoadedKeyCheck,
} from './protocol.ts';
import { parseShares, withScheme } from './read-shares.ts';
import { syncFolder } from '../../base/files/durable-file.ts';
import { errorCode } from '../../base/platform/attempt.ts';

type Take = DecodedFrame['take'];

async function work({ header, take }: DecodedFrame): Promise<ChildResponse> {
  const request = QuorumRequest.parse(header);
  switch (request.do) {
    case 'enroll':
      return {
        header: await (request.source.kind === 'shares'
          ? commitShares(shareSource(request.source, take), request.method)
          : commitWholeKey(request.source.format, keyInput(request.source, take))),
      };
    case 'verify-shares': {
      const source = shareSource(request.source, take);
      const verdicts = withScheme(source, (scheme) =>
        parseShares(scheme, source.scheme, source.shares, request.commitments).map((entry) => entry.verdict),
      );
      return { header: { do: 'shares', shares: verdicts } satisfies QuorumReply };
    }
    case 'examine':
      return release(await examine(request.source, request.question, take), request.release);
  }
}

function shareSource(source: Extract<KeySource, { kind: 'shares' }>, take: Take): ShareSource {
  const shares = source.shares.map(take);
  return { ...source, shares, passphrase: source.passphrase === null ? null : take(source.passphrase) };
}

function keyInput(source: Extract<KeySource, { kind: 'key' }>, take: Take): KeyInput {
  return {
    bytes: take(source.bytes),
    passphrase: source.passphrase === null ? null : take(source.passphrase),
    publicKey: source.publicKey === undefined ? undefined : Buffer.from(source.publicKey, 'base64'),
    programs: source.programs,
  };
}

function examine(source: KeySource, question: KeyCheckMessage, take: Take): Promise<ExaminedKey> {
  if (source.kind === 'shares') {
    const given = shareSource(source, take);
    return examineShares(given, withSamples(question, take));
  }
  const given = keyInput(source, take);
  return examineKey(source.format, given, withSamples(question, take));
}

function withSamples(question: KeyCheckMessage, take: Take): LoadedKeyCheck {
  return {
    ...question,
    trials: question.trials.map((trial) => ({
      ...trial,
      samples: trial.samples.map(({ head, tail, size }) => ({ head: take(head), tail: take(tail), size })),
    })),
  };
}

/** A key that failed verification is never released. An unverified key is released only if the caller opts in. */
function release(
  { verdict, secret }: ExaminedKey,
  releaseOptions: Extract<QuorumRequest, { do: 'examine' }>['release'],
): ChildResponse {
  const { state } = verdict.key;
  const may =
    secret !== null &&
    (state === 'match' || state === 'self-proven' || (state === 'unproven' && releaseOptions.acceptUnproven));
  const reply = (released: boolean, writeFault: string | null = null): QuorumReply => ({
    do: 'examined',
    verdict,
    released,
    bytes: released ? (secret?.length ?? 0) : 0,
    writeFault,
  });
  if (!may || releaseOptions.to === 'nobody') {
    secret?.fill(0);
    return { header: reply(false) };
  }
  if (releaseOptions.to === 'engine') return { header: reply(true), payload: secret };
  const fault = writeKeyFile(releaseOptions.path, secret);
  const header = reply(fault === null, fault);
  secret.fill(0);
  return { header };
}

await serveOneRequest(work);

/**
 * Creates the file with mode 0600, without overwriting or following symlinks, and fsyncs it and its directory.
 * @returns the reason for failure, or null on success
 */
function writeKeyFile(path: string, key: Uint8Array): string | null {
  let file: number;
  try {
    file = openSync(path, constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL | constants.O_NOFOLLOW, 0o600);
  } catch (thrown) {
    return errorCode(thrown) || 'fault';
  }
  try {
    for (let at = 0; at < key.length;) at += writeSync(file, key, at);
    fsyncSync(file);
    syncFolder(dirname(path));
    return null;
  } catch (thrown) {
    rmSync(path, { force: true });
    return errorCode(thrown) || 'fault';
  } finally {
    closeSync(file);
  }
}
