/** Joins the private networks on several machines through this laptop. No port is opened on any of them. */
import type { Duplex } from 'node:stream';
import { scriptFile } from '../base/shell/script-file.ts';
import { startRelay } from './connect-to-host.ts';
import { Machine } from './machine.ts';
import type { Laptop } from './sandbox-server.ts';
import { MissingPrerequisiteError, type ThrowawayHost } from './throwaway-host.ts';

const TRUNK = scriptFile(new URL('./scripts/trunk.pl', import.meta.url));

export interface Network {
  machine: Machine;
  host: ThrowawayHost;
}

/** The first network is the centre of a star, so there is no loop. */
export class SiteNetwork {
  readonly #trunks: Duplex[] = [];
  #centre: Network | undefined;
  #count = 0;
  #onLaptop: Promise<ThrowawayHost | null> | undefined;

  /** Makes this laptop the centre, if it can hold a private network. */
  async includeLaptop(laptop: Laptop): Promise<void> {
    const machine = new Machine(undefined, laptop);
    this.#onLaptop ??= machine.start({ kind: 'network', mounts: [] }).catch((thrown: unknown) => {
      if (thrown instanceof MissingPrerequisiteError) return null;
      throw thrown;
    });
    const host = await this.#onLaptop;
    if (host !== null) this.#centre ??= { machine, host };
  }

  /**
   * Returns the centre.
   * @throws MissingPrerequisiteError
   */
  async join(network: Network): Promise<Network> {
    const centre = (this.#centre ??= network);
    if (centre === network) return centre;
    this.#count += 1;
    const name = `trunk${this.#count}`;
    const near = await this.#openTrunk(centre, name);
    const far = await this.#openTrunk(network, name);
    near.pipe(far).pipe(near);
    return centre;
  }

  async close(): Promise<void> {
    for (const trunk of this.#trunks.splice(0)) trunk.destroy();
    const onLaptop = this.#onLaptop;
    this.#onLaptop = undefined;
    await (await onLaptop)?.stop();
  }

  async #openTrunk({ machine, host }: Network, name: string): Promise<Duplex> {
    const command = machine.inNetwork(host, ['perl', '-e', TRUNK, name]);
    const trunk = await startRelay(machine.laptop, command).catch(() => null);
    if (trunk === null)
      throw new MissingPrerequisiteError(`Perl and packet sockets on ${machine.name}, to reach the other sandboxes.`);
    // A frame for a side that has ended is dropped.
    this.#trunks.push(trunk.on('error', () => {}));
    return trunk;
  }
}
