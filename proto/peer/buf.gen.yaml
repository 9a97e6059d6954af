# Regenerates packages/net/src/peer/gen; run from the root of the repository:
#   node_modules/.bin/buf generate proto --path proto/peer --template proto/peer/buf.gen.yaml
version: v2
plugins:
  - local: node_modules/.bin/protoc-gen-ts_proto
    out: packages/net/src/peer/gen
    opt:
      - useDate=false
      - forceLong=bigint
      - enumsAsLiterals=true
      - importSuffix=.js
      - esModuleInterop=true
      - outputServices=none
      - outputJsonMethods=false
      - outputPartialMethods=false
      - outputTypeAnnotations=false
      - useReadonlyTypes=true
      - oneof=unions-value
