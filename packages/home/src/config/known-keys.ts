/** Follows a path of the document through the schema, and returns the keys that are known there. */

import { z } from 'zod';

/** @returns the keys of the object at the path; empty if the schema has no object there */
export function knownKeysAt(schema: unknown, path: readonly PropertyKey[]): readonly string[] {
  let current = unwrap(schema);
  for (const step of path) {
    if (current instanceof z.ZodArray) current = unwrap(current.element);
    else if (current instanceof z.ZodObject)
      current = unwrap(Object.entries(current.shape).find(([key]) => key === step)?.[1]);
    else return [];
  }
  return current instanceof z.ZodObject ? Object.keys(current.shape) : [];
}

function unwrap(schema: unknown): unknown {
  let current = schema;
  for (;;) {
    if (
      current instanceof z.ZodDefault ||
      current instanceof z.ZodPrefault ||
      current instanceof z.ZodOptional ||
      current instanceof z.ZodNullable
    )
      current = current.unwrap();
    // The schema transforms this object. The file has the keys of the input form.
    else if (current instanceof z.ZodPipe) current = current.in;
    // An entry that is a text, or else an object or a list.
    else if (current instanceof z.ZodUnion)
      current = current.options.find((each) => each instanceof z.ZodObject || each instanceof z.ZodArray);
    else return current;
  }
}
