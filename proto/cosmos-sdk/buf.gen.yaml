# Regenerates packages/daemon/src/cosmos-sdk/gen; run from the root of the repository:
#   node_modules/.bin/buf generate proto --path proto/cosmos-sdk --template proto/cosmos-sdk/buf.gen.yaml
version: v2
plugins:
  - local: node_modules/.bin/protoc-gen-ts_proto
    out: packages/daemon/src/cosmos-sdk/gen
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
