# Regenerates packages/core/src/gen; run from the root of the repository:
#   node_modules/.bin/buf generate proto --path proto/cosigner --template proto/cosigner/buf.gen.yaml
version: v2
plugins:
  - local: node_modules/.bin/protoc-gen-ts_proto
    out: packages/core/src/gen
    opt:
      - useDate=false
      - forceLong=bigint
      - enumsAsLiterals=true
      - importSuffix=.js
      - esModuleInterop=true
      - outputJsonMethods=false
      - outputPartialMethods=false
      - outputTypeAnnotations=false
      - oneof=unions
