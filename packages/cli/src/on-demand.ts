/** Defining the command line loads the code of no command. So each starts fast, and a cosigner holds only its own. */

type OnDemand<Module> = {
  readonly [Name in keyof Module]: Module[Name] extends (...args: infer Args) => infer Result
    ? Result extends Promise<unknown>
      ? Module[Name]
      : (...args: Args) => Promise<Result>
    : never;
};

/** The functions of a module, which is loaded when one of them is called. */
export function onDemand<Module extends object>(load: () => Promise<Module>): OnDemand<Module> {
  return new Proxy({} as OnDemand<Module>, {
    get:
      (_, name) =>
      async (...args: unknown[]) =>
        (Reflect.get(await load(), name) as (...args: unknown[]) => unknown)(...args),
  });
}
