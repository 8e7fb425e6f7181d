/** Finds the name of a database that the application creates itself, if its server cannot be asked. */
import { detectApplications } from '../../../applications/detect.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import type { ExpectedServer } from '../../../databases/core/database-reading.ts';
import type { Service } from './services.ts';

/** Only replaces the image's default database, which is named after the engine. */
export function withClientDatabases(server: ExpectedServer, services: readonly Service[]): ExpectedServer {
  const own = services.find(({ name }) => name === server.id);
  const settings = [...(own?.environment ?? [])];
  const isDefault = server.databases.join() === server.engine && engineOfServer(server).sql !== undefined;
  if (!isDefault || settings.some(([name]) => name.endsWith('_DB'))) return server;
  const urls = services.flatMap(({ environment }) =>
    [...environment.values()].flatMap((value) => URL.parse(value) ?? []),
  );
  const inUrls = urls.filter(({ hostname }) => hostname === server.id).map(({ pathname }) => pathname.slice(1));
  const stated = inUrls.filter((name) => /^[\w-]+$/u.test(name));
  const applications = detectApplications(services.map(({ imageName }) => imageName));
  const names = stated.length > 0 ? stated : applications.flatMap(({ default_database: name }) => name ?? []);
  return names.length === 0 ? server : { ...server, databases: [...new Set(names)] };
}
