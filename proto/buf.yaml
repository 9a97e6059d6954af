# What `npm run suite generated` demands of the messages, against the last release.
version: v2
breaking:
  use:
    # Nothing here is sent as JSON. But these rules also refuse a new name for a number, which is
    # the only sign of a new meaning with the same type.
    - WIRE_JSON
