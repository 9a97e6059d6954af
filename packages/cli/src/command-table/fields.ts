/**
 * The arguments and flags of a command, as plain data. A field's key gives all of its names: `acceptFloor` is
 * the flag `--accept-floor`, a property of the handler's input, and a field of the request on the channel.
 *
 * These are no zod schemas, because every command loads the whole table, and `version` must not wait for zod.
 */

/** `Value` is what the handler gets. `Sent` is what a request has, which leaves the defaults to the machine. */
export interface Field<Value = unknown, Sent = unknown> extends FieldOptions {
  readonly kind: 'text' | 'list' | 'flag';
  /** For `--help`. */
  readonly about: string;
  /** What `--help` calls the value of a flag. */
  readonly word?: string;
  readonly isArgument?: true;
  readonly isRequired?: true;
  /** Only for the compiler. */
  readonly types?: { readonly value: Value; readonly sent: Sent };
}

interface FieldOptions {
  readonly default?: string;
  /** `--help` shows it. The handler gets no value, and so knows that the flag was left out. */
  readonly shownDefault?: string;
  readonly choices?: readonly string[];
  readonly short?: string;
  /** The key of a flag that does not go with this one. */
  readonly conflicts?: string;
  /** Only for the home, the output, the logs and passphrase files. `flags.ts` says why. */
  readonly hasVariable?: true;
  /** It names a file. A request has the text of that file, and never a path. */
  readonly isSentAsText?: true;
  /** The only value that a request may have. */
  readonly sentAs?: string | true;
}

export type Fields = Readonly<Record<string, Field>>;
/** The values of some fields, by key. */
export type Values = Readonly<Record<string, unknown>>;

export type InputOf<Of extends Fields> = {
  readonly [Key in keyof Of]: Of[Key] extends Field<infer Value> ? Value : never;
};

export type SentOf<Of extends Fields> = WithOptional<{
  readonly [Key in keyof Of]: Of[Key] extends Field<unknown, infer Sent> ? Sent : never;
}>;

type WithOptional<Of> = Partial<Of> & { [Key in keyof Of as undefined extends Of[Key] ? never : Key]: Of[Key] };

type Optional<Value> = Field<Value, Value | undefined>;

export function text(word: string, about: string, options: FieldOptions & { default: string }): Optional<string>;
export function text(word: string, about: string, options?: FieldOptions): Optional<string | undefined>;
export function text(word: string, about: string, options?: FieldOptions): Optional<string | undefined> {
  return { kind: 'text', word, about, ...options };
}

export function required<const Value extends string = string>(
  word: string,
  about: string,
  choices?: readonly Value[],
): Field<Value, Value> {
  return { kind: 'text', word, about, isRequired: true, ...(choices && { choices }) };
}

export function flag(about: string, options?: FieldOptions): Optional<boolean> {
  return { kind: 'flag', about, ...options };
}

/** A flag that may be given several times. */
export function list(word: string, about: string): Optional<readonly string[]> {
  return { kind: 'list', word, about };
}

export function argument(about: string, options?: FieldOptions): Field<string, string> {
  return { kind: 'text', about, isArgument: true, isRequired: true, ...options };
}

export function optionalArgument(about: string): Optional<string | undefined> {
  return { kind: 'text', about, isArgument: true };
}

export function restArguments(about: string): Optional<readonly string[]> {
  return { kind: 'list', about, isArgument: true };
}

export function passphraseFile(about: string): Optional<string | undefined> {
  return text('file', about, { hasVariable: true });
}

/** `accept-floor` for `acceptFloor`. */
export function dashed(key: string): string {
  return key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** Makes a handler's input of what was typed, or sent. */
export function withDefaults(fields: Fields, given: Values): Values {
  const defaultOf = ({ kind, default: value }: Field): unknown => ({ text: value, list: [], flag: false })[kind];
  return Object.fromEntries(Object.entries(fields).map(([key, field]) => [key, given[key] ?? defaultOf(field)]));
}
