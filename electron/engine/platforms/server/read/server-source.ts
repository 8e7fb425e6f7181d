/** Takes snapshots of a whole server. */
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { EngineError } from '../../../../contract/errors.ts';
import { TarFault } from '../../../backups/formats/tar/tar-fault.ts';
import { splitMembers } from '../../../backups/formats/tar/tar-members.ts';
import { ByteSource } from '../../../backups/layers/byte-source.ts';
import { bytesOfName } from '../../../backups/transfer/exact-names.ts';
import { modelOf } from '../../../runbooks/system-file/platforms/models.ts';
import type { SettingsOf } from '../../../runbooks/system-file/platforms/platform-model.ts';
import type { HostAccess } from '../../../snapshots/sources/host-access.ts';
import { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import type { SourceRequest } from '../../../snapshots/sources/source-request.ts';
import { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';
import type { FetchFiles, SnapshotSource } from '../../../snapshots/store/source.ts';
import { withBackedUp } from '../small-state.ts';
import { SERVER_SUBJECT } from './subject.ts';

async function* asBuffers(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) yield Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
}

async function* copiesOf(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) yield Buffer.from(chunk);
}

/** The reader of the result gets any error. */
const decompress = (chunks: AsyncIterable<Uint8Array>): AsyncIterable<Buffer> =>
  pipeline(Readable.from(copiesOf(chunks)), createGunzip({ chunkSize: 256 * 1024 }), () => {});

function fetcherOf(access: HostAccess): FetchFiles {
  return async function* (files, transfer, signal) {
    const input = Buffer.concat(files.map(({ path }) => bytesOfName(`.${path}\0`)));
    const request = { verb: 'archive', args: [String(input.length), transfer], input };
    const sent = ProductionHost.stream(access, SERVER_SUBJECT, signal, request);
    const source = new ByteSource(transfer === 'gzip' ? decompress(sent) : asBuffers(sent));
    try {
      yield* splitMembers(source);
    } catch (thrown) {
      if (!(thrown instanceof TarFault)) throw thrown;
      throw new EngineError('bad', `The server's files could not be copied: ${thrown.message}.`, {
        hint: 'Try again.',
      });
    } finally {
      await source.close();
    }
  };
}

export function serverSource(access: HostAccess, request: SourceRequest<SettingsOf<'server'>>): SnapshotSource {
  const { settings, neighbours = [], measures = false } = request;
  const fetchFiles = fetcherOf(access);
  return {
    async read(signal) {
      const { readWholeServer } = await import('./read-server.ts');
      const catalog = new SnapshotCatalog(access.folder.dataDir);
      const stored = catalog.systems().flatMap((system) => catalog.latest(system) ?? []);
      const others = [...stored, ...neighbours].filter((other) => modelOf(other).hasContainers);
      const reading = await ProductionHost.use(access, SERVER_SUBJECT, signal, (host) =>
        readWholeServer(host, {
          settings,
          places: request.definition.places,
          others,
          fetchFiles,
          copy: request.copy,
          signal,
        }),
      );
      // While a system is being added, its small folders are still looked for in the backups.
      return measures ? reading : withBackedUp(reading, []);
    },
    fetchFiles,
    fetchImages() {
      throw new Error('a server has layers instead of images');
    },
  };
}
