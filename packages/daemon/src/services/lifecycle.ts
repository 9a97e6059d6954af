/** Starts services one after the other, and stops them in an order of its own. */

export interface Service {
  readonly name: string;
  start(): Promise<void> | void;
  /** It is also called after a `start` that has failed, which may have done half of its work. */
  stop(): Promise<void> | void;
}

export interface Order<Name extends string> {
  readonly start: readonly Name[];
  /** The services of one step stop at the same time. The next step waits for all of them. */
  readonly stop: readonly (readonly Name[])[];
}

export class Lifecycle<Name extends string> {
  readonly #order: Order<Name>;
  readonly #running = new Map<Name, Pick<Service, 'stop'>>();
  #stopped: Promise<void> | undefined;

  constructor(order: Order<Name>) {
    this.#order = order;
  }

  /** Takes over something that is open already, because the services are built from it. */
  adopt(name: Name, stop: Service['stop']): void {
    this.#running.set(name, { stop });
  }

  /**
   * Builds the services and starts them. If either fails, it stops all that it has.
   *
   * @throws the first error
   */
  async start<Built extends { readonly services: readonly Service[] }>(build: () => Promise<Built>): Promise<Built> {
    try {
      const built = await build();
      for (const [name, service] of this.#inOrder(built.services)) {
        this.#running.set(name, service);
        await service.start();
      }
      return built;
    } catch (error) {
      // The operator needs the cause, and not an error that follows from it.
      await Promise.allSettled([this.stop()]);
      throw error;
    }
  }

  /**
   * Stops each service once, also if another one fails. Call it after `start` has ended.
   *
   * @throws the first error, when all have had their turn
   */
  stop(except: readonly Name[] = []): Promise<void> {
    this.#stopped ??= this.#stopAll(except);
    return this.#stopped;
  }

  #inOrder(services: readonly Service[]): [Name, Service][] {
    const { start, stop } = this.#order;
    if (services.length > start.length) throw new Error('a service has no place in the start order');
    return start.map((name) => {
      const service = services.find((each) => each.name === name);
      if (service === undefined) throw new Error(`the service ${name} is missing`);
      if (!stop.flat().includes(name)) throw new Error(`the service ${name} has no place in the stop order`);
      return [name, service];
    });
  }

  async #stopAll(except: readonly Name[]): Promise<void> {
    const results: PromiseSettledResult<void>[] = [];
    for (const step of this.#order.stop) {
      const due = step.filter((name) => !except.includes(name));
      results.push(...(await Promise.allSettled(due.map(async (name) => this.#running.get(name)?.stop()))));
    }
    const failed = results.find((result) => result.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
  }
}

/** @param begin - starts the work, and returns the function that ends it */
export function serviceOf(name: string, begin: () => Promise<Service['stop']> | Service['stop']): Service {
  let end: Service['stop'] | undefined;
  return {
    name,
    start: async () => {
      end = await begin();
    },
    stop: () => end?.(),
  };
}
